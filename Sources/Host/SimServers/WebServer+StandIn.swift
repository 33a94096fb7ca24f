import SimBase
import SimSockets

/// Lets a web server that stands in for a service respond successfully only while that service's dependencies are
/// reachable.
extension WebServer {
  /// Checks a request's dependencies and responds when the check ends. If the check passes, a proxy responds with 200
  /// and any other server as usual. If it fails, they respond with 502 and 500 respectively.
  ///
  /// Returns false, and does nothing, if this server does not stand in for a service.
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

  /// Passes an event to the running dependency checks. Responds to each request whose check has now ended.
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

  /// Returns whether a request is answered without checking dependencies. That applies to a quorum probe and to a
  /// request from the container itself, such as a health check.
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

  /// A placeholder response, sent instead of a page whose real content the simulator does not have.
  static let standInPage: HTTPResponseTemplate = "hello from {hostname}\n"
}
