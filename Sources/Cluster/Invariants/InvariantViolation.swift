import SimBase

/// A property that must hold in every swarm, whatever faults are injected.
///
/// Source: moby/swarmkit `design/tla/SwarmKit.tla`, `design/tla/Tasks.tla`; the Raft paper, figure 3.
public enum Invariant: String, Sendable, CaseIterable {
  /// At most one member leads in a term.
  case oneLeaderPerTerm = "a term has one leader"
  /// A new leader has every entry that was committed before its term.
  case leaderCompleteness = "a new leader has all that was committed"
  /// A committed entry never changes, and is the same on every member.
  case committedForGood = "a committed entry never changes"
  /// Stores that have applied the same log index are equal.
  case storesAgree = "state machines agree at equal indexes"
  /// A task's actual and desired states never move backwards in the task lifecycle. Its service, slot and spec never
  /// change.
  case taskStates = "task states never go back"
  /// Each change to a task is made by a component that `TaskWritePermissions` allows to make it.
  case taskMoves = "each move of a task is made by its owner"
  /// A task's node never changes once the task has been assigned.
  case taskNode = "a task's node never changes"
  /// At most one task in a service slot has the desired state `running`. One more is allowed for each `start-first`
  /// update in progress on that slot.
  case slots = "no two live tasks share a slot beyond what the update's order allows"
  /// Within a network, each IP address belongs to at most one service, task or node.
  case addresses = "addresses are unique in their network"
  /// A published port of the routing mesh belongs to one service.
  case publishedPorts = "a published port belongs to one service"
  /// On each node, a host port is used by at most one task.
  case hostPorts = "no host port is used twice on a node"
  /// The scheduler assigns a task only to a node that is Ready and active, meets the task's constraints, has enough
  /// resources and is below the replica limit.
  case placement = "the scheduler's limits hold at assignment"
  /// A slot keeps no more ended tasks than the cluster's limit.
  case history = "history stays within its limit"
  /// A node holds a secret only if one of its tasks uses it, and deletes the secret soon after the last such task ends.
  case secrets = "a secret is only on nodes that need it"
  /// A task that was removed from its service's load balancer must get no new connections. This applies once gossip has
  /// had time to reach all nodes.
  case rotation = "no connection goes to a task that has left its service's rotation"
  /// A DNS name resolves only to addresses that belong to that name now, or belonged to it recently.
  case names = "a name never leads to another service"
  /// A write that was acknowledged to a client is never lost.
  case acknowledged = "acknowledged writes are never lost"
}

/// A violation of an invariant, with its time, node and details.
public struct InvariantViolation: Sendable, CustomStringConvertible {
  public let invariant: Invariant
  /// The time at which the violation was detected.
  public let instant: Instant
  /// The affected node's hostname; empty if the violation concerns the whole swarm.
  public let node: String
  /// A description of what was observed.
  public let details: String

  /// The violation as one line, such as `12.000050000 manager2: a term has one leader: …`.
  public var description: String {
    "\(instant)\(node.isEmpty ? "" : " \(node)"): \(invariant.rawValue): \(details)"
  }
}
