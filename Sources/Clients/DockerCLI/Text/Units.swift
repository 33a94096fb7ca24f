import EngineTypes
import SimBase

// Formatting of ages and sizes as Docker prints them.
// Source: docker/go-units `duration.go`, `size.go`.

/// Returns the time since `date` in Docker's wording, such as `5 minutes`. A nil date stands for Go's zero time, which
/// is centuries ago.
package func formatAgeSince(_ date: Timestamp?, now: Timestamp) -> String {
  // The time since year 1 overflows a Go `Duration`, which saturates at its maximum.
  (date.map { now - $0 } ?? .nanoseconds(.max)).humanText
}

/// Formats a size in decimal units, such as `2.06MB`, with `digits` significant digits.
package func formatDecimalSize(_ bytes: Double, digits: Int = 4) -> String {
  formatWithUnit(bytes, base: 1000, units: ["B", "kB", "MB", "GB", "TB", "PB", "EB", "ZB", "YB"], digits: digits)
}

/// Formats a size in binary units, such as `23.54GiB`.
package func formatBinarySize(_ bytes: Double) -> String {
  formatWithUnit(bytes, base: 1024, units: ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB", "ZiB", "YiB"], digits: 4)
}

private func formatWithUnit(_ value: Double, base: Double, units: [String], digits: Int) -> String {
  var rest = value
  var unit = 0
  while rest >= base, unit < units.count - 1 {
    rest /= base
    unit += 1
  }
  return formatSignificantDigits(rest, digits: digits) + units[unit]
}

/// Formats a number like Go's `%.Ng`: `digits` significant digits, no trailing zeros, and an exponent if needed.
package func formatSignificantDigits(_ value: Double, digits: Int) -> String {
  if value == 0 { return "0" }
  let sign = value < 0 ? "-" : ""
  var exponent = 0
  var rest = value.magnitude
  while rest >= 10 {
    rest /= 10
    exponent += 1
  }
  while rest < 1 {
    rest *= 10
    exponent -= 1
  }
  var text = formatFixedPoint(value.magnitude, decimals: max(0, digits - 1 - exponent))
  let whole = text.prefix { $0 != "." }.count
  if exponent >= 0, whole > exponent + 1 {
    exponent += 1
    text = formatFixedPoint(value.magnitude, decimals: max(0, digits - 1 - exponent))
  }
  if exponent >= digits || exponent < -4 {
    var scale = 1.0
    for _ in 0..<abs(exponent) { scale *= 10 }
    let mantissa = formatFixedPoint(
      exponent < 0 ? value.magnitude * scale : value.magnitude / scale, decimals: digits - 1)
    let power = abs(exponent)
    return "\(sign)\(mantissa.withoutTrailingZeros)e\(exponent < 0 ? "-" : "+")\(power < 10 ? "0" : "")\(power)"
  }
  return sign + text.withoutTrailingZeros
}

/// Parses a size in binary units, such as `64M`, `1.5gib` or `10 kb`. Throws Docker's error messages.
package func parseByteSize(_ text: String) throws(FlagError) -> Int64 {
  let bytes = Array(text.utf8)
  guard let last = bytes.lastIndex(where: { "0123456789. ".utf8.contains($0) }) else {
    throw FlagError("invalid size: '\(text)'")
  }
  // The number, with an optional space after it, ends at the last digit, point or space.
  let hasBlank = bytes[last] == UInt8(ascii: " ")
  let number = String(decoding: bytes[..<(hasBlank ? last : last + 1)], as: UTF8.self)
  let suffix = String(decoding: bytes[(last + 1)...], as: UTF8.self).lowercased()
  guard let value = Double(number) else { throw FlagError("invalid size: '\(text)'") }
  if value < 0 { throw FlagError("invalid size: '\(text)'") }
  let powers: [Character: Int] = ["k": 1, "m": 2, "g": 3, "t": 4, "p": 5]
  var factor = 1.0
  if !suffix.isEmpty, suffix != "b" {
    guard suffix.count <= 3, let unit = suffix.first, let power = powers[unit],
      ["", "b", "ib"].contains(suffix.dropFirst())
    else { throw FlagError("invalid suffix: '\(suffix)'") }
    for _ in 0..<power { factor *= 1024 }
  }
  // A size that would overflow `Int64` is invalid.
  guard value * factor < 9e18 else { throw FlagError("invalid size: '\(text)'") }
  return Int64(value * factor)
}
