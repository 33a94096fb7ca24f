/// A counter-based random number generator: draw `n` of stream `s` is a hash of (seed, s, n).
///
/// A stream can therefore skip ahead, a fork can differ from its original in a single stream, and an extra draw in one
/// stream does not affect another. It uses SplitMix64's finaliser over the counter rather than the standard library,
/// whose algorithms may change between versions.
public struct SeededRNG: Hashable, Sendable {
  /// The value that selects this generator's random sequence. It is derived from the seed and label with which the
  /// generator was created.
  public let stream: UInt64
  /// The number of random values generated so far.
  public private(set) var drawn: UInt64 = 0

  /// Creates the stream for a seed and a readable label, such as `network` or `raft/m3`.
  public init(seed: UInt64, label: String) {
    stream = SeededRNG.splitMix64(seed ^ SeededRNG.splitMix64(FNV.hash(label)))
  }

  private init(stream: UInt64) { self.stream = stream }

  /// Returns a new, independent generator derived from this one and `label`. This generator's state does not change.
  public func forked(_ label: String) -> SeededRNG {
    SeededRNG(stream: SeededRNG.splitMix64(stream &+ FNV.hash(label)))
  }

  /// The next 64 random bits.
  public mutating func next() -> UInt64 {
    drawn &+= 1
    return SeededRNG.splitMix64(stream &+ drawn &* 0x9E37_79B9_7F4A_7C15)
  }

  /// A whole number in `0 ..< bound`, without bias. Precondition: `bound > 0`.
  public mutating func nextBelow(_ bound: UInt64) -> UInt64 {
    precondition(bound > 0, "SeededRNG.below(0) has no answer")
    // Lemire's method: the high word of a product, rejecting the few low words that would favour small results.
    var product = next().multipliedFullWidth(by: bound)
    if product.low < bound {
      let threshold = (0 &- bound) % bound
      while product.low < threshold { product = next().multipliedFullWidth(by: bound) }
    }
    return product.high
  }

  /// A whole number in `range`. Precondition: the range is not empty.
  public mutating func int(in range: Range<Int>) -> Int {
    range.lowerBound + Int(nextBelow(UInt64(range.upperBound - range.lowerBound)))
  }

  /// Returns a random duration in `range`, to the nanosecond. An empty range gives its lower bound.
  public mutating func duration(in range: Range<Duration>) -> Duration {
    let width = (range.upperBound - range.lowerBound).nanoseconds
    if width <= 0 { return range.lowerBound }
    return range.lowerBound + .nanoseconds(Int64(nextBelow(UInt64(width))))
  }

  /// Returns true with probability `numerator / denominator`.
  public mutating func randomBool(numerator: UInt64, denominator: UInt64) -> Bool {
    numerator > 0 && nextBelow(denominator) < numerator
  }

  /// `count` random bytes.
  public mutating func bytes(_ count: Int) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(count)
    while bytes.count < count {
      var word = next()
      for _ in 0..<min(8, count - bytes.count) {
        bytes.append(UInt8(truncatingIfNeeded: word))
        word >>= 8
      }
    }
    return bytes
  }

  /// Returns a random element, or nil if there are none.
  public mutating func pick<C: RandomAccessCollection>(_ elements: C) -> C.Element? {
    if elements.isEmpty { return nil }
    return elements[elements.index(elements.startIndex, offsetBy: int(in: 0..<elements.count))]
  }

  /// Shuffles the elements in place (Fisher-Yates).
  public mutating func shuffle<T>(_ elements: inout [T]) {
    if elements.count < 2 { return }
    for last in stride(from: elements.count - 1, to: 0, by: -1) {
      elements.swapAt(last, int(in: 0..<last + 1))
    }
  }

  private static func splitMix64(_ word: UInt64) -> UInt64 {
    var z = word
    z = (z ^ (z >> 30)) &* 0xBF58_476D_1CE4_E5B9
    z = (z ^ (z >> 27)) &* 0x94D0_49BB_1331_11EB
    return z ^ (z >> 31)
  }
}
