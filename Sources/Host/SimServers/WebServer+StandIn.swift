import SimBase
import SimSockets

/// Makes a web server with a `StandInBehavior` answer only while what it needs can be reached.
extension WebServer {
  /// Answers a request once its needs have been checked. A proxy answers 200 or 502; any other server gives its usual
  /// response or 500. Returns false, and does nothing, if the server has no behaviour.
  mutating func answerAsStandIn(
    _ context: TemplateRenderingContext, on socket: SocketNumber, into out: inout Outbox<NetworkProgramAction>
  ) -> Bool {
    guard let standIn = site.standIn, let request = context.request else { return false }
    let needs = skipsNeeds(context, on: socket) ? [] : standIn.needs(of: request)
    if let isMet = dependencies.check(needs, for: socket, context: context, into: &out) {
      respond(needsAreMet: isMet, context, on: socket, into: &out)
    } else {
      // The exchange only holds back the connection's later requests, so its route is never used.
      exchanges[socket] = PendingHTTPExchange(
        request: request, route: HTTPServerRoute(nil, "/*", ""), results: [], number: context.number)
    }
    return true
  }

  /// Passes an event to the running dependency checks, and answers the requests whose check has ended.
  mutating func handleDependencyEvent(
    _ event: NetworkProgramEvent, in environment: ProgramEnvironment, at now: Instant,
    into out: inout Outbox<NetworkProgramAction>
  ) {
    var context = TemplateRenderingContext(programEnvironment: environment, now: now)
    for verdict in dependencies.step(event, context: context, into: &out) {
      let socket = verdict.client
      guard let exchange = exchanges.removeValue(socket), let remote = connections[socket]?.remote else { continue }
      context.request = exchange.request
      context.remote = remote
      context.number = exchange.number
      respond(needsAreMet: verdict.isMet, context, on: socket, into: &out)
      connections.update(socket) { $0.isIdleSince = now }
      serveQueuedRequests(on: socket, in: environment, at: now, into: &out)
    }
  }

  /// Returns whether a request asks about this container alone: it is a quorum's count or a health check.
  private func skipsNeeds(_ context: TemplateRenderingContext, on socket: SocketNumber) -> Bool {
    if connections[existing: socket].port == StandInBehavior.dependencyPort {
      return context.request?.path == StandInBehavior.memberPath
    }
    guard let client = context.remote?.ip else { return false }
    return client == .loopback || context.programEnvironment.addresses.contains(client)
  }

  private mutating func respond(
    needsAreMet: Bool, _ context: TemplateRenderingContext, on socket: SocketNumber,
    into out: inout Outbox<NetworkProgramAction>
  ) {
    if !needsAreMet {
      sendErrorPage(status: proxy == nil ? 500 : 502, templateContext: context, on: socket, into: &out)
    } else if proxy == nil {
      routeRequest(context, on: socket, into: &out)
    } else {
      sendReply(Self.standInPage, templateContext: context, on: socket, into: &out)
    }
  }

  /// The response in place of a page that only the real image has.
  static let standInPage: HTTPResponseTemplate = "hello from {hostname}\n"
}
