import SimBase

/// Formats values like Go's `fmt.Sprintf`. Supports `%v %s %d %q %x %t %f %g %c`, with flags, width and precision.
public func goFormat(_ format: String, arguments: [GoValue]) -> String {
  var result = ""
  var rest = Substring(format)
  var next = 0
  while let percent = rest.firstIndex(of: "%") {
    result += rest[..<percent]
    rest = rest[rest.index(after: percent)...]
    var spec = PrintfFormatSpec()
    spec.parse(from: &rest)
    guard let verb = rest.first else {
      result += "%!(NOVERB)"
      break
    }
    rest = rest.dropFirst()
    if verb == "%" {
      result += "%"
      continue
    }
    guard next < arguments.count else {
      result += "%!\(verb)(MISSING)"
      continue
    }
    result += spec.formatPadded(verb: verb, value: arguments[next])
    next += 1
  }
  result += rest
  if next < arguments.count {
    let extra = arguments[next...].map { "\($0.typeName)=\($0.printed)" }.joined(separator: ", ")
    result += "%!(EXTRA \(extra))"
  }
  return result
}

private struct PrintfFormatSpec {
  var flags = Set<Character>()
  var width = 0
  var precision: Int?

  mutating func parse(from rest: inout Substring) {
    while let flag = rest.first, "+-# 0".contains(flag) {
      flags.insert(flag)
      rest.removeFirst()
    }
    let digits = rest.prefix { $0.isASCII && $0.isNumber }
    width = min(Int(digits) ?? 0, 1_000_000)  // Go's own bound.
    rest = rest.dropFirst(digits.count)
    if rest.first == "." {
      rest.removeFirst()
      let digits = rest.prefix { $0.isASCII && $0.isNumber }
      precision = min(Int(digits) ?? 0, 1_000_000)
      rest = rest.dropFirst(digits.count)
    }
  }

  func formatPadded(verb: Character, value: GoValue) -> String {
    guard let text = formatUnpadded(verb: verb, value: value) else {
      return "%!\(verb)(\(value.typeName)=\(value.printed))"
    }
    let missing = max(0, width - text.count)
    if flags.contains("-") { return text + String(repeating: " ", count: missing) }
    let isNumber = value.integer != nil || verb == "f"
    if flags.contains("0"), isNumber {
      let sign = text.hasPrefix("-") ? "-" : ""
      return sign + String(repeating: "0", count: missing) + text.dropFirst(sign.count)
    }
    return String(repeating: " ", count: missing) + text
  }

  /// Formats the value for a verb, without padding; nil if the verb does not apply to the value.
  private func formatUnpadded(verb: Character, value: GoValue) -> String? {
    let type = value.typeName
    let value = value.plain
    switch verb {
    case "v":
      if flags.contains("#"), let text = value.string { return text.goQuoted }
      // A pointer's target is prefixed with `&`. The `+` flag adds struct field names.
      if case .pointer(_, let target?) = value {
        switch target {
        case .record, .slice, .map: return "&" + target.formatted(withFieldNames: flags.contains("+"))
        default: break
        }
      }
      return flags.contains("+") && value.integer == nil ? value.formatted(withFieldNames: true) : value.printed
    case "s":
      let text: String
      switch value {
      case .bytes(let bytes): text = String(decoding: bytes, as: UTF8.self)
      case .int, .uint, .bool, .float: return nil
      default: text = value.printed
      }
      return precision.map { String(text.prefix($0)) } ?? text
    case "q":
      if case .bytes(let bytes) = value { return String(decoding: bytes, as: UTF8.self).goQuoted }
      return value.string.map(\.goQuoted)
    case "d":
      guard let number = value.integer else { return nil }
      return (flags.contains("+") && number >= 0 ? "+" : "") + String(number)
    case "x", "X":
      let hex: String
      if let number = value.integer {
        hex = String(number, radix: 16)
      } else if let text = value.string {
        hex = hexText(text.utf8)
      } else if case .bytes(let bytes) = value {
        hex = hexText(bytes)
      } else {
        return nil
      }
      return verb == "X" ? hex.uppercased() : hex
    case "o": return value.integer.map { String($0, radix: 8) }
    case "b": return value.integer.map { String($0, radix: 2) }
    case "t": if case .bool(let truth) = value { return String(truth) } else { return nil }
    case "c": return value.integer.flatMap { Unicode.Scalar(UInt32(clamping: $0)) }.map { String($0) }
    case "f":
      if case .float(let number) = value {
        return formatFixedPoint(number, decimals: precision ?? 6)
      } else {
        return nil
      }
    case "g": if case .float(let number) = value { return formatGoFloat(number) } else { return nil }
    case "T": return type
    default: return nil
    }
  }
}

/// Formats a number with exactly `decimals` places, rounding half to even on its binary value like C's `%.*f`.
public func formatFixedPoint(_ value: Double, decimals: Int) -> String {
  if !value.isFinite { return formatGoFloat(value) }
  var scale = 1.0
  for _ in 0..<decimals { scale *= 10 }
  let scaled = (value.magnitude * scale).rounded(.toNearestOrEven)
  guard scaled < 9e18 else { return formatGoFloat(value, exponentThreshold: .max) }
  var digits = String(UInt64(scaled))
  while digits.count <= decimals { digits = "0" + digits }
  let sign = value < 0 ? "-" : ""
  if decimals == 0 { return sign + digits }
  return sign + digits.dropLast(decimals) + "." + digits.suffix(decimals)
}
