import SimBase

/// The ID of a Raft member: a random nonzero number that is never reused after the member is removed.
///
/// Source: moby/swarmkit `manager/state/raft/raft.go` (`rand.Int63()+1`).
public struct RaftID: Hashable, Comparable, Sendable {
  /// The numeric value, which is never zero.
  public let raw: UInt64

  /// Creates an ID from a nonzero number.
  public init(_ raw: UInt64) {
    precondition(raw != 0, "a Raft ID is never zero")
    self.raw = raw
  }

  /// Creates a random ID in `1 ... 2^63`. The caller retries if a current or removed member has that ID.
  public init(drawnFrom rng: inout SeededRNG) { self.init(rng.nextBelow(1 << 63) + 1) }

  /// Orders IDs numerically, which is the order in which members send messages to their peers.
  public static func < (a: RaftID, b: RaftID) -> Bool { a.raw < b.raw }
}

extension RaftID: CustomStringConvertible {
  /// The number in hexadecimal, as swarmkit's logs and errors print it.
  public var description: String { String(raw, radix: 16) }
}

extension Archive {
  /// Encodes or decodes a Raft ID. Decoding zero marks the archive as corrupt.
  public mutating func field(_ id: inout RaftID) {
    var raw = id.raw
    field(&raw)
    if raw == 0 { markCorrupt() } else { id = RaftID(raw) }
  }

  /// Encodes or decodes an optional Raft ID; nil is encoded as zero.
  public mutating func field(_ id: inout RaftID?) {
    var raw = id?.raw ?? 0
    field(&raw)
    id = raw == 0 ? nil : RaftID(raw)
  }

  /// Encodes or decodes a list of Raft IDs.
  public mutating func field(_ ids: inout [RaftID]) { archiveArray(&ids, blank: RaftID(1)) { $0.field(&$1) } }
}
