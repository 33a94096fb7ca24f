import SimBase
import SimKernel

/// A timing model of swarm gossip (memberlist): which nodes receive each other's updates, and with what delay.
///
/// Between connected nodes an update takes at most 200 ms. An unreachable node is dropped, with all its records, after
/// some seconds: a probe must fail first (one member is probed per second), and then the node is suspected for the time
/// that `suspicionTimeout` returns, which is shorter if other nodes confirm. So the majority drops a partitioned node
/// in five to eight seconds, while that node keeps their records for half a minute. The managers' node status plays no
/// part.
///
/// **Differs from Docker:** no messages are sent. After a partition heals, the isolated nodes do not accuse others, so
/// no healthy node is dropped then.
///
/// Source: hashicorp/memberlist `config.go`, `suspicion.go`, `state.go`; moby/moby
/// `daemon/libnetwork/networkdb/cluster.go`; times measured on a real 28.5.2 swarm.
public struct GossipModel: Sendable {
  /// What one node (the observer) knows about another node while gossip between the two is disrupted.
  enum PeerState: Sendable, Equatable {
    /// The observing node has received no gossip from the peer since `since`. It will declare the peer dead at the time
    /// `forgets`.
    case silent(since: Instant, forgets: Instant)
    /// The observing node had declared the peer dead, but the peer is reachable again. The value is the time at which
    /// the observing node will receive the peer's full state.
    case returning(Instant)
    /// UDP is blocked between the two nodes. Updates arrive only every 30 seconds, when the nodes exchange their full
    /// state over TCP.
    case inBulk(since: Instant)
  }

  fileprivate struct ObserverPeerPair: Hashable, Comparable, Sendable {
    var observer: HostID
    var owner: HostID
    static func < (a: ObserverPeerPair, b: ObserverPeerPair) -> Bool { (a.observer, a.owner) < (b.observer, b.owner) }
  }

  /// The state of each pair of nodes whose gossip is disrupted. Usually empty.
  private var peerStates = SortedMap<ObserverPeerPair, PeerState>()
  /// The nodes whose TCP gossip port is blocked, each with the time at which the block began. These nodes cannot do a
  /// bulk sync, which is an exchange of the full gossip state.
  private(set) var withoutBulk = SortedMap<HostID, Instant>()
  /// The packet loss percentage of each node whose link loses packets.
  private var losses: SortedMap<HostID, Int> = [:]
  private var rng: SeededRNG
  /// A counter that increases whenever gossip connectivity changes.
  public private(set) var revision: UInt64 = 0

  /// The maximum propagation delay between connected nodes.
  public static let longestDelay = Duration.milliseconds(200)
  /// The packet loss, in percent, at which other nodes declare a node dead because too many gossip probes fail. The
  /// value 80 is an estimate: real nodes are known to fail at 90 %.
  public static let fatalLoss: Int = 80
  private static let bulkInterval = Duration.seconds(30)

  /// Whether some pair of nodes is, or has lately been, out of touch.
  public var hasDisruptions: Bool { !peerStates.isEmpty }

  /// Creates a model in which all nodes are connected.
  public init(rng: SeededRNG) { self.rng = rng }

  /// How well one node can reach another's gossip port.
  public enum GossipReachability: Sendable, Equatable {
    /// Both UDP and TCP get through.
    case udpAndTCP
    /// Only TCP gets through.
    case tcpOnly
    /// Neither UDP nor TCP gets through.
    case none
  }

  /// Recomputes the gossip state after links, firewall ports or nodes have changed.
  ///
  /// - Parameters:
  ///   - hosts: all nodes.
  ///   - reach: the direct two-way connectivity of two nodes. Other nodes can relay updates between them.
  public mutating func updateConnectivity(
    _ hosts: [HostID], at now: Instant, reach: (HostID, HostID) -> GossipReachability
  ) {
    let whole = GossipModel.connectedComponentIDsByHost(of: hosts) { reach($0, $1) == .udpAndTCP }
    let any = GossipModel.connectedComponentIDsByHost(of: hosts) { reach($0, $1) != .none }
    // The first node to declare a member dead broadcasts that, and its peers drop the member at once.
    var verdicts = SortedMap<ObserverPeerPair, Instant>()
    for observer in hosts {
      let peers = hosts.filter { any[$0.index] == any[observer.index] && $0 != observer }
      var index = 0
      for owner in hosts where owner != observer {
        let pair = ObserverPeerPair(observer: observer, owner: owner)
        let hears = any[owner.index] == any[observer.index]
        if !hears { index += 1 }
        let next: PeerState? =
          if !hears {
            peerStateWhileUnreachable(
              of: pair, memberCount: hosts.count, reachablePeerCount: peers.count, detectionOrder: index, at: now,
              declaredDeadAt: &verdicts[
                ObserverPeerPair(observer: HostID(any[observer.index]), owner: owner), default: .distantFuture]
            )
          } else if whole[owner.index] != whole[observer.index] {
            peerStateWithBulkSyncOnly(pair, at: now)
          } else {
            peerStateAfterLinkRestored(pair, at: now)
          }
        if next != peerStates[pair] {
          peerStates[pair] = next
          revision += 1
        }
      }
    }
  }

