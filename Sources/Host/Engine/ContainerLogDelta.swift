import SimBase
import Workloads

/// The changes to a container's log since it was last saved.
///
/// New lines are encoded in separate segments, so that a corrupt segment loses only its own lines.
struct ContainerLogDelta: Archivable, Equatable {
  private static let linesPerSegment: Int = 8_192

  private var segments: [[UInt8]] = []
  /// The number of lines in the log after rotation; nil if the log has not changed since it was last saved.
  private var lineCount: UInt64?

  init() {}

  init(from old: ContainerLog, to log: ContainerLog) {
    if log.endNumber == old.endNumber && log.count == old.count { return }
    lineCount = UInt64(log.count)
    for start in stride(from: max(old.endNumber, log.firstNumber), to: log.endNumber, by: Self.linesPerSegment) {
      var archive = Archive()
      var lines = log.retainedLines(in: start..<start + Self.linesPerSegment)
      archive.field(lines: &lines)
      segments.append(archive.exactBytes)
    }
  }

  func apply(to log: inout ContainerLog) {
    for segment in segments {
      var archive = Archive(reading: segment)
      var lines = [LogLine]()
      archive.field(lines: &lines)
      if archive.isValid { for line in lines { log.append(line) } }
    }
    if let lineCount { log.dropLines(beforeLineNumber: log.endNumber - Int(clamping: lineCount)) }
  }

  mutating func archive(_ a: inout Archive) {
    a.field(&lineCount)
    a.archiveArray(&segments, blank: []) { $0.field(sharing: &$1) }
  }
}

extension Archive {
  mutating func field(lines: inout [LogLine]) {
    archiveArray(&lines, blank: LogLine("", .output, at: .zero)) {
      $0.field(&$1.instant)
      $0.field(&$1.stream)
      $0.field(&$1.isWhole)
      $0.field(&$1.text)
    }
  }
}
