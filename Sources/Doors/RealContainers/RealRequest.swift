import Engine
import EngineAPI
import EngineTypes
import NIOCore
import SimBase

/// A client's request to a node that only the real engine can answer: it is about files, figures or a build. It changes
/// nothing in the world, and so is no part of the history.
public struct RealRequest: Sendable {
  /// What is to become of a request.
  public enum Verdict {
    /// The real engine answers.
    case pass(RealRequest)
    /// The node answers, once it knows the real engine's images.
    case showImages
    /// Neither can.
    case refuse(String)
  }

  /// A piece of the answer.
  public enum Piece: Sendable {
    /// Its head.
    case head(EngineResponse)
    /// Some of its body.
    case bytes([UInt8])
    /// Its end.
    case end
    /// Why there is none, or no more of it.
    case failure(String)
  }

  fileprivate enum Subject {
    case engine
    case container(ContainerID)
    case exec(ExecID)
  }

  fileprivate let subject: Subject
  /// Its target begins behind the subject.
  fileprivate let request: EngineRequest
  fileprivate let upgrade: String?

  /// What is to become of a request to a node; nil where it is the node's business alone.
  public static func verdict(on request: EngineRequest, at engine: Engine) -> Verdict? {
    guard let choice = engine.config.real else { return nil }
    let parts = request.target.prefix { $0 != "?" }.split(separator: "/").drop { $0.hasPrefix("v1.") }.map(String.init)
    let tail = String(request.target.drop { $0 != "?" })
    let query = Query(String(tail.dropFirst()))
    let (key, verb) = (parts.dropFirst().dropLast().joined(separator: "/"), parts.last ?? "")
    func pass(_ subject: Subject, _ path: String) -> Verdict {
      let passed = EngineRequest(
        request.method, "/" + path + tail, headers: request.headers.endToEnd, body: request.body)
      return .pass(RealRequest(subject: subject, request: passed, upgrade: request.header("Upgrade")))
    }
    func real(_ key: String) -> ContainerID? {
      (try? engine.container(.typed(key)).id).flatMap { engine.isReal($0) ? $0 : nil }
    }
    let path = parts.joined(separator: "/")
    let makesImage =
      ["build", "grpc", "session", "images/load"].contains(path)
      || path == "images/create" && query["fromImage"].isEmpty
    if makesImage, request.method == "POST", choice == .all { return pass(.engine, path) }
    switch (request.method, parts.first, verb) {
    case ("GET", "containers", "stats"), ("GET", "containers", "top"), ("GET", "containers", "changes"),
      ("GET", "containers", "export"), ("POST", "containers", "resize"), ("GET", "containers", "archive"),
      ("HEAD", "containers", "archive"), ("PUT", "containers", "archive"):
      return real(key).map { pass(.container($0), verb) }
    case ("POST", "exec", "resize"):
      guard let exec = try? engine.exec(key), engine.isReal(exec.container) else { return nil }
      return pass(.exec(exec.id), verb)
    case ("POST", "commit", _) where real(query["container"]) != nil:
      return .refuse(
        "a lab makes no image of a real container: use `docker build`, or `docker export` and `docker import`")
    case ("GET", "images", "get"), ("GET", "images", "history"):
      let isReal = (key.isEmpty ? query.all("names") : [key]).contains { (try? engine.image($0).isReal) ?? false }
      return isReal ? pass(.engine, path) : .showImages
    case (_, "images", _), (_, "distribution", _), ("POST", "containers", "create"), ("POST", "services", _):
      return .showImages
    default: return nil
    }
  }
}

extension RealRuntime {
  /// Gives a client a piece of an answer; false once he is gone.
  public typealias Client = @Sendable (RealRequest.Piece) -> EventLoopFuture<Bool>

  /// Reports the images that nodes have yet to hear of, and goes on. Without the real engine they keep what they know.
  public nonisolated func showImages(dated epoch: Epoch, then goOn: @escaping @Sendable () -> Void) {
    post { [self] in
      images.epoch = epoch
      Task {
        try? await images.tell(nodes.indices.filter { nodes[$0].isUp }, report)
        goOn()
      }
    }
  }

  /// Has the real engine answer a client. `input` is what he sends after an upgrade.
  public nonisolated func pass(_ passed: RealRequest, input: AsyncStream<[UInt8]>, to client: @escaping Client) {
    post { [self] in
      Task {
        do {
          try await answer(passed, input, client)
          _ = client(.end)
        } catch { _ = client(.failure("\(error)")) }
      }
    }
  }

  private func answer(_ passed: RealRequest, _ input: AsyncStream<[UInt8]>, _ client: @escaping Client) async throws {
    var request = passed.request
    var renamed: [(real: String, own: String)] = []
    switch passed.subject {
    case .engine: if let kind = passed.upgrade { return try await join(request, as: kind, input, client) }
    case .container(let id):
      guard let container = containers[id] else { throw RealTrouble("No such container: \(id)") }
      let real = try await container.line.inTurn { try await container.made() }
      request.target = "/containers/" + real + request.target
      renamed = [(real, id.description), (container.name, container.plan.container.name)]
    case .exec(let id):
      guard let process = processes[id], let path = try await process.container.line.inTurn({ process.path }) else {
        throw RealTrouble("exec \(id) is not running")
      }
      request.target = path + request.target
    }
    try await onThread { [request, renamed, engine] in
      var hasNames = false
      try LibCurl.shared.get().transfer(request, to: engine.settings.host, patienceSeconds: 0) { head in
        hasNames = !renamed.isEmpty && (head.status >= 400 || passed.request.target.hasPrefix("/stats"))
        return (try? client(.head(EngineResponse(status: head.status, headers: head.headers.endToEnd))).wait()) ?? false
      } body: { bytes in
        var bytes = bytes
        for name in renamed where hasNames {
          bytes = Array(String(decoding: bytes, as: UTF8.self).replacing(name.real, with: name.own).utf8)
        }
        return (try? client(.bytes(bytes)).wait()) ?? false
      }
    }
  }

  private func join(_ request: EngineRequest, as kind: String, _ input: AsyncStream<[UInt8]>, _ client: Client)
    async throws
  {
    let duct = try await engine.upgrade(request, to: kind, on: loop)
    _ = client(.head(EngineResponse(status: 101, headers: [HTTPHeader("Upgrade", kind)])))
    Task {
      for await bytes in input { duct.write(bytes) }
      duct.close()
    }
    while let bytes = await duct.read(), try await client(.bytes(bytes)).get() {}
  }
}

extension [HTTPHeader] {
  /// Without those that each hop writes for itself.
  fileprivate var endToEnd: [HTTPHeader] {
    let own = ["host", "connection", "upgrade", "content-length", "transfer-encoding", "expect", "date"]
    return filter { !own.contains($0.name.lowercased()) }
  }
}
