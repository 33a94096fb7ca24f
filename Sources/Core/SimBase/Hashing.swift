/// The 64-bit FNV-1a hash, a simple hash that gives the same result in every process.
///
/// The standard library's `Hasher` is seeded per process, so deterministic code must not use it.
public enum FNV {
  /// The hash of the text's UTF-8 bytes.
  public static func hash(_ text: String) -> UInt64 { hash(text.utf8) }

  /// The initial hash value (the FNV offset basis).
  public static let start: UInt64 = 0xCBF2_9CE4_8422_2325

  /// Hashes the bytes, continuing from an earlier hash value.
  public static func hash(_ bytes: some Sequence<UInt8>, continuingFrom start: UInt64 = start) -> UInt64 {
    // The loop is not generic, so that it is fast for unoptimised callers too.
    bytes.withContiguousStorageIfAvailable { hash(buffer: $0, continuingFrom: start) }
      ?? Array(bytes).withUnsafeBufferPointer { hash(buffer: $0, continuingFrom: start) }
  }

  private static func hash(buffer bytes: UnsafeBufferPointer<UInt8>, continuingFrom start: UInt64) -> UInt64 {
    var hash = start
    for byte in bytes { hash = (hash ^ UInt64(byte)) &* 0x0000_0100_0000_01B3 }
    return hash
  }
}

/// An order-sensitive hash of all events of a simulation run, used to check that two runs are identical.
///
/// Not cryptographic. It mixes one word at a time, cheap enough for every event of a run.
public struct TraceHasher: Hashable, Sendable {
  private var state: UInt64 = 0x243F_6A88_85A3_08D3
  /// How many words have been mixed in.
  public private(set) var count: UInt64 = 0

  public init() {}

  /// Adds a 64-bit word to the hash.
  public mutating func mix(_ word: UInt64) {
    count &+= 1
    state = (state ^ word) &* 0x9FB2_1C65_1E98_DF25
    state ^= state >> 32
  }

  /// Adds the bytes and their count to the hash.
  public mutating func mix(_ bytes: some Collection<UInt8>) {
    mix(UInt64(bytes.count))
    mix(FNV.hash(bytes))
  }

  /// The hash of everything that has been added so far.
  public var digest: UInt64 { state ^ (count &* 0x9E37_79B9_7F4A_7C15) }

  /// The digest as sixteen hexadecimal digits.
  public var hex: String {
    let text = String(digest, radix: 16)
    return String(repeating: "0", count: 16 - text.count) + text
  }
}
