import Engine
import EngineTypes
import SimBase
import SimKernel
import Simulation
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// The Engine API requests that simulated users send during a storm (a randomized fault test).
extension SimulatedSwarmUsers {
  /// Sends a random request to a manager and returns its description. Returns nil if no manager is running, or if there
  /// is no object for the chosen request to act on.
  mutating func sendRandomRequest(in lab: inout Simulation, rng: inout SeededRNG) -> String? {
    let managers = lab.world.hosts.filter { lab.world[$0].isUp && lab.world[$0].raftStatus != nil }
    guard let host = rng.pick(managers), let store = committedStore(in: lab) else { return nil }
    if isWide && rng.randomBool(numerator: 1, denominator: 3) {
      return sendRandomAdvancedRequest(store: store, at: host, in: &lab, rng: &rng).map {
        "\($0) at \(lab.world[host].hostname)"
      }
    }
    let action: String?
    switch rng.nextBelow(24) {
    case 0...3: action = scaleRandomService(at: host, in: &lab, rng: &rng)
    case 4...8: action = requestRandomServiceUpdate(at: host, in: &lab, rng: &rng)
    case 9: action = rollBackRandomService(store: store, at: host, in: &lab, rng: &rng)
    case 10...12: action = createRandomService(at: host, in: &lab, rng: &rng)
    case 13: action = removeRandomService(at: host, in: &lab, rng: &rng)
    case 14...16: action = setRandomNodeAvailability(store: store, at: host, in: &lab, rng: &rng)
    case 17: action = setRandomNodeLabel(store: store, at: host, in: &lab, rng: &rng)
    case 18...19: action = setRandomNodeRole(store: store, at: host, in: &lab, rng: &rng)
    case 20: action = removeRandomNode(store: store, at: host, in: &lab, rng: &rng)
    case 21: action = createRandomNetworkSecretOrConfig(at: host, in: &lab, rng: &rng)
    case 22: action = removeRandomNetworkSecretOrConfig(at: host, in: &lab, rng: &rng)
    default: action = createRandomJob(at: host, in: &lab, rng: &rng)
    }
    return action.map { "\($0) at \(lab.world[host].hostname)" }
  }

  /// Kills, stops or removes a random running container. Returns a description for the log, or nil if no container is
  /// running.
  mutating func disruptRandomContainer(in lab: inout Simulation, rng: inout SeededRNG) -> String? {
    let busy = lab.world.hosts.filter { host in
      lab.world[host].isUp && lab.world[host].engine.containers.contains { $0.state.isRunning }
    }
    guard let host = rng.pick(busy) else { return nil }
    guard let container = rng.pick(lab.world[host].engine.containers.filter(\.state.isRunning)) else { return nil }
    let name = lab.world[host].hostname
    switch rng.nextBelow(4) {
    case 0: sendRequest(method: "POST", path: "/containers/\(container.id)/stop?t=1", body: nil, at: host, in: &lab)
    case 1:
      sendRequest(method: "DELETE", path: "/containers/\(container.id)?force=1", body: nil, at: host, in: &lab)
      return "remove a container on \(name)"
    default: sendRequest(method: "POST", path: "/containers/\(container.id)/kill", body: nil, at: host, in: &lab)
    }
    return "end a container on \(name)"
  }

  // MARK: Services

  private mutating func scaleRandomService(at host: HostID, in lab: inout Simulation, rng: inout SeededRNG) -> String? {
    let scalable = services.values.filter { if case .replicated = $0.mode { true } else { false } }
    guard var service = rng.pick(scalable) else { return nil }
    let replicas = Int64(rng.nextBelow(service.maxReplicas > 0 || service.hostPort > 0 ? 4 : 8))
    service.mode = .replicated(replicas)
    guard case .replicated(let requested)? = requestServiceUpdate(service, at: host, in: &lab)?.mode else { return nil }
    return "scale \(service.name) to \(requested)"
  }

