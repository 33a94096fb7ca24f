/// Bytes that are read from the front while more may arrive.
struct ByteReader {
  private var bytes: [UInt8]
  private var place = 0

  init(_ bytes: [UInt8] = []) { self.bytes = bytes }

  var count: Int { bytes.count - place }
  var isAtEnd: Bool { count == 0 }

  mutating func append(_ more: [UInt8]) {
    if place > 0 { (bytes, place) = (Array(bytes[place...]), 0) }
    bytes += more
  }

  /// The next bytes; nil, and nothing is taken, where there are fewer.
  mutating func take(_ wanted: Int) -> [UInt8]? {
    guard wanted >= 0, wanted <= count else { return nil }
    place += wanted
    return Array(bytes[(place - wanted)..<place])
  }

  mutating func byte() -> UInt8? {
    if isAtEnd { return nil }
    place += 1
    return bytes[place - 1]
  }

  /// The number in some bytes ahead, highest first; they stay where they are.
  func peek(_ width: Int, at offset: Int = 0) -> Int? {
    if count < offset + width { return nil }
    return bytes[(place + offset)..<(place + offset + width)].reduce(0) { $0 << 8 | Int($1) }
  }

  /// A number in groups of seven bits, lowest first.
  mutating func varint() -> Int? {
    var (number, shift) = (0, 0)
    while shift < 64, let byte = byte() {
      number |= Int(byte & 0x7F) << shift
      if byte < 0x80 { return number }
      shift += 7
    }
    return nil
  }
}

/// A number in groups of seven bits, lowest first.
func varint(_ number: Int) -> [UInt8] {
  let rest = Int(UInt(bitPattern: number) >> 7)
  return rest == 0 ? [UInt8(number)] : [UInt8(number & 0x7F | 0x80)] + varint(rest)
}

/// A number in so many bytes, highest first.
func bigEndian(_ number: Int, width: Int) -> [UInt8] {
  (1...width).map { UInt8(truncatingIfNeeded: number >> (8 * (width - $0))) }
}
