import Engine
import EngineTypes
import Shell
import SimBase
import SimSockets
import Testing
import Workloads

/// Tests the behaviour of programs in containers, as far as a single engine can observe it.
@Suite struct ProgramTests {
  /// Sends one request to a container's port and returns the response, or nil if nothing listens there.
  private func ask(_ rig: inout Rig, _ id: ContainerID, port: UInt16, _ request: String = "GET / HTTP/1.0\r\n\r\n")
    -> String?
  {
    let port = ContainerPort(port)
    guard rig.engine.isListening(id, on: port),
      let program = rig.engine.listeningProgram(of: id, on: port, at: rig.now, into: &rig.out)
    else { return nil }
    let client = SocketAddress(IPv4Address(10, 0, 0, 9), 40_000)
    _ = rig.engine.drainProgramNetworkRequests()
    rig.engine.handleNetworkEvent(
      .accepted(.accepted(1), port: port.number, from: client), for: program, at: rig.now, into: &rig.out)
    rig.engine.handleNetworkEvent(
      .received(.accepted(1), Array(request.utf8)), for: program, at: rig.now, into: &rig.out)
    var answer: [UInt8] = []
    for case .order(program, _, .send(_, let bytes)) in rig.engine.drainProgramNetworkRequests() { answer += bytes }
    return String(decoding: answer, as: UTF8.self)
  }

  private func spec(_ image: String, _ command: [String]? = nil, ports: [UInt16] = []) -> ContainerSpec {
    var config = ContainerConfig()
    config.image = image
    config.command = command
    config.exposedPorts = ports.map { ContainerPort($0) }
    return ContainerSpec(config: config)
  }

  @Test("a command of only options starts the image's server with those options") func serverOptions() throws {
    var rig = Rig()
    let id = try rig.start("redis", ["--port", "7000", "--appendonly", "yes"])
    #expect(ask(&rig, id, port: 7_000, "PING\r\n") == "+PONG\r\n")
    #expect(ask(&rig, id, port: 6_379) == nil)
  }

  @Test("an unknown image serves a default response on the ports that it or its container exposes") func plainly()
    throws
  {
    var rig = Rig()
    let known = try rig.start("redmine:6")
    let app = try rig.create(spec("example/app", ports: [3_000]))
    try rig.start(app)
    rig.run(for: .seconds(1))
    #expect(ask(&rig, known, port: 3_000)?.hasSuffix("hello from \(known.short)\n") == true)
    #expect(ask(&rig, app, port: 3_000)?.includes(" 200 OK") == true)
    #expect(ask(&rig, app, port: 8_080) == nil)
  }

  @Test(
    "a server command responds for as long as it runs, in any image",
    arguments: [
      ("python", ["python", "-m", "http.server", "8000"]), ("busybox", ["httpd", "-f", "-p", "8000", "-h", "/etc"]),
      ("busybox", ["sh", "-c", "cd /etc && httpd -p 8000; sleep 100"]),
      ("caddy", ["caddy", "file-server", "--listen=:8000"]),
    ])
  func serving(image: String, command: [String]) throws {
    var rig = Rig()
    let id = try rig.start(image, command)
    rig.run(for: .seconds(1))
    #expect(ask(&rig, id, port: 8_000, "GET /absent HTTP/1.0\r\n\r\n")?.includes(" 404 ") == true)
    #expect(ask(&rig, id, port: 8_000, "GET /group HTTP/1.0\r\n\r\n")?.includes("root") == (image == "busybox"))
    try rig.engine.killContainer(.id(id), signal: "KILL", at: rig.now, into: &rig.out)
    rig.run(for: .seconds(1))
    #expect(ask(&rig, id, port: 8_000) == nil)
  }