  private mutating func requestRandomServiceUpdate(at host: HostID, in lab: inout Simulation, rng: inout SeededRNG)
    -> String?
  {
    let updatable = services.values.filter { !$0.isJob }
    guard var service = rng.pick(updatable) else { return nil }
    lastNumber += 1
    service.edit = lastNumber
    service.startsFirst = service.hostPort == 0 && startsFirst != rng.randomBool(numerator: 1, denominator: 4)
    service.parallelism = Int64(rng.nextBelow(4))
    service.delaySeconds = Int64(rng.nextBelow(3))
    service.failureAction = rng.pick(["continue", "pause", "rollback", "rollback"]) ?? "pause"
    service.behaviour = .runs
    if rng.randomBool(numerator: 1, denominator: 3) {
      service.behaviour = rng.randomBool(numerator: 1, denominator: 3) ? .isMissing : .crashes
    }
    if rng.randomBool(numerator: 1, denominator: 6) {
      service.restarts = rng.pick(["any", "on-failure", "none"]) ?? "any"
    }
    guard let requested = requestServiceUpdate(service, at: host, in: &lab) else { return nil }
    return "update \(service.name), \(service.behaviour), \(requested.startsFirst ? "start" : "stop")-first, "
      + "\(service.parallelism) at a time, on failure \(service.failureAction)"
  }

  private mutating func rollBackRandomService(
    store: Store, at host: HostID, in lab: inout Simulation, rng: inout SeededRNG
  ) -> String? {
    let known = store.services.values.filter { $0.value.previousSpec != nil && services.contains($0.value.name) }
    guard let service = rng.pick(known)?.value, let body = services[service.name]?.json else { return nil }
    sendRequest(
      method: "POST", path: "/services/\(service.name)/update?version=\(service.meta.version)&rollback=previous",
      body: body, at: host, in: &lab
    )
    return "roll \(service.name) back"
  }

  private mutating func createRandomService(at host: HostID, in lab: inout Simulation, rng: inout SeededRNG) -> String?
  {
    lastNumber += 1
    var service = FaultStormServiceSpec("extra\(lastNumber)", .replicated(Int64(rng.nextBelow(5))))
    service.startsFirst = startsFirst
    switch rng.nextBelow(7) {
    case 0: service.mode = .global
    case 1: service.constraint = rng.pick([SchedulableCapacity.workerConstraint, "node.role==manager"]) ?? ""
    case 2: service.constraint = "node.labels.zone==a"
    case 3: service.maxReplicas = 1 + Int64(rng.nextBelow(2))
    case 4: service.nanoCPUs = 250_000_000
    case 5:
      service.hostPort = 9_100 + lastNumber
      service.startsFirst = false
      service.mode = .replicated(Int64(rng.nextBelow(4)))
    default: service.meshPort = 30_100 + lastNumber
    }
    if rng.randomBool(numerator: 1, denominator: 2) { service.secret = rng.pick(secrets) }
    if rng.randomBool(numerator: 1, denominator: 3) { service.config = rng.pick(configs) }
    if rng.randomBool(numerator: 1, denominator: 3) { service.network = rng.pick(networks)?.id ?? "" }
    let requested = requestServiceCreation(service, at: host, in: &lab)
    return "create \(requested.name), \(requested.mode) \(requested.constraint)"
  }

  private mutating func createRandomJob(at host: HostID, in lab: inout Simulation, rng: inout SeededRNG) -> String? {
    lastNumber += 1
    requestServiceCreation(
      FaultStormServiceSpec("job\(lastNumber)", .job(1 + Int64(rng.nextBelow(4)))), at: host, in: &lab)
    return "create job\(lastNumber)"
  }

  private mutating func removeRandomService(at host: HostID, in lab: inout Simulation, rng: inout SeededRNG) -> String?
  {
    guard let name = rng.pick(services.keys.filter { $0 != "agent" }) else { return nil }
    requestServiceRemoval(named: name, at: host, in: &lab)
    return "remove \(name)"
  }

