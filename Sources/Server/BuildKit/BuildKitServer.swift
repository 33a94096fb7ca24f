import EngineTypes
import SimBase

/// The engine that builds, as BuildKit needs it. Nothing is called back before the call has returned.
public protocol BuildEngine {
  /// The present date.
  var date: Timestamp { get }
  /// Sends a request. `hear` is given the pieces of a good answer, and `end` why there was none. What comes back hangs up.
  func ask(
    _ request: EngineRequest, hear: @escaping ([UInt8]) -> Void, end: @escaping (_ refusal: String?) -> Void
  ) -> () -> Void
  /// Does something after a while of real time.
  func after(_ span: Duration, _ body: @escaping () -> Void)
}

/// Where buildx and compose find an engine's BuildKit.
///
/// A client opens two connections. On `/grpc` it asks for a build (`ControlService`); on `/session` the roles are turned, and it
/// is asked for its files (`Session`). The engine sees none of that, only one request with all that was fetched.
///
/// Source: moby/moby `api/server/router/grpc`, `api/server/router/session`; moby/buildkit `session/manager.go`.
public final class BuildKitServer {
  /// What becomes of a request that concerns BuildKit.
  public enum Verdict: Equatable {
    /// Its connection is to be upgraded, and ``open(_:write:hangUp:)`` takes it from there.
    case upgrade
    /// It would lead to a client that waits for ever.
    case refuse(String)
  }

  let engine: any BuildEngine
  /// How much one build may fetch from its client.
  let limitBytes: Int
  private var sessions: [String: GRPCConnection] = [:]
  private var waiting: [String: [(GRPCConnection?) -> Void]] = [:]

  /// The listener of an engine.
  public init(_ engine: any BuildEngine, limitBytes: Int = InputLimits.buildContextBytes) {
    (self.engine, self.limitBytes) = (engine, limitBytes)
  }

  /// What is to become of a request; nil where it is the engine's own business.
  public static func verdict(on request: EngineRequest) -> Verdict? {
    guard request.method == "POST" else { return nil }
    let query = request.target.drop { $0 != "?" }.dropFirst().split(separator: "&")
    let (path, builders) = (path(of: request), "buildx_buildkit_")
    if path == "grpc" || path == "session" { return request.header("Upgrade") == "h2c" ? .upgrade : nil }
    if path == "containers/create" && query.contains(where: { $0.hasPrefix("name=" + builders) })
      || path.hasPrefix("containers/" + builders) && path.hasSuffix("/exec")
    {
      return .refuse(
        "a lab cannot run BuildKit in a container, as the docker-container driver wants: build with the engine's own, by "
          + "`docker buildx use default` or `--builder default`")
    }
    if path == "build", query.contains("remote=client-session") || query.contains("remote=upload-request") {
      return .refuse("a lab speaks BuildKit only as buildx does: use `docker buildx build`, or set DOCKER_BUILDKIT=0")
    }
    return nil
  }

  private static func path(of request: EngineRequest) -> String {
    request.target.prefix { $0 != "?" }.split(separator: "/").drop { $0.hasPrefix("v1.") }.joined(separator: "/")
  }

  /// Takes over a connection that has been upgraded.
  public func open(_ request: EngineRequest, write: @escaping ([UInt8]) -> Void, hangUp: @escaping () -> Void)
    -> GRPCConnection
  {
    if BuildKitServer.path(of: request) == "session" {
      return openSession(request.headers, write: write, hangUp: hangUp)
    }
    return GRPCConnection(write: write, hangUp: hangUp, serve: ControlService(self).serve)
  }

  func openSession(_ headers: [HTTPHeader], write: @escaping ([UInt8]) -> Void, hangUp: @escaping () -> Void)
    -> GRPCConnection
  {
    let id = headers.value(of: "X-Docker-Expose-Session-Uuid") ?? ""
    let leave = { [weak self] in
      self?.sessions[id] = nil
      hangUp()
    }
    let link = GRPCConnection(write: write, hangUp: leave)
    sessions[id] = link
    stopWaiting(for: id)
    return link
  }

  /// Finds a session. A client opens it while it asks for the build, so it may have yet to come.
  func session(_ id: String, then goOn: @escaping (GRPCConnection?) -> Void) {
    if let link = sessions[id] { return goOn(link) }
    waiting[id, default: []].append(goOn)
    engine.after(.seconds(30)) { [weak self] in self?.stopWaiting(for: id) }
  }

  private func stopWaiting(for id: String) {
    for goOn in waiting.removeValue(forKey: id) ?? [] { goOn(sessions[id]) }
  }
}
