import SimBase
import SwarmModel
import SwarmStore

/// The payload of an entry in the managers' Raft log.
///
/// The leader encodes the payload once. The logs, disks and stores of all managers then refer to that one value instead
/// of copying it.
public struct ManagerLogEntry: Sendable, Archivable {
  /// The decoded content of an entry.
  public enum DecodedPayload: Sendable {
    /// Store changes, in order. A snapshot holds the changes that rebuild the whole store.
    case changes([StoreChange])
    /// A Raft member's node ID and address.
    case member(ManagerAddress)
  }

  /// The entry's decoded content.
  public private(set) var body: DecodedPayload
  private var bytes: [UInt8]

  /// Creates an entry with store changes.
  public init(changes: [StoreChange]) {
    body = .changes(changes)
    var archive = Archive()
    var kind = UInt64(0)
    var copy = changes
    archive.field(&kind)
    archive.field(&copy)
    bytes = archive.exactBytes
  }

  /// Creates an entry that describes a Raft member.
  public init(member: ManagerAddress) {
    body = .member(member)
    var archive = Archive()
    var kind = UInt64(1)
    var copy = member
    archive.field(&kind)
    archive.field(&copy)
    bytes = archive.exactBytes
  }

  /// Creates an entry with no changes.
  public init() { self.init(changes: []) }

  /// The entry's encoded size in bytes.
  public var size: Int { bytes.count }

  /// The member that the entry describes, if any.
  public var member: ManagerAddress? { if case .member(let peer) = body { peer } else { nil } }

  /// Writes the entry's encoded bytes to the archive, or reads them from it. After reading, it decodes `body` from
  /// those bytes.
  public mutating func archive(_ a: inout Archive) {
    a.field(sharing: &bytes)
    if !a.isReading { return }
    var inner = Archive(reading: bytes)
    var kind: UInt64 = 0
    inner.field(&kind)
    if kind == 0 {
      var changes: [StoreChange] = []
      inner.field(&changes)
      body = .changes(changes)
    } else {
      var peer = ManagerAddress()
      inner.field(&peer)
      body = .member(peer)
    }
    if !inner.isValid { a.markCorrupt() }
  }
}
