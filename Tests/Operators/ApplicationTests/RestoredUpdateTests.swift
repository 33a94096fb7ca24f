import DockerCLI
import EngineTypes
import SimBase
import Testing

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios

/// Updates that were unfinished when their swarm was captured.
@Suite struct RestoredUpdateTests {
  private var capture = TestCapture()

  /// Adds `web`, whose update has stopped its first task and finds no node with the label `ssd`.
  private mutating func addServiceWithUnmetConstraint() {
    capture.addService(
      "web", tasks: ["1 - pending", "2 a - - - Placement", "3 b - - - Placement"],
      template: ["Placement": ["Constraints": ["node.labels.ssd==yes"]]], ["UpdateStatus": ["State": "updating"]])
  }

  @Test("a stuck update stops no other task, and continues once a node fits")
  mutating func continues() throws {
    addServiceWithUnmetConstraint()
    let swarm = try RestoredTestSwarm(capture)
    try swarm.pass()
    #expect(try swarm.tasks(of: "web") == ["1 - pending", "2 a running", "3 b running"])
    try swarm.docker("node update --label-add ssd=yes m")
    try swarm.pass(.minutes(2))
    #expect(try swarm.tasks(of: "web").count { $0.hasSuffix("m running") } == 3)
    #expect(try swarm.get("/services/web")["UpdateStatus"]["State"] == "completed")
  }

  @Test("removing the constraint of a stuck update leaves the old tasks running")
  mutating func constraintRemoved() throws {
    addServiceWithUnmetConstraint()
    let swarm = try RestoredTestSwarm(capture)
    try swarm.docker("service update -d --constraint-rm node.labels.ssd==yes web")
    #expect(try swarm.tasks(of: "web").suffix(3) == ["1 m running", "2 a running", "3 b running"])
  }

  @Test(
    "a stuck start-first update keeps both tasks of its slot, with or without a status", arguments: ["updating", ""])
  mutating func startFirst(state: String) throws {
    capture.addNode("spare", ["Spec": ["Availability": "drain"]])
    capture.addService(
      "web", tasks: ["1 - pending"] + ["1 a", "2 b", "3 m"].map { $0 + " - - - ContainerSpec" },
      template: ["Placement": ["MaxReplicas": 1]],
      [
        "Spec": ["UpdateConfig": ["Order": "start-first", "Parallelism": 1]], "UpdateStatus": ["State": .string(state)],
      ])
    let swarm = try RestoredTestSwarm(capture)
    try swarm.docker("service update -d web")
    #expect(try swarm.tasks(of: "web") == ["1 - pending", "1 a running", "2 b running", "3 m running"])
    try swarm.docker("node update --availability active spare")
    try swarm.pass(.minutes(2))
    #expect(try swarm.tasks(of: "web").count { $0.hasSuffix("running") } == 3)
    #expect(try swarm.tasks(of: "web").count { $0.hasSuffix("shutdown") } == 3)
  }

  @Test("a task that the scheduler gave up after an update stays pending until it is replaced")
  mutating func noLongerRetried() throws {
    capture.addService("web", tasks: ["1 - pending"])
    capture.tasks[0][field: "FinalSchedulerError"] = "no suitable node"
    let swarm = try RestoredTestSwarm(capture)
    try swarm.docker("node update --label-add ssd=yes a")
    #expect(try swarm.tasks(of: "web") == ["1 - pending"])
    #expect(try swarm.get("/tasks")[0]["Status"]["Err"] == "no suitable node")
    try swarm.docker("service update -d --force web")
    try swarm.pass(.minutes(2))
    #expect(try swarm.tasks(of: "web").count { $0.hasSuffix("running") } == 1)
  }

  @Test("an experiment does not blame its fault for an update that was already stuck or paused")
  mutating func experiment() throws {
    addServiceWithUnmetConstraint()
    capture.addService("api", tasks: ["1 a - - - ContainerSpec", "2 b"], ["UpdateStatus": ["State": "paused"]])
    let report = try capture.experiment().run(only: "kill a task of api")
    #expect(report.text.includes("web: its update waits for a pending task"))
    #expect(!report.text.includes("The update of"))
  }

  @Test("a paused update that changed no image still has tasks to replace")
  mutating func paused() throws {
    capture.addService("web", tasks: ["1 a - - - ContainerSpec", "2 b"], ["UpdateStatus": ["State": "paused"]])
    let swarm = try RestoredTestSwarm(capture)
    try swarm.docker("service update -d web")
    #expect(try swarm.tasks(of: "web").filter { $0.hasSuffix("shutdown") } == ["1 a shutdown"])
  }
}
