import SimBase
import Workloads

/// What a container has printed: every line, until somebody drops the oldest.
///
/// Most logs are a few lines long, some a million. So the newest lines are kept as they came, and those before them in packed
/// chunks, where a line takes its bytes and a few more. A line never changes its number, and a copy shares all chunks.
public struct ContainerLog: Sendable {
  /// How many lines a chunk has. Numbers are counted from the first line, so chunks begin at its multiples.
  private static var chunk: Int { 256 }

  private var packed: [Shared<PackedLines>] = []
  private var open: [LogLine] = []
  /// How many chunks were dropped.
  private var dropped = 0
  /// The number of the oldest line that is there.
  public private(set) var firstNumber = 0
  /// How many bytes it takes.
  private(set) var size = 0
  /// The log's files, the oldest first, where they are rotated: see `LogRotation`.
  private var files: [File] = []

  private struct File: Sendable {
    var firstNumber: Int
    var size: Int
  }

  /// An empty log.
  public init() {}

  /// How many lines are there.
  public var count: Int { endNumber - firstNumber }
  /// The number that the next line will have.
  public var endNumber: Int { openNumber + open.count }
  /// The number of the first line that is not packed.
  private var openNumber: Int { (dropped + packed.count) * ContainerLog.chunk }

  /// Adds a line.
  public mutating func append(_ line: LogLine) {
    open.append(line)
    size += PackedLines.size(of: line)
    if open.count < ContainerLog.chunk { return }
    packed.append(Shared(PackedLines(open)))
    open = []
  }

  /// Adds a line to the newest file; if that is full, to a new one, and the oldest goes where there are too many.
  mutating func append(_ line: LogLine, rotation: LogRotation) {
    if files.isEmpty { files = [File(firstNumber: firstNumber, size: 0)] }
    if files[files.count - 1].size >= rotation.fileSize {
      files.append(File(firstNumber: endNumber, size: 0))
      if files.count > rotation.fileCount { files.removeFirst(files.count - rotation.fileCount) }
      drop(before: files[0].firstNumber)
    }
    files[files.count - 1].size += LogRotation.size(of: line)
    append(line)
  }

  /// Forgets the oldest lines until it takes no more than so many bytes; the newest few stay.
  mutating func shrink(to limit: Int) {
    while size > limit, !packed.isEmpty { drop(before: (dropped + 1) * ContainerLog.chunk) }
  }

  mutating func drop(before number: Int) {
    firstNumber = max(firstNumber, number)
    let gone = min(firstNumber / ContainerLog.chunk - dropped, packed.count)
    if gone <= 0 { return }
    for chunk in packed[..<gone] { size -= chunk.value.size }
    packed.removeFirst(gone)
    dropped += gone
  }

  /// The line with this number; nil if it was dropped or is yet to come.
  subscript(number number: Int) -> LogLine? {
    if number < firstNumber || number >= endNumber { return nil }
    if number >= openNumber { return open[number - openNumber] }
    return packed[number / ContainerLog.chunk - dropped].value[number % ContainerLog.chunk]
  }

  /// The lines with these numbers, as far as they are there.
  public func elements(in range: Range<Int>) -> [LogLine] {
    let range = range.clamped(to: firstNumber..<endNumber)
    var lines: [LogLine] = []
    lines.reserveCapacity(range.count)
    for number in range { if let line = self[number: number] { lines.append(line) } }
    return lines
  }

  /// The lines from the one with this number on; from the first one that is there if that was dropped.
  public func elements(from number: Int) -> [LogLine] {
    number < endNumber ? elements(in: number..<endNumber) : []
  }

  /// The number of the first line that was not written before an instant. Lines are in the order of time.
  func firstNumber(notBefore instant: Instant) -> Int {
    var low = firstNumber
    var high = endNumber
    while low < high {
      let middle = (low + high) / 2
      if let line = self[number: middle], line.instant < instant { low = middle + 1 } else { high = middle }
    }
    return low
  }
}

