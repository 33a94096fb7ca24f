import SimBase

/// The `printf` applet. The format is reused until all arguments are consumed.
enum PrintfApplet {
  static func start(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var words = call.arguments[...]
    if words.first == "--" { words.removeFirst() }
    guard let format = words.popFirst() else {
      call.sink.writeError("usage: printf FORMAT [ARG]...")
      return .done(2)
    }
    var status = 0
    let pieces = PrintfFormat(format)
    repeat {
      let before = words.count
      for piece in pieces.pieces {
        switch piece {
        case .text(let bytes): call.sink.out += bytes
        case .cut: return .done(status)
        case .conversion(let conversion):
          guard writeConversion(conversion, &words, &call, &status) else { return .done(status) }
        }
      }
      // A format that consumes no arguments is written once.
      if words.count == before { break }
    } while !words.isEmpty
    return .done(status)
  }

  /// Writes one conversion. Returns false when `\c` in a `%b` argument stops all output.
  private static func writeConversion(
    _ conversion: PrintfFormat.Conversion, _ words: inout ArraySlice<String>, _ call: inout Applet.AppletInvocation,
    _ status: inout Int
  ) -> Bool {
    var spec = conversion
    if spec.widthIsWord { spec.setWidth(words.popFirst().flatMap { Int($0) } ?? 0) }
    if spec.precisionIsWord { spec.setPrecision(words.popFirst().flatMap { Int($0) } ?? 0) }
    switch spec.letter {
    case "b":
      let resolved = BackslashEscapes.unescape(Array((words.popFirst() ?? "").utf8), octalNeedsZero: true)
      call.sink.out += spec.padToWidth(resolved.bytes)
      return !resolved.isCut
    case "s": call.sink.out += spec.formatString(words.popFirst() ?? "")
    case "q": call.sink.out += spec.formatString(shellQuoted(words.popFirst() ?? ""))
    case "c": call.sink.out += spec.padToWidth(Array(String((words.popFirst() ?? "").prefix(1)).utf8))
    case "d", "i", "u", "o", "x", "X":
      let word = words.popFirst() ?? "0"
      var value = parseIntegerArgument(word)
      if value == nil {
        call.sink.writeError("sh: \(word): invalid number")
        status = 1
        value = 0
      }
      call.sink.out += spec.formatInteger(value ?? 0)
    default:
      let word = words.popFirst() ?? "0"
      if Double(word) == nil && !word.isEmpty {
        call.sink.writeError("sh: \(word): invalid number")
        status = 1
      }
      call.sink.out += spec.formatFloat(Double(word) ?? 0)
    }
    return true
  }

  private static func parseIntegerArgument(_ word: String) -> Int64? {
    let text = word.trimmed()
    if text.isEmpty { return 0 }
    if let quote = text.first, quote == "'" || quote == "\"" {
      return text.dropFirst().unicodeScalars.first.map { Int64($0.value) } ?? 0
    }
    if text.hasPrefix("-") { return ArithmeticEvaluator.parseLiteral(String(text.dropFirst())).map { -$0 } }
    return ArithmeticEvaluator.parseLiteral(text.hasPrefix("+") ? String(text.dropFirst()) : text)
  }
}
