import Raft
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode
import SwarmStore

/// A Raft entry as it was when the checker first saw it committed.
struct CommittedRaftEntry: Sendable {
  let term: UInt64
  let kind: RaftEntryKind
  let payload: Shared<ManagerLogEntry>?

  init(_ entry: RaftEntry<ManagerLogEntry>) {
    term = entry.term
    kind = entry.kind
    payload = entry.payload
  }

  /// Returns whether another manager's log entry has the same term, kind and payload.
  func hasSameContents(as other: RaftEntry<ManagerLogEntry>) -> Bool {
    if term != other.term || kind != other.kind { return false }
    guard let mine = payload, let theirs = other.payload else { return (payload == nil) == (other.payload == nil) }
    return mine === theirs || mine.value.archived() == theirs.value.archived()
  }
}

/// The invariant checker's state for one swarm: its leaders, its committed entries and the resulting store.
struct ObservedSwarmHistory: Sendable {
  /// The results of checking one committed entry.
  struct CheckResults {
    var broken: [(Invariant, String)] = []
    var placements = 0
  }

  /// The Raft ID of the leader of each term.
  private(set) var leaders = SortedMap<UInt64, RaftID>()
  /// The most recently committed Raft entries, by log index.
  private(set) var log = SortedMap<UInt64, CommittedRaftEntry>()
  /// The index of the last committed entry.
  private(set) var committed: UInt64
  /// The oldest log index that the checker still retains for comparison.
  private(set) var firstKept: UInt64
  /// The store's contents as of the last committed entry.
  private(set) var store: Store
  var claims = ExclusiveResourceTracker()
  /// The tasks in each slot of a replicated service, and on each node for a global service.
  var slotOccupancies = SortedMap<ServiceSlot, ServiceSlotOccupancy>()
  /// Recently replaced versions of each node object, with the time at which each was replaced. They are kept because
  /// the scheduler may have placed a task using an outdated version.
  private(set) var nodeVersions = SortedMap<NodeID, [(until: Instant, node: Shared<Node>)]>()
  /// For each node and secret, the number of unfinished tasks on that node that use the secret. A count of 0 is kept as
  /// evidence that the node once needed the secret.
  private var secretUses = SortedMap<NodeAndSecretIDs, Int>()
  var needlessSince = SortedMap<NodeAndSecretIDs, Instant>()
  private var everMade = SortedMap<SwarmObjectID, Bool>()
  private(set) var leadingSince = Instant.zero
  /// The time at which the cluster's task history retention limit last changed.
  private(set) var limitSince = Instant.zero
  var overlong = SortedMap<ServiceSlot, TaskHistoryLimitBreach>()
  private(set) var commits = 0

  /// How long a node that can be reached may keep a secret that it no longer needs.
  static let secretGracePeriod = Duration.seconds(60)
  /// Returns an upper bound on the time that a scheduling pass spends on tasks that already have a node. `commitTime`
  /// is the duration of one Raft commit.
  ///
  /// The bound allows for one commit by each of the leader's other components, followed by the scheduler's own commit.
  static func maxPreassignedTaskSchedulingTime(commitTime: Duration) -> Duration { .milliseconds(500) + commitTime * 8 }
  /// How long the checker keeps a replaced version of a node object. A scheduling decision based on that version is
  /// always committed within this time.
  static let nodeVersionRetention = Duration.seconds(60)

  /// The state of a swarm that has just been created.
  static var empty: ObservedSwarmHistory { ObservedSwarmHistory(committed: 0, store: Store()) }

  private init(committed: UInt64, store: Store) {
    self.committed = committed
    firstKept = committed + 1
    self.store = store
  }

