import Engine
import EngineTypes
import SimBase
import SimKernel
import Simulation
import SwarmModel
import SwarmNode
import SwarmStore
import Testing
import World

/// Sequences of ordinary operations with a surprising end. The results are those of real swarms of 28.5.2.
@Suite struct SwarmSequenceTests {
  private struct Lab {
    var simulation: Simulation

    init(workers: Int = 2, version: EngineVersion = .v28) throws {
      let flags = try DaemonFlags(arguments: [version.daemonFlag])
      simulation = try Simulation.makeSwarm(managers: 1, workers: workers, seed: 7, daemons: ["manager1": flags])
    }

    var tasks: [SwarmTask] { (simulation.world[HostID(0)].store?.tasks.values ?? []).map(\.value) }
    var updateState: UpdateState? {
      simulation.world[HostID(0)].store?.services.values.first?.value.updateStatus?.state
    }

    func count(_ state: TaskState) -> Int { tasks.count { $0.status.state == state } }

    @discardableResult
    mutating func send(_ method: String, _ path: String, _ body: JSON? = nil, then seconds: Int64 = 0) throws -> JSON {
      let reply = try simulation.sendJSONRequest(method, path, body, at: HostID(0))
      #expect(reply.status < 300, "\(reply.json.text)")
      simulation.advance(by: .seconds(seconds))
      return reply.json
    }

    mutating func create(_ name: String = "app", command: JSON = ["sleep", "9999"], _ change: (inout JSON) -> Void)
      throws
    {
      let container: JSON = ["Image": "alpine", "Command": command, "StopGracePeriod": 4_000_000_000]
      var spec: JSON = ["Name": .string(name), "TaskTemplate": ["ContainerSpec": container]]
      change(&spec)
      try send("POST", "/services/create", spec, then: 15)
    }

    mutating func update(_ path: String = "/services/app", then seconds: Int64 = 30, _ change: (inout JSON) -> Void)
      throws
    {
      let object = try send("GET", path)
      var spec = object["Spec"]
      change(&spec)
      let target = path.hasPrefix("/nodes") ? "/nodes/" + (object["ID"].string ?? "") : path
      try send("POST", "\(target)/update?version=\(object["Version"]["Index"].int ?? 0)", spec, then: seconds)
    }

    mutating func chaos(_ line: String, then seconds: Int64) throws {
      _ = try simulation.injectFault(line.split(separator: " ").map(String.init))
      simulation.advance(by: .seconds(seconds))
    }
  }

  @Test("an update is rolled back although the reaper deletes its rejected task") func rollbackSurvivesTheReaper()
    throws
  {
    var lab = try Lab()
    try lab.update("/swarm") { $0[path: "Orchestration.TaskHistoryRetentionLimit"] = 1 }
    try lab.create { $0[path: "UpdateConfig"] = ["Parallelism": 1, "FailureAction": "rollback"] }
    try lab.update { $0[path: "TaskTemplate.ContainerSpec.Mounts"] = [["Source": "/absent", "Target": "/data"]] }
    #expect(lab.updateState == .rollbackCompleted || lab.updateState == .completed)
    #expect(lab.count(.running) == 1)
  }

  @Test("a start-first update after a scale-down keeps its replica") func startFirstKeepsTheReplica() throws {
    var lab = try Lab(workers: 0)
    try lab.create {
      $0[path: "Mode"] = ["Replicated": ["Replicas": 2]]
      $0[path: "TaskTemplate.RestartPolicy"] = ["Condition": "none"]
      $0[path: "UpdateConfig"] = ["Order": "start-first"]
    }
    try lab.update { $0[path: "TaskTemplate.ForceUpdate"] = 1 }
    try lab.update { $0[path: "Mode"] = ["Replicated": ["Replicas": 1]] }
    try lab.update { $0[path: "TaskTemplate.ForceUpdate"] = 2 }
    #expect(lab.updateState == .completed)
    #expect(lab.count(.running) == 1)
  }

