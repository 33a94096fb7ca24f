import EmbeddedFiles
import EngineTypes
import HTTP
import LabStore
import NIOCore
import NIOPosix
import OSSupport
import SimBase

/// Serves a lab's dashboard; docs/reference/feed.md has the routes.
///
/// It belongs to no node, so it survives node failures. In addition to the `OriginGuard` checks, a request needs the
/// key and must not come from another origin, which includes pages that containers serve on `localhost:8080`. A
/// sandboxed classroom lab listens on a Unix socket instead, and the class server makes these checks.
package final class DashboardServer: HTTPService {
  /// The dashboard's port and secret key, or nil in a sandboxed classroom lab, which listens on a Unix socket.
  package let address: DashboardAddress?
  /// Whether the page may replace the lab with a new one, which ends this process.
  package var canRenew: Bool = false
  private unowned let server: any DashboardHost
  private let feed: DashboardFeed
  private let past: HistoryEndpoint
  private let lessonPath: String
  private var relays: [TerminalRelay] = []
  private let renewal: LessonRestartHandler

  /// The control API routes to which the page may POST.
  private static let commands: Set<String> = [
    "/chaos", "/run", "/clock/pause", "/clock/resume", "/clock/speed", "/clock/advance", "/clock/step", "/clock/rewind",
    "/explain",
  ]

  /// Creates the dashboard server and starts listening on its TCP port or Unix socket.
  package init(_ server: any DashboardHost, _ folder: LabFolder) throws(LabError) {
    self.server = server
    address = server.plan.isConfined ? nil : try DashboardAddress(of: folder)
    renewal = LessonRestartHandler(loop: server.loop)
    feed = DashboardFeed(server)
    past = HistoryEndpoint(folder: folder.path, loop: server.loop)
    lessonPath = folder.lessonPath
    let endpoint = ListenerPolicy(node: nil, pages: OriginGuard(nodes: []), folder: folder.path)
    let service = NIOLoopBound(self, eventLoop: server.loop)
    // No half-closure: a browser that closes its side has disconnected, and its request is cancelled.
    let bootstrap = ServerBootstrap(group: server.loop)
      .serverChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(AcceptCounter(service.value.server.limiter, staysOpen: false))
        }
      }
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try HTTPConnection.install(on: channel, endpoint: endpoint, service: service.value)
        }
      }
    _ =
      address.map { bootstrap.withBoundSocket($0.socket.file) }
      ?? bootstrap.bind(unixDomainSocketPath: folder.sockets.page)
  }

  package func received(_ request: EngineRequest, from connection: HTTPConnection) {
    let target = request.target.prefix { $0 != "?" }
    guard let address else { return routeRequest(request, String(target), connection) }
    // The page moves to this URL once it has stored the key. The document itself reveals nothing about the lab.
    if request.method == "GET", request.target == "/dashboard", request.isFromOwnPage {
      return connection.answer(html: DashboardPage.dashboard)
    }
    guard let path = address.pathAfterKey(of: target) else {
      return connection.sendErrorAndClose(
        403, "this address lacks the lab's key: `swarmlab dashboard` prints the whole one")
    }
    if !request.isFromOwnPage {
      return connection.sendErrorAndClose(
        403, "other pages may not reach the dashboard: type its address into the browser yourself")
    }
    switch (request.method, path) {
    case ("GET", ""): connection.redirect(to: target + "/")
    case ("GET", "/about"):
      let lessons = BuiltInLabs.lessons.map {
        ["id": .string($0), "title": .string(BuiltInLabs.title(of: $0))] as JSON
      }
      connection.answer(json: ["lessons": .array(lessons)])
    case ("POST", "/lesson") where canRenew: renewal.start(request, connection)
    case ("POST", "/lesson"):
      connection.sendErrorAndClose(
        409, "this lab runs in the foreground: end it there, and start a new one with `up --lab`")
    default: routeRequest(request, path, connection)
    }
  }

  private func routeRequest(_ request: EngineRequest, _ path: String, _ connection: HTTPConnection) {
    switch (request.method, path) {
    case ("GET", "/"), ("HEAD", "/"): connection.answer(html: DashboardPage.dashboard)
    case ("GET", "/events"): feed.addViewer(connection)
    case ("GET", "/history"): past.sendHistory(connection, until: server.world.now())
    case ("GET", "/desk"):
      relays.removeAll(where: \.isClosed)
      let relay = TerminalRelay(lessonPath: lessonPath, loop: server.loop)
      relays.append(relay)
      connection.upgrade(
        toWebSocket: relay, orRefuse: "this path takes only WebSocket connections, for the dashboard's terminals")
    case ("GET", "/next"):
      connection.answer(json: ["events": .int(Int64(server.world.eventsUntilTimelineChange ?? 0))])
    case ("GET", "/unmodelled"), ("GET", "/links"): server.handleControlRequest(EngineRequest("GET", path), connection)
    case ("POST", _) where DashboardServer.commands.contains(path):
      server.handleControlRequest(EngineRequest("POST", path, body: request.body), connection)
    default: connection.sendErrorAndClose(404, "page not found")
    }
  }

  /// Sends dashboard viewers a fresh snapshot after a rewind has replaced the simulation's state.
  package func restartFeed() { feed.resendSnapshot() }

  /// Ends all child processes. Call it when the lab stops.
  package func stop() {
    renewal.answerPendingRequest()
    past.stop()
    for desk in relays { desk.close() }
  }

  package func clientDisconnected(_ connection: HTTPConnection) {
    feed.removeViewer(connection)
    past.cancel(connection)
    server.clientDisconnected(connection)
  }

  package func received(_ bytes: [UInt8], from connection: HTTPConnection) {}

  package func clientClosedWriting(_ connection: HTTPConnection) {}
  package func backpressureChanged(_ connection: HTTPConnection, _ isBehind: Bool) {}
  /// The maximum bytes buffered for a slow viewer before it is disconnected. Its browser then reconnects.
  package var unreadLimit: Int { address == nil ? StudentLimits.unreadBytes : 64 << 20 }
  package var log: (String) -> Void { server.log }
  package var date: Timestamp { server.date }
}

extension EngineRequest {
  /// Whether the request comes from the dashboard itself, from the address bar, or from a non-browser client.
  fileprivate var isFromOwnPage: Bool {
    let own = "http://" + (headers.value(of: "Host") ?? "")
    return headers.value(of: "Origin") ?? own == own
      && ["same-origin", "none"].contains(headers.value(of: "Sec-Fetch-Site") ?? "none")
  }
}

extension EngineResponse {
  /// Returns a response head that forbids caching, content sniffing and embedding in other pages.
  package static func secureResponseHead(_ type: String) -> EngineResponse {
    EngineResponse(
      status: 200,
      headers: [
        HTTPHeader("Content-Type", type), HTTPHeader("Cache-Control", "no-store"),
        HTTPHeader("X-Content-Type-Options", "nosniff"), HTTPHeader("Cross-Origin-Resource-Policy", "same-origin"),
        HTTPHeader("Content-Security-Policy", "frame-ancestors 'none'"),
      ])
  }
}

extension HTTPConnection {
  package func redirect(to location: String) {
    sendResponse(EngineResponse(status: 307, headers: [HTTPHeader("Location", location)]), [])
  }

  package func answer(html: [UInt8]) { sendResponse(.secureResponseHead("text/html; charset=utf-8"), html) }
  package func answer(json: JSON) {
    sendResponse(.secureResponseHead("application/json"), Array((json.text + "\n").utf8))
  }
}