  /// Sets whether a node can do a bulk sync, and returns true if the setting changed. In a bulk sync, a node that joins
  /// a network downloads all of the network's endpoint records over TCP.
  public mutating func setBulkSyncEnabledReportingChange(of host: HostID, to getsBulk: Bool, at now: Instant) -> Bool {
    if getsBulk != withoutBulk.contains(host) { return false }
    withoutBulk[host] = getsBulk ? nil : now
    revision += 1
    return true
  }

  /// Sets a node's packet loss, which delays updates to and from it because they must be retransmitted.
  public mutating func setPacketLoss(of host: HostID, percent lossPercent: Int) {
    if losses[host] ?? 0 == lossPercent { return }
    losses[host] = lossPercent == 0 ? nil : lossPercent
    revision += 1
  }

  /// Records that a node left gracefully, so that connected peers drop it without waiting for failure detection.
  public mutating func recordGracefulLeave(of host: HostID, peers others: [HostID], at now: Instant) {
    for other in others where other != host && !peerStates.contains(ObserverPeerPair(observer: other, owner: host)) {
      peerStates[ObserverPeerPair(observer: other, owner: host)] = .silent(
        since: now, forgets: now + GossipModel.longestDelay)
    }
    revision += 1
  }

  /// Records that a node cannot join the gossip, so that it and its peers have none of each other's records.
  public mutating func recordFailedJoin(of host: HostID, peers others: [HostID], at now: Instant) {
    for other in others where other != host {
      for pair in [ObserverPeerPair(observer: host, owner: other), ObserverPeerPair(observer: other, owner: host)] {
        if case .silent? = peerStates[pair] { continue }
        peerStates[pair] = .silent(since: now, forgets: now)
        revision += 1
      }
    }
  }

  /// Returns the nodes from which `observer` hears nothing, each with the time at which it drops them.
  public func silentPeers(of observer: HostID) -> [(peer: HostID, droppedAt: Instant)] {
    var peers: [(peer: HostID, droppedAt: Instant)] = []
    for (pair, state) in peerStates.entries(from: ObserverPeerPair(observer: observer, owner: HostID(0))) {
      if pair.observer != observer { break }
      if case .silent(_, let forgets) = state { peers.append((pair.owner, forgets)) }
    }
    return peers
  }

  /// Resets the gossip state of a node that has restarted, so that it receives updates from all peers again.
  public mutating func resetAfterRestart(_ host: HostID) {
    for pair in peerStates.keys where pair.observer == host { peerStates[pair] = nil }
    revision += 1
  }

  /// Returns whether `observer` still considers `owner` a live member.
  public func isPeerConsideredAlive(by observer: HostID, peer owner: HostID, at now: Instant) -> Bool {
    timeSyncedUpTo(onNode: observer, forRecordsOf: owner, delaySeed: 0, at: now) != nil
  }

  /// Returns whether gossip from `owner` to `observer` is neither disrupted nor lossy.
  public func isGossipHealthy(receiver observer: HostID, sender owner: HostID) -> Bool {
    peerStates[ObserverPeerPair(observer: observer, owner: owner)] == nil && !losses.contains(observer)
      && !losses.contains(owner)
  }

  /// Returns whether every node has received all endpoint records by `now`. If so, no node's view changes until the
  /// next event.
  public func hasConverged(_ table: EndpointTable, by now: Instant) -> Bool {
    losses.isEmpty && now - table.lastChange > GossipModel.longestDelay
      && peerStates.allSatisfy { _, hearing in
        switch hearing {
        case .silent(_, let instant), .returning(let instant): instant <= now
        case .inBulk: false
        }
      }
  }

