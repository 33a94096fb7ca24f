import SimBase
import SwarmModel
import SwarmStore

/// Carries out node promotions and demotions, and removes demoted and deleted managers from the Raft group.
///
/// A promotion is written at once. The node then renews its certificate and joins the Raft group.
///
/// A demotion first removes the node's Raft member, provided that a quorum remains. Once the member is gone, the new
/// role is written at the node's next change or at the next 5 s retry. Such a change comes soon, because the node's
/// agent registers with another manager. A leader that is being demoted transfers leadership, and the new leader
/// finishes the demotion.
///
/// Source: moby/swarmkit `manager/role_manager.go`.
public struct RoleManager: LeaderOnlyComponent {
  /// A Raft membership operation that the role manager asks its node to perform.
  public enum RaftMembershipRequest: Sendable, Equatable {
    /// Asks the manager to propose that this node be removed from the Raft group.
    case removeMember(NodeID)
    /// Hand leadership to another member.
    case transferLeadership
  }

  static let reconcileInterval = Duration.seconds(5)

  /// The nodes whose current role differs from their desired role. The value is true if the node's removal from the
  /// Raft group has been requested since the last retry.
  private var pending = SortedMap<NodeID, Bool>()
  private var removed = SortedMap<NodeID, Bool>()
  private var toWrite = SortedMap<NodeID, NodeRole>()
  private var retryAt: Instant?
  /// A copy of the Raft group's membership. The manager refreshes it before calling `start` or `handleDeadline`, and
  /// before delivering a node event.
  public var view = RaftMembershipView()
  /// The Raft operations that the manager has yet to collect with `drainActions()` and perform.
  public private(set) var actions: [RaftMembershipRequest] = []

  private let leader: NodeID

  /// Creates the role manager for the given leader node.
  public init(leader: NodeID) { self.leader = leader }

  /// Removes and returns the pending Raft operations.
  public mutating func drainActions() -> [RaftMembershipRequest] {
    defer { actions = [] }
    return actions
  }

  /// Reconciles every node's role, and removes the Raft members whose nodes were deleted.
  public mutating func start(with store: Store, at now: Instant, rng: inout SeededRNG) {
    for (id, node) in store.nodes where node.value.role != node.value.spec.desiredRole { pending[id] = false }
    for member in view.members where !store.nodes.contains(member.node) { removed[member.node] = true }
    reconcilePendingNodes(in: store, at: now)
  }

  /// Handles nodes whose role differs from the desired role, and nodes that were deleted.
  public mutating func handleStoreEvent(_ event: StoreEvent, in store: Store, at now: Instant, rng: inout SeededRNG) {
    guard case .node(let old, let new) = event else { return }
    if let new {
      if new.value.role != new.value.spec.desiredRole {
        reconcileRole(new.value, at: now)
      } else {
        pending[new.value.id] = nil
      }
    } else if let old {
      pending[old.value.id] = nil
      removed[old.value.id] = true
      reconcileRemovedNode(old.value.id, at: now)
    }
  }

  /// The time of the next retry, while a member's removal is pending.
  public var nextDeadline: Instant? { retryAt }

  /// Retries the pending role changes and removals.
  public mutating func handleDeadline(in store: Store, at now: Instant, rng: inout SeededRNG) {
    guard let due = retryAt, due <= now else { return }
    retryAt = nil
    reconcilePendingNodes(in: store, at: now)
  }

  private mutating func reconcilePendingNodes(in store: Store, at now: Instant) {
    for id in pending.keys {
      pending[id] = false
      if let node = store.nodes[id]?.value { reconcileRole(node, at: now) } else { pending[id] = nil }
    }
    for id in removed.keys { reconcileRemovedNode(id, at: now) }
  }

  private mutating func reconcileRole(_ node: Node, at now: Instant) {
    let wasAsked = pending[node.id] ?? false
    pending[node.id] = wasAsked
    if node.spec.desiredRole == .manager {
      toWrite[node.id] = .manager
      return
    }
    guard view.member(on: node.id) != nil else {
      toWrite[node.id] = .worker
      return
    }
    // Nothing is certain until Raft has removed the member, so this node is checked again in any case.
    if retryAt == nil { retryAt = now + RoleManager.reconcileInterval }
    if !wasAsked { pending[node.id] = tryRequestRaftRemoval(of: node.id) }
  }

  /// Requests the removal of a node's Raft member, provided that a quorum would remain. Returns whether the removal was
  /// requested; if not, the caller retries later.
  @discardableResult
  private mutating func tryRequestRaftRemoval(of node: NodeID) -> Bool {
    if !view.canRemove(node) { return false }
    actions.append(node == leader ? .transferLeadership : .removeMember(node))
    return true
  }

  private mutating func reconcileRemovedNode(_ node: NodeID, at now: Instant) {
    if view.member(on: node) == nil {
      removed[node] = nil
      return
    }
    if retryAt == nil { retryAt = now + RoleManager.reconcileInterval }
    tryRequestRaftRemoval(of: node)
  }

  /// Whether any node's role change is waiting to be written to the store.
  public var wantsToWrite: Bool { !toWrite.isEmpty }

  /// Writes the pending role changes to the store.
  public mutating func writeChanges(_ tx: inout Transaction, rng: inout SeededRNG) {
    while let (id, role) = toWrite.first, !tx.isFull {
      toWrite[id] = nil
      guard var node = tx.store.nodes[id]?.value, node.spec.desiredRole == role, node.role != role else { continue }
      node.role = role
      tx.put(node)
    }
  }
}
