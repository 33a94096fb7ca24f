import SimBase
import SimSockets

// Writing bytes without making strings first: every answer and every line of a log does it.

extension [UInt8] {
  /// Adds an address: `10.0.0.2`.
  mutating func append(address: IPv4Address) {
    for shift in stride(from: UInt32(24), through: 0, by: -8) {
      append(decimal: Int(address.raw >> shift & 255))
      if shift > 0 { append(UInt8(ascii: ".")) }
    }
  }

  /// Adds a header's line.
  mutating func append(header name: StaticString, _ value: some Sequence<UInt8>) {
    append(static: name)
    append(UInt8(ascii: ":"))
    append(32)
    append(contentsOf: value)
    append(13)
    append(10)
  }

  /// Adds bytes if they are there, and says whether they are.
  mutating func append(optional bytes: (some Sequence<UInt8>)?) -> Bool {
    guard let bytes else { return false }
    append(contentsOf: bytes)
    return true
  }

  /// Adds a date as web servers write it in their logs: `01/Jan/2026:00:00:10 +0000`.
  mutating func append(logTime date: Timestamp, separator: UInt8, zone: StaticString) {
    let c = date.calendar
    append(twoDigits: c.day)
    append(UInt8(ascii: "/"))
    let names: StaticString = "JanFebMarAprMayJunJulAugSepOctNovDec"
    append(contentsOf: UnsafeBufferPointer(start: names.utf8Start + 3 * (c.month - 1), count: 3))
    append(UInt8(ascii: "/"))
    append(decimal: c.year)
    append(separator)
    append(twoDigits: c.hour)
    append(UInt8(ascii: ":"))
    append(twoDigits: c.minute)
    append(UInt8(ascii: ":"))
    append(twoDigits: c.second)
    append(static: zone)
  }

  private mutating func append(twoDigits number: Int) {
    append(UInt8(ascii: "0") + UInt8(number / 10 % 10))
    append(UInt8(ascii: "0") + UInt8(number % 10))
  }
}
