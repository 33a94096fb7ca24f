import SimBase

/// The `paste` applet, including `paste -s`.
struct PasteFilter: LineFilter {
  var pendingInput = ByteQueue()
  private var isSerial = false
  private var delimiters: [UInt8] = [9]
  private var columns: [BufferedLines] = []
  /// The number of rows printed so far.
  private var printed = 0
  /// The number of columns that the lines of standard input are distributed over, as in `paste - -`.
  private var dealt = 1

  static func start(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var filter = PasteFilter()
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() {
      switch option {
      case "s": filter.isSerial = true
      case "d": filter.delimiters = BackslashEscapes.unescape(Array((reader.takeOptionValue() ?? "\t").utf8)).bytes
      default: return call.fail("invalid option -- '\(option)'")
      }
    }
    let sources = reader.operands
    if sources.count > 1 && sources.allSatisfy({ $0 == "-" }) {
      filter.dealt = sources.count
      return .filter(filter, ["-"])
    }
    return .filter(filter, sources)
  }

  var bufferedByteCount: Int { columns.reduce(pendingInput.count) { $0 + $1.bufferedByteCount } }

  mutating func beginSource(_ source: String, _ sink: inout AppletOutput) { columns.append(BufferedLines()) }

  mutating func processLine(_ line: ArraySlice<UInt8>, hasEnd: Bool, _ sink: inout AppletOutput) {
    columns[columns.count - 1].append(line)
  }

  private var rowCount: Int {
    if isSerial && dealt == 1 { return columns.count }
    let longest = columns.map(\.lines.count).max() ?? 0
    return (longest + dealt - 1) / dealt
  }

  private func fieldsOfRow(_ number: Int) -> [ArraySlice<UInt8>] {
    if dealt > 1, let lines = columns.first?.lines {
      return (number * dealt..<(number + 1) * dealt).map { $0 < lines.count ? lines[$0] : [] }
    }
    if isSerial { return columns[number].lines }
    return columns.map { number < $0.lines.count ? $0.lines[number] : [] }
  }

  mutating func finish(_ sink: inout AppletOutput) -> Int? {
    let count = rowCount
    while printed < count, !sink.isOverBudget {
      for (place, field) in fieldsOfRow(printed).enumerated() {
        if place > 0 && !delimiters.isEmpty { sink.out.append(delimiters[(place - 1) % delimiters.count]) }
        sink.out += field
        sink.work += WorkBudget.perLine
      }
      sink.out.append(newlineByte)
      printed += 1
    }
    return printed == count ? 0 : nil
  }
}
