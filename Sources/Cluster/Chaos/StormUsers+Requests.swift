import Engine
import EngineTypes
import SimBase
import SimKernel
import Simulation
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// The requests that users send during a storm.
extension StormUsers {
  /// Sends a random request to a manager and returns its description. Returns nil if no manager is running, or if there
  /// is no object for the chosen request to act on.
  mutating func sendRandomRequest(_ lab: inout Simulation, rng: inout SeededRNG) -> String? {
    let managers = lab.world.hosts.filter { lab.world[$0].isUp && lab.world[$0].raftStatus != nil }
    guard let host = rng.pick(managers), let store = committedStore(lab) else { return nil }
    if isWide && rng.chance(1, in: 3) {
      return sendWideRequest(store, at: host, &lab, rng: &rng).map { "\($0) at \(lab.world[host].hostname)" }
    }
    let action: String?
    switch rng.nextBelow(24) {
    case 0...3: action = scaleRandomService(at: host, &lab, rng: &rng)
    case 4...8: action = updateRandomService(at: host, &lab, rng: &rng)
    case 9: action = rollBackRandomService(store, at: host, &lab, rng: &rng)
    case 10...12: action = createService(at: host, &lab, rng: &rng)
    case 13: action = removeService(at: host, &lab, rng: &rng)
    case 14...16: action = setAvailability(store, at: host, &lab, rng: &rng)
    case 17: action = setLabel(store, at: host, &lab, rng: &rng)
    case 18...19: action = setRole(store, at: host, &lab, rng: &rng)
    case 20: action = removeNode(store, at: host, &lab, rng: &rng)
    case 21: action = createObject(at: host, &lab, rng: &rng)
    case 22: action = removeObject(at: host, &lab, rng: &rng)
    default: action = createJob(at: host, &lab, rng: &rng)
    }
    return action.map { "\($0) at \(lab.world[host].hostname)" }
  }

  /// Kills, stops or removes a random running container.
  mutating func disruptContainer(_ lab: inout Simulation, rng: inout SeededRNG) -> String? {
    let busy = lab.world.hosts.filter { host in
      lab.world[host].isUp && lab.world[host].engine.containers.contains { $0.state.isRunning }
    }
    guard let host = rng.pick(busy) else { return nil }
    guard let container = rng.pick(lab.world[host].engine.containers.filter(\.state.isRunning)) else { return nil }
    let name = lab.world[host].hostname
    switch rng.nextBelow(4) {
    case 0: sendRequest("POST", "/containers/\(container.id)/stop?t=1", nil, at: host, &lab)
    case 1:
      sendRequest("DELETE", "/containers/\(container.id)?force=1", nil, at: host, &lab)
      return "remove a container on \(name)"
    default: sendRequest("POST", "/containers/\(container.id)/kill", nil, at: host, &lab)
    }
    return "end a container on \(name)"
  }

  // MARK: Services

  private mutating func scaleRandomService(at host: HostID, _ lab: inout Simulation, rng: inout SeededRNG) -> String? {
    let scalable = services.values.filter { if case .replicated = $0.mode { true } else { false } }
    guard var service = rng.pick(scalable) else { return nil }
    let replicas = Int64(rng.nextBelow(service.maxReplicas > 0 || service.hostPort > 0 ? 4 : 8))
    service.mode = .replicated(replicas)
    guard case .replicated(let asked)? = requestServiceUpdate(service, at: host, &lab)?.mode else { return nil }
    return "scale \(service.name) to \(asked)"
  }

  private mutating func updateRandomService(at host: HostID, _ lab: inout Simulation, rng: inout SeededRNG) -> String? {
    let updatable = services.values.filter { !$0.isJob }
    guard var service = rng.pick(updatable) else { return nil }
    lastNumber += 1
    service.edit = lastNumber
    service.startsFirst = service.hostPort == 0 && startsFirst != rng.chance(1, in: 4)
    service.parallelism = Int64(rng.nextBelow(4))
    service.delaySeconds = Int64(rng.nextBelow(3))
    service.failureAction = rng.pick(["continue", "pause", "rollback", "rollback"]) ?? "pause"
    service.behaviour = .runs
    if rng.chance(1, in: 3) { service.behaviour = rng.chance(1, in: 3) ? .isMissing : .crashes }
    if rng.chance(1, in: 6) { service.restarts = rng.pick(["any", "on-failure", "none"]) ?? "any" }
    guard let asked = requestServiceUpdate(service, at: host, &lab) else { return nil }
    return "update \(service.name), \(service.behaviour), \(asked.startsFirst ? "start" : "stop")-first, "
      + "\(service.parallelism) at a time, on failure \(service.failureAction)"
  }

  private mutating func rollBackRandomService(
    _ store: Store, at host: HostID, _ lab: inout Simulation, rng: inout SeededRNG
  ) -> String? {
    let known = store.services.values.filter { $0.value.previousSpec != nil && services.contains($0.value.name) }
    guard let service = rng.pick(known)?.value, let body = services[service.name]?.json else { return nil }
    sendRequest(
      "POST", "/services/\(service.name)/update?version=\(service.meta.version)&rollback=previous", body, at: host, &lab
    )
    return "roll \(service.name) back"
  }

