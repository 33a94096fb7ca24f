import Capture
import Causes
import ClusterControl
import DockerCLI
import EngineTypes
import InProcessBackend
import Invariants
import SimBase
import SimKernel
import Simulation
import World

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios

/// A captured swarm that a test describes. It begins with the leader `m` and the workers `a` and `b`.
struct TestCapture {
  var swarm: JSON = [:]
  var networks: [JSON] = [
    ["Id": "i", "Name": "mesh", "Driver": "overlay", "Ingress": true, "IPAM": ["Config": [["Subnet": "10.9.0.0/24"]]]],
    ["Id": "n", "Name": "back", "Driver": "overlay", "IPAM": ["Config": [["Subnet": "10.0.0.0/24"]]]],
    ["Id": "h", "Name": "host", "Driver": "host"],
  ]
  var configs: [JSON] = []
  var tasks: [JSON] = []
  var history: [JSON] = []
  var attachments: JSON = .null
  private var nodes: [JSON] = []
  private var services: [JSON] = []

  static let digest: String = "sha256:" + String(repeating: "a", count: 64)
  static let pinnedImage: JSON = .string("acme/app:1@" + digest)
  static let hidden: JSON = "[hidden-00000000-00000]"

  init() {
    addNode("m", ["Spec": ["Role": "manager"], "ManagerStatus": ["Leader": true]])
    addNode("a")
    addNode("b")
  }

  /// Adds a node whose ID and host name are `id`, unless `changes` say otherwise.
  mutating func addNode(_ id: String, _ changes: JSON = [:]) {
    let usual: JSON = [
      "ID": .string(id), "Spec": ["Role": "worker"],
      "Description": ["Hostname": .string(id), "Resources": ["MemoryBytes": 1_000_000_000]],
      "Status": ["State": "ready", "Addr": .string("172.30.0.\(nodes.count + 1)")],
    ]
    nodes.append(Self.merge(usual, changes))
  }

  /// Adds a service. Each task is written as `SLOT NODE [STATE [DESIRED-STATE [IMAGE [OUTDATED-FIELD]]]]`, with `-` for
  /// no node or the usual value.
  mutating func addService(
    _ name: String, tasks lines: [String], template: JSON = [:], mode: JSON? = nil, _ changes: JSON = [:]
  ) {
    let rows = lines.map { $0.split(separator: " ").map(String.init) }
    let spec: JSON = [
      "Name": .string(name), "TaskTemplate": Self.merge(["ContainerSpec": ["Image": Self.pinnedImage]], template),
      "Mode": mode ?? ["Replicated": ["Replicas": .int(Int64(Set(rows.map(\.first)).count))]],
    ]
    services.append(Self.merge(["ID": .string(name), "Spec": spec], changes))
    for row in rows {
      func word(_ index: Int, or usual: JSON) -> JSON {
        index < row.count && row[index] != "-" ? .string(row[index]) : usual
      }
      tasks.append([
        "ServiceID": .string(name), "Slot": .int(Int64(row[0]) ?? 0), "NodeID": word(1, or: .null),
        "Status": ["State": word(2, or: "running")], "DesiredState": word(3, or: "running"),
        "Spec": ["ContainerSpec": ["Image": word(4, or: .null)]],
        "OutdatedFields": .array(row.dropFirst(5).map(JSON.string)),
      ])
    }
  }

  /// Adds a task of slot 1 that was created `age` seconds before the capture, and failed after `lifetime` seconds. It is
  /// the slot's latest task unless the slot has a running one.
  mutating func addFailure(
    of service: String, on node: String, _ kind: TaskFailure.Kind, exitCode: Int64? = nil, age: Int64 = 10,
    lifetime: Int64 = 0
  ) {
    let failure: JSON = ["Kind": .string(kind.rawValue), "ExitCode": exitCode.map(JSON.int) ?? .null]
    let status: JSON = [
      "State": kind.isAfterStart ? "failed" : "rejected", "Timestamp": Self.time(age - lifetime),
    ]
    let task: JSON = [
      "ID": .string("\(service)\(age)"), "ServiceID": .string(service), "Slot": 1, "NodeID": .string(node),
      "DesiredState": "shutdown", "CreatedAt": Self.time(age), "Status": status, "Failure": failure,
    ]
    let isReplaced = tasks.contains { $0["ServiceID"].string == service && $0["Status"]["State"] == "running" }
    if isReplaced { history.append(task) } else { tasks.append(task) }
  }

