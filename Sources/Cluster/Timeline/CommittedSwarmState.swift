import Raft
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// A swarm's committed state: the store of the manager with the highest commit index.
struct CommittedSwarmState: Sendable {
  let store: Store
  let index: UInt64

  /// Reads the committed swarm state from the manager `host`. Returns nil if that state is no newer than `known`.
  init?(at host: HostID, in world: World, ifNewerThan known: CommittedSwarmState?) {
    guard let status = world[host].raftStatus else { return nil }
    let known = known?.index ?? 0
    // After `--force-new-cluster` one manager's state counts, however old it is.
    let isForced = status.lastIndex < known && world[host].isLeading && world[host].raftMembers.count == 1
    guard status.committed > known || isForced, var store = world[host].store else { return nil }
    // A restarted manager applies its log in batches, so apply the rest here to avoid showing outdated states.
    for index in stride(from: status.applied + 1, through: status.committed, by: 1) {
      guard let entry = world[host].logEntry(at: index) else { return nil }
      if case .changes(let changes)? = entry.payload?.value.body { for change in changes { _ = store.apply(change) } }
    }
    self.store = store
    index = status.committed
  }
}

extension SortedMap {
  /// Returns the objects that differ between this table and `other`. In each pair, `old` is the object in `other` and
  /// `new` is the object in this table.
  func differences<Object: StoreObject>(from other: SortedMap) -> [(old: Object?, new: Object?)]
  where Value == Shared<Object> {
    var found: [(old: Object?, new: Object?)] = []
    forEachChange(since: other) { _, old, new in
      if old !== new, old?.value != new?.value { found.append((old?.value, new?.value)) }
    }
    return found
  }
}
