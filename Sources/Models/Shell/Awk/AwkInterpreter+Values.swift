import SimBase

/// Arithmetic, comparisons, string operations and built-in functions of the `awk` interpreter.
extension AwkInterpreter {
  func evaluateBinary(_ binaryOperator: AwkOperator, left a: AwkValue, right b: AwkValue) -> AwkValue {
    let order: Int
    switch binaryOperator {
    case .add, .subtract, .multiply, .divide, .remainder, .power:
      return .number(AwkInterpreter.applyArithmetic(binaryOperator, left: a.number, right: b.number))
    case .less, .lessOrEqual, .equal, .different, .greater, .greaterOrEqual:
      if a.isNumeric && b.isNumeric {
        order = if a.number < b.number { -1 } else if a.number == b.number { 0 } else { 1 }
      } else {
        let left = stringValue(a)
        let right = stringValue(b)
        order = if left == right { 0 } else if left.utf8.lexicographicallyPrecedes(right.utf8) { -1 } else { 1 }
      }
    }
    let holds =
      switch binaryOperator {
      case .less: order < 0
      case .lessOrEqual: order <= 0
      case .equal: order == 0
      case .different: order != 0
      case .greater: order > 0
      default: order >= 0
      }
    return .number(holds ? 1 : 0)
  }

  static func applyArithmetic(_ binaryOperator: AwkOperator, left a: Double, right b: Double) -> Double {
    switch binaryOperator {
    case .add: a + b
    case .subtract: a - b
    case .multiply: a * b
    case .divide: a / b
    case .remainder: a.truncatingRemainder(dividingBy: b)
    default: power(a, exponent: b)
    }
  }

  /// Returns `base` raised to `exponent`. Only integer powers and square roots are supported, because they give
  /// identical results on every platform.
  private static func power(_ base: Double, exponent: Double) -> Double {
    if exponent == 0.5 { return base.squareRoot() }
    guard exponent == exponent.rounded(), exponent.magnitude <= 1_024 else { return .nan }
    var result = 1.0
    for _ in 0..<Int(exponent.magnitude) { result *= base }
    return exponent < 0 ? 1 / result : result
  }

  /// Truncates a number to `Int64`, clamping at the limits. NaN becomes 0.
  static func clampedInteger(_ value: Double) -> Int64 {
    if value.isNaN { 0 } else if value >= 9.2e18 { .max } else if value <= -9.2e18 { .min } else { Int64(value) }
  }

  // MARK: Strings

  func split(_ text: String, by separator: String) -> [String] {
    if text.isEmpty { return [] }
    if separator == " " {
      return text.utf8.split { $0 == 32 || $0 == 9 || $0 == 10 }.map { String(decoding: $0, as: UTF8.self) }
    }
    if separator.isEmpty { return text.map { String($0) } }
    let bytes = Array(text.utf8)
    let isPlain = separator.utf8.count == 1 && separator != "\\"
    if isPlain, let byte = separator.utf8.first {
      return bytes.split(separator: byte, omittingEmptySubsequences: false).map { String(decoding: $0, as: UTF8.self) }
    }
    guard let regex = try? AwkEscapes.regex(Array(separator.utf8)) else { return [text] }
    return split(bytes, by: regex)
  }

  func split(_ bytes: [UInt8], by regex: PosixRegex) -> [String] {
    var parts: [String] = []
    var at = 0
    for match in regex.allMatches(in: bytes) where !match.range.isEmpty {
      parts.append(String(decoding: bytes[at..<match.range.lowerBound], as: UTF8.self))
      at = match.range.upperBound
    }
    return parts + [String(decoding: bytes[at...], as: UTF8.self)]
  }

  func formatPrintfArguments(_ values: [AwkValue]) -> String {
    guard let first = values.first else { return "" }
    var rest = values.dropFirst()
    var out: [UInt8] = []
    for piece in PrintfFormat(stringValue(first), resolvesEscapes: false).pieces {
      switch piece {
      case .text(let bytes): out += bytes
      case .cut: break
      case .conversion(let conversion):
        var spec = conversion
        if spec.widthIsWord { spec.setWidth(Int(AwkInterpreter.clampedInteger(rest.popFirst()?.number ?? 0))) }
        if spec.precisionIsWord { spec.setPrecision(Int(AwkInterpreter.clampedInteger(rest.popFirst()?.number ?? 0))) }
        let value = rest.popFirst() ?? .unset
        switch spec.letter {
        case "d", "i", "o", "x", "X", "u": out += spec.formatInteger(AwkInterpreter.clampedInteger(value.number))
        case "c":
          if case .number(let code) = value {
            let scalar = UnicodeScalar(UInt32(clamping: AwkInterpreter.clampedInteger(code))) ?? " "
            out += spec.padToWidth(Array(String(Character(scalar)).utf8))
          } else {
            out += spec.padToWidth(Array(String(stringValue(value).prefix(1)).utf8))
          }
        case "s": out += spec.formatString(stringValue(value))
        default: out += spec.formatFloat(value.number)
        }
      }
    }
    return String(decoding: out, as: UTF8.self)
  }

