import SimBase

/// The `tee` applet.
struct TeeFilter: StreamFilter {
  private var paths: [String] = []

  static func start(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var filter = TeeFilter()
    var appends = false
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() { if option == "a" { appends = true } }
    for word in reader.operands {
      let path = call.absolutePath(word)
      do throws(FileError) {
        if !appends || !call.files.exists(path) { try call.files.write(path, [], at: call.now) }
        filter.paths.append(path)
      } catch {
        call.sink.writeError("tee: \(word): \(error.message)")
      }
    }
    return .filter(filter, [])
  }

  mutating func processInput(_ bytes: [UInt8], _ sink: inout AppletOutput) {
    sink.out += bytes
    for path in paths { sink.additions.append(FileWrite(path: path, bytes: bytes)) }
  }
}

/// The `rev` applet.
struct ReverseFilter: LineFilter {
  var pendingInput = ByteQueue()

  mutating func processLine(_ line: ArraySlice<UInt8>, hasEnd: Bool, _ sink: inout AppletOutput) {
    sink.out += Array(String(String(decoding: line, as: UTF8.self).reversed()).utf8)
    if hasEnd { sink.out.append(newlineByte) }
  }
}

/// The `tac` applet.
struct TacFilter: LineFilter {
  var pendingInput = ByteQueue()
  private var kept = BufferedLines()

  var bufferedByteCount: Int { pendingInput.count + kept.bufferedByteCount }

  mutating func processLine(_ line: ArraySlice<UInt8>, hasEnd: Bool, _ sink: inout AppletOutput) { kept.append(line) }

  mutating func finish(_ sink: inout AppletOutput) -> Int? {
    while !sink.isOverBudget, let line = kept.takeLast() { sink.print(line) }
    return kept.lines.isEmpty ? 0 : nil
  }
}

/// The `nl` applet, which numbers non-empty lines, or all lines with `-ba`.
struct LineNumberFilter: LineFilter {
  var pendingInput = ByteQueue()
  private var countsAll = false
  private var number = 0

  static func start(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var filter = LineNumberFilter()
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() { if option == "b" { filter.countsAll = reader.takeOptionValue() == "a" } }
    return .filter(filter, reader.operands)
  }

  mutating func processLine(_ line: ArraySlice<UInt8>, hasEnd: Bool, _ sink: inout AppletOutput) {
    if line.isEmpty && !countsAll {
      sink.print("       ")
      return
    }
    number += 1
    sink.print(Array((rightAlignedNumber(number, 6) + "\t").utf8) + line)
  }
}

/// The `cat` applet.
struct CatFilter: LineFilter {
  var pendingInput = ByteQueue()
  private var isNumbered = false
  private var number = 0

  static func start(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var filter = CatFilter()
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() { if option == "n" { filter.isNumbered = true } }
    return .filter(filter, reader.operands)
  }

  mutating func processInput(_ bytes: [UInt8], _ sink: inout AppletOutput) {
    if !isNumbered {
      sink.out += bytes
      return
    }
    pendingInput.append(bytes)
    resume(&sink)
  }

  mutating func processLine(_ line: ArraySlice<UInt8>, hasEnd: Bool, _ sink: inout AppletOutput) {
    number += 1
    sink.out += Array((rightAlignedNumber(number, 6) + "\t").utf8) + line
    if hasEnd { sink.out.append(newlineByte) }
  }
}

/// Right-aligns a number in a column of the given width.
func rightAlignedNumber(_ number: Int, _ width: Int) -> String {
  let text = String(number)
  return String(repeating: " ", count: max(0, width - text.count)) + text
}
