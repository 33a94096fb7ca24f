import Causes
import DockerCLI
import Engine
import EngineTypes
import InProcessBackend
import Personas
import Shell
import SimBase
import Testing

@testable import ExperimentPlanning

/// A copy of a broken swarm is broken in the same way.
@Suite struct RestoredFailureTests {
  private var capture: TestCapture = TestCapture()

  private static let container: JSON = [
    "Mounts": [["Type": "bind", "Source": "/srv/x", "Target": "/x"]], "User": "deploy",
    "Healthcheck": ["Test": ["CMD", "check"], "Interval": 1_000_000_000],
  ]

  @Test("the words with which a lab repeats a failure have its kind", arguments: TaskFailure.Kind.allCases)
  func phrasesKeepTheirKind(kind: TaskFailure.Kind) {
    let hasExitCode = [.killed, .nonZeroExit, .programEnded].contains(kind)
    #expect(hasExitCode || TaskFailure(error: kind.errorPhrase).kind == kind)
  }

  @Test("each failure comes back with its kind, outlasts other changes, and ends with its own cause")
  mutating func endsWithItsCause() throws {
    let cases: [(name: String, failure: TaskFailure, useless: String, remedy: String)] = [
      ("image", TaskFailure(.imageNotFound), "--env-add A=1", "--image acme/app:2"),
      ("bind", TaskFailure(.bindSourceMissing), "--image acme/other:2", "--mount-rm /x"),
      ("user", TaskFailure(.userMissing), "--env-add A=1", "--user root"),
      ("sick", TaskFailure(.unhealthy, exitCode: 137), "--limit-memory 1G", "--no-healthcheck"),
      ("killed", TaskFailure(.killed, exitCode: 137), "--env-add A=1", "--limit-memory 1G"),
      ("exits", TaskFailure(.nonZeroExit, exitCode: 78), "--force", "--env-add A=1"),
    ]
    for (name, failure, _, _) in cases {
      var container = Self.container
      container[field: "Image"] = .string("acme/\(name):1")
      if name != "bind" { container[field: "Mounts"] = nil }
      capture.addService(name, tasks: ["1 a ready ready"], template: ["ContainerSpec": container])
      capture.addFailure(of: name, on: "a", failure.kind, exitCode: failure.exitCode.map { Int64($0) })
    }
    let swarm = try RestoredTestSwarm(capture)
    let host = swarm.plan.makeCLIHost(on: swarm.backend.makeEngineClient(at: SwarmRestorer.leader))
    for entry in cases { try host.runDocker(["service", "update", "-d"] + entry.useless.commandWords + [entry.name]) }
    try swarm.pass(.seconds(45))
    for entry in cases {
      #expect(try swarm.failures(of: entry.name) == [entry.failure], "\(entry.name)")
      #expect(try swarm.tasks(of: entry.name).count { !$0.hasSuffix("shutdown") } > 3, "\(entry.name)")
      try host.runDocker(["service", "update", "-d"] + entry.remedy.commandWords + [entry.name])
    }
    try swarm.pass()
    for entry in cases { #expect(try swarm.isRunning(entry.name), "\(entry.name)") }
  }

  @Test(
    "a periodic job fails only if it has not completed since", arguments: [(30, true), (300, false)] as [(Int64, Bool)])
  mutating func periodicJobRecovers(age: Int64, hasRecovered: Bool) throws {
    let template: JSON = ["RestartPolicy": ["Condition": "any", "Delay": 120_000_000_000]]
    capture.addService("report", tasks: ["1 a ready ready"], template: template)
    capture.addFailure(of: "report", on: "a", .nonZeroExit, exitCode: 1, age: 150)
    capture.history.append([
      "ID": "done", "ServiceID": "report", "Slot": 1, "NodeID": "a", "DesiredState": "shutdown",
      "CreatedAt": TestCapture.time(age), "Status": ["State": "complete", "Timestamp": TestCapture.time(age)],
    ])
    let history = try #require(RestoredTestSwarm(capture).plan.restore?.services.first?.history)
    #expect(history.failures.isEmpty == hasRecovered)
  }

  @Test("a missing bind source is missing on its node, and creating it there ends the failure")
  mutating func creatingFolderHelps() throws {
    capture.addService(
      "files", tasks: ["1 a ready ready"],
      template: ["ContainerSpec": Self.container, "Placement": ["Constraints": ["node.id == a"]]])
    capture.addFailure(of: "files", on: "a", .bindSourceMissing)
    let swarm = try RestoredTestSwarm(capture)
    try swarm.pass()
    #expect(try !swarm.isRunning("files"))
    var files = EnginePersistentState.freshMachine
    try files.makeDirectory("/srv/x", createsParents: true, at: .zero)
    swarm.backend.applyFileChanges(FileTreeChanges(from: EnginePersistentState.freshMachine, to: files), toNode: "a")
    try swarm.pass()
    #expect(try swarm.isRunning("files"))
    let environment = try #require(swarm.plan.catalog.captured)
    #expect(CapturedEnvironment(json: environment.json) == environment)
  }

  @Test("a service that is killed again and again is so in the copy, and one that has recovered stays well")
  mutating func repeatedKills() throws {
    for (name, uptime) in [("killed", 5), ("recovered", 200)] as [(String, Int64)] {
      capture.addService(name, tasks: ["1 a"])
      capture.tasks[capture.tasks.count - 1][field: "Status"] = [
        "State": "running", "Timestamp": TestCapture.time(uptime),
      ]
      for age in [uptime + 30, uptime + 60] {
        capture.addFailure(of: name, on: "a", .killed, exitCode: 137, age: age, lifetime: 25)
      }
    }
    let swarm = try RestoredTestSwarm(capture)
    #expect(try swarm.isRunning("killed"))
    try swarm.pass()
    #expect(try swarm.failures(of: "killed") == [TaskFailure(.killed, exitCode: 137)])
    #expect(try swarm.tasks(of: "recovered") == ["1 a running"])
  }

  @Test("tasks that ended with their node's engine do not make their replacements fail")
  mutating func engineRestart() throws {
    capture.addService("web", tasks: ["1 a", "2 a"])
    for slot in [1, 2] as [Int64] {
      capture.addFailure(of: "web", on: "b", .killed, exitCode: 137, age: 30 + slot, lifetime: 20)
      capture.history[capture.history.count - 1][field: "Slot"] = .int(slot)
    }
    #expect(try RestoredTestSwarm(capture).plan.catalog.captured?.failures == [])
  }

  @Test("on a full network, the addresses go to the tasks and containers that had them")
  mutating func addressesStay() throws {
    let subnet: JSON = ["Config": [["Subnet": "10.50.0.0/29"]]]
    capture.networks.append(["Id": "s", "Name": "small", "Driver": "overlay", "Attachable": true, "IPAM": subnet])
    capture.attachments = [
      ["NodeID": "a", "NetworksAttachments": [["Network": ["ID": "s"], "Addresses": ["10.50.0.2/29"]]]]
    ]
    let rows = [("api", ["1 - new"]), ("blog", ["1 a", "2 - new", "3 - new"]), ("shop", ["1 a", "2 a", "3 - new"])]
    for (name, tasks) in rows {
      capture.addService(
        name, tasks: tasks, template: ["Networks": [["Target": "s"]]], ["Spec": ["EndpointSpec": ["Mode": "dnsrr"]]])
    }
    for index in capture.tasks.indices { capture.tasks[index][field: "CreatedAt"] = TestCapture.time(60) }
    let swarm = try RestoredTestSwarm(capture)
    try swarm.pass(.minutes(6))
    #expect(try swarm.tasks(of: "api") == ["1 - new"])
    #expect(try swarm.tasks(of: "blog") == ["1 a running", "2 - new", "3 - new"])
    #expect(try swarm.tasks(of: "shop") == ["1 a running", "2 a running", "3 - new"])
  }
}

extension String {
  var commandWords: [String] { split(separator: " ").map(String.init) }
}
