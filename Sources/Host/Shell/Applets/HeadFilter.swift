import SimBase

/// The `head` applet.
struct HeadFilter: Filter {
  private var count = 10
  private var countsBytes = false
  private var left = 0
  private var showsNames = false
  private var hasShown = false

  static func start(_ call: inout Applet.Call) -> Applet.Start {
    var filter = HeadFilter()
    var reader = OptionReader(call.arguments)
    var isQuiet = false
    var digits = ""
    while let option = reader.next() {
      switch option {
      case "n", "c":
        filter.countsBytes = option == "c"
        guard let text = reader.value(), let count = Applet.size(text) else { return call.fail("invalid number") }
        if count < 0 {
          return .filter(
            AllButFilter(count: Int(clamping: count.magnitude), countsBytes: option == "c"), reader.operandsLeft())
        }
        filter.count = count
      case "q": isQuiet = true
      default:
        guard Int(option) != nil else { return call.fail("unrecognized option: \(option)") }
        digits += option
      }
    }
    if let count = Int(digits) { filter.count = count }
    filter.showsNames = !isQuiet && reader.operands.count > 1
    filter.left = filter.count
    return .filter(filter, reader.operands)
  }

  // With several files, each file's first lines are printed, so reading stops early only for a single source.
  var isSatisfied: Bool { left <= 0 && !showsNames && !hasSeveral }
  private var hasSeveral = false

  mutating func begin(_ source: String, _ sink: inout Sink) {
    left = count
    if showsNames {
      sink.print((hasShown ? "\n" : "") + "==> \(source == "-" ? "standard input" : source) <==")
      hasShown = true
    }
  }

  mutating func take(_ bytes: [UInt8], _ sink: inout Sink) {
    var start = 0
    if countsBytes {
      sink.out += bytes.prefix(left)
      left -= min(left, bytes.count)
      return
    }
    while left > 0, start < bytes.count {
      let end = bytes.firstLineFeed(in: start..<bytes.count).map { $0 + 1 } ?? bytes.count
      sink.out += bytes[start..<end]
      if bytes[end - 1] == newlineByte { left -= 1 }
      start = end
    }
  }
}

extension OptionReader {
  /// Skips the remaining options and returns the operands.
  mutating func operandsLeft() -> [String] {
    while next() != nil {}
    return operands
  }
}

/// Implements `head` with a negative count (`head -n -3`), which prints all but the last lines.
struct AllButFilter: Filter {
  private var ending: Ending

  init(count: Int, countsBytes: Bool) { ending = Ending(count: count, countsBytes: countsBytes) }

  var held: Int { ending.bytes.count }

  mutating func take(_ more: [UInt8], _ sink: inout Sink) { sink.out += ending.append(more) }

  mutating func finish(_ sink: inout Sink) -> Int? {
    sink.out += ending.bytes[..<ending.start]
    return 0
  }
}
