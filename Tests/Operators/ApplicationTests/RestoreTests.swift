import EngineTypes
import InProcessBackend
import SimBase
import Testing

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios

/// Restoring a captured swarm, and experiments that start from one.
@Suite struct RestoreTests {
  private var capture: TestCapture = TestCapture()

  private static func publishing(_ port: Int64) -> JSON {
    ["Spec": ["EndpointSpec": ["Ports": [["TargetPort": 80, "PublishedPort": .int(port)]]]]]
  }

  @Test("nodes keep their host names, states and platforms, also where a lab needs other names or addresses")
  mutating func nodes() throws {
    let manager: JSON = ["Role": "manager", "Availability": "drain"]
    capture.addNode("old", ["Description": ["Hostname": "a"], "Status": ["State": "down", "Addr": "172.30.0.2"]])
    capture.addNode(
      "M2.example.com", ["Spec": manager, "Status": ["Addr": "0.0.0.0"], "ManagerStatus": ["Addr": "192.0.2.7:2377"]])
    capture.addNode(
      "m3", ["Spec": manager, "Status": ["State": "down"], "ManagerStatus": ["Reachability": "unreachable"]])
    capture.addNode(
      "../pi", ["Description": ["Platform": ["Architecture": "armv7l"], "Engine": ["EngineVersion": "29.1.0"]]])
    let swarm = try RestoredTestSwarm(capture)
    #expect(swarm.backend.firstNodeNames == ["m", "M2.example.com", "m3", "a", "b", "node", "a-2"])
    let rows = try swarm.get("/nodes").array?.map { node in
      JSON.array([
        node["Description"]["Hostname"], node["Status"]["State"], node["Spec"]["Availability"],
        node["Description"]["Platform"]["Architecture"],
      ])
      .strings.joined(separator: " ")
    }
    #expect(
      rows?.sorted() == [
        "../pi ready active armv7l", "M2.example.com ready drain x86_64", "a down active x86_64",
        "a ready active x86_64", "b ready active x86_64", "m ready active x86_64", "m3 down drain x86_64",
      ])
    #expect(try swarm.get("/nodes/m")["ManagerStatus"]["Leader"] == true)
    #expect(try swarm.get("/nodes/M2.example.com")["ManagerStatus"]["Addr"] == "192.0.2.7:2377")
    #expect(swarm.differences.contains("the down node 'a' is called a-2 in swarmlab's own commands"))
  }

  @Test("tasks keep their slots and nodes, and a pending task takes no running task's place")
  mutating func placement() throws {
    let large: JSON = ["Resources": ["Reservations": ["MemoryBytes": 600_000_000]]]
    let gpu: JSON = ["GenericResources": [["DiscreteResourceSpec": ["Kind": "gpu", "Value": 1]]]]
    capture.addNode("p", ["Spec": ["Availability": "pause"], "Description": ["Resources": gpu]])
    capture.addService("early", tasks: ["1 - pending"], template: large)
    capture.addService("large", tasks: ["2 a", "5 b", "9 m"], template: large)
    capture.addService("crowded", tasks: ["1 p", "2 p"], template: ["Placement": ["MaxReplicas": 1]])
    capture.addService(
      "agent", tasks: ["0 a pending", "0 b pending", "0 m pending", "0 p"], template: large, mode: ["Global": [:]])
    capture.addService("pinned", tasks: ["1 b"], template: ["Placement": ["Constraints": ["node.id == b"]]])
    capture.addService("model", tasks: ["1 p", "2 - pending"], template: ["Resources": ["Reservations": gpu]])
    let swarm = try RestoredTestSwarm(capture)
    #expect(swarm.differences == [])
    try swarm.docker("node update --availability active p")
    try swarm.docker("service scale -d pinned=2")
    #expect(try swarm.tasks(of: "early") == ["1 - pending"])
    #expect(try swarm.tasks(of: "large") == ["2 a running", "5 b running", "9 m running"])
    #expect(try swarm.tasks(of: "crowded") == ["1 p running", "2 p running"])
    #expect(try swarm.tasks(of: "agent") == ["0 a pending", "0 b pending", "0 m pending", "0 p running"])
    #expect(try swarm.tasks(of: "pinned") == ["1 b running", "2 b running"])
    #expect(try swarm.tasks(of: "model") == ["1 p running", "2 - pending"])
  }

  @Test("what had ended does not run again, and what was failing fails until it is changed")
  mutating func endedTasks() throws {
    capture.addService(
      "job", tasks: ["0 a complete complete", "1 b complete complete"], mode: ["ReplicatedJob": ["TotalCompletions": 2]]
    )
    capture.addService(
      "spent", tasks: ["1 a failed shutdown"], template: ["RestartPolicy": ["MaxAttempts": 3, "Window": 9_000_000_000]])
    capture.addService(
      "nightly", tasks: ["1 a complete shutdown", "1 b ready ready"],
      template: ["RestartPolicy": ["Delay": 86_400_000_000_000]])
    capture.addService("broken", tasks: ["1 a failed shutdown", "1 b ready ready"])
    capture.addService(
      "stuck", tasks: ["1 a running running acme/app:0", "2 b"], ["UpdateStatus": ["State": "paused"]])
    let swarm = try RestoredTestSwarm(capture)
    try swarm.pass()
    #expect(try swarm.tasks(of: "job") == ["0 a complete", "1 b complete"])
    #expect(try swarm.tasks(of: "spent") == ["1 a failed"])
    #expect(try swarm.tasks(of: "nightly") == ["1 b ready"])
    #expect(try swarm.tasks(of: "broken").count { $0.hasSuffix("failed") } > 2)
    #expect(try swarm.tasks(of: "stuck") == ["1 a running", "2 b running"])
    try swarm.docker("service update -d --env-add FIXED=1 broken")
    #expect(try swarm.tasks(of: "broken").count { $0.hasSuffix("running") } == 1)
    try swarm.docker("service update -d stuck")
    #expect(try swarm.tasks(of: "stuck").filter { $0.hasSuffix("shutdown") } == ["1 a shutdown"])
  }

  @Test(
    "a failing service recovers after a change that may be its remedy, and not after a mere restart",
    arguments: [("--mount-rm /data", true), ("--limit-memory 1G", true), ("--force", false)])
  mutating func remedies(flags: String, recovers: Bool) throws {
    capture.addService(
      "broken", tasks: ["1 a rejected shutdown"],
      template: [
        "ContainerSpec": ["Mounts": [["Type": "bind", "Source": "/srv/none", "Target": "/data"]]],
        "Resources": ["Limits": ["MemoryBytes": 500_000_000]], "RestartPolicy": ["Condition": "none"],
      ])
    let swarm = try RestoredTestSwarm(capture)
    try swarm.docker("service update -d \(flags) broken")
    #expect(try swarm.tasks(of: "broken").contains { $0.hasSuffix("running") } == recovers)
  }

  @Test("what ran there runs here, without its command, registry, plugins or files")
  mutating func standIns() throws {
    capture.addNode(
      "c",
      [
        "Description": [
          "Engine": ["Plugins": [["Type": "Volume", "Name": "ebs:latest"], ["Type": "Log", "Name": "loki"]]]
        ]
      ])
    let volume: JSON = [
      "Type": "volume", "Source": "data", "Target": "/data", "VolumeOptions": ["DriverConfig": ["Name": "ebs"]],
    ]
    let templates: [JSON] = [
      ["ContainerSpec": ["Mounts": [volume]], "LogDriver": ["Name": "loki"]],
      [
        "ContainerSpec": ["Image": "alpine", "Args": ["sh", "-c", TestCapture.hidden]], "Networks": [["Target": "h"]],
      ],
      [
        "ContainerSpec": [
          "Image": "alpine", "Healthcheck": ["Test": ["CMD-SHELL", TestCapture.hidden], "Interval": 5_000_000_000],
        ]
      ],
      [
        "ContainerSpec": [
          "Image": "postgres:16", "User": "dba", "Mounts": [["Type": "bind", "Source": "/srv/db", "Target": "/db"]],
        ]
      ],
      ["ContainerSpec": ["Image": "nexus:8082/team/app:3"]], ["ContainerSpec": ["Image": "lab/unheard-of"]],
      ["ContainerSpec": ["Healthcheck": ["Test": ["CMD", "/check"], "Interval": 1_000_000_000, "Retries": 1]]],
      ["ContainerSpec": ["Image": "nginx:odd-tag", "ReadOnly": true]],
      [
        "ContainerSpec": [
          "Image": "haproxy:3.0",
          "Healthcheck": ["Test": ["CMD", "curl", "-f", "http://localhost:99"], "Interval": 5_000_000_000],
        ]
      ],
    ]
    for (index, template) in templates.enumerated() {
      capture.addService("s\(index)", tasks: ["1 c"], template: template)
    }
    let swarm = try RestoredTestSwarm(capture)
    try swarm.docker("service scale -d s0=2")
    #expect(try swarm.tasks(of: "s0") == ["1 c running", "2 c running"])
    for index in 1..<templates.count { #expect(try swarm.tasks(of: "s\(index)") == ["1 c running"], "s\(index)") }
    #expect(
      swarm.differences == [
        "s0: the volume data mounts without its driver and options",
        "s0: its logs stay on the node, and do not go to loki",
      ])
  }

  @Test("the swarm keeps its settings, subnets and assigned ports, and reports what it refuses")
  mutating func settings() throws {
    capture.swarm = [
      "DefaultAddrPool": ["10.20.0.0/16"], "SubnetSize": 26,
      "Spec": ["Orchestration": ["TaskHistoryRetentionLimit": 2], "EncryptionConfig": ["AutoLockManagers": true]],
    ]
    let assigned: JSON = ["Ports": [["Protocol": "tcp", "TargetPort": 80, "PublishedPort": 30_007]]]
    capture.addService("web", tasks: ["1 a"], ["Spec": Self.publishing(0)["Spec"], "Endpoint": assigned])
    capture.addService("no name", tasks: ["1 a"])
    let swarm = try RestoredTestSwarm(capture)
    try swarm.docker("network create -d overlay new")
    #expect(
      try swarm.get("/networks/new")["IPAM"]["Config"][0]["Subnet"].string?.matches(wildcard: "10.20.*/26") == true)
    #expect(try swarm.get("/networks/mesh")["IPAM"]["Config"][0]["Subnet"] == "10.9.0.0/24")
    #expect(try swarm.get("/services/web")["Endpoint"]["Ports"][0]["PublishedPort"] == 30_007)
    for key in ["Orchestration", "EncryptionConfig"] {
      #expect(try swarm.get("/swarm")["Spec"][key] == capture.swarm["Spec"][key])
    }
    #expect(swarm.differences.map { $0.prefix { $0 != ":" } } == ["the service no name is not restored"])
  }

  @Test("an experiment on a degraded swarm infers its needs, and counts only further losses")
  mutating func degraded() throws {
    capture.addNode("gone", ["Status": ["State": "down"]])
    let app: JSON = [
      "ContainerSpec": ["Env": ["DATABASE_URL=postgres://db [hidden-00000000-00000]"]], "Networks": [["Target": "n"]],
      "Placement": ["MaxReplicas": 1],
    ]
    capture.addService("app", tasks: ["1 a", "2 b", "3 m", "4 - pending"], template: app, Self.publishing(80))
    capture.addService(
      "db", tasks: ["1 b"], template: ["ContainerSpec": ["Image": "postgres:16"], "Networks": [["Target": "n"]]])
    capture.addService(
      "idle", tasks: ["1 - pending"], template: ["Placement": ["Constraints": ["node.id == gone"]]], Self.publishing(81)
    )
    let experiment = try capture.experiment()
    #expect(experiment.plan.application["app"].needs == ["db"])
    #expect(Set(experiment.plan.scenarios.map(\.name)).isDisjoint(with: ["lose gone", "kill a task of idle"]))
    let report = try experiment.run(only: "kill a task of db")
    #expect(report.outage(of: "app:80") ?? 0 > 4)
    #expect(report.text.includes("app has 3 of 4 replicas at the start"))
    #expect(report.causes.allSatisfy { $0.finding.service == "db" })
  }

  @Test("no path in a capture reads a file of the user")
  mutating func hostFiles() throws {
    let route = "server { listen 80; location / { proxy_pass http://app; } }"
    let escape = ExperimentInputReader.capturedFolder + "/../app/site.conf"
    let target: JSON = "/etc/nginx/conf.d/default.conf"
    capture.configs = [["ID": "c", "Spec": ["Name": "site", "Data": .string(Base64.encode(Array(route.utf8)))]]]
    capture.addService("app", tasks: ["1 a"], template: ["Networks": [["Target": "n"]]])
    let containers: [JSON] = [
      ["Image": "nginx", "Configs": [["ConfigID": "c", "ConfigName": "site", "File": ["Name": target]]]],
      ["Image": "nginx", "Mounts": [["Type": "bind", "Source": "/app/site.conf", "Target": target]]],
      ["Image": "nginx", "Mounts": [["Type": "bind", "Source": .string(escape), "Target": target]]],
    ]
    for (index, container) in containers.enumerated() {
      capture.addService(
        "proxy\(index)", tasks: ["1 a"], template: ["ContainerSpec": container, "Networks": [["Target": "n"]]])
    }
    let plan = try capture.experiment(files: ["site.conf": route]).plan
    #expect(plan.application.routes.filter { !$0.value.routes.isEmpty }.map(\.key) == ["proxy0"])
    #expect(!plan.assumptions.contains { $0.includes("a copy of") })
  }
}