  /// Returns the time some seconds before the capture.
  static func time(_ age: Int64) -> JSON {
    .string(Timestamp(unixNanoseconds: (1_800_000_000 - age) * 1_000_000_000).rfc3339)
  }

  var document: JSON {
    [
      "kind": "swarmlab-capture", "format": 1, "manager": "m", "swarm": swarm, "nodes": .array(nodes.reversed()),
      "services": .array(services), "tasks": .array(tasks), "networks": .array(networks), "configs": .array(configs),
      "history": .array(history), "attachments": attachments, "capturedAt": Self.time(0),
    ]
  }

  func experiment(_ settings: String = "", files: [String: String] = [:]) throws -> TestExperiment {
    try TestExperiment(
      file: "from: swarm.json\nrate: 2\n" + settings, files: files.merging(["swarm.json": document.text]) { $1 })
  }

  private static func merge(_ base: JSON, _ changes: JSON) -> JSON {
    guard base.fields != nil, let fields = changes.fields else { return changes }
    var result = base
    for field in fields { result[field: field.key] = merge(base[field.key], field.value) }
    return result
  }
}

/// A captured swarm that has been restored in this process, where any broken invariant traps.
struct RestoredTestSwarm {
  let plan: ExperimentPlan
  let backend: InProcessBackend
  let differences: [String]

  init(_ capture: TestCapture) throws {
    var spec = ExperimentSpec()
    spec.captured = try CapturedSwarm(document: capture.document, source: "test")
    plan = try ExperimentPlan(spec, ExperimentInputReader(RecordedExperimentInput()))
    backend = try InProcessBackend(
      plan.cluster.machines, managers: plan.cluster.managers, seed: 1, catalog: plan.catalog,
      initSettings: plan.initSettings, checker: InvariantChecker(.traps))
    differences = try plan.restoreCapturedSwarm(on: backend)
  }

  func get(_ path: String) throws -> JSON { try backend.callEngineAPI(method: "GET", path: path, at: HostID(0)) }

  func pass(_ duration: Duration = .seconds(30)) throws { try backend.advanceTime(until: backend.now + duration) }

  /// Runs a docker command, and lets it take effect.
  func docker(_ line: String) throws {
    try plan.makeCLIHost(on: backend.makeEngineClient(at: HostID(0))).runDocker(
      line.split(separator: " ").map(String.init))
    try pass()
  }

  /// Returns the distinct failures of a service's tasks.
  func failures(of service: String) throws -> Set<TaskFailure> {
    let id = try get("/services/" + service)["ID"]
    let statuses = (try get("/tasks").array ?? []).filter { $0["ServiceID"] == id }.map { $0["Status"] }
    return Set(statuses.compactMap { TaskFailure(state: $0["State"].string ?? "", error: $0["Err"].string ?? "") })
  }

  func isRunning(_ service: String) throws -> Bool { try tasks(of: service).contains { $0.hasSuffix("running") } }

  /// Returns all tasks of a service as `SLOT NODE STATE`, sorted.
  func tasks(of service: String) throws -> [String] {
    let names = try plan.nodeNames(on: backend, at: HostID(0))
    let id = try get("/services/" + service)["ID"]
    return (try get("/tasks").array ?? []).filter { $0["ServiceID"] == id }.map { task in
      "\(task["Slot"].int ?? 0) \(names[task["NodeID"].string ?? ""] ?? "-") \(task["Status"]["State"].string ?? "")"
    }.sorted()
  }
}
