import SimBase

/// An entry in the Raft log: a proposal with its term and index.
///
/// Two logs that have an entry of the same index and term have the same entries up to there (Raft §5.3). The payload is
/// shared: the logs, messages and snapshots of all members point to one object.
public struct RaftEntry<Payload: Sendable>: Sendable {
  /// The term of the leader that made the entry. It never changes.
  public let term: UInt64
  /// The position in the log, starting at 1.
  public let index: UInt64
  public let kind: RaftEntryKind
  /// The payload's encoded size in bytes, which counts towards the message size limit.
  public let size: Int
  /// The command for the state machine. In a membership change, it holds the member's metadata, such as its address.
  public let payload: Shared<Payload>?

  public init(term: UInt64, index: UInt64, kind: RaftEntryKind, size: Int = 0, payload: Shared<Payload>? = nil) {
    self.term = term
    self.index = index
    self.kind = kind
    self.size = size
    self.payload = payload
  }

  /// The entry's size in bytes in etcd's protobuf encoding. It determines how many entries fit into one message.
  ///
  /// Source: etcd-io/raft `raftpb/raft.proto` (`Entry`), `util.go` (`limitSize`).
  var encodedSize: Int {
    let head = 2 + 1 + varintSize(of: term) + 1 + varintSize(of: index)
    return size == 0 ? head : head + 1 + varintSize(of: UInt64(size)) + size
  }
}

/// The kind of a Raft log entry.
public enum RaftEntryKind: Hashable, Sendable {
  /// An ordinary command for the state machine.
  case normal
  /// An entry without a command. A new leader appends one first. One also replaces a membership change that is proposed
  /// while another is still unapplied.
  case empty
  /// A membership change, which takes effect when the entry is applied.
  case change(RaftMembershipChange)
}

/// A membership change that adds, removes or updates one Raft member.
public struct RaftMembershipChange: Hashable, Sendable {
  /// The kind of membership change.
  public enum Action: Int, Sendable {
    /// The member becomes a voter.
    case add = 1
    /// The member stops being a voter, and its ID is never reused.
    case remove = 2
    /// The member's metadata, such as its address, is replaced.
    case update = 3
  }

  public let action: Action
  /// The member that the change applies to.
  public let member: RaftID

  public init(_ action: Action, _ member: RaftID) {
    self.action = action
    self.member = member
  }
}

/// Returns the size in bytes of a number encoded as a varint.
func varintSize(of number: UInt64) -> Int { max(1, (64 - number.leadingZeroBitCount + 6) / 7) }

extension RaftEntry: Archivable where Payload: Archivable {
  /// Creates a placeholder entry to decode into.
  public init() { self.init(term: 0, index: 0, kind: .empty) }

  public mutating func archive(_ a: inout Archive) {
    var term = term
    var index = index
    var kind = kind
    var size = size
    var payload = payload
    a.field(&term)
    a.field(&index)
    a.field(&kind)
    a.field(&size)
    if size < 0 { a.markCorrupt() }
    a.field(&payload)
    if a.isReading { self = RaftEntry(term: term, index: index, kind: kind, size: size, payload: payload) }
  }
}

extension Archive {
  /// Encodes or decodes an entry's kind: 0 normal, 1 empty, 2 a membership change with its action and member.
  fileprivate mutating func field(_ kind: inout RaftEntryKind) {
    var tag: UInt64
    var action = RaftMembershipChange.Action.add
    var member = RaftID(1)
    switch kind {
    case .normal: tag = 0
    case .empty: tag = 1
    case .change(let change):
      tag = 2
      action = change.action
      member = change.member
    }
    field(&tag)
    switch tag {
    case 0: kind = .normal
    case 1: kind = .empty
    case 2:
      field(&action)
      field(&member)
      kind = .change(RaftMembershipChange(action, member))
    default: markCorrupt()
    }
  }
}
