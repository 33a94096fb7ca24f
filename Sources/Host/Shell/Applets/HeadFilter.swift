import SimBase

/// The `head` applet.
struct HeadFilter: StreamFilter {
  private var count = 10
  private var countsBytes = false
  private var left = 0
  private var showsNames = false
  private var hasShown = false

  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var filter = HeadFilter()
    var reader = CommandLineOptionReader(invocation.arguments)
    var isQuiet = false
    var digits = ""
    while let option = reader.nextOption() {
      switch option {
      case "n", "c":
        filter.countsBytes = option == "c"
        guard let text = reader.takeOptionValue(), let count = Applet.parseByteCount(text) else {
          return invocation.failWithError("invalid number")
        }
        if count < 0 {
          return .filter(
            HeadAllButLastFilter(count: Int(clamping: count.magnitude), countsBytes: option == "c"),
            reader.remainingOperands())
        }
        filter.count = count
      case "q": isQuiet = true
      default:
        guard Int(option) != nil else { return invocation.failWithError("unrecognized option: \(option)") }
        digits += option
      }
    }
    if let count = Int(digits) { filter.count = count }
    filter.showsNames = !isQuiet && reader.operands.count > 1
    filter.left = filter.count
    return .filter(filter, reader.operands)
  }

  // With several files, each file's first lines are printed, so reading stops early only for a single source.
  var needsNoMoreInput: Bool { left <= 0 && !showsNames && !hasSeveral }
  private var hasSeveral = false

  mutating func beginInputFile(named source: String, into output: inout AppletOutput) {
    left = count
    if showsNames {
      output.print((hasShown ? "\n" : "") + "==> \(source == "-" ? "standard input" : source) <==")
      hasShown = true
    }
  }

  mutating func processInput(_ bytes: [UInt8], into output: inout AppletOutput) {
    var start = 0
    if countsBytes {
      output.out += bytes.prefix(left)
      left -= min(left, bytes.count)
      return
    }
    while left > 0, start < bytes.count {
      let end = bytes.firstLineFeed(in: start..<bytes.count).map { $0 + 1 } ?? bytes.count
      output.out += bytes[start..<end]
      if bytes[end - 1] == newlineByte { left -= 1 }
      start = end
    }
  }
}

extension CommandLineOptionReader {
  /// Skips the remaining options and returns the operands.
  mutating func remainingOperands() -> [String] {
    while nextOption() != nil {}
    return operands
  }
}

/// Implements `head` with a negative count (`head -n -3`), which prints all but the last lines.
struct HeadAllButLastFilter: StreamFilter {
  private var ending: TailBuffer

  init(count: Int, countsBytes: Bool) { ending = TailBuffer(count: count, countsBytes: countsBytes) }

  var bufferedByteCount: Int { ending.bytes.count }

  mutating func processInput(_ more: [UInt8], into output: inout AppletOutput) {
    output.out += ending.appendReturningDroppedBytes(more)
  }

  mutating func finishAndReturnExitStatus(into output: inout AppletOutput) -> Int? {
    output.out += ending.bytes[..<ending.start]
    return 0
  }
}
