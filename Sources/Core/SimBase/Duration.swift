/// A duration of virtual time in nanoseconds; may be negative. The range is about ±292 years, and arithmetic saturates.
///
/// It replaces the standard library's `Duration`, whose 128 bits would slow the event queue down.
public struct Duration: Hashable, Comparable, Sendable {
  public var nanoseconds: Int64

  public init(nanoseconds: Int64) { self.nanoseconds = nanoseconds }

  public static let zero = Duration(nanoseconds: 0)

  public static func nanoseconds(_ n: Int64) -> Duration { Duration(nanoseconds: n) }
  public static func microseconds(_ n: Int64) -> Duration { Duration(nanoseconds: n.saturatingMultiply(1_000)) }
  public static func milliseconds(_ n: Int64) -> Duration { Duration(nanoseconds: n.saturatingMultiply(1_000_000)) }
  public static func seconds(_ n: Int64) -> Duration { Duration(nanoseconds: n.saturatingMultiply(1_000_000_000)) }
  public static func minutes(_ n: Int64) -> Duration { .seconds(n.saturatingMultiply(60)) }
  public static func hours(_ n: Int64) -> Duration { .seconds(n.saturatingMultiply(3_600)) }

  /// The duration in whole milliseconds, rounded towards zero.
  public var milliseconds: Int64 { nanoseconds / 1_000_000 }
  /// The duration in whole seconds, rounded towards zero.
  public var seconds: Int64 { nanoseconds / 1_000_000_000 }

  public static func < (a: Duration, b: Duration) -> Bool { a.nanoseconds < b.nanoseconds }
  public static func + (a: Duration, b: Duration) -> Duration {
    Duration(nanoseconds: a.nanoseconds.saturatingAdd(b.nanoseconds))
  }
  public static func - (a: Duration, b: Duration) -> Duration {
    Duration(nanoseconds: a.nanoseconds.saturatingSubtract(b.nanoseconds))
  }
  public static func * (a: Duration, n: Int64) -> Duration {
    Duration(nanoseconds: a.nanoseconds.saturatingMultiply(n))
  }
  /// Divides the duration, rounding towards zero.
  public static func / (a: Duration, n: Int64) -> Duration { Duration(nanoseconds: a.nanoseconds / n) }
  public static func += (a: inout Duration, b: Duration) { a = a + b }
  public static func -= (a: inout Duration, b: Duration) { a = a - b }
}

extension Duration: CustomStringConvertible {
  /// The duration as Go prints it: `1m30s`, `1.5s`, `250ms`, `0s`. Docker's messages use this form.
  ///
  /// Source: Go `time.Duration.String`.
  public var description: String {
    if nanoseconds == 0 { return "0s" }
    let sign = nanoseconds < 0 ? "-" : ""
    let duration = nanoseconds.magnitude
    if duration < 1_000 { return "\(sign)\(duration)ns" }
    if duration < 1_000_000 { return sign + formatDecimal(duration, dividedBy: 1_000) + "µs" }
    if duration < 1_000_000_000 { return sign + formatDecimal(duration, dividedBy: 1_000_000) + "ms" }
    let minutes = duration / 60_000_000_000
    let seconds = formatDecimal(duration % 60_000_000_000, dividedBy: 1_000_000_000) + "s"
    if minutes == 0 { return sign + seconds }
    if minutes < 60 { return "\(sign)\(minutes)m\(seconds)" }
    return "\(sign)\(minutes / 60)h\(minutes % 60)m\(seconds)"
  }

  private func formatDecimal(_ value: UInt64, dividedBy unit: UInt64) -> String {
    var fraction = value % unit
    if fraction == 0 { return String(value / unit) }
    var width = String(unit).count - 1
    while fraction % 10 == 0 {
      fraction /= 10
      width -= 1
    }
    let digits = String(fraction)
    return "\(value / unit).\(String(repeating: "0", count: width - digits.count))\(digits)"
  }

  /// Returns Go's error message for an invalid duration.
  public static func goParseErrorMessage(for text: String) -> String {
    if Duration(go: text + "s") != nil { return "time: missing unit in duration \(text.goQuoted)" }
    let unit = text.drop { $0.isNumber || $0 == "." || $0 == "-" || $0 == "+" }.prefix { !$0.isNumber && $0 != "." }
    if text.first?.isNumber == true, !unit.isEmpty {
      return "time: unknown unit \(String(unit).goQuoted) in duration \(text.goQuoted)"
    }
    return "time: invalid duration \(text.goQuoted)"
  }

  /// Parses a Go duration: `300ms`, `1.5h`, `2h45m`, `-1.5s`, `0`. Nil for anything else.
  ///
  /// Source: Go `time.ParseDuration`.
  public init?(go text: String) {
    var rest = Substring(text)
    var negative = false
    if let sign = rest.first, sign == "-" || sign == "+" {
      negative = sign == "-"
      rest.removeFirst()
    }
    if rest == "0" {
      self = .zero
      return
    }
    if rest.isEmpty { return nil }
    var total: Int64 = 0
    while !rest.isEmpty {
      let whole = rest.prefix { $0.isASCII && $0.isNumber }
      rest = rest.dropFirst(whole.count)
      var fraction: Substring = ""
      if rest.first == "." {
        rest.removeFirst()
        fraction = rest.prefix { $0.isASCII && $0.isNumber }
        rest = rest.dropFirst(fraction.count)
      }
      if whole.isEmpty && fraction.isEmpty { return nil }
      let unit = rest.prefix { $0 != "." && !($0.isASCII && $0.isNumber) }
      rest = rest.dropFirst(unit.count)
      guard let scale = Duration.goUnits[String(unit)], let base = whole.isEmpty ? 0 : Int64(whole) else { return nil }
      let (product, overflow) = base.multipliedReportingOverflow(by: scale)
      if overflow { return nil }
      var part = Int64(0)
      var step = scale
      for digit in fraction {
        step /= 10
        part += Int64(digit.wholeNumberValue ?? 0) * step
      }
      let (sum, tooLong) = total.addingReportingOverflow(product)
      if tooLong { return nil }
      total = sum.saturatingAdd(part)
    }
    self.init(nanoseconds: negative ? -total : total)
  }

  /// Parses a user's duration: `500ms`, `5s`, `2h45m`, `3d`, `1d12h`, or a bare number of seconds. Nil for anything
  /// else.
  public init?(parsing text: String) {
    if let seconds = Int64(text), seconds.magnitude < 9_000_000_000 {
      self = .seconds(seconds)
      return
    }
    guard let mark = text.firstIndex(of: "d") else {
      self.init(go: text)
      return
    }
    let rest = String(text[text.index(after: mark)...])
    guard let days = Int64(text[..<mark]), (0...36_500).contains(days),
      let more = rest.isEmpty ? .zero : Duration(go: rest)
    else { return nil }
    self = .hours(24 * days) + more
  }

  private static let goUnits: [String: Int64] = [
    "ns": 1, "us": 1_000, "µs": 1_000, "μs": 1_000, "ms": 1_000_000, "s": 1_000_000_000, "m": 60_000_000_000,
    "h": 3_600_000_000_000,
  ]
}