  /// Returns the time until which a node's view of the networks stays as it is, once the last change has spread and
  /// unless a new one occurs. Returns `now` while packet loss or a blocked UDP port makes the view lag.
  public func viewIsStableUntil(onNode observer: HostID, at now: Instant) -> Instant {
    if !losses.isEmpty { return now }
    var limit = Instant.distantFuture
    for (pair, state) in peerStates.entries(from: ObserverPeerPair(observer: observer, owner: HostID(0))) {
      if pair.observer != observer { break }
      switch state {
      case .silent(_, let instant), .returning(let instant): if instant > now { limit = min(limit, instant) }
      case .inBulk: return now
      }
    }
    return limit
  }

  /// Returns the time up to which node `observer` has received the changes to node `owner`'s endpoint records. Returns
  /// nil if `observer` has none of those records. `salt` seeds the random propagation delay.
  func timeSyncedUpTo(onNode observer: HostID, forRecordsOf owner: HostID, delaySeed salt: UInt64, at now: Instant)
    -> Instant?
  {
    if observer == owner { return now }
    if !peerStates.isEmpty, let hearing = peerStates[ObserverPeerPair(observer: observer, owner: owner)] {
      switch hearing {
      case .silent(let since, let forgets): return now < forgets ? since : nil
      case .returning(let instant): if now < instant { return nil }
      case .inBulk(let since):
        let rounds = (now - since).nanoseconds / GossipModel.bulkInterval.nanoseconds
        return since + GossipModel.bulkInterval * rounds
      }
    }
    let loss = losses.isEmpty ? 0 : min(max(losses[observer] ?? 0, losses[owner] ?? 0), GossipModel.fatalLoss)
    return now - propagationDelay(to: observer, randomSeed: salt) - GossipModel.longestDelay * Int64(loss)
      / Int64(100 - loss)
  }

  /// Returns how long one gossip update takes to reach a node. The delay models the wait for the sender's next gossip
  /// round.
  private func propagationDelay(to observer: HostID, randomSeed salt: UInt64) -> Duration {
    var word = (salt &+ UInt64(observer.number) &* 0x9E37_79B9_7F4A_7C15) ^ (salt >> 29)
    word = (word ^ (word >> 30)) &* 0xBF58_476D_1CE4_E5B9
    return .milliseconds(Int64(word >> 32) % 190 + 10)
  }

  // MARK: Failure detection

  private mutating func peerStateWhileUnreachable(
    of pair: ObserverPeerPair, memberCount known: Int, reachablePeerCount peers: Int, detectionOrder: Int,
    at now: Instant,
    declaredDeadAt verdict: inout Instant
  ) -> PeerState {
    if let hearing = peerStates[pair] {
      if case .silent = hearing { return hearing }
      // A peer that fails again before its state has arrived was never known to be back.
      if case .returning(let instant) = hearing, now < instant { return .silent(since: now, forgets: now) }
    }
    if verdict < .distantFuture { return .silent(since: now, forgets: verdict) }
    // An isolated node detects the others' failures one at a time, and increasingly slowly.
    let probe: Duration =
      peers == 0
      ? .milliseconds([1_900, 4_800, 11_300][min(detectionOrder, 3) - 1] + Int64(max(0, detectionOrder - 3)) * 8_000)
      : .seconds(1) + rng.duration(in: .zero ..< .seconds(1))
    verdict = now + probe + GossipModel.suspicionTimeout(memberCount: known, confirmations: peers)
    return .silent(since: now, forgets: verdict)
  }

  /// Returns how long an unresponsive member is suspected before it is declared dead.
  ///
  /// - Parameters:
  ///   - memberCount: the number of members, including unresponsive ones.
  ///   - confirmations: the number of other members that can confirm the suspicion.
  static func suspicionTimeout(memberCount: Int, confirmations: Int) -> Duration {
    let shortest = Duration.milliseconds(4 * max(1_000, log10InThousandths(memberCount)))
    if memberCount < 4 { return shortest }
    // Two confirmations are expected. The timeout shrinks towards the minimum with the logarithm of the number
    // received.
    let left: Int64 = [1_000, 369, 0][min(confirmations, 2)]
    return shortest + .nanoseconds(shortest.nanoseconds / 1_000 * 5 * left)
  }

