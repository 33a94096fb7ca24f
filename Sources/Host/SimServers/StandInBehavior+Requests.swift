import SimBase
import SimSockets

extension StandInBehavior {
  /// The TCP port on which every container with a behaviour tells other stand-ins whether it can answer.
  public static let dependencyPort: UInt16 = 61_999
  /// The path on `dependencyPort` at which a member of a quorum answers for itself, without asking what it needs.
  static let memberPath = "/member"

  /// The server on `dependencyPort`, which answers 200 while `needs` are met and 500 otherwise.
  public var dependencyServer: SimulatedServerDefinition {
    var site = WebServerDefinition(.go, routes: [HTTPServerRoute(nil, "/*", "ok\n")])
    site.standIn = StandInBehavior(needs: needs)
    return .site(site)
  }

  /// Returns the need of the matching route with the longest path, or else `needs`. Between equal paths, a route for
  /// the request's host wins over one for any host.
  func needs(of request: HTTPWireMessage) -> [Need] {
    if routes.isEmpty { return needs }
    let host = request.hostName
    let matching = routes.filter { ($0.host?.lowercased() ?? host) == host && request.path.hasPrefix($0.path) }
    let best = matching.max { ($0.path.count, $0.host?.count ?? 0) < ($1.path.count, $1.host?.count ?? 0) }
    return best.map { [$0.need] } ?? needs
  }
}
