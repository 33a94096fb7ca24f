import SimBase
import SwarmModel

/// Tracks the owners of exclusive resources (IP addresses, published ports and host ports) to detect conflicts.
struct ExclusiveResourceTracker: Sendable {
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

  mutating func claimResources(of task: SwarmTask) {
    for good in exclusiveResources(of: task) { claimResource(good, for: .task(task.id)) }
  }
  mutating func claimResources(of service: Service) {
    for good in exclusiveResources(of: service) { claimResource(good, for: .service(service.id)) }
  }
  mutating func claimResources(of node: Node) {
    for good in exclusiveResources(of: node) { claimResource(good, for: .node(node.id)) }
  }
  mutating func releaseResources(of task: SwarmTask) {
    for good in exclusiveResources(of: task) { releaseResource(good, from: .task(task.id)) }
  }
  mutating func releaseResources(of service: Service) {
    for good in exclusiveResources(of: service) { releaseResource(good, from: .service(service.id)) }
  }
  mutating func releaseResources(of node: Node) {
    for good in exclusiveResources(of: node) { releaseResource(good, from: .node(node.id)) }
  }

  /// Returns whether a task holds the same resources before and after a change, as it does for most changes.
  static func holdsSameResources(before old: SwarmTask, after new: SwarmTask) -> Bool {
    (old.status.state > .running) == (new.status.state > .running)
      && (old.status.state >= .assigned) == (new.status.state >= .assigned)
      && old.nodeID == new.nodeID && old.networks == new.networks && old.endpoint == new.endpoint
  }

  /// Returns and clears the conflicts found since the last call.
  mutating func takeConflicts() -> [(Invariant, String)] {
    defer { conflicts = [] }
    return conflicts
  }

  private mutating func claimResource(_ resource: ExclusiveResource, for owner: Owner) {
    let others = owners[resource] ?? []
    if others.contains(owner) { return }
    if !others.isEmpty {
      let names = (others + [owner]).map { "\($0)'s" }
      conflicts.append((resource.invariant, "\(resource) is \(names.joined(separator: " and "))"))
    }
    owners[resource] = others + [owner]
  }

  private mutating func releaseResource(_ resource: ExclusiveResource, from owner: Owner) {
    owners.update(resource) { names in names.removeAll { $0 == owner } }
    if owners[resource]?.isEmpty == true { owners[resource] = nil }
  }

  /// Returns a task's addresses and host ports, which it holds until it has ended.
  private func exclusiveResources(of task: SwarmTask) -> [ExclusiveResource] {
    if task.status.state > .running { return [] }
    var goods = exclusiveAddresses(in: task.networks)
    guard let node = task.nodeID, task.status.state >= .assigned else { return goods }
    for port in task.endpoint?.ports ?? [] where port.mode == .host && port.publishedPort != 0 {
      goods.append(.hostPort(node, port.protocol, port.publishedPort))
    }
    return goods
  }

  private func exclusiveResources(of service: Service) -> [ExclusiveResource] {
    var goods: [ExclusiveResource] = []
    for vip in service.endpoint?.virtualIPs ?? [] where !vip.addr.isEmpty {
      goods.append(.address(vip.network, removingPrefixLength(from: vip.addr)))
    }
    for port in service.endpoint?.ports ?? [] where port.mode == .ingress && port.publishedPort != 0 {
      goods.append(.publishedPort(port.protocol, port.publishedPort))
    }
    return goods
  }

  private func exclusiveResources(of node: Node) -> [ExclusiveResource] { exclusiveAddresses(in: node.attachments) }

  private func exclusiveAddresses(in attachments: [NetworkAttachment]) -> [ExclusiveResource] {
    attachments.flatMap { attachment in
      attachment.addresses.filter { !$0.isEmpty }.map {
        .address(attachment.network.value.id, removingPrefixLength(from: $0))
      }
    }
  }

  private func removingPrefixLength(from address: String) -> String { String(address.prefix { $0 != "/" }) }
}
