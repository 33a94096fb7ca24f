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
  /// The number of lines or bytes that `tail -n +N` or `tail -c +N` must still skip before it starts printing.
  private var unitsToSkip = 0
  private var block: [UInt8] = []

  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var filter = TailFilter()
    var arguments = invocation.arguments
    if let first = arguments.first, first.hasPrefix("+"), let count = Int(first.dropFirst()) {
      arguments[0] = "-n+\(count)"
    }
    var reader = CommandLineOptionReader(arguments)
    var digits = ""
    while let option = reader.nextOption() {
      switch option {
      case "n", "c":
        filter.countsBytes = option == "c"
        let text = reader.takeOptionValue() ?? ""
        guard let count = Applet.parseByteCount(text) else {
          return invocation.failWithError("invalid number '\(text)'")
        }
        filter.fromStart = text.hasPrefix("+")
        filter.count = Int(clamping: count.magnitude)
      case "f", "F":
        filter.follows = true
        if option == "F" { filter.retries = true }
      case "q": break
      default:
        guard Int(option) != nil else { return invocation.failWithError("unrecognized option: \(option)") }
        digits += option
      }
    }
    if let count = Int(digits) { filter.count = count }
    filter.showsNames = reader.operands.count > 1
    return .filter(filter, reader.operands)
  }

  mutating func beginInputFile(named source: String, into output: inout AppletOutput) {
    ending = TailBuffer(count: count, countsBytes: countsBytes)
    unitsToSkip = max(0, count - 1)
    if showsNames {
      output.print((hasShown ? "\n" : "") + "==> \(source) <==")
      hasShown = true
    }
  }

  func followsFiles(openedFileCount opened: Int) -> Bool { follows && (opened > 0 || retries) }

  mutating func processAppendedBytes(
    _ appendedBytes: [UInt8], of source: String, isDifferentFile: Bool, into output: inout AppletOutput
  ) {
    if showsNames && isDifferentFile { beginInputFile(named: source, into: &output) }
    output.out += appendedBytes
  }

  var bufferedByteCount: Int { ending.bytes.count + block.count }

  mutating func processInput(_ more: [UInt8], into output: inout AppletOutput) {
    if !fromStart {
      _ = ending.appendReturningDroppedBytes(more)
      return
    }
    var rest = more[...]
    while unitsToSkip > 0, !rest.isEmpty {
      if countsBytes {
        let count = min(unitsToSkip, rest.count)
        rest = rest.dropFirst(count)
        unitsToSkip -= count
      } else {
        guard let end = rest.firstIndex(of: newlineByte) else { return }
        rest = rest[(end + 1)...]
        unitsToSkip -= 1
      }
    }
    block += rest
    if block.count >= TailBuffer.block { flushBufferedOutput(into: &output) }
  }

  private mutating func flushBufferedOutput(into output: inout AppletOutput) {
    output.out += block
    block = []
  }

  mutating func endInputFile(into output: inout AppletOutput) {
    flushBufferedOutput(into: &output)
    output.out += ending.bytes[ending.start...]
    ending = TailBuffer(count: count, countsBytes: countsBytes)
  }
}