  @Test("only before 29 does a moved label run a finished job again", arguments: [EngineVersion.v28, .v29])
  func movedLabelRunsFinishedJobAgain(version: EngineVersion) throws {
    var lab = try Lab(version: version)
    try lab.update("/nodes/worker1") { $0[path: "Labels"] = ["db": "yes"] }
    try lab.create(command: ["true"]) {
      $0[path: "Mode"] = ["ReplicatedJob": [:]]
      $0[path: "TaskTemplate.Placement"] = ["Constraints": ["node.labels.db==yes"]]
    }
    try lab.update("/nodes/worker2") { $0[path: "Labels"] = ["db": "yes"] }
    try lab.update("/nodes/worker1") { $0[path: "Labels"] = [:] }
    #expect(lab.count(.complete) == 1)
    #expect(lab.count(.rejected) == (version == .v28 ? 1 : 0))
  }

  @Test("after a manager's restart, a new label runs one-shot slots again") func oneShotRunsAgainAfterRestart() throws {
    var lab = try Lab()
    try lab.create(command: ["true"]) {
      $0[path: "Mode"] = ["Replicated": ["Replicas": 6]]
      $0[path: "TaskTemplate.RestartPolicy"] = ["Condition": "none"]
      $0[path: "UpdateConfig"] = ["FailureAction": "continue"]
    }
    for run in 1...2 { try lab.update { $0[path: "TaskTemplate.ForceUpdate"] = .int(Int64(run)) } }
    try lab.update { $0[path: "Labels"] = ["owner": "dev"] }
    #expect(lab.tasks.count == 18)
    try lab.chaos("stop manager1 --for 3s", then: 30)
    try lab.update { $0[path: "Labels"] = ["owner": "ops"] }
    #expect(lab.tasks.count > 18)
  }

  @Test("the replaced task of a worker that was stopped ends as shut down") func stoppedWorkersTaskIsShutDown() throws {
    var lab = try Lab()
    try lab.create { $0[path: "TaskTemplate.Placement"] = ["Constraints": ["node.hostname==worker1"]] }
    try lab.chaos("stop worker1 --for 60s", then: 90)
    #expect(lab.count(.shutdown) == 1)
    #expect(lab.count(.failed) == 0)
  }

  /// The scheduler forgets a pending task of an older spec at the first pass that finds no node for it.
  @Test(
    "a switch to stop-first strands the waiting task if anything else is scheduled meanwhile", arguments: [false, true])
  func otherSchedulingStrandsWaitingTask(isBusy: Bool) throws {
    var lab = try Lab(workers: 0)
    try lab.create {
      $0[path: "EndpointSpec"] = ["Ports": [["TargetPort": 80, "PublishedPort": 3000, "PublishMode": "host"]]]
      $0[path: "UpdateConfig"] = ["Order": "start-first"]
    }
    try lab.update { $0[path: "TaskTemplate.ForceUpdate"] = 1 }
    try lab.update(then: isBusy ? 1 : 30) { $0[path: "UpdateConfig.Order"] = "stop-first" }
    try lab.update("/nodes/manager1") { $0[path: "Labels"] = ["rack": "1"] }
    #expect(lab.count(.running) == (isBusy ? 0 : 1))
  }

  @Test("a task cannot publish a port of the swarm itself", arguments: [2377, 7946] as [Int64])
  func swarmPortsCannotBePublished(port: Int64) throws {
    var lab = try Lab(workers: 0)
    try lab.create {
      $0[path: "EndpointSpec"] = ["Ports": [["TargetPort": 80, "PublishedPort": .int(port), "PublishMode": "host"]]]
    }
    #expect(lab.tasks.contains { $0.status.error.hasSuffix("address already in use") })
    #expect(lab.count(.running) == 0)
  }

  @Test("a service can bind the folder that docker run made") func runCreatesBindSource() throws {
    var lab = try Lab(workers: 0)
    try lab.create { _ in }
    try lab.send(
      "POST", "/containers/create?name=once", ["Image": "alpine", "HostConfig": ["Binds": ["/srv/site:/x"]]])
    try lab.send("POST", "/containers/once/start", then: 1)
    try lab.create("site") {
      $0[path: "TaskTemplate.ContainerSpec.Mounts"] = [["Source": "/srv/site", "Target": "/x"]]
    }
    #expect(lab.count(.running) == 2)
  }
}
