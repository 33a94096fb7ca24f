import SimBase
import SimSockets

/// What a container serves, running: a `ServerDescription` with its connections, counters and data.
///
/// It is one program for one description. Who runs it tells it of the connections to its port, and of those that it opens itself;
/// `.started` comes first. A redis and a database take signals 2 and 15, save, and end with `.exit(0)`; the others leave it to
/// their container how it stops. Its memory is bounded, and it is a value: a copy of it is a snapshot.
public struct Server: NetProgram {
  /// What it was made of.
  public let description: ServerDescription

  // One of these is there. They are not cases of an enumeration, for each is changed in place.
  private var web: WebServer?
  private var redis: RedisServer?
  private var rows: RowServer?
  private var worker: WorkerProgram?

  /// A server that nobody has talked to yet.
  public init(_ description: ServerDescription) {
    self.description = description
    switch description {
    case .site(let site): web = WebServer(site)
    case .redis: redis = RedisServer()
    case .rows(let file): rows = RowServer(file: file)
    case .worker(let queue): worker = WorkerProgram(queue)
    case .opaque: break
    }
  }

  /// When it goes on by itself; nil while it only waits.
  public var nextDeadline: Instant? {
    web?.nextDeadline ?? redis?.nextDeadline ?? rows?.nextDeadline ?? worker?.nextDeadline
  }

  /// What it was told to do and the lab does not model.
  public func gaps(in place: NetPlace) -> [String] {
    switch description {
    case .site: return (web?.proxy?.config.gaps ?? []).map { "the proxy answers 501 for \($0)" }
    case .redis:
      let given = ["cluster-enabled", "maxmemory", "replicaof", "sentinel", "slaveof", "tls-port"]
        .filter { !place.redisValues($0).isEmpty }
      return (given + (redis?.ignoredSettings ?? [])).map { "redis's `\($0)` has no effect" }
    case .opaque: return ["the server accepts connections, and does not speak its protocol"]
    case .rows: return ["the database speaks only to the voting app"]
    case .worker: return []
    }
  }

  /// Takes what has happened, and says what it wants done.
  public mutating func step(_ event: NetEvent, in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>) {
    if web != nil {
      web?.step(event, in: place, at: now, into: &out)
    } else if redis != nil {
      redis?.step(event, in: place, at: now, into: &out)
    } else if rows != nil {
      rows?.step(event, in: place, at: now, into: &out)
    } else if worker != nil {
      worker?.step(event, in: place, at: now, into: &out)
    } else if case .finished(let socket) = event {
      out.post(.close(socket))
    }
  }
}
