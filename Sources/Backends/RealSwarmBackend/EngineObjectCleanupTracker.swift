import ClusterControl
import EngineTransport
import EngineTypes
import SimBase

/// Tracks the objects on real engines. It protects pre-existing objects, and removes those that a run adds.
final class EngineObjectCleanupTracker {
  private struct CreatedObject {
    let engine: RemoteEngine
    let kind: EngineObjectInventory.ObjectType
    /// The name of the created Docker object. Nil if the name is only known from the engine's response.
    var name: String?
    var exchange: HostNameRewritingHTTPExchange?
  }

  private let engines: [RemoteEngine]
  private let allowsHostAccess: Bool
  private var before: [String: EngineObjectInventory] = [:]
  private var creations: [CreatedObject] = []
  /// The unfinished requests that may still make an engine join a swarm.
  private var joins: [HostNameRewritingHTTPExchange] = []
  /// The former node ID of each engine that has left a pre-existing swarm during this run, by engine name.
  private var departed: [String: String] = [:]
  private var updatedNodes: Set<String> = []
  /// The names of the engines that this run has added to a swarm, or has tried to add.
  var joined: Set<String> = []

  init(_ engines: [RemoteEngine], allowsHostAccess: Bool) throws(EngineUnreachableError) {
    self.engines = engines
    self.allowsHostAccess = allowsHostAccess
    for engine in engines {
      do { before[engine.name] = try EngineObjectInventory(of: engine) } catch {
        throw EngineUnreachableError(reason: "\(engine.name): \(error.reason)")
      }
    }
  }

  /// Returns the objects that existed in the engines' swarms before the run.
  func preexistingSwarmObjects(_ kind: EngineObjectInventory.ObjectType) -> [EngineObjectInventory.DockerObject] {
    let all = engines.filter(\.wasManager).flatMap { before[$0.name]?[kind] ?? [] }
    return SortedMap(all.map { ($0.id, $0) }).values
  }

  /// Returns whether a swarm node is one of the Docker engines that the `--backend` file lists.
  func isListedInBackendFile(_ node: EngineObjectInventory.DockerObject) -> Bool {
    engines.contains { $0.firstInfo["Swarm"]["NodeID"].string == node.id }
  }

  /// Finds a Docker object that existed before the run, by name or ID. It searches the engine itself, and any swarm
  /// that the engine may have joined during the run.
  private func findPreexistingObject(
    ofType kind: EngineObjectInventory.ObjectType, nameOrID reference: String, at engine: RemoteEngine
  )
    -> EngineObjectInventory.DockerObject?
  {
    let others = [.containers, .volumes, .images].contains(kind) ? [] : engines.filter(\.wasManager)
    return before[engine.name]?.findObject(ofType: kind, nameOrID: reference)
      ?? others.compactMap { before[$0.name]?.findObject(ofType: kind, nameOrID: reference) }.first {
        $0.json["Scope"] != "local"
      }
  }

  // MARK: Before a request

  /// Returns the reason why a request must not be sent, or nil if it is allowed.
  func rejectionReason(for parsedRequest: ParsedEngineRequest, at engine: RemoteEngine) -> String? {
    if parsedRequest.isReadOnly { return nil }
    if parsedRequest.body == nil { return "the request's body is not JSON" }
    if !allowsHostAccess, let access = parsedRequest.hostAccess {
      return
        "\(access) gives the lab access to the machine of \(engine.name); `host-access: true` in the backend file allows it"
    }
    if parsedRequest.path.first == "swarm" {
      // A plain init or join is refused by the engine itself.
      let isHarmless =
        parsedRequest.action == "join"
        || parsedRequest.action == "init" && !parsedRequest.bodyValues(of: "forcenewcluster").contains(true)
      let isTheirs = engine.wasInSwarm || parsedRequest.action != "leave" && engines.contains(where: \.wasInSwarm)
      return isTheirs && !isHarmless ? "the swarm was there before the run" : nil
    }
    for tag in parsedRequest.newTags where findPreexistingObject(ofType: .images, nameOrID: tag, at: engine) != nil {
      return "image \(tag) was there before the run"
    }
    guard let kind = parsedRequest.kind else {
      return parsedRequest.path == ["build", "prune"] ? "the build cache is not the run's own" : nil
    }
    if parsedRequest.action == "prune" {
      let own = ["bridge", "host", "none", "ingress", "docker_gwbridge"]
      let isEmpty = before[engine.name]?[kind].allSatisfy { kind == .networks && $0.names.allSatisfy(own.contains) }
      return isEmpty == true ? nil : "\(engine.name) has \(kind) from before the run"
    }
    let isOnlyUse =
      kind == .images && parsedRequest.method != "DELETE" || kind == .networks && parsedRequest.action == "connect"
    guard !isOnlyUse, let entry = findPreexistingObject(ofType: kind, nameOrID: parsedRequest.reference, at: engine)
    else { return nil }
    if kind == .nodes, parsedRequest.action == "update" {
      return isListedInBackendFile(entry) ? nil : "the backend file does not name this node"
    }
    return "\(kind.noun) \(entry.names.first ?? parsedRequest.reference) was there before the run"
  }