  /// Creates the checker's state from a manager. If the manager still has its whole Raft log, checking starts from an
  /// empty swarm. Otherwise it starts from the manager's current store.
  init(startingFrom node: SwarmNode) {
    let status = node.raftStatus
    if node.logEntry(at: 1) != nil || status?.committed == 0 {
      self = .empty
      return
    }
    self.init(committed: status?.applied ?? 0, store: node.store ?? Store())
    var fresh = Store()
    var ignored = SortedMap<ServiceSlot, Int>()
    for change in store.contents {
      guard let event = fresh.apply(change) else { continue }
      if case .task(let old, let new) = event {
        trackTaskAfterChange(TaskChange(old: old, new: new), previousSlotCounts: &ignored)
      }
      indexChangedObject(in: event, at: .zero)
    }
  }

  mutating func recordLeader(_ id: RaftID, term: UInt64, at now: Instant) {
    leaders[term] = id
    leadingSince = now
    overlong.removeAll()
  }

  /// Whether a task of the node has ever used the secret.
  func hasEverNeededSecret(node: NodeID, secret: SecretID) -> Bool {
    secretUses.contains(NodeAndSecretIDs(node, secret))
  }
  /// Returns whether the secret is used by any unfinished task on the node.
  func needsSecret(node: NodeID, secret: SecretID) -> Bool { (secretUses[NodeAndSecretIDs(node, secret)] ?? 0) > 0 }
  /// Whether the object was ever committed.
  func wasEverCommitted(_ object: SwarmObjectID) -> Bool { everMade.contains(object) }

  /// Applies a committed Raft entry to the checker's store, and checks the invariants on the changed objects.
  mutating func applyCommittedEntry(_ entry: RaftEntry<ManagerLogEntry>, at now: Instant) -> CheckResults {
    committed = entry.index
    commits += 1
    log[entry.index] = CommittedRaftEntry(entry)
    var findings = CheckResults()
    if case .change = entry.kind { return findings }
    guard case .changes(let changes)? = entry.payload?.value.body else { return findings }
    let events = changes.compactMap { store.apply($0) }
    // Release before claiming: a resource that changes owner within one transaction is not a conflict.
    let tasks = Self.netTaskChanges(events)
    var before = SortedMap<ServiceSlot, Int>()
    for change in tasks { untrackTaskBeforeChange(change, previousSlotCounts: &before) }
    for event in events { unindexOldObjectVersion(in: event) }
    for change in tasks { trackTaskAfterChange(change, previousSlotCounts: &before) }
    for event in events { indexChangedObject(in: event, at: now) }
    for event in events { checkTaskEvent(event, at: now, into: &findings) }
    let made = tasks.filter { $0.old == nil }.compactMap { $0.new?.value.id }
    for (slot, count) in before {
      checkSlotOccupancy(slot, previousTaskCount: count, createdTasks: made, into: &findings)
      clearHistoryOverflowIfWithinLimit(slot)
    }
    findings.broken += claims.takeConflicts()
    return findings
  }

  /// Forgets the entries that the most advanced manager has compacted. A manager that lacks them is sent a snapshot.
  mutating func forgetEntries(while isCompacted: (UInt64) -> Bool) {
    while firstKept < committed, isCompacted(firstKept) {
      log[firstKept] = nil
      firstKept += 1
    }
  }

  // MARK: Tasks

  /// The net change that one Raft entry made to a task. The entry may have written the task more than once.
  private struct TaskChange {
    var old: Shared<SwarmTask>?
    var new: Shared<SwarmTask>?
    /// Whether the Raft entry left the task's exclusive resources, such as IP addresses and host ports, unchanged.
    var keepsExclusiveResources = false
  }

  private static func netTaskChanges(_ events: [StoreEvent]) -> [TaskChange] {
    var indexByTask = SortedMap<TaskID, Int>()
    var changes: [TaskChange] = []
    for case .task(let old, let new) in events {
      guard let id = (old ?? new)?.value.id else { continue }
      if let index = indexByTask[id] {
        changes[index].new = new
      } else {
        indexByTask[id] = changes.count
        changes.append(TaskChange(old: old, new: new))
      }
    }
    for index in changes.indices {
      if let old = changes[index].old?.value, let new = changes[index].new?.value {
        changes[index].keepsExclusiveResources = ExclusiveResourceTracker.holdsSameResources(before: old, after: new)
      }
    }
    return changes
  }

