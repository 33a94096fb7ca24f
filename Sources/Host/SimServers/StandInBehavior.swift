import SimBase

/// How the containers of one swarm service behave in an experiment: what they need in order to answer, and when they
/// begin to listen. The experiment derives it from its description of the application.
public struct StandInBehavior: Hashable, Sendable {
  /// Another service, or a clustered store, without which a request fails.
  public struct Need: Hashable, Sendable {
    /// The DNS names to ask. Without a quorum, an answer from any one of them is enough.
    public var hosts: [String]
    /// How many of the addresses behind `hosts` must answer. Each answers for itself, without asking what it needs.
    public var quorum: Int?

    public init(hosts: [String], quorum: Int? = nil) {
      self.hosts = hosts
      self.quorum = quorum
    }
  }

  /// A route of a reverse proxy whose configuration is not simulated.
  public struct Route: Hashable, Sendable {
    /// The host name that a request must have; nil for any.
    public var host: String?
    /// The prefix that a request's path must have.
    public var path: String
    public var need: Need

    public init(host: String?, path: String, need: Need) {
      self.host = host
      self.path = path
      self.need = need
    }
  }

  /// What a request needs, unless it matches one of `routes`.
  public var needs: [Need]
  public var routes: [Route] = []
  /// The time until the server listens; nil to use that of its image.
  public var startup: Duration?

  public init(needs: [Need] = [], startup: Duration? = nil) {
    self.needs = needs
    self.startup = startup
  }
}
