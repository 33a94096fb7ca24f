import Applications
import Capture
import ClusterControl
import DockerCLI
import Engine
import EngineTypes
import Harm
import ImageCatalog
import OSSupport
import Shell
import SimBase
import SimKernel
import SwarmManager
import SwarmModel
import SwarmStore
import SwarmWorker
import World

/// Turns a newly formed swarm of a capture's nodes into the captured swarm. It uses only requests and faults, so the
/// result is an ordinary history that a lab can replay.
///
/// Every node is paused while the services are created with their tasks. A task that had no node therefore cannot
/// take the place of one that is restored later.
struct SwarmRestorer {
  let plan: ExperimentPlan
  let source: RestorePlan
  let backend: any ExperimentBackend
  /// The lab's ID of each captured node, network, secret and config.
  var ids: [String: String] = [:]
  /// A report line for each part of the swarm that turned out differently.
  var gaps: [String] = []

  static let leader: HostID = HostID(0)
  private static let timeout: Duration = .minutes(10)

  mutating func run() throws(ExperimentError) {
    let names = try plan.nodeNames(on: backend, at: Self.leader)
    let labIDs = Dictionary(names.map { ($0.value, $0.key) }) { first, _ in first }
    for node in plan.cluster.nodes { ids[node.capturedID ?? ""] = labIDs[node.name] }
    try createNetworks()
    attachContainers()
    for node in plan.cluster.nodes {
      try update(node, availability: node.availability == "active" ? "pause" : node.availability)
    }
    try plan.copyBindSources(to: backend)
    try plan.bootMachines(on: backend)
    try removeLackedBindSources()
    try createSecretsAndConfigs()
    try powerOffDownNodes()
    try updateSwarmSettings()

    // A proxy may refuse to start before the names of its upstreams resolve.
    let lasting = source.services.filter { !$0.hasEndingTasks && !$0.isStarved }
    for isProxy in [false, true] {
      let group = lasting.filter { (plan.application[$0.name].role == .proxy) == isProxy }
      for service in group { try create(service) }
      try waitUntilServing(group)
    }
    // These come last, so that their tasks are still on their nodes when the lab begins.
    for service in source.services where service.hasEndingTasks && !service.isStarved { try create(service) }
    try letManagerSettle()
    for service in source.services where service.isStarved { try create(service) }
    for node in source.nodesWithFullDisks { try inject(.fillDisk, on: node) }
    try letManagerSettle()
    for node in plan.cluster.nodes where node.availability == "active" { try update(node, availability: "active") }
    try letManagerSettle()
    reportMovedTasks()
  }

  @discardableResult
  func call(_ method: String, _ path: String, _ body: JSON? = nil) throws(ExperimentError) -> JSON {
    try backend.callEngineAPI(method: method, path: path, body: body, at: Self.leader)
  }

  /// Lets the allocator and the scheduler act on the last requests.
  func letManagerSettle() throws(ExperimentError) { try backend.advanceTime(until: backend.now + .milliseconds(200)) }

  private func update(_ node: ExperimentNodePlan.Node, availability: String) throws(ExperimentError) {
    var labels = node.labels
    if availability != node.availability { labels[RestoredServiceState.restoringLabel] = "" }
    let spec: JSON = [
      "Role": node.isManager ? "manager" : "worker", "Availability": .string(availability),
      "Labels": .object(labels.map { .init($0.key, .string($0.value)) }),
    ]
    let path = "/nodes/" + (ids[node.capturedID ?? ""] ?? "")
    func attempt() throws(ExperimentError) {
      try call("POST", "\(path)/update?version=\(try call("GET", path)["Version"]["Index"].text)", spec)
    }
    do { try attempt() } catch {
      // The manager may have written to the node in between.
      try letManagerSettle()
      try attempt()
    }
  }

