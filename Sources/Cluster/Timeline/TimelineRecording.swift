import EngineTypes
import SimBase

/// A recorded timeline that the dashboard can show at any past moment: an initial frame with all dashboard rows,
/// followed by frames that hold only changes.
///
/// The recording has a size limit. When it is exceeded, frames without timeline events are merged first, so that hours
/// of request traffic do not evict earlier events. Only then are the oldest frames dropped.
public struct TimelineRecording: Sendable {
  private var opening: TimelineFrame
  private var frames: [TimelineFrame] = []
  private var weight = 0
  private let limit: Int
  /// Whether the oldest frames have been dropped.
  public private(set) var hasLostBeginning = false

  /// Creates a recording whose first frame contains all rows. The default size limit is about 10 MB of JSON.
  public init(initialFrame opening: TimelineFrame, limit: Int = 40_000) {
    self.opening = opening
    self.limit = limit
  }

  /// Appends a frame, and compacts the recording if it exceeds its limit.
  public mutating func append(_ frame: TimelineFrame) {
    frames.append(frame)
    weight += frame.weight
    if weight <= limit { return }
    let room = limit * 7 / 8
    while weight > room, tryMergeEventlessFrames() {}
    dropOldestFrames(downToSize: room)
  }

  /// Shrinks the recording by merging pairs of adjacent frames that contain no timeline events. Returns whether any
  /// frames were merged.
  private mutating func tryMergeEventlessFrames() -> Bool {
    var joined: [TimelineFrame] = []
    var isOpen = false
    for frame in frames {
      let isQuiet = frame.happenings.isEmpty
      if isOpen && isQuiet { joined[joined.count - 1].merge(frame) } else { joined.append(frame) }
      isOpen = isQuiet && !isOpen
    }
    defer { frames = joined }
    weight = joined.reduce(0) { $0 + $1.weight }
    return joined.count < frames.count
  }

  private mutating func dropOldestFrames(downToSize targetSize: Int) {
    var rest = frames[...]
    while weight > targetSize, let frame = rest.popFirst() {
      weight -= frame.weight
      opening.since = frame.at
      opening.at = frame.at
      hasLostBeginning = true
      for (kind, changed) in frame.rows {
        for (name, row) in changed { opening.rows[kind, default: SortedMap()][name] = row.isNull ? nil : row }
      }
    }
    frames = Array(rest)
  }

  /// The initial frame with all rows, followed by all frames of changes.
  public var all: [TimelineFrame] { [opening] + frames }
}
