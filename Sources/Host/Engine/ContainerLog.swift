import SimBase
import Workloads

/// A container's stdout and stderr log. The oldest lines are dropped by rotation or when a size limit is reached.
///
/// Most logs have a few lines, but some have a million. To save memory, only the newest lines are stored individually.
/// Older lines are packed into chunks, which add only a few bytes per line. A line's number never changes, and copies
/// of a log share their chunks.
public struct ContainerLog: Sendable {
  /// The number of log lines that are packed together into one chunk. The first line number of each chunk is a multiple
  /// of this value.
  private static var chunk: Int { 256 }

  private var packed: [Shared<LogLineChunk>] = []
  private var open: [LogLine] = []
  /// The number of chunks (blocks of old lines) that have been dropped from the start of the log.
  private var dropped = 0
  /// The number of the oldest retained line.
  public private(set) var firstNumber = 0
  /// The approximate memory used by the log, in bytes.
  private(set) var size = 0
  /// The simulated log files, oldest first, if the log is rotated. See `LogRotation`.
  private var files: [RotatedFile] = []

  private struct RotatedFile: Sendable {
    var firstNumber: Int
    var size: Int
  }

  public init() {}

  /// The number of retained lines.
  public var count: Int { endNumber - firstNumber }
  /// The line number that the next appended line will get.
  public var endNumber: Int { openNumber + open.count }
  /// The line number of the oldest line that is still stored individually. Older lines are packed into chunks to save
  /// memory.
  private var openNumber: Int { (dropped + packed.count) * ContainerLog.chunk }

  public mutating func append(_ line: LogLine) {
    open.append(line)
    size += LogLineChunk.packedSize(of: line)
    if open.count < ContainerLog.chunk { return }
    packed.append(Shared(LogLineChunk(open)))
    open = []
  }

  /// Appends a line to the newest log file, or to a new file if the newest is full. If there are then too many files,
  /// the oldest is dropped.
  mutating func append(_ line: LogLine, rotation: LogRotation) {
    if files.isEmpty { files = [RotatedFile(firstNumber: firstNumber, size: 0)] }
    if files[files.count - 1].size >= rotation.fileSize {
      files.append(RotatedFile(firstNumber: endNumber, size: 0))
      if files.count > rotation.fileCount { files.removeFirst(files.count - rotation.fileCount) }
      dropLines(beforeLineNumber: files[0].firstNumber)
    }
    files[files.count - 1].size += LogRotation.jsonFileSize(of: line)
    append(line)
  }

  /// Drops the oldest chunks until the log uses at most `limit` bytes. Lines not yet packed are retained.
  mutating func dropOldestChunks(toFitBytes limit: Int) {
    while size > limit, !packed.isEmpty { dropLines(beforeLineNumber: (dropped + 1) * ContainerLog.chunk) }
  }

  mutating func dropLines(beforeLineNumber number: Int) {
    firstNumber = max(firstNumber, number)
    let gone = min(firstNumber / ContainerLog.chunk - dropped, packed.count)
    if gone <= 0 { return }
    for chunk in packed[..<gone] { size -= chunk.value.size }
    packed.removeFirst(gone)
    dropped += gone
  }

  /// The line with this number; nil if it was dropped or has not been written yet.
  subscript(number number: Int) -> LogLine? {
    if number < firstNumber || number >= endNumber { return nil }
    if number >= openNumber { return open[number - openNumber] }
    return packed[number / ContainerLog.chunk - dropped].value[number % ContainerLog.chunk]
  }

  /// Returns the retained lines whose numbers are in `range`.
  public func retainedLines(in range: Range<Int>) -> [LogLine] {
    let range = range.clamped(to: firstNumber..<endNumber)
    var lines: [LogLine] = []
    lines.reserveCapacity(range.count)
    for number in range { if let line = self[number: number] { lines.append(line) } }
    return lines
  }

  /// Returns the retained lines starting at line `number`.
  public func retainedLines(fromLineNumber number: Int) -> [LogLine] {
    number < endNumber ? retainedLines(in: number..<endNumber) : []
  }

  /// Returns the number of the first line written at or after `instant`. Lines are in chronological order.
  func firstLineNumber(notBefore instant: Instant) -> Int {
    var low = firstNumber
    var high = endNumber
    while low < high {
      let middle = (low + high) / 2
      if let line = self[number: middle], line.instant < instant { low = middle + 1 } else { high = middle }
    }
    return low
  }
}

