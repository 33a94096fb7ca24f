import EngineTypes
import SimBase
import SimSockets

/// A running simulated server: a `SimulatedServerDefinition` together with its connections, counters and data.
///
/// The server receives `.started` first, then events for incoming and outgoing connections. The Redis and database
/// servers handle SIGINT and SIGTERM by saving their data and exiting with 0. The other servers ignore these signals
/// and are stopped by their container. Memory use is bounded, and a copy of the value is a snapshot.
public struct SimulatedServer: SimulatedNetworkProgram {
  /// The description that this server was created from.
  public let description: SimulatedServerDefinition

  // At most one of these is set. They are not enum cases, so that each can be mutated in place.
  private var web: WebServer?
  private var redis: RedisServer?
  private var rows: DatabaseServer?
  private var worker: RunningQueueWorker?
  /// How many messages may have changed the data of a server that does not count its changes itself.
  private var messageCount: Int = 0

  /// Creates a server in its initial state.
  public init(_ description: SimulatedServerDefinition) {
    self.description = description
    switch description {
    case .site(let site): web = WebServer(site)
    case .redis: redis = RedisServer()
    case .rows(let file): rows = DatabaseServer(file: file)
    case .worker(let queue): worker = RunningQueueWorker(queue)
    case .opaque: break
    }
  }

  /// Creates a Redis server that has what `redisData(at:)` has returned, in place of the data in its files.
  public init(redisHolding data: [UInt8]) {
    self.init(.redis)
    redis?.resumedData = data
  }

  /// Returns the keys of a Redis server, as the commands that recreate them; nil for any other server.
  public func redisData(at now: Instant) -> [UInt8]? {
    redis.map { $0.resumedData ?? $0.store.encodeSnapshot(at: now) }
  }

  /// The time of the server's next timer; nil if it is only waiting for events.
  public var nextDeadline: Instant? {
    web?.nextDeadline ?? redis?.nextDeadline ?? rows?.nextDeadline ?? worker?.nextDeadline
  }

  public var answerRevision: Int {
    if let revision = web?.answerRevision { return revision }
    return rows?.changeCount ?? messageCount
  }

  /// Returns how the server differs from the real one, whatever it is asked.
  public func gaps(in context: ProgramEnvironment) -> [Gap] {
    switch description {
    case .site(let site):
      if !site.readingNotes.isEmpty { return site.readingNotes.map { Gap(.unrunProgram, $0) } }
      if let title = site.placeholderTitle { return [Gap(.unreadRoute, "a placeholder page stands in for \(title)")] }
      if site.isRegistry { return context.registryGaps }
      return site.ignoredVariables.filter { context.environmentVariable($0) != nil }
        .map { Gap(.ignoredSetting, "its variable `\($0)` has no effect") }
    case .redis:
      let given = ["cluster-enabled", "maxmemory", "replicaof", "sentinel", "slaveof", "tls-port"]
        .filter { !context.redisSettingValues($0).isEmpty }
      return (given + (redis?.ignoredSettings ?? [])).map { Gap(.ignoredSetting, "redis's `\($0)` has no effect") }
    case .opaque: return [Gap(.standIn, "the server accepts connections, and does not speak its protocol")]
    case .rows: return [Gap(.standIn, "the database speaks only to the voting app")]
    case .worker: return []
    }
  }

  /// The gaps of a proxy that only the requests for some routes meet.
  public var routeGaps: [Gap] {
    let answer =
      web?.site.standIn == nil ? "the proxy answers 501" : "a stand-in that needs the proxy's backends answers"
    return (web?.proxy?.config.unmodelledFeatures ?? []).map { Gap(.unreadRoute, "\(answer) for \($0)") }
  }

  /// Passes a network or timer event to the simulated server, and posts the server's actions to `out`.
  public mutating func step(
    _ event: NetworkProgramEvent, in context: ProgramEnvironment, at now: Instant,
    into out: inout Outbox<NetworkProgramAction>
  ) {
    if case .opaque = description, case .received(let socket, let bytes) = event,
      let answer = DatabaseAccounts.answer(to: bytes, in: context)
    {
      return out.post(.send(socket, answer))
    }
    if web == nil, case .received(_, let bytes) = event, !Self.isRedisPing(bytes) { messageCount += 1 }
    if web != nil {
      web?.step(event, in: context, at: now, into: &out)
    } else if redis != nil {
      redis?.step(event, in: context, at: now, into: &out)
    } else if rows != nil {
      rows?.step(event, in: context, at: now, into: &out)
    } else if worker != nil {
      worker?.step(event, in: context, at: now, into: &out)
    } else if case .finished(let socket) = event {
      out.post(.close(socket))
    }
  }

  private static func isRedisPing(_ bytes: [UInt8]) -> Bool {
    bytes.count == 14 && String(decoding: bytes, as: UTF8.self).lowercased() == "*1\r\n$4\r\nping\r\n"
  }
}
