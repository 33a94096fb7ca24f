import EngineTypes
import SimBase

/// A history to scrub through: a whole scene, and the frames after it.
///
/// It does not grow beyond its limit. First the frames in which nothing is told are joined, so that a night of requests does not
/// push the evening's lesson out; only then does the beginning move on.
public struct Film: Sendable {
  private var opening: Frame
  private var frames: [Frame] = []
  private var weight = 0
  private let limit: Int
  /// Whether it opens later than it did at first.
  public private(set) var hasLostBeginning = false

  /// A film that opens with this scene. The usual limit comes to some 10 MB of JSON.
  public init(opening: Frame, limit: Int = 40_000) { (self.opening, self.limit) = (opening, limit) }

  /// Adds what comes next.
  public mutating func append(_ frame: Frame) {
    frames.append(frame)
    weight += frame.weight
    if weight <= limit { return }
    let room = limit * 7 / 8
    while weight > room, joinQuietFrames() {}
    dropBeginning(downTo: room)
  }

  /// Joins them in pairs; whether there were any.
  private mutating func joinQuietFrames() -> Bool {
    var joined: [Frame] = []
    var isOpen = false
    for frame in frames {
      let isQuiet = frame.happenings.isEmpty
      if isOpen && isQuiet { joined[joined.count - 1].absorb(frame) } else { joined.append(frame) }
      isOpen = isQuiet && !isOpen
    }
    defer { frames = joined }
    weight = joined.reduce(0) { $0 + $1.weight }
    return joined.count < frames.count
  }

  private mutating func dropBeginning(downTo room: Int) {
    var rest = frames[...]
    while weight > room, let frame = rest.popFirst() {
      weight -= frame.weight
      (opening.since, opening.at, hasLostBeginning) = (frame.at, frame.at, true)
      for (kind, changed) in frame.rows {
        for (name, row) in changed { opening.rows[kind, default: Table()][name] = row.isNull ? nil : row }
      }
    }
    frames = Array(rest)
  }

  /// The scene, and the frames after it.
  public var all: [Frame] { [opening] + frames }
}
