import Raft
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// What a swarm has agreed on: the store of the manager that knows most to be committed.
struct AgreedState: Sendable {
  let store: Store
  let index: UInt64

  /// What this manager knows to be committed; nil where that is no news.
  init?(at host: HostID, in world: World, after known: AgreedState?) {
    guard let status = world[host].raftStatus else { return nil }
    let known = known?.index ?? 0
    // After `--force-new-cluster` one manager's state counts, however old it is.
    let isForced = status.lastIndex < known && world[host].isLeading && world[host].raftMembers.count == 1
    guard status.committed > known || isForced, var store = world[host].store else { return nil }
    // One that has started again applies its log piece by piece, and those pieces are old news.
    for index in stride(from: status.applied + 1, through: status.committed, by: 1) {
      guard let entry = world[host].logEntry(at: index) else { return nil }
      if case .changes(let changes)? = entry.payload?.value.body { for change in changes { _ = store.apply(change) } }
    }
    (self.store, index) = (store, status.committed)
  }
}

extension Table {
  /// The objects that differ from those of another store, as they are there and here.
  func differences<Object: StoreObject>(from other: Table) -> [(old: Object?, new: Object?)]
  where Value == Shared<Object> {
    var found: [(old: Object?, new: Object?)] = []
    changes(since: other) { _, old, new in
      if old !== new, old?.value != new?.value { found.append((old?.value, new?.value)) }
    }
    return found
  }
}
