import SimBase
import Testing

@testable import Raft

/// Compares quorum calculations with simple counting, exhaustively for small inputs.
@Suite struct RaftQuorumTests {
  @Test("the committed index is the highest index that a majority has reached") func committedIndex() {
    for size in 1...5 {
      for number in 0..<(0..<size).reduce(1, { product, _ in product * 4 }) {
        var rest = number
        let matches = (0..<size).map { _ -> UInt64 in
          defer { rest /= 4 }
          return UInt64(rest % 4)
        }
        let byHand = (UInt64(0)...3).last { index in matches.count { $0 >= index } * 2 > size }
        #expect(RaftQuorum.committedIndex(matchIndexes: matches) == byHand)
      }
    }
    #expect(RaftQuorum.committedIndex(matchIndexes: []) == nil)
  }

  @Test("a vote is decided as soon as the outstanding responses cannot change it") func tally() {
    for voters in 1...7 {
      for granted in 0...voters {
        for refused in 0...voters - granted {
          let open = voters - granted - refused
          let ends = Set((0...open).map { (granted + $0) * 2 > voters })
          let byHand: RaftQuorum.VoteResult = ends == [true] ? .won : ends == [false] ? .lost : .pending
          #expect(RaftQuorum.tallyVotes(voters: voters, granted: granted, refused: refused) == byHand)
        }
      }
    }
  }

  @Test("majorities of memberships that are one member apart overlap") func overlap() {
    for size in 1...9 {
      #expect(RaftQuorum.majority(of: size) + RaftQuorum.majority(of: size + 1) > size + 1)
    }
  }
}
