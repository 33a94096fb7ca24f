import SimBase
import SwarmModel
import SwarmStore

/// Checks the invariants that depend on elapsed time. They are checked periodically instead of after each change.
extension ObservedSwarmHistory {
  /// Describes the slots that exceed the task history limit although the task reaper has had time to trim them.
  ///
  /// The reaper examines a slot only after a task is created in it, and forgets its pending work when the leader
  /// changes. A slot is therefore reported only under two conditions. Its newest task was created after the last change
  /// of leader or limit, and the leader has committed entries since then.
  mutating func taskHistoryViolations(at now: Instant) -> [String] {
    var found: [String] = []
    var present = SortedMap<ServiceSlot, Bool>()
    for (slot, occupancy) in slotOccupancies where occupancy.count > 1 {
      guard let spec = store.services[slot.service]?.value.spec.value, let limit = taskHistoryLimit(of: slot),
        occupancy.count > limit, shouldTaskHistoryBeTrimmed(in: slot)
      else { continue }
      present[slot] = true
      guard let since = overlong[slot] else {
        overlong[slot] = TaskHistoryLimitBreach(since: now, commits: commits)
        continue
      }
      // Twelve leader components take turns to write, one proposal each.
      if now - since.since >= .seconds(5) && commits - since.commits > 24 {
        found.append("\(occupancy.count) tasks in \(slot.text) of \(spec.name), limit \(limit)")
      }
    }
    for slot in overlong.keys where !present.contains(slot) { overlong[slot] = nil }
    return found
  }

  /// If a slot is back within the task history limit, forgets when it exceeded the limit. This prevents a false
  /// violation for a slot that is trimmed and then grows again between two periodic checks.
  mutating func clearHistoryOverflowIfWithinLimit(_ serviceSlot: ServiceSlot) {
    if overlong.contains(serviceSlot), let limit = taskHistoryLimit(of: serviceSlot),
      (slotOccupancies[serviceSlot]?.count ?? 0) <= limit
    {
      overlong[serviceSlot] = nil
    }
  }

  /// Returns the number of tasks that a slot may keep, or nil if there is no limit.
  private func taskHistoryLimit(of serviceSlot: ServiceSlot) -> Int? {
    guard let cluster = store.cluster?.value, cluster.spec.taskHistoryRetentionLimit >= 0 else { return nil }
    var limit = cluster.spec.taskHistoryRetentionLimit
    let restart = store.services[serviceSlot.service]?.value.spec.value.task.restart
    if let attempts = restart?.maxAttempts, attempts > 0 { limit = Int64(clamping: attempts &+ 1) }
    return max(Int(clamping: limit), 1)
  }

  /// Returns whether the task reaper should already have deleted a slot's excess old tasks.
  ///
  /// This requires that at most one task in the slot is unfinished. The slot's newest task must also have been created
  /// after both the last leader change and the last change to the history limit.
  private func shouldTaskHistoryBeTrimmed(in serviceSlot: ServiceSlot) -> Bool {
    let tasks = store.tasks(of: serviceSlot.service).lazy.map(\.value).filter { ServiceSlot(of: $0) == serviceSlot }
    guard let newest = tasks.map(\.meta.createdAt).max(), newest > max(leadingSince, limitSince) else {
      return false
    }
    return tasks.count { !$0.hasEnded } <= 1
  }

  /// Returns the secrets that a node still holds long after its tasks stopped needing them.
  ///
  /// An unreachable node keeps its secrets, and a new leader needs time to find its nodes. So a secret is overdue only
  /// after a full minute in which the node was Ready under one leader.
  mutating func secretsOverdueForDeletion(
    on node: NodeID, heldSecrets held: [SecretID], swarmHasLeader isLed: Bool, at now: Instant
  ) -> [SecretID] {
    let isReady = isLed && store.nodes[node]?.value.status.state == .ready
    var overdue: [SecretID] = []
    for secret in held where isReady && !needsSecret(node: node, secret: secret) {
      let use = NodeAndSecretIDs(node, secret)
      let since = max(needlessSince[use] ?? now, leadingSince)
      needlessSince[use] = since
      if now - since > ObservedSwarmHistory.secretGracePeriod { overdue.append(secret) }
    }
    for use in needlessSince.keys where use.node == node {
      if !isReady || needsSecret(node: node, secret: use.secret) || !held.contains(use.secret) {
        needlessSince[use] = nil
      }
    }
    return overdue
  }
}

/// The moment at which the checker first saw a service slot exceed the task history limit: the time, and the number of
/// commits until then.
struct TaskHistoryLimitBreach: Sendable {
  var since: Instant
  var commits: Int
}

/// A map key for one node's use of one secret.
struct NodeAndSecretIDs: Comparable, Sendable {
  let node: NodeID
  let secret: SecretID

  init(_ node: NodeID, _ secret: SecretID) {
    self.node = node
    self.secret = secret
  }

  static func < (a: NodeAndSecretIDs, b: NodeAndSecretIDs) -> Bool {
    a.node != b.node ? a.node < b.node : a.secret < b.secret
  }
}
