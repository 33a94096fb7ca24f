import SimBase
import SwarmModel

/// Tracks the owners of exclusive resources (IP addresses, published ports and host ports) to detect conflicts.
struct ResourceClaims: Sendable {
  /// A resource that only one object may own at a time.
  private enum ExclusiveResource: Hashable, Comparable, Sendable {
    case address(NetworkID, String)
    case publishedPort(PortProtocol, UInt32)
    case hostPort(NodeID, PortProtocol, UInt32)

    var invariant: Invariant {
      switch self {
      case .address: .addresses
      case .publishedPort: .publishedPorts
      case .hostPort: .hostPorts
      }
    }
  }

  /// The object that owns a resource.
  private enum Owner: Equatable, Sendable, CustomStringConvertible {
    case task(TaskID)
    case service(ServiceID)
    case node(NodeID)

    var description: String {
      switch self {
      case .task(let id): "task \(id)"
      case .service(let id): "service \(id)"
      case .node(let id): "node \(id)"
      }
    }
  }

  private var owners = SortedMap<ExclusiveResource, [Owner]>()
  private var conflicts: [(Invariant, String)] = []

  mutating func claim(_ task: SwarmTask) { for good in exclusiveResources(of: task) { claim(good, .task(task.id)) } }
  mutating func claim(_ service: Service) {
    for good in exclusiveResources(of: service) { claim(good, .service(service.id)) }
  }
  mutating func claim(_ node: Node) { for good in exclusiveResources(of: node) { claim(good, .node(node.id)) } }
  mutating func release(_ task: SwarmTask) {
    for good in exclusiveResources(of: task) { release(good, .task(task.id)) }
  }
  mutating func release(_ service: Service) {
    for good in exclusiveResources(of: service) { release(good, .service(service.id)) }
  }
  mutating func release(_ node: Node) { for good in exclusiveResources(of: node) { release(good, .node(node.id)) } }

  /// Returns whether a task holds the same resources before and after a change, as it does for most changes.
  static func holdSameResources(_ old: SwarmTask, _ new: SwarmTask) -> Bool {
    (old.status.state > .running) == (new.status.state > .running)
      && (old.status.state >= .assigned) == (new.status.state >= .assigned)
      && old.nodeID == new.nodeID && old.networks == new.networks && old.endpoint == new.endpoint
  }

  /// Returns and clears the conflicts found since the last call.
  mutating func takeConflicts() -> [(Invariant, String)] {
    defer { conflicts = [] }
    return conflicts
  }

  private mutating func claim(_ good: ExclusiveResource, _ owner: Owner) {
    let others = owners[good] ?? []
    if others.contains(owner) { return }
    if !others.isEmpty {
      let names = (others + [owner]).map { "\($0)'s" }
      conflicts.append((good.invariant, "\(good) is \(names.joined(separator: " and "))"))
    }
    owners[good] = others + [owner]
  }

  private mutating func release(_ good: ExclusiveResource, _ owner: Owner) {
    owners.update(good) { names in names.removeAll { $0 == owner } }
    if owners[good]?.isEmpty == true { owners[good] = nil }
  }

  /// Returns a task's addresses and host ports, which it holds until it has ended.
  private func exclusiveResources(of task: SwarmTask) -> [ExclusiveResource] {
    if task.status.state > .running { return [] }
    var goods = addressResources(task.networks)
    guard let node = task.nodeID, task.status.state >= .assigned else { return goods }
    for port in task.endpoint?.ports ?? [] where port.mode == .host && port.publishedPort != 0 {
      goods.append(.hostPort(node, port.protocol, port.publishedPort))
    }
    return goods
  }

  private func exclusiveResources(of service: Service) -> [ExclusiveResource] {
    var goods: [ExclusiveResource] = []
    for vip in service.endpoint?.virtualIPs ?? [] where !vip.addr.isEmpty {
      goods.append(.address(vip.network, withoutPrefixLength(vip.addr)))
    }
    for port in service.endpoint?.ports ?? [] where port.mode == .ingress && port.publishedPort != 0 {
      goods.append(.publishedPort(port.protocol, port.publishedPort))
    }
    return goods
  }

  private func exclusiveResources(of node: Node) -> [ExclusiveResource] { addressResources(node.attachments) }

  private func addressResources(_ attachments: [NetworkAttachment]) -> [ExclusiveResource] {
    attachments.flatMap { attachment in
      attachment.addresses.filter { !$0.isEmpty }.map { .address(attachment.network.value.id, withoutPrefixLength($0)) }
    }
  }

  private func withoutPrefixLength(_ address: String) -> String { String(address.prefix { $0 != "/" }) }
}
