import SimBase

/// The `tee` applet.
struct TeeFilter: StreamFilter {
  private var paths: [String] = []

  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var filter = TeeFilter()
    var appends = false
    var reader = CommandLineOptionReader(invocation.arguments)
    while let option = reader.nextOption() { if option == "a" { appends = true } }
    for word in reader.operands {
      let path = invocation.absolutePath(of: word)
      do throws(FileError) {
        if !appends || !invocation.files.exists(path) {
          try invocation.files.write(path, contents: [], at: invocation.now)
        }
        filter.paths.append(path)
      } catch {
        invocation.sink.writeError("tee: \(word): \(error.message)")
      }
    }
    return .filter(filter, [])
  }

  mutating func processInput(_ bytes: [UInt8], into output: inout AppletOutput) {
    output.out += bytes
    for path in paths { output.fileWrites.append(PendingFileWrite(path: path, bytes: bytes)) }
  }
}

/// The `rev` applet.
struct RevApplet: LineFilter {
  var pendingInput = ByteQueue()

  mutating func processLine(_ line: ArraySlice<UInt8>, hasNewline: Bool, into output: inout AppletOutput) {
    output.out += Array(String(String(decoding: line, as: UTF8.self).reversed()).utf8)
    if hasNewline { output.out.append(newlineByte) }
  }
}

/// The `tac` applet.
struct TacApplet: LineFilter {
  var pendingInput = ByteQueue()
  private var kept = BufferedLines()

  var bufferedByteCount: Int { pendingInput.count + kept.bufferedByteCount }

  mutating func processLine(_ line: ArraySlice<UInt8>, hasNewline: Bool, into output: inout AppletOutput) {
    kept.append(line)
  }

  mutating func finishAndReturnExitStatus(into output: inout AppletOutput) -> Int? {
    while !output.isOverBudget, let line = kept.takeLast() { output.print(line) }
    return kept.lines.isEmpty ? 0 : nil
  }
}

/// The `nl` applet, which numbers non-empty lines, or all lines with `-ba`.
struct NlApplet: LineFilter {
  var pendingInput = ByteQueue()
  private var countsAll = false
  private var number = 0

  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var filter = NlApplet()
    var reader = CommandLineOptionReader(invocation.arguments)
    while let option = reader.nextOption() { if option == "b" { filter.countsAll = reader.takeOptionValue() == "a" } }
    return .filter(filter, reader.operands)
  }

  mutating func processLine(_ line: ArraySlice<UInt8>, hasNewline: Bool, into output: inout AppletOutput) {
    if line.isEmpty && !countsAll {
      output.print("       ")
      return
    }
    number += 1
    output.print(Array((rightAlignedNumber(number, width: 6) + "\t").utf8) + line)
  }
}

/// The `cat` applet.
struct CatFilter: LineFilter {
  var pendingInput = ByteQueue()
  private var isNumbered = false
  private var number = 0

  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var filter = CatFilter()
    var reader = CommandLineOptionReader(invocation.arguments)
    while let option = reader.nextOption() { if option == "n" { filter.isNumbered = true } }
    return .filter(filter, reader.operands)
  }

  mutating func processInput(_ bytes: [UInt8], into output: inout AppletOutput) {
    if !isNumbered {
      output.out += bytes
      return
    }
    pendingInput.append(bytes)
    resumePendingInput(into: &output)
  }

  mutating func processLine(_ line: ArraySlice<UInt8>, hasNewline: Bool, into output: inout AppletOutput) {
    number += 1
    output.out += Array((rightAlignedNumber(number, width: 6) + "\t").utf8) + line
    if hasNewline { output.out.append(newlineByte) }
  }
}

/// Right-aligns a number in a column of the given width.
func rightAlignedNumber(_ number: Int, width: Int) -> String {
  let text = String(number)
  return String(repeating: " ", count: max(0, width - text.count)) + text
}
