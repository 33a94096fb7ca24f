import SimBase

/// An entry in the Raft member list: a member's ID and its metadata.
public struct RaftMember<Payload: Sendable>: Sendable {
  public let id: RaftID
  /// The metadata from the member's latest membership change, such as its node ID and address.
  public let payload: Shared<Payload>?

  public init(id: RaftID, payload: Shared<Payload>?) {
    self.id = id
    self.payload = payload
  }
}

/// The Raft cluster's current members and the IDs of its removed members.
///
/// This is the managers' address list, not Raft's set of voters: a joining manager receives it in the join response,
/// before its log names any voters. Removed IDs are kept forever, so that a removed member can be notified.
///
/// Source: moby/swarmkit `manager/state/raft/membership/cluster.go`.
public struct RaftMembership<Payload: Sendable>: Sendable {
  /// The members in order of ID.
  public private(set) var members: [RaftMember<Payload>] = []
  /// The IDs of former members, ascending.
  public private(set) var removed: [RaftID] = []

  /// Creates a member list, leaving out members that are also in `removed`.
  public init(members: [RaftMember<Payload>] = [], removed: [RaftID] = []) {
    for id in removed { remove(id) }
    for member in members { addOrUpdate(member) }
  }

  /// The member with this ID, or nil.
  public subscript(id: RaftID) -> RaftMember<Payload>? { members.first { $0.id == id } }

  /// Returns whether the ID belongs to a removed member.
  public func isRemoved(_ id: RaftID) -> Bool { removed.contains(id) }

  /// Adds a member or replaces its metadata. A member that was removed is not added again.
  mutating func addOrUpdate(_ member: RaftMember<Payload>) {
    if isRemoved(member.id) { return }
    let index = members.firstIndex { $0.id >= member.id } ?? members.count
    if index < members.count && members[index].id == member.id {
      members[index] = member
    } else {
      members.insert(member, at: index)
    }
  }

  /// Removes a member and records its ID as removed.
  mutating func remove(_ id: RaftID) {
    members.removeAll { $0.id == id }
    if !isRemoved(id) { removed.insert(id, at: removed.firstIndex { $0 > id } ?? removed.count) }
  }
}

/// A snapshot of the state machine at one log index, with the membership that Raft needs to continue from it.
public struct RaftSnapshot<Payload: Sendable>: Sendable {
  /// The index of the last entry that the snapshot includes.
  public let index: UInt64
  /// The term of the entry at `index`.
  public let term: UInt64
  /// The voters at `index`, in ascending order.
  public internal(set) var voters: [RaftID]
  /// The member list at `index`.
  public let membership: RaftMembership<Payload>
  /// The payload's encoded size in bytes.
  public let size: Int
  /// The state machine's data.
  public let payload: Shared<Payload>?

  public init(
    index: UInt64, term: UInt64, voters: [RaftID], membership: RaftMembership<Payload>, size: Int = 0,
    payload: Shared<Payload>? = nil
  ) {
    self.index = index
    self.term = term
    self.voters = voters
    self.membership = membership
    self.size = size
    self.payload = payload
  }
}

extension RaftMember: Archivable where Payload: Archivable {
  /// Creates a placeholder member to decode into.
  public init() { self.init(id: RaftID(1), payload: nil) }

  public mutating func archive(_ a: inout Archive) {
    var id = id
    var payload = payload
    a.field(&id)
    a.field(&payload)
    self = RaftMember(id: id, payload: payload)
  }
}

extension RaftSnapshot: Archivable where Payload: Archivable {
  /// Creates a placeholder snapshot to decode into.
  public init() { self.init(index: 0, term: 0, voters: [], membership: RaftMembership()) }

  public mutating func archive(_ a: inout Archive) {
    var index = index
    var term = term
    var voters = voters
    var size = size
    var payload = payload
    var members = membership.members
    var removed = membership.removed
    a.field(&index)
    a.field(&term)
    a.field(&voters)
    a.field(&members)
    a.field(&removed)
    a.field(&size)
    if size < 0 { a.markCorrupt() }
    a.field(&payload)
    if a.isReading {
      let membership = RaftMembership(members: members, removed: removed)
      self = RaftSnapshot(
        index: index, term: term, voters: voters, membership: membership, size: size, payload: payload)
    }
  }
}
