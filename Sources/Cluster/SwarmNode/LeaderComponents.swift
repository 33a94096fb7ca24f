import SimBase
import SwarmManager
import SwarmModel
import SwarmStore

/// The leader-only components of the control plane, in the order in which they start and run.
///
/// Source: moby/swarmkit `manager/manager.go` (`becomeLeader`).
struct LeaderComponents: Sendable {
  var keys = KeyManager()
  var dispatcher: Dispatcher
  var ca = CAServer()
  var allocator = Allocator()
  var scheduler = Scheduler()
  var enforcer = ConstraintEnforcer()
  var reaper = TaskReaper()
  var replicated: ReplicatedOrchestrator
  var jobs = JobsOrchestrator()
  var global: GlobalOrchestrator
  var roles: RoleManager
  var control: ControlAPI
  var logs = LogBroker()

  static let count = 13

  init(leader: NodeID, updating behavior: UpdateBehavior) {
    replicated = ReplicatedOrchestrator(updating: behavior)
    global = GlobalOrchestrator(updating: behavior)
    dispatcher = Dispatcher(leader: leader)
    roles = RoleManager(leader: leader)
    control = ControlAPI()
  }

  /// Applies a visitor to each component, in order.
  mutating func visitAll(_ visitor: inout some LeaderComponentVisitor) {
    for place in 0..<LeaderComponents.count { visitComponent(place, &visitor) }
  }

  /// Applies a visitor to the component at one index.
  mutating func visitComponent(_ place: Int, _ visitor: inout some LeaderComponentVisitor) {
    switch place {
    case 0: visitor.visit(&keys, place)
    case 1: visitor.visit(&dispatcher, place)
    case 2: visitor.visit(&ca, place)
    case 3: visitor.visit(&allocator, place)
    case 4: visitor.visit(&scheduler, place)
    case 5: visitor.visit(&enforcer, place)
    case 6: visitor.visit(&reaper, place)
    case 7: visitor.visit(&replicated, place)
    case 8: visitor.visit(&jobs, place)
    case 9: visitor.visit(&global, place)
    case 10: visitor.visit(&roles, place)
    case 11: visitor.visit(&control, place)
    case 12: visitor.visit(&logs, place)
    default: preconditionFailure("there is no part \(place)")
    }
  }

  // These two methods are `mutating`, although they change nothing, so that the components are read in place. A
  // non-mutating call through an optional would copy them, and they are large.

  /// Returns whether the component at this index has changes to write. Checking first avoids starting a transaction in
  /// the usual case, in which it has none.
  mutating func hasPendingWrites(_ place: Int) -> Bool {
    switch place {
    case 0: keys.wantsToWrite
    case 1: dispatcher.wantsToWrite
    case 2: ca.wantsToWrite
    case 3: allocator.wantsToWrite
    case 4: scheduler.wantsToWrite
    case 5: enforcer.wantsToWrite
    case 6: reaper.wantsToWrite
    case 7: replicated.wantsToWrite
    case 8: jobs.wantsToWrite
    case 9: global.wantsToWrite
    case 10: roles.wantsToWrite
    case 11: control.wantsToWrite
    case 12: logs.wantsToWrite
    default: preconditionFailure("there is no part \(place)")
    }
  }

  /// Returns the earliest time at which a component must be woken.
  mutating func findDeadline() -> Instant? {
    var next = earliest(keys.nextDeadline, dispatcher.nextDeadline)
    next = earliest(next, earliest(ca.nextDeadline, allocator.nextDeadline))
    next = earliest(next, earliest(scheduler.nextDeadline, enforcer.nextDeadline))
    next = earliest(next, earliest(reaper.nextDeadline, replicated.nextDeadline))
    next = earliest(next, earliest(jobs.nextDeadline, global.nextDeadline))
    return earliest(next, earliest(roles.nextDeadline, control.nextDeadline))
  }
}

/// An action applied to each leader component, whatever its type.
protocol LeaderComponentVisitor {
  mutating func visit(_ part: inout some LeaderComponent, _ place: Int)
}

/// Starts a new leader's components, each of which scans the whole store.
struct ComponentStartVisitor: LeaderComponentVisitor {
  let store: Store
  let now: Instant
  var rng: SeededRNG
  mutating func visit(_ part: inout some LeaderComponent, _ place: Int) { part.start(store, at: now, rng: &rng) }
}

/// Notifies each leader component of a commit. The component that proposed the commit first gets a confirmation. Every
/// component then receives each change, followed by a signal that the commit has ended.
struct CommitDeliveryVisitor: LeaderComponentVisitor {
  let store: Store
  let events: [StoreEvent]
  let writer: Int?
  let now: Instant
  var rng: SeededRNG
  mutating func visit(_ part: inout some LeaderComponent, _ place: Int) {
    if place == writer { part.didCommitWrite(in: store, at: now) }
    for event in events { part.handleStoreEvent(event, in: store, at: now, rng: &rng) }
    part.didObserveCommit(in: store, at: now, rng: &rng)
  }
}

/// Wakes the components whose deadline has passed.
struct ComponentDeadlineVisitor: LeaderComponentVisitor {
  let store: Store
  let now: Instant
  var rng: SeededRNG
  mutating func visit(_ part: inout some LeaderComponent, _ place: Int) {
    if let due = part.nextDeadline, due <= now { part.handleDeadline(in: store, at: now, rng: &rng) }
  }
}

/// Lets a component write its pending changes to a transaction.
struct PendingWriteVisitor: LeaderComponentVisitor {
  var transaction: Transaction
  var rng: SeededRNG
  var hasWritten = false
  mutating func visit(_ part: inout some LeaderComponent, _ place: Int) {
    if !part.wantsToWrite { return }
    part.writeChanges(&transaction, rng: &rng)
    hasWritten = !transaction.changes.isEmpty
  }
}
