import SimBase

extension GoValue {
  /// The value as a template prints it, using Go's `%v`. A pointer is dereferenced once; a nil pointer prints `<nil>`.
  public var printed: String {
    switch self {
    case .none: "<no value>"
    case .pointer(_, let target): target?.nestedText ?? "<nil>"
    default: nestedText
    }
  }

  /// Whether the Go type has its own `String` method.
  private var hasStringMethod: Bool {
    switch self {
    case .time, .duration, .fileMode: true
    default: false
    }
  }

  /// The value as Go's `%v` prints it when nested in another value.
  public var nestedText: String { formatted(withFieldNames: false) }

  /// Formats a nested value like Go's `%v`, or like `%+v` if `withFieldNames` is true.
  public func formatted(withFieldNames named: Bool) -> String {
    switch self {
    case .none: "<nil>"
    case .bool(let value): String(value)
    case .int(let value): String(value)
    case .uint(let value): String(value)
    case .float(let value): formatGoFloat(value)
    case .string(let text): text
    case .bytes(let bytes): "[" + bytes.map { String($0) }.joined(separator: " ") + "]"
    case .time(let date): formatGoTime(date)
    case .duration(let duration): duration.description
    case .fileMode(let bits): formatGoFileMode(bits)
    case .slice(_, let elements):
      "[" + (elements ?? []).map { $0.formatted(withFieldNames: named) }.joined(separator: " ") + "]"
    case .map(_, let entries):
      "map["
        + (entries.map { $0.map { "\($0.key):\($0.value.formatted(withFieldNames: named))" } } ?? []).joined(
          separator: " ")
        + "]"
    // The only struct here that has its own `String` method.
    case .record(let type, let values) where type.name == "swarm.Version": values.first?.nestedText ?? ""
    case .record(let type, let values):
      "{"
        + zip(type.fields, values).map { (named ? $0.name + ":" : "") + $1.formatted(withFieldNames: named) }.joined(
          separator: " ")
        + "}"
    // Times and durations use their `String` method even through a pointer.
    case .pointer(_, let target?) where target.hasStringMethod: target.formatted(withFieldNames: named)
    // Go prints an address that varies between runs; a fixed one is printed instead.
    case .pointer(_, let target): target == nil ? "<nil>" : "0xc000010000"
    case .named(_, let value): value.formatted(withFieldNames: named)
    case .object(let object): "{" + object.typeName + "}"
    }
  }
}

/// A date as Go's `time.Time` prints itself: `2026-11-21 10:28:38.796626641 +0000 UTC`.
public func formatGoTime(_ date: Timestamp?) -> String {
  guard let date else { return "0001-01-01 00:00:00 +0000 UTC" }
  let text = date.rfc3339.replacing("T", with: " ")
  return text.dropLast() + " +0000 UTC"
}

/// A file's mode as Go's `fs.FileMode` prints itself: `-r--r--r--`.
func formatGoFileMode(_ bits: UInt32) -> String {
  let letters = Array("rwxrwxrwx")
  return "-" + letters.enumerated().map { bits & (1 << UInt32(8 - $0)) != 0 ? String($1) : "-" }.joined()
}

/// Formats a float like Go's `%v`: the shortest round-trip form, with an exponent from 1e6 up and below 1e-4.
public func formatGoFloat(_ value: Double, exponentThreshold limit: Int = 6) -> String {
  if value.isNaN { return "NaN" }
  if value.isInfinite { return value < 0 ? "-Inf" : "+Inf" }
  if value == 0 { return "0" }
  let (digits, exponent) = decimalDigits(value.magnitude)
  let sign = value < 0 ? "-" : ""
  if exponent < -4 || exponent >= limit {
    let fraction = digits.count > 1 ? "." + String(decoding: digits.dropFirst(), as: UTF8.self) : ""
    let power = abs(exponent)
    let first = String(decoding: digits.prefix(1), as: UTF8.self)
    return "\(sign)\(first)\(fraction)e\(exponent < 0 ? "-" : "+")\(power < 10 ? "0" : "")\(power)"
  }
  return sign + formatPlainDecimal(digits: digits, exponent: exponent)
}

/// Returns the shortest decimal digits that parse back to `value`, and the decimal exponent of the first digit.
private func decimalDigits(_ value: Double) -> (digits: [UInt8], exponent: Int) {
  let text = value.description
  let parts = text.split(separator: "e")
  var exponent = parts.count > 1 ? Int(parts[1]) ?? 0 : 0
  let mantissa = parts[0].split(separator: ".", omittingEmptySubsequences: false)
  var digits = Array(mantissa[0].utf8) + (mantissa.count > 1 ? Array(mantissa[1].utf8) : [])
  exponent += mantissa[0].utf8.count - 1
  while digits.count > 1, digits[0] == UInt8(ascii: "0") {
    digits.removeFirst()
    exponent -= 1
  }
  while digits.count > 1, digits[digits.count - 1] == UInt8(ascii: "0") { digits.removeLast() }
  return (digits, exponent)
}

private func formatPlainDecimal(digits: [UInt8], exponent: Int) -> String {
  if exponent < 0 {
    return "0." + String(repeating: "0", count: -exponent - 1) + String(decoding: digits, as: UTF8.self)
  }
  if digits.count <= exponent + 1 {
    return String(decoding: digits, as: UTF8.self) + String(repeating: "0", count: exponent + 1 - digits.count)
  }
  return String(decoding: digits[...exponent], as: UTF8.self) + "."
    + String(decoding: digits[(exponent + 1)...], as: UTF8.self)
}
