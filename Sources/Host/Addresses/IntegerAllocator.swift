import SimBase

/// An allocator for a range of integers, such as ports, VXLAN IDs or the addresses of a subnet.
///
/// Allocated numbers are stored in a sparse bitmap, so even a range of sixteen million uses no memory while it is
/// empty.
///
/// A cursor points just past the number allocated last. Serial allocation continues from the cursor and wraps around,
/// so a released address is not reused immediately. Reserving a specific number does not move the cursor. A newly
/// elected swarm leader restores its state by reserving numbers, so it allocates from the lowest free number again.
///
/// Source: moby/swarmkit `internal/idm/idm.go`, moby/moby `daemon/libnetwork/bitmap/sequence.go`.
public struct IntegerAllocator: Sendable {
  /// The reason why a number could not be allocated.
  public enum ReservationError: Error, Sendable, Equatable {
    /// All numbers are in use.
    case exhausted
    /// The requested number is in use.
    case taken(UInt32)
    /// The requested number is outside the range.
    case outside(UInt32)
  }

  /// The range of numbers that can be allocated.
  public let range: ClosedRange<UInt32>
  /// How many numbers are in use.
  public private(set) var count = 0

  /// The bitmap of allocated numbers, as 64-bit words by index. Invariant: no word is zero.
  private var words = SortedMap<UInt32, UInt64>()
  private var cursor: UInt32?

  public init(_ range: ClosedRange<UInt32>) { self.range = range }

  /// The numbers in use, ascending.
  public var numbers: [UInt32] {
    words.flatMap { (index: UInt32, word: UInt64) -> [UInt32] in
      let bits: [UInt32] = (0..<64).filter { (bit: UInt32) in word >> bit & 1 != 0 }
      return bits.map { index << 6 | $0 }
    }
  }

  /// Whether a number is in use.
  public func isAllocated(_ number: UInt32) -> Bool {
    guard range.contains(number) else { return false }
    return (words[number >> 6] ?? 0) & (1 << UInt64(number & 63)) != 0
  }

  /// Reserves a specific number. The position from which serial allocation continues does not change.
  public mutating func reserve(_ number: UInt32) throws(ReservationError) {
    if !range.contains(number) { throw .outside(number) }
    if isAllocated(number) { throw .taken(number) }
    markAllocated(number)
  }

  /// Allocates the lowest free number in `part`, which defaults to the whole range. If `afterLastAllocated` is true,
  /// allocates the first free number after the most recently allocated one instead.
  public mutating func allocate(in part: ClosedRange<UInt32>? = nil, afterLastAllocated isSerial: Bool)
    throws(ReservationError) -> UInt32
  {
    let part = (part ?? range).clamped(to: range)
    var free: UInt32?
    if isSerial, let cursor, part.contains(cursor) { free = firstFreeNumber(in: cursor...part.upperBound) }
    guard let number = free ?? firstFreeNumber(in: part) else { throw .exhausted }
    markAllocated(number)
    cursor = number == .max ? nil : number + 1
    return number
  }

  /// Releases a number. Does nothing if it is already free.
  public mutating func release(_ number: UInt32) {
    if !isAllocated(number) { return }
    let word = words[existing: number >> 6] & ~(1 << UInt64(number & 63))
    words[number >> 6] = word == 0 ? nil : word
    count -= 1
  }

  private mutating func markAllocated(_ number: UInt32) {
    words[number >> 6, default: 0] |= 1 << UInt64(number & 63)
    count += 1
  }

  private func firstFreeNumber(in part: ClosedRange<UInt32>) -> UInt32? {
    var start = part.lowerBound
    while true {
      let index = start >> 6
      let free = ~(words[index] ?? 0) & (~0 << UInt64(start & 63))
      if free != 0 {
        let number = index << 6 | UInt32(free.trailingZeroBitCount)
        return number <= part.upperBound ? number : nil
      }
      if index == part.upperBound >> 6 { return nil }
      start = (index + 1) << 6
    }
  }
}

extension IntegerAllocator: Equatable {
  /// Compares the ranges and allocated numbers, ignoring the cursors.
  public static func == (a: IntegerAllocator, b: IntegerAllocator) -> Bool {
    a.range == b.range && a.count == b.count && a.numbers == b.numbers
  }
}

extension IntegerAllocator.ReservationError: CustomStringConvertible {
  /// SwarmKit's exact error message, as a manager logs it.
  public var description: String {
    switch self {
    case .exhausted: "no bit available"
    case .taken: "requested bit is already allocated"
    case .outside: "requested id does not belong to the set"
    }
  }
}
