import EngineTypes
import SimBase
import Simulation
import World

/// A lab at one point of its history. It shares with the present world all that has not changed since.
package struct Snapshot {
  var simulation: Simulation
  /// How long the journal was.
  var journalEnd: Int
  /// The requests that were under way.
  package var openRequests: [RequestID]
  /// An estimate of the bytes that it holds if it shares nothing.
  var size: Int = 0

  package var now: Instant { simulation.now }
  var events: UInt64 { simulation.world.handledEvents }
}

/// The snapshots from which a replay reaches any instant: many recent ones, ever fewer old ones, and always the first.
struct Snapshots {
  /// Oldest first; never empty.
  private(set) var all: [Snapshot]

  static let countLimit: Int = 24
  static let byteLimit: Int = 256 << 20

  init(first: Snapshot) { all = [first] }

  /// Whether enough has happened for the next. A snapshot costs by the number of nodes, and so does the interval.
  func isDue(in world: World) -> Bool {
    world.handledEvents - all[all.count - 1].events >= max(5_000, 150 * world.plan.nodes.count)
  }

  mutating func add(_ snapshot: Snapshot) {
    all.append(snapshot)
    while all.count > 2, all.count > Self.countLimit || all.reduce(0, { $0 + $1.size }) > Self.byteLimit {
      // The one goes that leaves the smallest gap for its age.
      func gap(_ index: Int) -> Double {
        Double(all[index + 1].events - all[index - 1].events) / Double(snapshot.events - all[index - 1].events + 1)
      }
      all.remove(at: (1..<all.count - 1).min { gap($0) < gap($1) } ?? 1)
    }
  }

  /// The place of the last one that is at or before a point.
  func index(atOrBefore instant: Instant, journalEnd: Int) -> Int {
    all.lastIndex { $0.now <= instant && $0.journalEnd <= journalEnd } ?? 0
  }

  mutating func removeAll(after instant: Instant, journalEnd: Int) {
    all.removeSubrange((index(atOrBefore: instant, journalEnd: journalEnd) + 1)...)
  }
}
