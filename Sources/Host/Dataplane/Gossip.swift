import SimBase
import SimKernel

/// Who hears of whom, and how late: gossip among the nodes of a swarm as a model of its timers.
///
/// Among nodes that reach each other news takes a fifth of a second at most. A node that falls silent is forgotten with all
/// its records after some seconds: first it must be found silent by a probe, one member a second, then it is suspected for
/// as long as `suspicion` says, which is short where others confirm it. So the many forget a cut node in five to eight
/// seconds, and it goes on naming them for half a minute. Nothing of this asks what the managers think of a node.
///
/// **Differs from Docker:** no messages are sent. Nodes that are cut off do not accuse others after the repair, so that no
/// healthy node is forgotten then.
///
/// Source: hashicorp/memberlist `config.go`, `suspicion.go`, `state.go`; moby/moby `daemon/libnetwork/networkdb/cluster.go`;
/// times measured on a real 28.5.2 swarm.
public struct Gossip: Sendable {
  /// How one node hears of another.
  enum Hearing: Sendable, Equatable {
    /// Not at all since then; it forgets the other at `forgets`.
    case silent(since: Instant, forgets: Instant)
    /// It had forgotten the other, and gets everything anew then.
    case returning(Instant)
    /// In bulk alone, once in half a minute: datagrams are lost.
    case inBulk(since: Instant)
  }

  private struct Pair: Hashable, Comparable, Sendable {
    var observer: HostID
    var owner: HostID
    static func < (a: Pair, b: Pair) -> Bool { (a.observer, a.owner) < (b.observer, b.owner) }
  }

  /// Pairs that do not simply hear of each other: none, mostly.
  private var hearings = Table<Pair, Hearing>()
  /// Nodes that get no tables in bulk, and since when: their gossip port takes datagrams alone.
  private(set) var withoutBulk = Table<HostID, Instant>()
  /// The packet loss of nodes that have some, in percent.
  private var losses: Table<HostID, Int> = [:]
  private var dice: Dice
  /// Counts changes of who hears whom.
  public private(set) var revision: UInt64 = 0

  /// The longest that news takes among nodes that reach each other.
  public static let longestDelay = Duration.milliseconds(200)
  /// From this loss on, in percent, a node fails the probes and cannot refute the suspicion. Real nodes do at 90; that they
  /// begin to here is an estimate.
  public static let fatalLoss: Int = 80
  private static let bulkInterval = Duration.seconds(30)

  /// Gossip in which everybody hears everybody.
  public init(dice: Dice) { self.dice = dice }

  /// How well one node can reach another's gossip port.
  public enum Reach: Sendable, Equatable {
    /// Datagrams and connections.
    case whole
    /// Connections alone.
    case withoutDatagrams
    /// Neither.
    case none
  }

  /// Cables, ports or nodes have changed.
  ///
  /// - Parameters:
  ///   - hosts: the nodes.
  ///   - reach: how well gossip passes between two nodes, either way; others may pass it on.
  public mutating func changed(_ hosts: [HostID], at now: Instant, reach: (HostID, HostID) -> Reach) {
    let whole = Gossip.groups(hosts) { reach($0, $1) == .whole }
    let any = Gossip.groups(hosts) { reach($0, $1) != .none }
    // Whoever first calls a member dead tells the others, who act at once.
    var verdicts = Table<Pair, Instant>()
    for observer in hosts {
      let peers = hosts.filter { any[$0.index] == any[observer.index] && $0 != observer }
      var place = 0
      for owner in hosts where owner != observer {
        let pair = Pair(observer: observer, owner: owner)
        let hears = any[owner.index] == any[observer.index]
        if !hears { place += 1 }
        let next: Hearing? =
          if !hears {
            silence(
              pair, known: hosts.count, peers: peers.count, place: place, at: now,
              verdict: &verdicts[Pair(observer: HostID(any[observer.index]), owner: owner), default: .distantFuture])
          } else if whole[owner.index] != whole[observer.index] {
            inBulk(pair, at: now)
          } else {
            recovery(pair, at: now)
          }
        if next != hearings[pair] {
          hearings[pair] = next
          revision += 1
        }
      }
    }
  }

  /// Says whether a node can fetch a network's table when it joins it; whether that is news.
  public mutating func set(_ host: HostID, getsBulk: Bool, at now: Instant) -> Bool {
    if getsBulk != withoutBulk.contains(host) { return false }
    withoutBulk[host] = getsBulk ? nil : now
    revision += 1
    return true
  }

  /// News to and from a node that loses packets has to be sent several times.
  public mutating func set(_ host: HostID, lossPercent: Int) {
    if losses[host] ?? 0 == lossPercent { return }
    losses[host] = lossPercent == 0 ? nil : lossPercent
    revision += 1
  }

  /// A node says goodbye: whoever hears it need not wait to find it silent.
  public mutating func left(_ host: HostID, _ others: [HostID], at now: Instant) {
    for other in others where other != host && !hearings.contains(Pair(observer: other, owner: host)) {
      hearings[Pair(observer: other, owner: host)] = .silent(since: now, forgets: now + Gossip.longestDelay)
    }
    revision += 1
  }

  /// A node has started anew: it hears of all who are there, and they of it.
  public mutating func started(_ host: HostID) {
    for pair in hearings.keys where pair.observer == host { hearings[pair] = nil }
    revision += 1
  }

