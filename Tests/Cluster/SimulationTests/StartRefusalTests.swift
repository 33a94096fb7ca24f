import EngineTypes
import SimBase
import SimKernel
import Simulation
import SwarmModel
import SwarmNode
import SwarmStore
import Testing
import World

/// Settings that a manager accepts, and that the engine, a log driver, runc or the kernel then refuses or not.
@Suite struct StartRefusalTests {
  private typealias Case = (template: String, error: String)

  private static func container(_ fields: String, _ error: String) -> Case {
    (#"{"ContainerSpec": {"Image": "alpine", "Command": ["sleep", "9999"], \#(fields)}}"#, error)
  }

  private static func mounts(_ list: [String], _ error: String) -> Case {
    let objects = list.map { text in
      let words = text.split(separator: " ")
      let source = words[1] == "-" ? "" : words[1]
      return
        #"{"Type": "\#(words[0])", "Source": "\#(source)", "Target": "\#(words[2])", "ReadOnly": \#(words.count > 3)}"#
    }
    return container(#""Mounts": [\#(objects.joined(separator: ", "))]"#, error)
  }

  private static func task(_ fields: String, _ error: String) -> Case {
    (#"{"ContainerSpec": {"Image": "alpine", "Command": ["sleep", "9999"]}, \#(fields)}"#, error)
  }

  private static func log(_ driver: String, _ options: String, _ error: String) -> Case {
    let pairs = options.split(separator: ";").map { "\"" + $0.replacing("=", with: "\": \"") + "\"" }
    return task(#""LogDriver": {"Name": "\#(driver)", "Options": {\#(pairs.joined(separator: ", "))}}"#, error)
  }

  /// Runs a service for each case. An empty error means that its task runs.
  private func check(_ cases: [Case]) throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 0, seed: 3)
    for (index, one) in cases.enumerated() {
      var template = try JSON.parse(Array(one.template.utf8))
      template[path: "RestartPolicy"] = ["Condition": "none"]
      let spec: JSON = ["Name": .string("s\(index)"), "TaskTemplate": template]
      #expect(try lab.sendJSONRequest("POST", "/services/create", spec, at: HostID(0)).status == 201)
    }
    lab.advance(by: .seconds(30))
    let tasks = (lab.world[HostID(0)].store?.tasks.values ?? []).map(\.value)
    for (index, one) in cases.enumerated() {
      let status = try #require(tasks.first { $0.serviceSpec.value.name == "s\(index)" }).status
      let outcome = "\(status.state.apiName): \(status.error)"
      #expect(outcome.includes(one.error.isEmpty ? "running" : one.error), "\(one.template) gives \(outcome)")
    }
  }

  @Test("a mount must fit what is at its target") func mountsMustFitTheirTargets() throws {
    try check([
      Self.mounts(["volume data /etc/passwd"], "/merged/etc/passwd is not directory"),
      Self.mounts(["bind /etc /etc/passwd"], "flags=MS_BIND|MS_REC: not a directory"),
      Self.mounts(["bind /etc/passwd /tmp"], "flags=MS_BIND|MS_REC: not a directory"),
      Self.mounts(["tmpfs - /etc/hosts"], "not a directory"),
      Self.mounts(["bind /etc /etc/passwd/x"], "lookup mountpoint target"),
      Self.mounts(["bind /etc /proc/x"], "/merged/proc/x: no such file or directory"),
      Self.mounts(["bind /etc /app ro", "volume cache /app/cache"], "/merged/app/cache: read-only file system"),
      Self.mounts(["volume one /app ro", "volume two /app/sub"], "/merged/app/sub: read-only file system"),
      Self.mounts(["tmpfs - /d", "volume data /d/"], "rejected: Duplicate mount point: /d/"),
      Self.mounts(["volume - /d ro"], "must not set ReadOnly mode when using anonymous volumes"),
      Self.mounts(["tmpfs - /bin"], "exec: \"sleep\": executable file not found in $PATH"),
      Self.container(
        #""Mounts": [{"Source": "/", "Target": "/host", "BindOptions": {"Propagation": "rprivate"}}]"#,
        "must use either propagation mode"),
      Self.container(#""Dir": "/etc/passwd""#, "rejected: Cannot mkdir: /etc/passwd is not a directory"),
      Self.mounts(["bind / /host ro", "bind /proc /host/proc"], ""),
      Self.mounts(["bind /etc /app", "volume cache /app/cache"], ""),
      Self.mounts(["tmpfs - /app ro", "volume cache /app/cache"], ""),
      Self.mounts(["bind /etc/passwd /proc/meminfo", "bind /etc/localtime /etc/localtime ro", "tmpfs - /usr"], ""),
    ])
  }

  @Test("each log driver checks its options") func logDriversCheckTheirOptions() throws {
    try check([
      Self.log("json-file", "max-buffer-size=4m", "rejected: logger: max-buffer-size option is only supported"),
      Self.log("json-file", "mode=nonblocking", "rejected: logger: logging mode not supported: nonblocking"),
      Self.log("json-file", "tag={{.Service.Name}}", "can't evaluate field Service in type *logger.Info"),
      Self.log("json-file", "max-size=-1", "invalid size: '-1'"),
      Self.log("local", "max-file=1", "compression cannot be enabled when max file count is 1"),
      Self.log("local", "tag=x", "rejected: unknown log opt 'tag' for log driver local"),
      Self.log("gelf", "", "rejected: gelf-address is a required parameter"),
      Self.log("gelf", "gelf-address=udp://logs", "please provide gelf-address as proto://host:port"),
      Self.log("syslog", "syslog-address=logs:514", "rejected: unsupported scheme: 'logs'"),
      Self.log("fluentd", "fluentd-retry-wait=5", "rejected: time: missing unit"),
      Self.log("awslogs", "awslogs-region=eu-west-1", "must specify a value for log opt 'awslogs-group'"),
      Self.log("splunk", "splunk-url=https://logs:8088", "splunk: splunk-token is expected"),
      Self.log("json-file", "mode=non-blocking;max-buffer-size=4m;max-size=10MB;max-file=3;compress=true", ""),
      Self.log("json-file", "tag={{.ImageName}}/{{.Name}}/{{upper .ID}}", ""),
      Self.log("local", "max-file=1;compress=false", ""),
      Self.log("syslog", "syslog-address=udp://127.0.0.1:514;syslog-facility=local3", ""),
      Self.log("fluentd", "fluentd-address=logs:24224;fluentd-async=true;fluentd-retry-wait=5s", ""),
    ])
  }

  @Test("runc and the kernel check sysctls, limits and names") func runtimeChecksKernelSettings() throws {
    try check([
      Self.container(#""Sysctls": {"net.core.somaxcon": "1"}"#, "net/core/somaxcon: no such file or directory"),
      Self.container(#""Sysctls": {"net.core.rmem_max": "1"}"#, "permission denied"),
      Self.container(#""Sysctls": {"net.core.somaxconn": "many"}"#, "invalid argument"),
      Self.container(#""Ulimits": [{"Name": "nofile", "Soft": 2, "Hard": 1}]"#, "rlimit type 7: invalid argument"),
      Self.container(#""Ulimits": [{"Name": "nofile", "Soft": -1, "Hard": -1}]"#, "type 7: operation not permitted"),
      Self.container(#""Ulimits": [{"Name": "nofiles", "Soft": 1, "Hard": 1}]"#, "wrong rlimit value: RLIMIT_NOFILES"),
      Self.container(#""Hostname": "{{.Node.ID}}-{{.Node.ID}}-{{.Task.ID}}""#, "sethostname: invalid argument"),
      Self.container(#""Hosts": ["db.example db"]"#, "rejected: invalid IP address in add-host: \"db.example\""),
      Self.container(#""DNSConfig": {"Nameservers": ["resolver"]}"#, "bad nameserver address resolver"),
      Self.container(#""Isolation": "process""#, "rejected: invalid isolation 'process' on linux"),
      Self.container(#""Healthcheck": {"Test": ["true"]}"#, "starting: "),
      Self.task(#""Resources": {"Limits": {"NanoCPUs": 1000000}}"#, "failed to write \"100\""),
      Self.container(#""Sysctls": {"net.core.somaxconn": "1024", "net.ipv6.conf.all.disable_ipv6": "1"}"#, ""),
      Self.container(#""Sysctls": {"net.ipv4.tcp_congestion_control": "reno"}"#, ""),
      Self.container(#""Ulimits": [{"Name": "memlock", "Soft": -1, "Hard": -1}]"#, ""),
      Self.container(#""Hosts": ["host-gateway host.docker.internal", "::1 db"]"#, ""),
      Self.task(#""Resources": {"Limits": {"NanoCPUs": 10000000}}"#, ""),
    ])
  }
}
