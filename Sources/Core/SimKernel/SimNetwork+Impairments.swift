import SimBase

/// Latency and loss between two sets of hosts, as on the line between two sites.
public struct ImpairedRoute: Sendable {
  private let sides: SortedMap<HostID, Bool>
  let addedLatency: Duration
  let lossPercent: Int

  public init(between some: [HostID], and others: [HostID], addedLatency: Duration = .zero, lossPercent: Int = 0) {
    sides = SortedMap(some.map { ($0, false) } + others.map { ($0, true) })
    self.addedLatency = addedLatency
    self.lossPercent = lossPercent
  }

  func joins(_ a: HostID, _ b: HostID) -> Bool { sides[a].map { sides[b] == !$0 } ?? false }
}

extension SimNetwork {
  public var impairedRoutes: [ImpairedRoute] {
    get { transport.routes }
    set { transport.routes = newValue }
  }

  /// Returns the loss on the route between two hosts, without that of their own links.
  public func routeLossPercent(between a: HostID, and b: HostID) -> Int {
    Int(transport.routeImpairment(between: a, and: b)?.lossPercent ?? 0)
  }
}

extension SimNetwork.MessageTransport {
  /// Returns the worst latency and loss among the impaired routes that join two hosts; nil if none does.
  func routeImpairment(between a: HostID, and b: HostID) -> SimNetwork.LinkImpairment? {
    var worst: SimNetwork.LinkImpairment?
    for route in routes where route.joins(a, b) {
      worst = SimNetwork.LinkImpairment(
        addedLatency: max(worst?.addedLatency ?? .zero, route.addedLatency),
        lossPercent: max(worst?.lossPercent ?? 0, UInt64(route.lossPercent)))
    }
    return worst
  }
}
