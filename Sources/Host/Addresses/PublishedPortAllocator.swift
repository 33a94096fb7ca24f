import SimBase

/// The allocator for a swarm's published ports of one protocol.
///
/// Dynamic ports are allocated serially from 30000 to 32767, wrapping around. A port that the user specifies is
/// reserved exactly, and dynamic allocation skips it.
///
/// Source: moby/swarmkit `manager/allocator/portallocator.go`.
public struct PublishedPortAllocator: Sendable {
  /// Every port that can be published.
  public static let all: ClosedRange<UInt32> = 1...65_535
  /// The range from which a port is allocated when the user specifies none.
  public static let dynamic: ClosedRange<UInt32> = 30_000...32_767

  private var inUse = IntegerAllocator(PublishedPortAllocator.all)
  private var chosen = IntegerAllocator(PublishedPortAllocator.dynamic)

  public init() {}

  /// Whether a port is in use.
  public func isAllocated(_ port: UInt32) -> Bool { inUse.isAllocated(port) }

  /// Reserves a specific port.
  public mutating func reserve(_ port: UInt32) throws(IntegerAllocator.ReservationError) {
    try inUse.reserve(port)
    // Both allocators agree within the dynamic range, so this cannot fail after the first call succeeded.
    if PublishedPortAllocator.dynamic.contains(port) { try chosen.reserve(port) }
  }

  /// Allocates the next free dynamic port.
  public mutating func allocate() throws(IntegerAllocator.ReservationError) -> UInt32 {
    let port = try chosen.allocate(afterLastAllocated: true)
    try inUse.reserve(port)
    return port
  }

  /// Releases a port. Does nothing if it is already free.
  public mutating func release(_ port: UInt32) {
    inUse.release(port)
    chosen.release(port)
  }
}
