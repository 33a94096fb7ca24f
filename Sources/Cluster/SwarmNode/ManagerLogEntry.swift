import SimBase
import SwarmModel
import SwarmStore

/// The payload of an entry in the managers' Raft log.
///
/// The leader encodes the payload once. The logs, disks and stores of all managers then refer to that one value instead
/// of copying it.
///
/// Store changes that are read from disk stay encoded. Once decoded, every version of every task has its own copy of
/// its service's spec, so a whole decoded log would take many times the memory of the store.
public struct ManagerLogEntry: Sendable, Archivable {
  /// The decoded content of an entry.
  public enum DecodedPayload: Sendable {
    /// Store changes, in order. A snapshot holds the changes that rebuild the whole store.
    case changes([StoreChange])
    /// A Raft member's node ID and address.
    case member(ManagerAddress)
  }

  private var decoded: DecodedPayload?
  private var bytes: [UInt8]

  /// The entry's content. Store changes that were read from disk are decoded on each access.
  public var body: DecodedPayload {
    guard let body = decoded ?? Self.decode(bytes) else { preconditionFailure("a corrupt log entry was accepted") }
    return body
  }

  /// Creates an entry with store changes.
  public init(changes: [StoreChange]) {
    decoded = .changes(changes)
    var archive = Archive()
    var kind = UInt64(0)
    var copy = changes
    archive.field(&kind)
    archive.field(&copy)
    bytes = archive.exactBytes
  }

  /// Creates an entry that describes a Raft member.
  public init(member: ManagerAddress) {
    decoded = .member(member)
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
  public var member: ManagerAddress? { if case .member(let peer)? = decoded { peer } else { nil } }

  /// Writes the entry's encoded bytes to the archive, or reads them from it and checks that they can be decoded.
  public mutating func archive(_ a: inout Archive) {
    a.field(sharing: &bytes)
    if !a.isReading { return }
    switch Self.decode(bytes) {
    case .changes: decoded = nil
    case .member(let member): decoded = .member(member)
    case nil: a.markCorrupt()
    }
  }

  private static func decode(_ bytes: [UInt8]) -> DecodedPayload? {
    var archive = Archive(reading: bytes)
    var kind: UInt64 = 0
    archive.field(&kind)
    if kind == 0 {
      var changes: [StoreChange] = []
      archive.field(&changes)
      return archive.isValid ? .changes(changes) : nil
    }
    var member = ManagerAddress()
    archive.field(&member)
    return archive.isValid ? .member(member) : nil
  }
}
