import Raft
import SimBase

/// What a manager does while Raft's writes are slow, and what it logs about elections.
///
/// One loop in swarmkit ticks Raft's clock, writes the log and sends messages. So a slow write also stops the ticks and
/// heartbeats, while the manager still receives messages and serves reads.
///
/// Source: moby/swarmkit `manager/state/raft/raft.go` (`Run`), `manager/state/store/memory.go` (`WedgeTimeout`).
extension Manager {
  /// A shorter write is taken to delay nothing.
  private static let noticeableWrite: Duration = .milliseconds(100)
  private static let wedgeTimeout: Duration = .seconds(30)

  func isWaitingForDisk(at now: Instant) -> Bool { unpersisted != nil && now - writeBegan > Self.noticeableWrite }

  func hasSlowProposal(at now: Instant) -> Bool {
    pendingProposal.map { now - $0.proposedAt > Self.noticeableWrite } ?? false
  }

  /// A leader whose store has been locked by one write for half a minute hands over, at most once a minute.
  mutating func transferLeadershipIfWedged(at now: Instant, rng: inout SeededRNG, into out: inout Outbox<ManagerAction>)
  {
    guard let since = pendingProposal?.proposedAt, now - since > Self.wedgeTimeout, now >= nextWedgeTransfer else {
      return
    }
    nextWedgeTransfer = now + .minutes(1)
    logRaftError("Attempting to transfer leadership", into: &out)
    guard let heir = peers.first(where: { $0.value.isActive })?.key else { return }
    logRaftError("data store lock held too long - transferring leadership", into: &out)
    if raft.isLeader { _ = raft.step(.transferLeadership(to: heir), at: now, rng: &rng) }
  }

  /// Logs a new role or term. **Differs from Docker**, which also logs those on the way to a manager's first leader.
  mutating func logChangeOfRole(into out: inout Outbox<ManagerAction>) {
    let status = raft.status
    guard let logged = loggedRole else {
      if status.leader != nil { loggedRole = (status.role, status.term) }
      return
    }
    if logged == (status.role, status.term) { return }
    loggedRole = (status.role, status.term)
    if logged == (.leader, status.term) {
      out.post(.journal(.warning("\(raft.id) stepped down to follower since quorum is not active")))
    }
    out.post(.journal(.info("\(raft.id) became \(status.role) at term \(status.term)")))
  }

  func logRaftError(_ message: String, into out: inout Outbox<ManagerAction>) {
    out.post(.journal(.error("msg=\(message.goQuoted) raft_id=\(raft.id)")))
  }
}
