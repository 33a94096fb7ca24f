import SimBase

/// Response bytes with placeholders for dates, which are held as instants of virtual time.
///
/// The simulation has no wall-clock dates, so the server fills in the placeholders using its epoch. The trace hash
/// covers the instants themselves, so it does not depend on the epoch.
public struct DatePlaceholderBuffer: Sendable, Equatable {
  /// How a date is written.
  public enum DateFormat: UInt8, Sendable {
    /// A quoted RFC 3339 date without trailing zeros in the fraction, as used in JSON.
    case quoted
    /// An unquoted RFC 3339 date with nine decimal places, as used in log lines.
    case plain
    /// Whole seconds since 1970.
    case unixSeconds
    /// Nanoseconds since 1970.
    case unixNanoseconds
    /// RFC 3339 without decimals, in quotes.
    case quotedSeconds
    /// The hour and minute as a quoted string, such as `"10:29"`.
    case quotedClock
    /// As Go prints a date in UTC, in quotes: `"2026-11-21 03:06:55.18226918 +0000 UTC"`.
    case quotedGo
  }

  private struct DatePlaceholder: Sendable, Equatable {
    var offset: Int
    var instant: Instant
    var form: DateFormat
  }

  /// The literal bytes, without the date placeholders.
  public private(set) var bytes: [UInt8] = []
  private var holes: [DatePlaceholder] = []

  public init() {}
  /// Creates a buffer that holds these bytes and no date placeholders.
  public init(_ bytes: some Sequence<UInt8>) { self.bytes = Array(bytes) }
  /// Creates a buffer that holds this text and no date placeholders.
  public init(_ text: String) { self.init(text.utf8) }

  public var isEmpty: Bool { bytes.isEmpty && holes.isEmpty }

  public mutating func append(_ more: some Sequence<UInt8>) { bytes.append(contentsOf: more) }
  public mutating func append(_ byte: UInt8) { bytes.append(byte) }
  /// Appends a placeholder that is later rendered as the instant's calendar date.
  public mutating func append(_ instant: Instant, as form: DateFormat) {
    holes.append(DatePlaceholder(offset: bytes.count, instant: instant, form: form))
  }
  /// Appends another buffer's bytes and date placeholders.
  public mutating func append(_ other: DatePlaceholderBuffer) {
    for hole in other.holes {
      holes.append(DatePlaceholder(offset: hole.offset + bytes.count, instant: hole.instant, form: hole.form))
    }
    bytes.append(contentsOf: other.bytes)
  }

  /// Returns the bytes with each date placeholder replaced by a formatted calendar date. `epoch` converts virtual time
  /// to dates.
  public func bytesWithFormattedDates(using epoch: VirtualTimeEpoch) -> [UInt8] {
    if holes.isEmpty { return bytes }
    var result: [UInt8] = []
    result.reserveCapacity(bytes.count + holes.count * 32)
    var done = 0
    for hole in holes {
      result.append(contentsOf: bytes[done..<hole.offset])
      done = hole.offset
      let date = epoch.date(at: hole.instant)
      switch hole.form {
      case .quoted:
        result.append(UInt8(ascii: "\""))
        date.write(separator: "T", precision: .shortest, to: &result)
        result.append(contentsOf: "Z\"".utf8)
      case .plain: result.append(contentsOf: date.rfc3339Nano.utf8)
      case .unixSeconds: result.append(contentsOf: String(date.unixNanoseconds / 1_000_000_000).utf8)
      case .unixNanoseconds: result.append(contentsOf: String(date.unixNanoseconds).utf8)
      case .quotedSeconds: result.append(contentsOf: "\"\(date.dateAndTime(separator: "T"))Z\"".utf8)
      case .quotedClock:
        result.append(contentsOf: "\"\(date.dateAndTime(separator: "T").dropFirst(11).prefix(5))\"".utf8)
      case .quotedGo: result.append(contentsOf: "\"\(date.goText)\"".utf8)
      }
    }
    result.append(contentsOf: bytes[done...])
    return result
  }

  /// Adds the bytes and instants to a trace hash.
  public func mix(into hasher: inout TraceHasher) {
    hasher.mix(bytes)
    for hole in holes {
      hasher.mix(UInt64(hole.offset))
      hasher.mix(UInt64(bitPattern: hole.instant.nanoseconds))
    }
  }
}
