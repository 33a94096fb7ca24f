import SimBase

@testable import Raft

/// A single Raft member whose peers are played by the test, which delivers messages and collects the replies.
struct SingleMemberRig {
  var node: Node
  var rng: SeededRNG
  var durable: Durable
  /// All messages since the last `drain`, in order.
  private(set) var sent: [Message] = []
  /// All entries ever applied.
  private(set) var applied: [Entry] = []

  /// Creates member 1 of a cluster, with a log whose entries have the given terms.
  init(
    of count: Int, terms: [UInt64] = [], term: UInt64? = nil, vote: RaftID? = nil, seed: UInt64 = 1,
    config: RaftConfig = RaftConfig()
  ) {
    durable = Durable(owner: 1)
    let hard = RaftHardState(term: term ?? terms.last ?? 0, vote: vote, commit: 0)
    var records: [RaftWALRecord<TextPayload>] = [.hardState(hard)]
    for (place, term) in terms.enumerated() { records.append(.entry(Entry(UInt64(place) + 1, term))) }
    for record in records { _ = durable.tryApplyRecord(record) }
    rng = SeededRNG(seed: seed, label: "lone")
    node = Node(restarting: durable, config: config, at: .zero, rng: &rng)
    node.campaignsIfAlone = false
    for id in 1...UInt64(count) { node.addVoter(RaftID(id)) }
  }

  /// Processes all pending work, and returns the messages sent.
  @discardableResult
  mutating func drain() -> [Message] {
    while let ready = node.takeReady() {
      durable.applyWALRecords(ready.records)
      sent += ready.messages
      applied += ready.committed
      node.advance(rng: &rng)
    }
    defer { sent = [] }
    return sent
  }

  @discardableResult
  mutating func step(_ input: RaftInput<TextPayload>) -> RaftInputResult { node.step(input, at: .zero, rng: &rng) }

  /// Delivers a message, by default in the member's own term, and returns the replies.
  @discardableResult
  mutating func hear(_ kind: Message.Kind, from other: RaftID, term: UInt64? = nil) -> [Message] {
    step(.message(Message(from: other, to: 1, term: term ?? node.term, kind: kind)))
    return drain()
  }

  mutating func tick(_ count: Int = 1) {
    for _ in 0..<count {
      node.step(.wake, at: node.nextTick, rng: &rng)
    }
  }

  /// Ticks until the election timeout is over.
  mutating func timeOut() { tick(node.electionTimeoutTicks - node.electionElapsedTicks) }

  /// Campaigns and is given every vote. The appends of its empty entry are not collected.
  mutating func becomeLeader() {
    step(.campaign)
    drain()
    for peer in node.voters where peer != 1 { hear(.voteReply(isGranted: true), from: peer) }
    drain()
  }

  @discardableResult
  mutating func propose(_ text: String) -> RaftInputResult {
    step(.propose(Shared(TextPayload(text)), size: text.utf8.count))
  }

  /// The terms of the log's entries, from its first.
  var terms: [UInt64] {
    node.firstIndex > node.status.lastIndex
      ? [] : (node.firstIndex...node.status.lastIndex).compactMap { node.term(at: $0) }
  }
}

/// Entries of these terms, from `index` on.
func entries(_ index: UInt64, _ terms: [UInt64]) -> [Entry] {
  terms.enumerated().map { Entry(index + UInt64($0), $1) }
}

extension RaftMessage<TextPayload> {
  /// The message without its addresses, for comparing.
  var gist: String { text.split(separator: " ").dropFirst(3).joined(separator: " ") }
}