  private mutating func createService(at host: HostID, _ lab: inout Simulation, rng: inout SeededRNG) -> String? {
    lastNumber += 1
    var service = StormService("extra\(lastNumber)", .replicated(Int64(rng.nextBelow(5))))
    service.startsFirst = startsFirst
    switch rng.nextBelow(7) {
    case 0: service.mode = .global
    case 1: service.constraint = rng.pick([StormCapacity.workerConstraint, "node.role==manager"]) ?? ""
    case 2: service.constraint = "node.labels.zone==a"
    case 3: service.maxReplicas = 1 + Int64(rng.nextBelow(2))
    case 4: service.nanoCPUs = 250_000_000
    case 5:
      service.hostPort = 9_100 + lastNumber
      service.startsFirst = false
      service.mode = .replicated(Int64(rng.nextBelow(4)))
    default: service.meshPort = 30_100 + lastNumber
    }
    if rng.chance(1, in: 2) { service.secret = rng.pick(secrets) }
    if rng.chance(1, in: 3) { service.config = rng.pick(configs) }
    if rng.chance(1, in: 3) { service.network = rng.pick(networks)?.id ?? "" }
    let asked = requestServiceCreation(service, at: host, &lab)
    return "create \(asked.name), \(asked.mode) \(asked.constraint)"
  }

  private mutating func createJob(at host: HostID, _ lab: inout Simulation, rng: inout SeededRNG) -> String? {
    lastNumber += 1
    requestServiceCreation(StormService("job\(lastNumber)", .job(1 + Int64(rng.nextBelow(4)))), at: host, &lab)
    return "create job\(lastNumber)"
  }

  private mutating func removeService(at host: HostID, _ lab: inout Simulation, rng: inout SeededRNG) -> String? {
    guard let name = rng.pick(services.keys.filter { $0 != "agent" }) else { return nil }
    remove(service: name, at: host, &lab)
    return "remove \(name)"
  }

  // MARK: Nodes

  private mutating func setAvailability(
    _ store: Store, at host: HostID, _ lab: inout Simulation, rng: inout SeededRNG
  ) -> String? {
    guard let node = rng.pick(store.nodes.values)?.value else { return nil }
    let wanted = rng.pick([Availability.active, .active, .drain, .pause]) ?? .active
    requestNodeUpdate(node, at: host, &lab) { $0.availability = wanted }
    return "\(wanted.word) \(node.hostname)"
  }

  private mutating func setLabel(_ store: Store, at host: HostID, _ lab: inout Simulation, rng: inout SeededRNG)
    -> String?
  {
    guard let node = rng.pick(store.nodes.values)?.value else { return nil }
    let zone = rng.pick(["a", "b"]) ?? "a"
    requestNodeUpdate(node, at: host, &lab) { $0.annotations.labels["zone"] = zone }
    return "label \(node.hostname) zone=\(zone)"
  }

  private mutating func setRole(_ store: Store, at host: HostID, _ lab: inout Simulation, rng: inout SeededRNG)
    -> String?
  {
    guard let node = rng.pick(store.nodes.values)?.value else { return nil }
    let isManager = node.spec.desiredRole == .manager
    requestNodeUpdate(node, at: host, &lab) { $0.desiredRole = isManager ? .worker : .manager }
    return "\(isManager ? "demote" : "promote") \(node.hostname)"
  }

  private mutating func removeNode(_ store: Store, at host: HostID, _ lab: inout Simulation, rng: inout SeededRNG)
    -> String?
  {
    let workers = store.nodes.values.filter { $0.value.role == .worker }
    guard let node = rng.pick(workers)?.value else { return nil }
    sendRequest("DELETE", "/nodes/\(node.id)?force=1", nil, at: host, &lab)
    return "remove node \(node.hostname)"
  }

  // MARK: Objects

  private mutating func createObject(at host: HostID, _ lab: inout Simulation, rng: inout SeededRNG) -> String? {
    lastNumber += 1
    let name = "object\(lastNumber)"
    switch rng.nextBelow(3) {
    case 0:
      sendRequest(
        "POST", "/networks/create", ["Name": .string(name), "Driver": "overlay"], .createNetwork(name), at: host, &lab)
    case 1:
      sendRequest(
        "POST", "/secrets/create", ["Name": .string(name), "Data": "YQ=="], .createSecret(name), at: host, &lab)
    default:
      sendRequest(
        "POST", "/configs/create", ["Name": .string(name), "Data": "Yg=="], .createConfig(name), at: host, &lab)
    }
    return "create \(name)"
  }

  /// Requests the removal of a random network, secret or config, even if it is in use and will be refused.
  private mutating func removeObject(at host: HostID, _ lab: inout Simulation, rng: inout SeededRNG) -> String? {
    switch rng.nextBelow(3) {
    case 0:
      guard let network = rng.pick(networks) else { return nil }
      sendRequest("DELETE", "/networks/\(network.id)", nil, at: host, &lab)
      return "remove network \(network.name)"
    case 1:
      guard let secret = rng.pick(secrets) else { return nil }
      sendRequest("DELETE", "/secrets/\(secret.id)", nil, at: host, &lab)
      return "remove secret \(secret.name)"
    default:
      guard let config = rng.pick(configs) else { return nil }
      sendRequest("DELETE", "/configs/\(config.id)", nil, at: host, &lab)
      return "remove config \(config.name)"
    }
  }
}
