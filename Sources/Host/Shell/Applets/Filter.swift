import SimBase

/// Collects an applet's standard output, standard error and file writes.
struct Sink: Sendable {
  var out: [UInt8] = []
  var err: [UInt8] = []
  /// Pending writes to files, from `tee`, `sort -o`, the `w` command of `sed`, and `>` in `awk`.
  var additions: [FileAddition] = []
  /// The work that the applet has done apart from printing, in the units of `WorkBudget`.
  var work = 0

  /// Whether the applet has used up its work budget and must yield until its next time slice.
  var isTired: Bool { work + Bounds.copying(out.count) >= Bounds.share }

  mutating func print(_ bytes: some Sequence<UInt8>) {
    out.append(contentsOf: bytes)
    out.append(newlineByte)
  }

  mutating func print(_ text: String) { print(text.utf8) }
  mutating func complain(_ text: String) { err += Array((text + "\n").utf8) }
}

/// Bytes that an applet appends to a file.
struct FileAddition: Sendable {
  /// An absolute path.
  var path: String
  var bytes: [UInt8]
  /// Whether the file is truncated first.
  var empties = false
}

/// An applet that processes a stream of input bytes incrementally.
///
/// A filter must stop once `AppletOutput.isOverBudget` is true, and continue when `resume` is called.
protocol Filter: Sendable {
  /// Whether the filter needs no more input, as when `head` has printed its lines.
  var isSatisfied: Bool { get }
  /// Whether the filter has unprocessed input. If so, `resume` is called before the filter gets more input.
  var isBehind: Bool { get }
  /// The number of bytes that the filter holds in memory.
  var held: Int { get }
  /// Returns whether the filter keeps watching its files for appended data after reading them, as `tail -f` does.
  func follows(afterOpening opened: Int) -> Bool
  /// Handles bytes appended to a followed file. `isNext` is true if the previous bytes came from another file.
  mutating func more(_ added: [UInt8], of source: String, isNext: Bool, _ sink: inout Sink)
  /// Starts a new input file. Standard input is named `-`.
  mutating func begin(_ source: String, _ sink: inout Sink)
  mutating func take(_ bytes: [UInt8], _ sink: inout Sink)
  /// Continues processing buffered input.
  mutating func goOn(_ sink: inout Sink)
  /// Handles the end of the current input file.
  mutating func endSource(_ sink: inout Sink)
  /// Handles the end of all input. Returns the exit status, or nil while there is more to print.
  mutating func finish(_ sink: inout Sink) -> Int?
  /// Removes and returns the commands that `xargs` should run now. `isLast` is true once the filter has finished.
  mutating func takeCommands(isLast: Bool) -> [[String]]
}

extension Filter {
  var isSatisfied: Bool { false }
  var isBehind: Bool { false }
  var held: Int { 0 }
  func follows(afterOpening opened: Int) -> Bool { false }
  mutating func more(_ added: [UInt8], of source: String, isNext: Bool, _ sink: inout Sink) {}
  mutating func begin(_ source: String, _ sink: inout Sink) {}
  mutating func goOn(_ sink: inout Sink) {}
  mutating func endSource(_ sink: inout Sink) {}
  mutating func finish(_ sink: inout Sink) -> Int? { 0 }
  mutating func takeCommands(isLast: Bool) -> [[String]] { [] }
}

/// A filter that works line by line.
protocol LineFilter: Filter {
  /// Buffered input: an incomplete line, or lines that are not yet processed.
  var rest: ByteQueue { get set }
  /// Processes one line, given without its newline. Only the last line of a file can have `hasEnd` false.
  mutating func line(_ line: ArraySlice<UInt8>, hasEnd: Bool, _ sink: inout Sink)
}

extension LineFilter {
  var isBehind: Bool { rest.mayHaveLine }
  var held: Int { rest.count }

  mutating func take(_ bytes: [UInt8], _ sink: inout Sink) {
    rest.append(bytes)
    goOn(&sink)
  }

  mutating func goOn(_ sink: inout Sink) {
    while !isSatisfied, !sink.isTired, let next = rest.takeLine() {
      sink.work += next.count + Bounds.perLine
      line(next, hasEnd: true, &sink)
    }
    if isSatisfied { rest = ByteQueue() }
  }

  mutating func endSource(_ sink: inout Sink) {
    if !rest.isEmpty { line(rest.takeAll()[...], hasEnd: false, &sink) }
  }
}