/// Lines in a row, all their texts in one piece.
private struct PackedLines: Sendable {
  private let text: [UInt8]
  /// Where each line's text ends, with its stream and whether it is whole in the two highest bits.
  private let ends: [UInt32]
  /// Each instant with the first line that was written then: many lines come at once.
  private let instants: [(first: Int, instant: Instant)]
  let size: Int

  private static var isError: UInt32 { 1 << 31 }
  private static var isWhole: UInt32 { 1 << 30 }
  private static var place: UInt32 { isWhole - 1 }

  /// How many bytes a line takes, roughly.
  static func size(of line: LogLine) -> Int { line.text.utf8.count + 8 }

  init(_ lines: [LogLine]) {
    var text: [UInt8] = []
    text.reserveCapacity(lines.reduce(0) { $0 + $1.text.utf8.count })
    var ends: [UInt32] = []
    ends.reserveCapacity(lines.count)
    var instants: [(first: Int, instant: Instant)] = []
    for (place, line) in lines.enumerated() {
      text += line.text.utf8
      let flags = (line.stream == .error ? PackedLines.isError : 0) | (line.isWhole ? PackedLines.isWhole : 0)
      ends.append(UInt32(text.count) | flags)
      if instants.last?.instant != line.instant { instants.append((place, line.instant)) }
    }
    self.text = text
    self.ends = ends
    self.instants = instants
    size = lines.reduce(0) { $0 + PackedLines.size(of: $1) }
  }

  subscript(place: Int) -> LogLine {
    let start = place == 0 ? 0 : Int(ends[place - 1] & PackedLines.place)
    let end = Int(ends[place] & PackedLines.place)
    var low = 0
    var high = instants.count
    while high - low > 1 {
      let middle = (low + high) / 2
      if instants[middle].first <= place { low = middle } else { high = middle }
    }
    return LogLine(
      String(decoding: text[start..<end], as: UTF8.self), ends[place] & PackedLines.isError != 0 ? .error : .output,
      at: instants[low].instant, isWhole: ends[place] & PackedLines.isWhole != 0)
  }
}

/// When a log's file is full, and how many of them there are: `--log-opt max-size` and `max-file`.
///
/// The file in use is full when a line has taken it to its size or beyond; the next line then begins another one, and the
/// oldest goes where there are too many. With a single file, which is what `max-size` alone means, all that was there goes.
///
/// Source: moby/moby `daemon/logger/loggerutils/logfile.go` (`WriteLogEntry`, `rotate`),
/// `daemon/logger/jsonfilelog/jsonfilelog.go` (`New`), `daemon/logger/local/config.go`.
struct LogRotation: Sendable, Equatable {
  var fileSize: Int
  var fileCount: Int

  /// Nil where a log grows for ever, as json-file lets it unless it is told otherwise.
  init?(_ host: HostConfig) {
    let isFile = host.logDriver == "json-file"
    if isFile && host.logOptions.isEmpty { return nil }
    // What no driver here sends anywhere is read from a copy that is kept as the local driver keeps its own.
    let size = host.logOptions["max-size"].flatMap { LogRotation.size(of: $0, unit: isFile ? 1_000 : 1_024) }
    guard let size = size ?? (isFile ? nil : 20 << 20) else { return nil }
    fileSize = size
    fileCount = max(1, host.logOptions["max-file"].flatMap { Int($0) } ?? (isFile ? 1 : 5))
  }

  /// `10m`; nil for nonsense and for `-1`, which means no end.
  static func size(of text: String, unit: Int) -> Int? {
    let digits = text.prefix { $0.isNumber || $0 == "." }
    let letter = text.dropFirst(digits.count).first ?? "b"
    let powers: [Character: Int] = ["b": 0, "k": 1, "m": 2, "g": 3, "t": 4]
    guard var size = Double(digits), let power = powers[Character(letter.lowercased())] else { return nil }
    for _ in 0..<power { size *= Double(unit) }
    return size >= 1 && size < 1e15 ? Int(size) : nil
  }

  /// How many bytes a line takes in its file: a JSON object with its text, its stream and its time.
  static func size(of line: LogLine) -> Int {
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
