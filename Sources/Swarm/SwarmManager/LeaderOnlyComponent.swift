import SimBase
import SwarmModel
import SwarmStore

/// A control plane component that runs only on the leader: a state machine that observes commits, keeps deadlines and
/// writes to the store.
///
/// The manager calls `handleStoreEvent` for each change of a commit in order, then `didObserveCommit` once. A component
/// that wants to write sets `wantsToWrite`; when no proposal is in flight the manager calls `writeChanges`, proposes
/// the changes, and calls `didCommitWrite` or, if leadership is lost, drops the component. A component sees its own
/// write only when the commit's events arrive. `tx.isFull` ends a batch: the component stops and leaves `wantsToWrite`
/// set.
///
/// Source: moby/swarmkit `manager/manager.go` (`becomeLeader`), `manager/state/store/memory.go` (`Batch`).
public protocol LeaderOnlyComponent: Sendable {
  /// Initializes the component from the whole store when this manager becomes the leader.
  mutating func start(with store: Store, at now: Instant, rng: inout SeededRNG)
  /// Handles one change of a commit; `store` already contains the whole commit.
  mutating func handleStoreEvent(_ event: StoreEvent, in store: Store, at now: Instant, rng: inout SeededRNG)
  /// Called after all changes of a commit have been observed.
  mutating func didObserveCommit(in store: Store, at now: Instant, rng: inout SeededRNG)
  /// Called when `nextDeadline` has passed.
  mutating func handleDeadline(in store: Store, at now: Instant, rng: inout SeededRNG)
  /// The time at which `handleDeadline` must be called, or nil if there is none.
  var nextDeadline: Instant? { get }
  /// Whether `writeChanges` should be called as soon as no other store write is in flight.
  var wantsToWrite: Bool { get }
  /// Reads the store and writes the component's changes in one transaction.
  mutating func writeChanges(_ tx: inout Transaction, rng: inout SeededRNG)
  /// Called when the changes from `writeChanges` have been committed, before the store events of that commit are
  /// delivered.
  mutating func didCommitWrite(in store: Store, at now: Instant)
}

extension LeaderOnlyComponent {
  /// The default implementation, which does nothing because the component has no deadlines.
  public mutating func handleDeadline(in store: Store, at now: Instant, rng: inout SeededRNG) {}
  /// Does nothing by default, for components that handle each store event individually.
  public mutating func didObserveCommit(in store: Store, at now: Instant, rng: inout SeededRNG) {}
  /// Does nothing by default, for components that see their own writes only as store events.
  public mutating func didCommitWrite(in store: Store, at now: Instant) {}
  /// The default implementation, which returns nil because the component has no deadlines.
  public var nextDeadline: Instant? { nil }
}
