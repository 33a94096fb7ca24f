/// Frees the entries that no member will ask for, before the snapshot interval does.
///
/// A slow follower still gets entries or a snapshot as the interval and `RaftConfig.keptEntries` decide, up to
/// `RaftConfig.maxBytesForSlowFollowers`. Any member may become the leader, so heartbeats tell all of them what to keep.
///
/// **Differs from Docker**, which keeps every entry until the interval ends. A member that joins after an early
/// compaction gets a snapshot where Docker might send it the whole log.
extension RaftNode {
  /// The number of applied entries that always stay, for those who watch the log's end.
  private static var recentEntries: UInt64 { 16 }

  /// The last index that every member has, leaving out those that need a snapshot anyway.
  var replicatedIndex: UInt64 {
    if role != .leader { return announcedReplicatedIndex }
    var index = log.committed
    for peer in peers where peer.progress.next >= log.firstIndex { index = min(index, peer.progress.match) }
    return index
  }

  /// Stores a persisted snapshot and drops the entries that every member has. The snapshot interval goes on counting.
  public mutating func compactLogEarly(to snapshot: RaftSnapshot<Payload>) {
    guard log.tryStore(snapshot) else { return }
    let replicated = max(replicatedIndex, log.firstIndex - 1)
    var cut = snapshot.index - min(snapshot.index, Self.recentEntries)
    var keptBytes = 0
    while cut > replicated, keptBytes < config.maxBytesForSlowFollowers {
      keptBytes += log[cut].size
      cut -= 1
    }
    log.dropEntries(through: cut)
  }
}