  func characterCount(_ bytes: ArraySlice<UInt8>) -> Int { bytes.reduce(0) { $0 + ($1 & 0xC0 != 0x80 ? 1 : 0) } }

  private func evaluateSubstr(of text: String, startAndLength bounds: [Double]) -> String {
    let scalars = Array(text.unicodeScalars)
    let start = (bounds.first ?? 1).rounded()
    let end = bounds.count > 1 ? start + bounds[1].rounded() : Double(scalars.count) + 1
    let from = Int(min(max(start, 1), Double(scalars.count) + 1))
    let to = Int(min(max(end, Double(from)), Double(scalars.count) + 1))
    var result = String.UnicodeScalarView()
    result.append(contentsOf: scalars[from - 1..<to - 1])
    return String(result)
  }

  /// Replaces matches of a regular expression, as `sub` and `gsub` do. `&` in the replacement is the matched text.
  func replaceMatches(
    in subject: [UInt8], of regex: PosixRegex?, with replacement: [UInt8], isGlobal: Bool
  ) -> (result: [UInt8], count: Int) {
    guard let regex else { return (subject, 0) }
    let matches = isGlobal ? regex.allMatches(in: subject) : regex.firstMatch(in: subject).map { [$0] } ?? []
    var result: [UInt8] = []
    var at = 0
    for match in matches {
      // Stop at the memory limit: a process that holds this much is killed anyway.
      if result.count > ShellProcess.maxMemory { break }
      result += subject[at..<match.range.lowerBound]
      var isEscaped = false
      for byte in replacement {
        if byte == UInt8(ascii: "\\") && !isEscaped {
          isEscaped = true
          continue
        }
        if byte == UInt8(ascii: "&") && !isEscaped {
          result += subject[match.range]
        } else {
          if isEscaped && byte != UInt8(ascii: "&") && byte != UInt8(ascii: "\\") { result.append(UInt8(ascii: "\\")) }
          result.append(byte)
        }
        isEscaped = false
      }
      at = match.range.upperBound
    }
    return (result + subject[at...], matches.count)
  }

  // MARK: Functions

  func callBuiltin(_ builtin: AwkBuiltin, arguments values: [AwkValue]) -> AwkValue {
    let first = values.first ?? .unset
    switch builtin {
    case .substr: return .text(evaluateSubstr(of: stringValue(first), startAndLength: values.dropFirst().map(\.number)))
    case .index:
      let subject = stringValue(first)
      let found = values.count > 1 ? subject.firstRange(of: stringValue(values[1])) : nil
      return .number(found.map { Double(subject[..<$0.lowerBound].unicodeScalars.count + 1) } ?? 0)
    case .length: return .number(Double(stringValue(first).unicodeScalars.count))
    case .toupper: return .text(stringValue(first).uppercased())
    case .tolower: return .text(stringValue(first).lowercased())
    case .sprintf: return .text(formatPrintfArguments(values))
    case .int: return .number(first.number.rounded(.towardZero))
    case .sqrt: return .number(first.number.squareRoot())
    case .system, .close, .fflush: return .number(0)
    }
  }
}

/// An `awk` array subscript. Integer subscripts sort numerically, before all others.
struct AwkArrayKey: Comparable, Sendable {
  let text: String
  let number: Int?

  init(_ text: String) {
    self.text = text
    number = Int(text).flatMap { String($0) == text ? $0 : nil }
  }

  static func < (a: AwkArrayKey, b: AwkArrayKey) -> Bool {
    switch (a.number, b.number) {
    case (let one?, let other?): one < other
    case (_?, nil): true
    case (nil, _?): false
    case (nil, nil): a.text.utf8.lexicographicallyPrecedes(b.text.utf8)
    }
  }
}