  /// Returns 1000 times the base-10 logarithm, computed in integers so that it is identical on every platform.
  static func log10InThousandths(_ number: Int) -> Int64 {
    var rest = UInt64(max(1, number)) * 1_000_000
    var whole = Int64(0)
    while rest >= 10_000_000 {
      rest = rest / 10
      whole = whole + 1
    }
    var fraction = Int64(0)
    var bit = Int64(1 << 19)
    while bit > 0 {
      rest = rest * rest / 1_000_000
      if rest >= 10_000_000 {
        rest = rest / 10
        fraction = fraction + bit
      }
      bit >>= 1
    }
    return whole * 1_000 + (fraction * 1_000 + 1 << 19) >> 20
  }

  // MARK: Recovery

  private func peerStateWithBulkSyncOnly(_ pair: ObserverPeerPair, at now: Instant) -> PeerState {
    if let hearing = peerStates[pair], case .inBulk = hearing { return hearing }
    return .inBulk(since: now)
  }

  private mutating func peerStateAfterLinkRestored(_ pair: ObserverPeerPair, at now: Instant) -> PeerState? {
    switch peerStates[pair] {
    case nil, .inBulk: return nil
    case .silent(_, let forgets) where now < forgets: return nil
    case .returning(let instant) where instant <= now: return nil
    case .returning: return peerStates[pair]
    // Every second, each node tries to reconnect to one of the members that it has dropped.
    case .silent: return .returning(now + .milliseconds(100) + rng.duration(in: .zero ..< .milliseconds(900)))
    }
  }

  /// Groups the nodes into connected components. Returns an array, indexed by host, in which nodes of the same
  /// component have the same number.
  private static func connectedComponentIDsByHost(of hosts: [HostID], canReach reach: (HostID, HostID) -> Bool) -> [Int]
  {
    var groups = Array(repeating: -1, count: (hosts.last?.index ?? -1) + 1)
    for (number, first) in hosts.enumerated() where groups[first.index] < 0 {
      var found = [first]
      groups[first.index] = number
      while let next = found.popLast() {
        for host in hosts where groups[host.index] < 0 && reach(next, host) {
          groups[host.index] = number
          found.append(host)
        }
      }
    }
    return groups
  }
}

extension GossipModel {
  /// Since when which nodes have not heard each other, and so which of each other's records they have.
  ///
  /// Saved labs store this encoding, so the order of the fields must never change.
  public struct Disruptions: Sendable, Archivable {
    fileprivate var peerStates: SortedMap<ObserverPeerPair, PeerState> = [:]
    fileprivate var withoutBulk: SortedMap<HostID, Instant> = [:]

    public init() {}

    public mutating func archive(_ a: inout Archive) {
      a.archiveMap(
        &peerStates, blankKey: ObserverPeerPair(observer: HostID(0), owner: HostID(0)), blankValue: .returning(.zero),
        key: { a, pair in
          a.field(&pair.observer.number)
          a.field(&pair.owner.number)
        }, value: { $1.archive(&$0) })
      a.archiveMap(
        &withoutBulk, blankKey: HostID(0), blankValue: .zero, key: { $0.field(&$1.number) }, value: { $0.field(&$1) })
    }
  }

  public var disruptions: Disruptions {
    get {
      var disruptions: Disruptions = Disruptions()
      (disruptions.peerStates, disruptions.withoutBulk) = (peerStates, withoutBulk)
      return disruptions
    }
    set {
      (peerStates, withoutBulk) = (newValue.peerStates, newValue.withoutBulk)
      revision += 1
    }
  }
}

extension GossipModel.PeerState {
  fileprivate mutating func archive(_ a: inout Archive) {
    var (kind, instant, forgets): (Int, Instant, Instant) =
      switch self {
      case .silent(let since, let forgets): (0, since, forgets)
      case .returning(let instant): (1, instant, .zero)
      case .inBulk(let since): (2, since, .zero)
      }
    a.field(&kind)
    a.field(&instant)
    a.field(&forgets)
    switch kind {
    case 0: self = .silent(since: instant, forgets: forgets)
    case 1: self = .returning(instant)
    case 2: self = .inBulk(since: instant)
    default: a.markCorrupt()
    }
  }
}