  /// Returns whether cleanup needs the request's outcome, because it creates an object or changes swarm membership.
  static func needsResponseForCleanup(_ request: ParsedEngineRequest) -> Bool {
    request.method == "POST"
      && (request.action == "create" && request.kind != .images
        || request.path.first == "swarm" && request.action != "leave")
  }

  func recordRequest(_ request: ParsedEngineRequest, at engine: RemoteEngine, exchange: HostNameRewritingHTTPExchange) {
    if request.isReadOnly { return }
    creations += request.newTags.map { CreatedObject(engine: engine, kind: .images, name: $0) }
    // A service creates its volumes on every node that runs one of its tasks.
    for holder in request.kind == .services ? engines : [engine] {
      for name in request.mountSources where !name.isEmpty && !name.contains("/") {
        creations.append(CreatedObject(engine: holder, kind: .volumes, name: name))
      }
    }
    if request.kind == .nodes, let node = findPreexistingObject(ofType: .nodes, nameOrID: request.reference, at: engine)
    {
      updatedNodes.insert(node.id)
    }
    guard Self.needsResponseForCleanup(request) else { return }
    if let kind = request.kind {
      return creations.append(CreatedObject(engine: engine, kind: kind, exchange: exchange))
    }
    joined.insert(engine.name)
    joins.append(exchange)
  }

  // MARK: After the run

  private typealias CleanupStep = (what: String, run: () throws(EngineUnreachableError) -> Void)

  /// Removes what the run has added, and returns a message for everything that could not be removed.
  func cleanUpReturningFailures(on scheduler: CooperativeScheduler) -> [String] {
    scheduler.wait(atMost: .seconds(25)) { [self] in
      (creations.compactMap(\.exchange) + joins).allSatisfy { $0.end != nil }
    }
    var steps = removalSteps(of: [.containers, .services])
    for node in preexistingSwarmObjects(.nodes) where updatedNodes.contains(node.id) {
      let what = "the changes to node \(node.names.last ?? node.id)"
      steps.append(
        (what, { () throws(EngineUnreachableError) in try self.updateNodeSpec(id: node.id) { _ in node.json["Spec"] } })
      )
    }
    for engine in engines.reversed() where !engine.wasInSwarm && joined.contains(engine.name) {
      steps.append(
        ("\(engine.name) in a swarm", { () throws(EngineUnreachableError) in try self.removeFromSwarm(engine) }))
      creations.append(CreatedObject(engine: engine, kind: .networks, name: "docker_gwbridge"))
    }
    var left = Self.retryStepsReturningFailures(steps, on: scheduler)
    // Until its agent learns that a service is gone, a task may still create a container and its volumes.
    let services = creations.filter { $0.kind == .services }.compactMap { $0.exchange?.answer["ID"].string }
    if !services.isEmpty { scheduler.wait(atMost: .seconds(1)) }
    steps = engines.filter { _ in !services.isEmpty }.map { engine in
      (
        "the run's tasks on \(engine.name)",
        { () throws(EngineUnreachableError) in try Self.requireNoTasks(of: services, on: engine) }
      )
    }
    left += Self.retryStepsReturningFailures(steps, on: scheduler)
    return left
      + Self.retryStepsReturningFailures(
        removalSteps(of: [.secrets, .configs, .networks, .volumes, .images]), on: scheduler)
  }

