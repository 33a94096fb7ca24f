/// Majority calculations for elections and for the commit index.
///
/// Source: etcd-io/raft `quorum/majority.go`; Raft §5.2, §5.3.
enum RaftQuorum {
  /// The state of an election.
  enum VoteResult: Hashable, Sendable {
    /// The election is undecided.
    case pending
    /// A majority of voters has granted its vote.
    case won
    /// So many voters have refused that a majority is no longer possible.
    case lost
  }

  /// Returns the size of a majority of `count` voters.
  static func majority(of count: Int) -> Int { count / 2 + 1 }

  /// Returns the state of an election, given the numbers of granted and rejected votes.
  static func tallyVotes(voters: Int, granted: Int, refused: Int) -> VoteResult {
    if granted >= majority(of: voters) { return .won }
    return granted + (voters - granted - refused) >= majority(of: voters) ? .pending : .lost
  }

  /// Returns the highest log index that a majority of voters has replicated; nil if there are no voters.
  static func committedIndex(matchIndexes matches: some Collection<UInt64>) -> UInt64? {
    // Voters are few: to count for each of them is quicker than to sort a list of them.
    let needed = majority(of: matches.count)
    var highest: UInt64?
    for match in matches where match >= highest ?? 0 && matches.count(where: { $0 >= match }) >= needed {
      highest = match
    }
    return highest
  }
}
