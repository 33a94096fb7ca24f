import SimBase

/// The `tail` applet. With `-f` it checks for appended data every second and exits only on a signal.
struct TailFilter: StreamFilter {
  private var count = 10
  private var countsBytes = false
  /// Whether the count is measured from the start of the input, as in `tail -n +3`.
  private var fromStart = false
  private(set) var follows = false
  /// Whether `tail` waits for files that do not exist yet (`-F`).
  private var retries = false
  private var showsNames = false
  private var hasShown = false
  private var ending = TailBuffer(count: 0, countsBytes: false)
  /// With `fromStart`, the number of lines or bytes still to skip.
  private var skips = 0
  private var block: [UInt8] = []

  static func start(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var filter = TailFilter()
    var words = call.arguments
    if let first = words.first, first.hasPrefix("+"), let count = Int(first.dropFirst()) {
      words[0] = "-n+\(count)"
    }
    var reader = OptionReader(words)
    var digits = ""
    while let option = reader.nextOption() {
      switch option {
      case "n", "c":
        filter.countsBytes = option == "c"
        let text = reader.takeOptionValue() ?? ""
        guard let count = Applet.parseByteCount(text) else { return call.fail("invalid number '\(text)'") }
        filter.fromStart = text.hasPrefix("+")
        filter.count = Int(clamping: count.magnitude)
      case "f", "F":
        filter.follows = true
        if option == "F" { filter.retries = true }
      case "q": break
      default:
        guard Int(option) != nil else { return call.fail("unrecognized option: \(option)") }
        digits += option
      }
    }
    if let count = Int(digits) { filter.count = count }
    filter.showsNames = reader.operands.count > 1
    return .filter(filter, reader.operands)
  }

  mutating func beginSource(_ source: String, _ sink: inout AppletOutput) {
    ending = TailBuffer(count: count, countsBytes: countsBytes)
    skips = max(0, count - 1)
    if showsNames {
      sink.print((hasShown ? "\n" : "") + "==> \(source) <==")
      hasShown = true
    }
  }

  func followsFiles(afterOpening opened: Int) -> Bool { follows && (opened > 0 || retries) }

  mutating func processAppendedBytes(_ added: [UInt8], of source: String, isNext: Bool, _ sink: inout AppletOutput) {
    if showsNames && isNext { beginSource(source, &sink) }
    sink.out += added
  }

  var bufferedByteCount: Int { ending.bytes.count + block.count }

  mutating func processInput(_ more: [UInt8], _ sink: inout AppletOutput) {
    if !fromStart {
      _ = ending.append(more)
      return
    }
    var rest = more[...]
    while skips > 0, !rest.isEmpty {
      if countsBytes {
        let count = min(skips, rest.count)
        rest = rest.dropFirst(count)
        skips -= count
      } else {
        guard let end = rest.firstIndex(of: newlineByte) else { return }
        rest = rest[(end + 1)...]
        skips -= 1
      }
    }
    block += rest
    if block.count >= TailBuffer.block { flushBlock(&sink) }
  }

  private mutating func flushBlock(_ sink: inout AppletOutput) {
    sink.out += block
    block = []
  }

  mutating func endSource(_ sink: inout AppletOutput) {
    flushBlock(&sink)
    sink.out += ending.bytes[ending.start...]
    ending = TailBuffer(count: count, countsBytes: countsBytes)
  }
}
