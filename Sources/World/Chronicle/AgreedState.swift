import Raft
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// What a swarm has agreed on: the store of the manager that has applied most. Managers apply only what a majority has.
struct AgreedState: Sendable {
  let store: Store
  let index: UInt64

  /// What this manager has applied; nil where that is no news.
  init?(at host: HostID, in world: World, after known: AgreedState?) {
    guard let applied = world[host].raftStatus?.applied, applied != known?.index else { return nil }
    // After `--force-new-cluster` one manager's state counts, however old it is.
    let rulesAlone = world[host].isLeading && world[host].raftMembers.count == 1
    guard applied > known?.index ?? 0 || rulesAlone, let store = world[host].store else { return nil }
    (self.store, index) = (store, applied)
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