  /// Whether a node still counts another among those who are there.
  public func knows(_ observer: HostID, _ owner: HostID, at now: Instant) -> Bool {
    horizon(of: observer, on: owner, salt: 0, at: now) != nil
  }

  /// Whether one node simply hears of another.
  public func isUndisturbed(_ observer: HostID, _ owner: HostID) -> Bool {
    hearings[Pair(observer: observer, owner: owner)] == nil && !losses.contains(observer) && !losses.contains(owner)
  }

  /// Whether every node knows by now what it will ever know of a table, as long as nothing changes.
  public func hasTold(_ table: EndpointTable, by now: Instant) -> Bool {
    losses.isEmpty && now - table.lastChange > Gossip.longestDelay
      && hearings.allSatisfy { _, hearing in
        switch hearing {
        case .silent(_, let instant), .returning(let instant): instant <= now
        case .inBulk: false
        }
      }
  }

  /// The instant as of which one node knows another's records; nil where it knows none. `salt` tells one piece of news from
  /// another.
  func horizon(of observer: HostID, on owner: HostID, salt: UInt64, at now: Instant) -> Instant? {
    if observer == owner { return now }
    if !hearings.isEmpty, let hearing = hearings[Pair(observer: observer, owner: owner)] {
      switch hearing {
      case .silent(let since, let forgets): return now < forgets ? since : nil
      case .returning(let instant): if now < instant { return nil }
      case .inBulk(let since):
        let rounds = (now - since).nanoseconds / Gossip.bulkInterval.nanoseconds
        return since + Gossip.bulkInterval * rounds
      }
    }
    let loss = losses.isEmpty ? 0 : min(max(losses[observer] ?? 0, losses[owner] ?? 0), Gossip.fatalLoss)
    return now - delay(observer, salt) - Gossip.longestDelay * Int64(loss) / Int64(100 - loss)
  }

  /// How long a piece of news takes to a node: until the next tick of its sender's.
  private func delay(_ observer: HostID, _ salt: UInt64) -> Duration {
    var word = (salt &+ UInt64(observer.number) &* 0x9E37_79B9_7F4A_7C15) ^ (salt >> 29)
    word = (word ^ (word >> 30)) &* 0xBF58_476D_1CE4_E5B9
    return .milliseconds(Int64(word >> 32) % 190 + 10)
  }

  // MARK: Falling silent

  private mutating func silence(
    _ pair: Pair, known: Int, peers: Int, place: Int, at now: Instant, verdict: inout Instant
  ) -> Hearing {
    if let hearing = hearings[pair] {
      if case .silent = hearing { return hearing }
      if case .returning = hearing { return .silent(since: now, forgets: now) }
    }
    if verdict < .distantFuture { return .silent(since: now, forgets: verdict) }
    // Whoever is alone with his suspicion finds the others silent one after the other, and ever more slowly.
    let probe: Duration =
      peers == 0
      ? .milliseconds([1_900, 4_800, 11_300][min(place, 3) - 1] + Int64(max(0, place - 3)) * 8_000)
      : .seconds(1) + dice.duration(in: .zero ..< .seconds(1))
    verdict = now + probe + Gossip.suspicion(known: known, confirmations: peers)
    return .silent(since: now, forgets: verdict)
  }

  /// For how long a silent member is suspected before it counts as dead.
  ///
  /// - Parameters:
  ///   - known: how many members there are, the silent ones too.
  ///   - confirmations: how many others can find it silent themselves.
  static func suspicion(known: Int, confirmations: Int) -> Duration {
    let shortest = Duration.milliseconds(4 * max(1_000, thousandthsOfLog10(known)))
    if known < 4 { return shortest }
    // Two confirmations are expected; the time between longest and shortest goes with the logarithm of how many came.
    let left: Int64 = [1_000, 369, 0][min(confirmations, 2)]
    return shortest + .nanoseconds(shortest.nanoseconds / 1_000 * 5 * left)
  }

  /// The decimal logarithm of a number, in thousandths, by squaring: the same on every machine.
  static func thousandthsOfLog10(_ number: Int) -> Int64 {
    var (rest, whole) = (UInt64(max(1, number)) * 1_000_000, Int64(0))
    while rest >= 10_000_000 { (rest, whole) = (rest / 10, whole + 1) }
    var (fraction, bit) = (Int64(0), Int64(1 << 19))
    while bit > 0 {
      rest = rest * rest / 1_000_000
      if rest >= 10_000_000 { (rest, fraction) = (rest / 10, fraction + bit) }
      bit >>= 1
    }
    return whole * 1_000 + (fraction * 1_000 + 1 << 19) >> 20
  }

  // MARK: Coming back

  private func inBulk(_ pair: Pair, at now: Instant) -> Hearing {
    if let hearing = hearings[pair], case .inBulk = hearing { return hearing }
    return .inBulk(since: now)
  }

  private mutating func recovery(_ pair: Pair, at now: Instant) -> Hearing? {
    switch hearings[pair] {
    case nil, .inBulk: return nil
    case .silent(_, let forgets) where now < forgets: return nil
    case .returning(let instant) where instant <= now: return nil
    case .returning: return hearings[pair]
    // Each second everybody tries one of those whom it has lost.
    case .silent: return .returning(now + .milliseconds(100) + dice.duration(in: .zero ..< .milliseconds(900)))
    }
  }

  /// Numbers nodes so that those have one number among whom news is passed on.
  private static func groups(_ hosts: [HostID], _ reach: (HostID, HostID) -> Bool) -> [Int] {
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