  /// Removes the placeholder of each bind source from the nodes that lack it, so that creating it there is a remedy.
  private func removeLackedBindSources() throws(ExperimentError) {
    let fresh = EnginePersistentState.freshMachine
    for (need, failure) in source.lacks {
      guard case .bindSource(let path) = need, path.hasPrefix("/"), !fresh.exists(path) else { continue }
      var present = fresh
      try? present.makeDirectory(path, createsParents: true, at: .zero)
      var absent = present
      try? absent.remove(path, recursive: true)
      for node in failure.nodes ?? [] {
        do { try backend.applyFileChanges(FileTreeChanges(from: present, to: absent), toNode: node) } catch {
          throw .cannotTell("\(error)")
        }
      }
    }
  }

  private func inject(_ verb: FaultVerb, on node: String) throws(ExperimentError) {
    do {
      try backend.injectFaults(FaultParser.parseCommand([verb.word, node], in: backend.faultContext))
    } catch { throw .cannotTell("`\(verb.word) \(node)` failed: \(error)") }
  }

  private func powerOffDownNodes() throws(ExperimentError) {
    let down = plan.cluster.nodes.filter(\.isDown)
    for node in down { try inject(.powerCut, on: node.name) }
    try wait { store in store.nodes.values.count { $0.value.status.state == .down } == down.count }
  }

  private mutating func updateSwarmSettings() throws(ExperimentError) {
    let current = try call("GET", "/swarm")
    let captured = source.swarm.swarm["Spec"]
    var spec = current["Spec"]
    for key in ["Labels", "Orchestration", "Raft", "Dispatcher", "EncryptionConfig"] where !captured[key].isNull {
      spec[field: key] = captured[key]
    }
    if captured["Dispatcher"]["HeartbeatPeriod"].int ?? .max < Duration.milliseconds(500).nanoseconds {
      spec[field: "Dispatcher"] = current["Spec"]["Dispatcher"]
      gaps.append("the swarm's heartbeat period is under 500ms; here it has the default")
    }
    if let expiry = captured["CAConfig"]["NodeCertExpiry"].int {
      spec[field: "CAConfig"] = ["NodeCertExpiry": .int(expiry)]
    }
    do { try call("POST", "/swarm/update?version=\(current["Version"]["Index"].text)", spec) } catch {
      gaps.append("the swarm's settings are not restored: \(error.reason)")
    }
  }

  private func waitUntilServing(_ services: [CapturedService]) throws(ExperimentError) {
    let names = services.map(\.name)
    try wait { store in
      let isStarting = store.tasks.contains { _, task in
        task.value.isRestored && task.value.desiredState <= .complete && task.value.desiredState != .ready
          && task.value.status.state < .running
      }
      return !isStarting
        && backend.countReplicas(of: names, from: Self.leader).services.allSatisfy { $0.notListening == 0 }
    }
  }

  /// Waits for a condition, or until the timeout. What is still missing then shows in `reportMovedTasks`.
  private func wait(until isDone: (Store) -> Bool) throws(ExperimentError) {
    let deadline = backend.now + Self.timeout
    while backend.now < deadline, backend.store(ofLeader: Self.leader).map(isDone) != true {
      try backend.advanceTime(until: backend.now + .seconds(2))
    }
  }

  private mutating func reportMovedTasks() {
    guard let store = backend.store(ofLeader: Self.leader) else { return }
    for service in source.services where !service.history.isFailing {
      guard let id = store.service(named: service.name)?.value.id else { continue }
      let tasks = store.tasks(of: id).map(\.value)
      let wanted = tasks.filter { $0.desiredState <= .complete && !$0.status.state.isTerminal }
      let capturedNodes = service.tasks.filter(\.isWanted).map { $0.node.flatMap { ids[$0] } ?? "" }
      if let failed = tasks.first(where: { $0.isRestored && !$0.status.error.isEmpty }) {
        gaps.append("\(service.name): a restored task failed here: \(failed.status.error)")
      } else if wanted.map({ $0.nodeID?.description ?? "" }).sorted() != capturedNodes.sorted() {
        gaps.append("\(service.name): the lab's manager has added, placed or removed tasks; see `docker service ps`")
      } else if !service.hasEndingTasks,
        wanted.count(where: { $0.status.state == .running }) < service.tasks.count(where: \.isRunning)
      {
        gaps.append("\(service.name): some of its running tasks have not started here yet")
      }
    }
  }
}