/// Consecutive log lines whose text is stored in one buffer.
private struct LogLineChunk: Sendable {
  private let text: [UInt8]
  /// The offset in the text buffer at which each line ends. The two highest bits of each value are flags: the line's
  /// stream, and whether the line ended with a newline.
  private let ends: [UInt32]
  /// The lines' timestamps, run-length encoded. Each entry holds a timestamp and the index of the first line that has
  /// it.
  private let instants: [(first: Int, instant: Instant)]
  let size: Int

  private static var isError: UInt32 { 1 << 31 }
  private static var isWhole: UInt32 { 1 << 30 }
  private static var offsetMask: UInt32 { isWhole - 1 }

  /// Returns the approximate number of bytes that a packed line uses.
  static func packedSize(of line: LogLine) -> Int { line.text.utf8.count + 8 }

  init(_ lines: [LogLine]) {
    var text: [UInt8] = []
    text.reserveCapacity(lines.reduce(0) { $0 + $1.text.utf8.count })
    var ends: [UInt32] = []
    ends.reserveCapacity(lines.count)
    var instants: [(first: Int, instant: Instant)] = []
    for (index, line) in lines.enumerated() {
      text += line.text.utf8
      let flags = (line.stream == .error ? LogLineChunk.isError : 0) | (line.isWhole ? LogLineChunk.isWhole : 0)
      ends.append(UInt32(text.count) | flags)
      if instants.last?.instant != line.instant { instants.append((index, line.instant)) }
    }
    self.text = text
    self.ends = ends
    self.instants = instants
    size = lines.reduce(0) { $0 + LogLineChunk.packedSize(of: $1) }
  }

  subscript(place: Int) -> LogLine {
    let start = place == 0 ? 0 : Int(ends[place - 1] & LogLineChunk.offsetMask)
    let end = Int(ends[place] & LogLineChunk.offsetMask)
    var low = 0
    var high = instants.count
    while high - low > 1 {
      let middle = (low + high) / 2
      if instants[middle].first <= place { low = middle } else { high = middle }
    }
    return LogLine(
      String(decoding: text[start..<end], as: UTF8.self), ends[place] & LogLineChunk.isError != 0 ? .error : .output,
      at: instants[low].instant, isWhole: ends[place] & LogLineChunk.isWhole != 0)
  }
}

/// The log rotation settings `--log-opt max-size` and `max-file`.
///
/// The current file is full once it reaches its maximum size. The next line starts a new file, and the oldest is
/// deleted if there are too many. With `max-size` alone there is a single file, so rotation discards the whole log.
///
/// Source: moby/moby `daemon/logger/loggerutils/logfile.go` (`WriteLogEntry`, `rotate`),
/// `daemon/logger/jsonfilelog/jsonfilelog.go` (`New`), `daemon/logger/local/config.go`.
struct LogRotation: Sendable, Equatable {
  var fileSize: Int
  var fileCount: Int

  /// Returns nil if the log is not rotated, which is the default of the json-file driver.
  init?(_ host: HostConfig) {
    let isFile = host.logDriver == "json-file"
    if isFile && host.logOptions.isEmpty { return nil }
    // Other drivers send nothing here. Their logs are read from a cache with the local driver's defaults.
    let size = host.logOptions["max-size"].flatMap { LogRotation.parseByteCount($0, unit: isFile ? 1_000 : 1_024) }
    guard let size = size ?? (isFile ? nil : 20 << 20) else { return nil }
    fileSize = size
    fileCount = max(1, host.logOptions["max-file"].flatMap { Int($0) } ?? (isFile ? 1 : 5))
  }

  /// Parses a size such as `10m`. Returns nil for invalid text and for `-1`, which means unlimited.
  static func parseByteCount(_ text: String, unit: Int) -> Int? {
    let digits = text.prefix { $0.isNumber || $0 == "." }
    let letter = text.dropFirst(digits.count).first ?? "b"
    let powers: [Character: Int] = ["b": 0, "k": 1, "m": 2, "g": 3, "t": 4]
    guard var size = Double(digits), let power = powers[Character(letter.lowercased())] else { return nil }
    for _ in 0..<power { size *= Double(unit) }
    return size >= 1 && size < 1e15 ? Int(size) : nil
  }

  /// Returns the size of a line in a json-file log: a JSON object with the text, stream and time.
  static func jsonFileSize(of line: LogLine) -> Int {
    var size = 69 + (line.isWhole ? 2 : 0)
    for byte in line.text.utf8 {
      switch byte {
      case 9, 10, 13, UInt8(ascii: "\""), UInt8(ascii: "\\"): size += 2
      case 0..<32, UInt8(ascii: "<"), UInt8(ascii: ">"), UInt8(ascii: "&"): size += 6
      default: size += 1
      }
    }
    return size
  }
}
