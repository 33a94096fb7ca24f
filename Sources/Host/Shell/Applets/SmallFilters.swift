import SimBase

/// The `tee` applet.
struct TeeFilter: Filter {
  private var paths: [String] = []

  static func start(_ call: inout Applet.Call) -> Applet.Start {
    var filter = TeeFilter()
    var appends = false
    var reader = OptionReader(call.arguments)
    while let option = reader.next() { if option == "a" { appends = true } }
    for word in reader.operands {
      let path = call.absolute(word)
      do throws(FileError) {
        if !appends || !call.files.exists(path) { try call.files.write(path, [], at: call.now) }
        filter.paths.append(path)
      } catch {
        call.sink.complain("tee: \(word): \(error.sentence)")
      }
    }
    return .filter(filter, [])
  }

  mutating func take(_ bytes: [UInt8], _ sink: inout Sink) {
    sink.out += bytes
    for path in paths { sink.additions.append(FileAddition(path: path, bytes: bytes)) }
  }
}

/// The `rev` applet.
struct ReverseFilter: LineFilter {
  var rest = ByteQueue()

  mutating func line(_ line: ArraySlice<UInt8>, hasEnd: Bool, _ sink: inout Sink) {
    sink.out += Array(String(String(decoding: line, as: UTF8.self).reversed()).utf8)
    if hasEnd { sink.out.append(newlineByte) }
  }
}

/// The `tac` applet.
struct TacFilter: LineFilter {
  var rest = ByteQueue()
  private var kept = KeptLines()

  var held: Int { rest.count + kept.held }

  mutating func line(_ line: ArraySlice<UInt8>, hasEnd: Bool, _ sink: inout Sink) { kept.append(line) }

  mutating func finish(_ sink: inout Sink) -> Int? {
    while !sink.isTired, let line = kept.takeLast() { sink.print(line) }
    return kept.lines.isEmpty ? 0 : nil
  }
}

/// The `nl` applet, which numbers non-empty lines, or all lines with `-ba`.
struct NumberFilter: LineFilter {
  var rest = ByteQueue()
  private var countsAll = false
  private var number = 0

  static func start(_ call: inout Applet.Call) -> Applet.Start {
    var filter = NumberFilter()
    var reader = OptionReader(call.arguments)
    while let option = reader.next() { if option == "b" { filter.countsAll = reader.value() == "a" } }
    return .filter(filter, reader.operands)
  }

  mutating func line(_ line: ArraySlice<UInt8>, hasEnd: Bool, _ sink: inout Sink) {
    if line.isEmpty && !countsAll {
      sink.print("       ")
      return
    }
    number += 1
    sink.print(Array((padded(number, 6) + "\t").utf8) + line)
  }
}

/// The `cat` applet.
struct CatFilter: LineFilter {
  var rest = ByteQueue()
  private var isNumbered = false
  private var number = 0

  static func start(_ call: inout Applet.Call) -> Applet.Start {
    var filter = CatFilter()
    var reader = OptionReader(call.arguments)
    while let option = reader.next() { if option == "n" { filter.isNumbered = true } }
    return .filter(filter, reader.operands)
  }

  mutating func take(_ bytes: [UInt8], _ sink: inout Sink) {
    if !isNumbered {
      sink.out += bytes
      return
    }
    rest.append(bytes)
    goOn(&sink)
  }

  mutating func line(_ line: ArraySlice<UInt8>, hasEnd: Bool, _ sink: inout Sink) {
    number += 1
    sink.out += Array((padded(number, 6) + "\t").utf8) + line
    if hasEnd { sink.out.append(newlineByte) }
  }
}

/// Right-aligns a number in a column of the given width.
func padded(_ number: Int, _ width: Int) -> String {
  let text = String(number)
  return String(repeating: " ", count: max(0, width - text.count)) + text
}
