/// The ID of an engine object: 64 hexadecimal digits, stored as a typed 256-bit value.
///
/// Containers, local networks, endpoints, execs and images use it. IDs sort like their text. `Tag` only keeps the ID
/// types distinct.
public struct HexID<Tag>: Hashable, Comparable, Sendable {
  private var a: UInt64
  private var b: UInt64
  private var c: UInt64
  private var d: UInt64

  private init(_ a: UInt64, _ b: UInt64, _ c: UInt64, _ d: UInt64) {
    self.a = a
    self.b = b
    self.c = c
    self.d = d
  }

  /// The ID's first sixteen hexadecimal digits as a number, which is enough to distinguish IDs.
  public var leadingNumber: UInt64 { a }

  /// Creates the all-zero ID, a placeholder for decoding.
  public init() { self.init(0, 0, 0, 0) }

  /// Generates a random ID.
  public init(drawnFrom rng: inout SeededRNG) { self.init(rng.next(), rng.next(), rng.next(), rng.next()) }

  /// Creates an ID from its raw bytes. Precondition: there are exactly 32 bytes.
  public init(bytes: [UInt8]) {
    precondition(bytes.count == 32, "an ID has 32 bytes, not \(bytes.count)")
    func readUInt64(at start: Int) -> UInt64 { bytes[start..<start + 8].reduce(0) { $0 << 8 | UInt64($1) } }
    self.init(readUInt64(at: 0), readUInt64(at: 8), readUInt64(at: 16), readUInt64(at: 24))
  }

  /// The ID with this text; nil unless it is 64 lower-case hexadecimal digits.
  public init?(_ text: String) {
    guard text.utf8.count == 64 else { return nil }
    var words: [UInt64] = []
    for start in [0, 16, 32, 48] {
      let part = text.utf8.dropFirst(start).prefix(16)
      if part.contains(where: { !(48...57 ~= $0 || 97...102 ~= $0) }) { return nil }
      guard let word = UInt64(String(decoding: part, as: UTF8.self), radix: 16) else { return nil }
      words.append(word)
    }
    self.init(words[0], words[1], words[2], words[3])
  }

  /// Creates the smallest ID with this hexadecimal prefix, for prefix scans; nil if the prefix is invalid.
  public init?(lowestWithPrefix digits: String) {
    let count = digits.utf8.count
    if count > 64 { return nil }
    self.init(digits + String(repeating: "0", count: 64 - count))
  }

  /// Compares numerically, which matches the order of the text.
  public static func < (x: HexID, y: HexID) -> Bool {
    if x.a != y.a { return x.a < y.a }
    if x.b != y.b { return x.b < y.b }
    return x.c != y.c ? x.c < y.c : x.d < y.d
  }

  /// Derives a new ID from this ID and a number. The result is deterministic, so it can be recomputed instead of
  /// stored.
  public func derivedID<Other>(salt number: UInt64) -> HexID<Other> {
    var rng = SeededRNG(seed: a ^ d ^ number, label: "derived")
    return HexID<Other>(drawnFrom: &rng)
  }

  /// The first twelve digits, as `docker ps` and other listings show them.
  public var short: String {
    String(unsafeUninitializedCapacity: 12) { text in
      for digit in 0..<12 { text[digit] = hexDigits[Int(a >> UInt64(60 - 4 * digit) & 15)] }
      return 12
    }
  }
}

extension HexID: CustomStringConvertible {
  /// The ID as 64 hexadecimal digits.
  public var description: String {
    String(unsafeUninitializedCapacity: 64) { text in
      for (index, word) in [a, b, c, d].enumerated() {
        for digit in 0..<16 { text[16 * index + digit] = hexDigits[Int(word >> UInt64(60 - 4 * digit) & 15)] }
      }
      return 64
    }
  }
}

extension HexID: Archivable {
  public mutating func archive(_ archive: inout Archive) {
    archive.field(&a)
    archive.field(&b)
    archive.field(&c)
    archive.field(&d)
  }
}