  @Test("nc listens, and exits when its client disconnects") func netcat() throws {
    var rig = Rig()
    let id = try rig.start("alpine", ["nc", "-l", "-p", "9000"])
    #expect(ask(&rig, id, port: 9_000, "hello\n") == "")
    #expect(rig.lines(id) == ["hello"])
    let program = try #require(
      rig.engine.listeningProgram(of: id, on: ContainerPort(9_000), at: rig.now, into: &rig.out))
    rig.engine.handleNetworkEvent(.finished(.accepted(1)), for: program, at: rig.now, into: &rig.out)
    rig.run(for: .seconds(1))
    #expect(rig.state(id)?.exitCode == 0)
  }

  @Test("a script supplied with the container is assumed to be a server, and a missing script is an error")
  func scripts()
    throws
  {
    var rig = Rig()
    let id = try rig.create(spec("python", ["python", "/app.py"], ports: [5_000]))
    try rig.start(id)
    #expect(rig.state(id)?.exitCode == 2)
    try rig.engine.modifyContainerFiles(of: .id(id), at: rig.now) { files throws(FileError) in
      try files.write("/app.py", contents: [10], at: .zero)
    }
    try rig.start(id)
    rig.run(for: .seconds(1))
    #expect(rig.lines(id).last == "started")
    #expect(ask(&rig, id, port: 5_000)?.includes("hello from") == true)
  }

  @Test(
    "an official image's own check passes once its server is up",
    arguments: [
      ("postgres:16", ["CMD-SHELL", "pg_isready -U postgres"]),
      ("mysql:8", ["CMD", "mysqladmin", "ping", "-h", "localhost"]),
      ("mariadb", ["CMD", "healthcheck.sh", "--connect", "--innodb_initialized"]),
      ("mongo:7", ["CMD", "mongosh", "--quiet", "--eval", "db.adminCommand('ping')"]),
      ("rabbitmq:3", ["CMD", "rabbitmq-diagnostics", "-q", "ping"]), ("example/app", ["CMD", "app-health"]),
      ("example/app", ["CMD-SHELL", "app-health || exit 1"]),
    ])
  func checks(image: String, test: [String]) throws {
    var rig = Rig()
    var config = ContainerConfig()
    config.image = image
    config.env = ["POSTGRES_PASSWORD=example", "MYSQL_ROOT_PASSWORD=example"]
    config.healthCheck = HealthCheck(test: test, interval: .seconds(1), retries: 3)
    let id = try rig.create(ContainerSpec(config: config))
    try rig.start(id)
    rig.run(for: .milliseconds(1_100))
    let isDatabase = !image.hasPrefix("example")
    #expect(rig.engine.container(id)?.health?.status == (isDatabase ? .starting : .healthy))
    rig.run(for: .seconds(2))
    #expect(rig.engine.container(id)?.health?.status == .healthy)
  }

  @Test("standard host paths can be bind-mounted into a container") func hostPaths() throws {
    var rig = Rig()
    for path in [
      "/", "/proc", "/proc/1/ns", "/sys", "/dev", "/run", "/etc/hostname", "/etc/os-release", "/etc/localtime",
      "/etc/machine-id", "/var/lib/docker/containers", "/var/run/docker.sock", "/usr/share/zoneinfo/Europe/Berlin",
    ] {
      var host = HostConfig()
      host.mounts = [Mount(.bind, source: path, target: "/host", isReadOnly: true)]
      var config = ContainerConfig()
      config.image = "busybox"
      config.command = ["cat", "/host"]
      let id = try rig.create(ContainerSpec(config: config, host: host))
      try rig.start(id)
      if path == "/etc/hostname" { #expect(rig.lines(id) == ["node1"]) }
    }
    var host = HostConfig()
    host.mounts = [Mount(.bind, source: "/nowhere", target: "/host")]
    var config = ContainerConfig()
    config.image = "busybox"
    #expect(throws: EngineError.self) { try rig.create(ContainerSpec(config: config, host: host)) }
  }

  @Test("an implicitly created named volume outlives the containers that use it") func volumes() throws {
    var rig = Rig()
    let volume = try rig.engine.createVolume("", at: rig.now, into: &rig.out).name
    var host = HostConfig()
    host.binds = ["\(volume):/data", "/own"]
    host.autoRemove = true
    var config = ContainerConfig()
    config.image = "busybox"
    config.command = ["true"]
    try rig.start(rig.create(ContainerSpec(config: config, host: host)))
    rig.run(for: .seconds(1))
    #expect(rig.engine.volumes.map(\.name) == [volume])
  }

  private func run(_ rig: inout Rig, _ command: [String], _ change: (inout HostConfig) -> Void) throws -> ContainerID {
    var host = HostConfig()
    change(&host)
    var config = ContainerConfig()
    config.image = "busybox"
    config.command = command
    let id = try rig.create(ContainerSpec(config: config, host: host))
    try rig.start(id)
    return id
  }

  @Test("a read-only container writes only where something is mounted") func readOnly() throws {
    var rig = Rig()
    let script = "touch /x || touch /etc/x || touch /data/x && echo to > /tmp/y && ls /data /tmp"
    let id = try run(&rig, ["sh", "-c", script]) {
      $0.isReadOnly = true
      $0.binds = ["data:/data"]
      $0.tmpfs = ["/tmp": ""]
    }
    #expect(
      rig.lines(id) == [
        "touch: /x: Read-only file system", "touch: /etc/x: Read-only file system", "/data:", "x", "", "/tmp:", "y",
      ])
  }

  @Test("with an init process, a signal terminates a program that has no handler for it") func initProcess() throws {
    var rig = Rig()
    let id = try run(&rig, ["sleep", "100"]) { $0.usesInit = true }
    try rig.stop(id)
    #expect(rig.state(id)?.exitCode == 143)
  }

  @Test(
    "inconsistent resource limits are rejected",
    arguments: [
      { $0.memorySwap = 1 << 30 }, { $0.memorySwappiness = 500 }, { $0.cpuPeriod = 10 }, { $0.cpuQuota = 10 },
      { ($0.memory, $0.memoryReservation) = (10 << 20, 20 << 20) }, { ($0.nanoCPUs, $0.cpuPeriod) = (1, 100_000) },
      { $0.binds = ["/a:/b:baz"] },
    ] as [@Sendable (inout HostConfig) -> Void])
  func limits(change: @Sendable (inout HostConfig) -> Void) throws {
    var rig = Rig()
    #expect(throws: EngineError.self) { try run(&rig, ["true"], change) }
  }

  @Test("a locally built image keeps its tag, even when a service tries to pull that name") func madeHere()
    throws
  {
    var rig = Rig()
    let id = try rig.start("busybox", ["touch", "/mine"])
    let name = try ImageReference("app:1")
    let base = try rig.engine.findImage("busybox")
    let layer = try rig.engine.makeLayerFromChanges(of: .id(id), at: rig.now)
    var image = base.makeChildImage(
      layer: layer, config: base.config, step: [], author: "", dockerVersion: "", at: rig.now)
    image.setConfigJSON([1])
    rig.engine.storeImage(image)
    rig.engine.assignTag(to: image.id, reference: name, at: rig.now)
    #expect(throws: EngineError.self) { try rig.pull("app:1") }
    #expect(try rig.engine.findImage("app:1").id == image.id)
  }

  @Test("an executable file is identified by its path, and never run as a script") func binaries() throws {
    var rig = Rig()
    let id = try rig.create("busybox", ["sh", "-c", "/bin/sh -c 'echo a'; /app/tool; echo $?"])
    try rig.engine.modifyContainerFiles(of: .id(id), at: rig.now) { files throws(FileError) in
      try files.makeDirectory("/app", at: .zero)
      for path in ["/bin/sh", "/app/tool"] {
        try files.write(path, contents: [0x7F, 0x45, 0x4C, 0x46, 2, 0, 40], mode: 0o755, at: .zero)
      }
    }
    try rig.start(id)
    #expect(rig.lines(id) == ["a", "0"])
  }
}
