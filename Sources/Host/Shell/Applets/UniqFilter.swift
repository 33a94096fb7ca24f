import SimBase

/// The `uniq` applet.
struct UniqFilter: LineFilter {
  var pendingInput = ByteQueue()
  private var counts = false
  private var onlyRepeated = false
  private var onlyUnique = false
  private var ignoresCase = false
  private var skippedFields = 0
  private var current: [UInt8]?
  private var count = 0

  static func start(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var filter = UniqFilter()
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() {
      switch option {
      case "c": filter.counts = true
      case "d": filter.onlyRepeated = true
      case "u": filter.onlyUnique = true
      case "i": filter.ignoresCase = true
      case "f": filter.skippedFields = reader.takeOptionValue().flatMap { Int($0) } ?? 0
      default: return call.fail("invalid option -- '\(option)'")
      }
    }
    return .filter(filter, Array(reader.operands.prefix(1)))
  }

  var bufferedByteCount: Int { pendingInput.count + (current?.count ?? 0) }

  mutating func processLine(_ line: ArraySlice<UInt8>, hasEnd: Bool, _ sink: inout AppletOutput) {
    if let current, comparisonKey(current[...]) == comparisonKey(line) {
      count += 1
      return
    }
    printCurrentLine(&sink)
    current = Array(line)
    count = 1
  }

  private func comparisonKey(_ line: ArraySlice<UInt8>) -> [UInt8] {
    var rest = line
    for _ in 0..<min(max(0, skippedFields), line.count) {
      rest = rest.drop { $0 == 32 || $0 == 9 }
      rest = rest.drop { $0 != 32 && $0 != 9 }
    }
    return ignoresCase ? rest.map { (65...90).contains($0) ? $0 + 32 : $0 } : Array(rest)
  }

  private func printCurrentLine(_ sink: inout AppletOutput) {
    guard let current, !(onlyRepeated && count < 2), !(onlyUnique && count > 1) else { return }
    if counts { sink.out += Array((rightAlignedNumber(count, 7) + " ").utf8) }
    sink.print(current)
  }

  mutating func finish(_ sink: inout AppletOutput) -> Int? {
    printCurrentLine(&sink)
    return 0
  }
}