  private mutating func untrackTaskBeforeChange(
    _ change: TaskChange, previousSlotCounts before: inout SortedMap<ServiceSlot, Int>
  ) {
    guard let old = change.old?.value else { return }
    if !change.keepsExclusiveResources { claims.releaseResources(of: old) }
    adjustSecretUseCounts(of: old, by: -1)
    guard let slot = ServiceSlot(of: old) else { return }
    if !before.contains(slot) { before[slot] = slotOccupancies[slot]?.tasks.count ?? 0 }
    slotOccupancies[slot, default: ServiceSlotOccupancy()].count -= 1
    if old.isWanted { slotOccupancies[existing: slot].tasks.removeAll { $0 == old.id } }
  }

  private mutating func trackTaskAfterChange(
    _ change: TaskChange, previousSlotCounts before: inout SortedMap<ServiceSlot, Int>
  ) {
    guard let new = change.new?.value else { return }
    if !change.keepsExclusiveResources { claims.claimResources(of: new) }
    adjustSecretUseCounts(of: new, by: 1)
    guard let slot = ServiceSlot(of: new) else { return }
    if !before.contains(slot) { before[slot] = slotOccupancies[slot]?.tasks.count ?? 0 }
    slotOccupancies[slot, default: ServiceSlotOccupancy()].count += 1
    if new.isWanted { slotOccupancies[existing: slot].tasks.append(new.id) }
  }

  // MARK: Other objects

  private mutating func unindexOldObjectVersion(in event: StoreEvent) {
    switch event {
    case .service(let old?, _): claims.releaseResources(of: old.value)
    case .node(let old?, _): claims.releaseResources(of: old.value)
    case .task, .service, .node, .network, .secret, .config, .volume, .cluster: break
    }
  }

  private mutating func indexChangedObject(in event: StoreEvent, at now: Instant) {
    switch event {
    // An entry may write an object twice; only the final version counts.
    case .service(_, let new?):
      guard store.services[new.value.id] === new else { return }
      everMade[.service(new.value.id)] = true
      claims.claimResources(of: new.value)
    case .node(let old, let new?):
      if let old { recordReplacedNodeVersion(old, replacedAt: now) }
      guard store.nodes[new.value.id] === new else { return }
      claims.claimResources(of: new.value)
    case .cluster(let old?, let new?):
      let before = old.value.spec.taskHistoryRetentionLimit
      let after = new.value.spec.taskHistoryRetentionLimit
      if before != after { limitSince = now }
    case .network(_, let new?): everMade[.network(new.value.id)] = true
    case .secret(_, let new?): everMade[.secret(new.value.id)] = true
    case .config(_, let new?): everMade[.config(new.value.id)] = true
    case .node(let old?, nil): recordReplacedNodeVersion(old, replacedAt: now)
    case .task, .service, .node, .network, .secret, .config, .volume, .cluster: break
    }
  }

  private mutating func recordReplacedNodeVersion(_ node: Shared<Node>, replacedAt now: Instant) {
    nodeVersions[node.value.id, default: []].removeAll {
      $0.until + ObservedSwarmHistory.nodeVersionRetention < now
    }
    nodeVersions[node.value.id, default: []].append((now, node))
  }

  /// Adds `step` to the use count of each secret that a task uses. A task counts as using its secrets from the time it
  /// is assigned to a node until it ends.
  private mutating func adjustSecretUseCounts(of task: SwarmTask, by step: Int) {
    guard let node = task.nodeID, task.status.state <= .running, let secrets = task.spec.container?.secrets else {
      return
    }
    for reference in secrets {
      if let secret = SecretID(reference.secretID) { secretUses[NodeAndSecretIDs(node, secret), default: 0] += step }
    }
  }
}