  /// Runs the cleanup steps, retrying failed ones for up to 30 seconds. Returns a message for each step that still
  /// fails.
  private static func retryStepsReturningFailures(_ steps: [CleanupStep], on scheduler: CooperativeScheduler)
    -> [String]
  {
    var steps = steps
    var left = [String]()
    let deadline = ContinuousClock.now + .seconds(30)
    repeat {
      if !left.isEmpty { scheduler.wait(atMost: .milliseconds(500)) }
      left = []
      steps.removeAll { step in
        do throws(EngineUnreachableError) { try step.run() } catch {
          left.append("\(step.what): \(error.reason)")
          return false
        }
        return true
      }
    } while !left.isEmpty && ContinuousClock.now < deadline
    return left
  }

  private func removalSteps(of kinds: [EngineObjectInventory.ObjectType]) -> [CleanupStep] {
    kinds.flatMap { kind in creations.reversed().filter { $0.kind == kind } }.compactMap { creation -> CleanupStep? in
      let engine = creation.engine
      let kind = creation.kind
      let answer = creation.exchange?.answer ?? .null
      guard let name = creation.name ?? answer.field("ID").string ?? answer["Name"].string,
        findPreexistingObject(ofType: kind, nameOrID: name, at: engine) == nil
      else { return nil }
      return (
        "\(kind.noun) \(name) on \(engine.name)",
        { () throws(EngineUnreachableError) in try self.removeObject(ofType: kind, named: name, from: engine) }
      )
    }
  }

  private static func requireNoTasks(of services: [String], on engine: RemoteEngine) throws(EngineUnreachableError) {
    let owners = try engine.sendJSONRequest(method: "GET", path: "/containers/json?all=1").array?.compactMap {
      $0["Labels"]["com.docker.swarm.service.id"].string
    }
    if owners?.contains(where: services.contains) == true {
      throw EngineUnreachableError(reason: "they have not stopped")
    }
  }

  private func removeObject(
    ofType kind: EngineObjectInventory.ObjectType, named name: String, from engine: RemoteEngine
  )
    throws(EngineUnreachableError)
  {
    let path = "/\(kind)/" + PercentEncoding.encode(name) + (kind == .containers ? "?force=1&v=1" : "")
    // The objects of a swarm that the run created disappear with that swarm.
    let isOfSwarm = [.services, .secrets, .configs].contains(kind) || kind == .networks && name.count == 25
    for holder in isOfSwarm ? engines.filter(\.wasManager) : [engine] {
      try holder.sendJSONRequest(method: "DELETE", path: path)
    }
  }

  private func removeFromSwarm(_ engine: RemoteEngine) throws(EngineUnreachableError) {
    let swarm = try engine.sendJSONRequest(method: "GET", path: "/info")["Swarm"]
    if swarm["LocalNodeState"].string == "inactive" {
      if let id = departed[engine.name] {
        try findManager(ofSwarmContaining: id)?.sendJSONRequest(method: "DELETE", path: "/nodes/\(id)?force=true")
      }
      return
    }
    guard let id = swarm["NodeID"].string, !id.isEmpty, let manager = findManager(ofSwarmContaining: id) else {
      try engine.leaveSwarm()
      return
    }
    // A pre-existing swarm must not be left with a dead manager in its quorum, or a dead node in its list.
    if swarm["ControlAvailable"].bool == true {
      try updateNodeSpec(id: id) { ["Role": "worker", "Availability": $0["Availability"]] }
      throw EngineUnreachableError(reason: "it is still a manager")
    }
    try engine.leaveSwarm()
    departed[engine.name] = id
    try manager.sendJSONRequest(method: "DELETE", path: "/nodes/\(id)?force=true")
  }

  /// Returns a pre-existing manager whose swarm contains the node.
  private func findManager(ofSwarmContaining node: String) -> RemoteEngine? {
    engines.first { $0.wasManager && (try? $0.sendJSONRequest(method: "GET", path: "/nodes/\(node)"))?.isNull == false }
  }

  private func updateNodeSpec(id: String, transform spec: (JSON) -> JSON) throws(EngineUnreachableError) {
    guard let manager = findManager(ofSwarmContaining: id) else {
      throw EngineUnreachableError(reason: "no manager answers")
    }
    let node = try manager.sendJSONRequest(method: "GET", path: "/nodes/\(id)")
    try manager.sendJSONRequest(
      method: "POST", path: "/nodes/\(id)/update?version=\(node["Version"]["Index"].int ?? 0)", body: spec(node["Spec"])
    )
  }
}
