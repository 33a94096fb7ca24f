import Engine
import SimBase
import SwarmModel
import Workloads

/// The log lines that an agent has yet to publish.
///
/// A log may have millions of lines. They are published in batches, with a pause after each full one, so that the lab
/// answers other requests meanwhile.
struct LogBacklog: Sendable {
  /// Consecutive lines of one container's log, for one subscription.
  struct Part: Sendable {
    var container: ContainerID
    var task: Shared<SwarmTask>
    var selector: LogSelector
    var numbers: Range<Int>
  }

  /// One message to the leader's log broker.
  struct Publication {
    var subscription: UInt64
    var lines: [TaskLogLine] = []
    var isDone = false
  }

  private static var batchSize: Int { 1_000 }
  private static var pause: Duration { .milliseconds(5) }

  private var parts = SortedMap<UInt64, [Part]>()
  /// The end of the pause after a full batch; nil if there is no pause.
  private(set) var nextDeadline: Instant?

  /// Queues lines. A subscription that does not follow its logs is done once these are published.
  mutating func add(_ newParts: [Part], for subscription: UInt64) {
    var queue = parts.removeValue(subscription) ?? []
    let waitingCount = queue.count
    for part in newParts {
      if let index = queue[..<waitingCount].firstIndex(where: { $0.container == part.container }) {
        queue[index].numbers = queue[index].numbers.lowerBound..<part.numbers.upperBound
      } else {
        queue.append(part)
      }
    }
    parts[subscription] = queue
  }

  mutating func remove(subscription: UInt64) { parts[subscription] = nil }

  /// Removes and returns the next batch of each subscription; nothing during a pause.
  mutating func takeBatches(at now: Instant, node: NodeID, engine: Engine, isFollowing: (UInt64) -> Bool)
    -> [Publication]
  {
    if let end = nextDeadline, now < end { return [] }
    var publications: [Publication] = []
    for subscription in parts.keys {
      var queue = (parts.removeValue(subscription) ?? [])[...]
      var publication = Publication(subscription: subscription)
      var room = Self.batchSize
      while room > 0, var part = queue.popFirst() {
        let numbers = part.numbers.prefix(room)
        room -= numbers.count
        publication.lines += Self.readLines(numbers, of: part, node: node, engine: engine)
        part.numbers = numbers.upperBound..<part.numbers.upperBound
        if !part.numbers.isEmpty { queue.insert(part, at: queue.startIndex) }
      }
      if !queue.isEmpty { parts[subscription] = Array(queue) }
      publication.isDone = queue.isEmpty && !isFollowing(subscription)
      publications.append(publication)
    }
    nextDeadline = parts.isEmpty ? nil : now + Self.pause
    return publications
  }

  private static func readLines(_ numbers: Range<Int>, of part: Part, node: NodeID, engine: Engine) -> [TaskLogLine] {
    let attributes = engine.logAttributes(of: part.container)
    let lines = engine.logLines(of: part.container, in: numbers)
    return lines.filter { $0.stream == .output ? part.selector.output : part.selector.error }.map { line in
      var published = TaskLogLine(
        part.task.value, node: node, at: line.instant, isError: line.stream == .error,
        text: line.text + (line.isWhole ? "\n" : ""))
      published.attributes = attributes
      return published
    }
  }
}