  // MARK: Nodes

  private mutating func setRandomNodeAvailability(
    store: Store, at host: HostID, in lab: inout Simulation, rng: inout SeededRNG
  ) -> String? {
    guard let node = rng.pick(store.nodes.values)?.value else { return nil }
    let wanted = rng.pick([Availability.active, .active, .drain, .pause]) ?? .active
    requestNodeUpdate(node, at: host, in: &lab) { $0.availability = wanted }
    return "\(wanted.apiName) \(node.hostname)"
  }

  private mutating func setRandomNodeLabel(
    store: Store, at host: HostID, in lab: inout Simulation, rng: inout SeededRNG
  )
    -> String?
  {
    guard let node = rng.pick(store.nodes.values)?.value else { return nil }
    let zone = rng.pick(["a", "b"]) ?? "a"
    requestNodeUpdate(node, at: host, in: &lab) { $0.annotations.labels["zone"] = zone }
    return "label \(node.hostname) zone=\(zone)"
  }

  private mutating func setRandomNodeRole(store: Store, at host: HostID, in lab: inout Simulation, rng: inout SeededRNG)
    -> String?
  {
    guard let node = rng.pick(store.nodes.values)?.value else { return nil }
    let isManager = node.spec.desiredRole == .manager
    requestNodeUpdate(node, at: host, in: &lab) { $0.desiredRole = isManager ? .worker : .manager }
    return "\(isManager ? "demote" : "promote") \(node.hostname)"
  }

  private mutating func removeRandomNode(store: Store, at host: HostID, in lab: inout Simulation, rng: inout SeededRNG)
    -> String?
  {
    let workers = store.nodes.values.filter { $0.value.role == .worker }
    guard let node = rng.pick(workers)?.value else { return nil }
    sendRequest(method: "DELETE", path: "/nodes/\(node.id)?force=1", body: nil, at: host, in: &lab)
    return "remove node \(node.hostname)"
  }

  // MARK: Objects

  private mutating func createRandomNetworkSecretOrConfig(
    at host: HostID, in lab: inout Simulation, rng: inout SeededRNG
  )
    -> String?
  {
    lastNumber += 1
    let name = "object\(lastNumber)"
    switch rng.nextBelow(3) {
    case 0:
      sendRequest(
        method: "POST", path: "/networks/create", body: ["Name": .string(name), "Driver": "overlay"],
        purpose: .createNetwork(name), at: host, in: &lab)
    case 1:
      sendRequest(
        method: "POST", path: "/secrets/create", body: ["Name": .string(name), "Data": "YQ=="],
        purpose: .createSecret(name), at: host, in: &lab)
    default:
      sendRequest(
        method: "POST", path: "/configs/create", body: ["Name": .string(name), "Data": "Yg=="],
        purpose: .createConfig(name), at: host, in: &lab)
    }
    return "create \(name)"
  }

  /// Requests the removal of a random network, secret or config. The object may be in use, in which case the swarm
  /// refuses the request.
  private mutating func removeRandomNetworkSecretOrConfig(
    at host: HostID, in lab: inout Simulation, rng: inout SeededRNG
  )
    -> String?
  {
    switch rng.nextBelow(3) {
    case 0:
      guard let network = rng.pick(networks) else { return nil }
      sendRequest(method: "DELETE", path: "/networks/\(network.id)", body: nil, at: host, in: &lab)
      return "remove network \(network.name)"
    case 1:
      guard let secret = rng.pick(secrets) else { return nil }
      sendRequest(method: "DELETE", path: "/secrets/\(secret.id)", body: nil, at: host, in: &lab)
      return "remove secret \(secret.name)"
    default:
      guard let config = rng.pick(configs) else { return nil }
      sendRequest(method: "DELETE", path: "/configs/\(config.id)", body: nil, at: host, in: &lab)
      return "remove config \(config.name)"
    }
  }
}
