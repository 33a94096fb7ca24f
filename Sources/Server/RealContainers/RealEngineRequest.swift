import BuildKit
import Engine
import EngineAPI
import EngineTypes
import LabStore
import NIOCore
import SimBase

/// A client's request that only the real engine can answer, such as one for files, statistics or a build. It does not
/// change the simulation, so it is not journaled.
public struct RealEngineRequest: Sendable {
  /// How a request is handled in a lab with real containers.
  public enum RoutingDecision {
    /// The request is forwarded to the real Docker engine.
    case pass(RealEngineRequest)
    /// The simulated node answers the request.
    case simulate
    /// The simulated node answers the request. First, the given image gets an extra tag on the real engine, which
    /// protects it from deletion.
    case hold(String)
    /// The request is rejected with this message.
    case refuse(String)
  }

  /// A part of the real engine's response.
  public enum ResponsePart: Sendable {
    case head(EngineResponse)
    case bytes([UInt8])
    case end
    /// The error that prevented or interrupted the response.
    case failure(String)
  }

  fileprivate enum TargetResource {
    case engine
    case container(ContainerID)
    case exec(ExecID)
  }

  fileprivate let subject: TargetResource
  /// The request to forward to the real engine. Its URL is relative to the API path of the target resource, such as a
  /// container.
  fileprivate let request: EngineRequest
  fileprivate let upgrade: String?
  /// The IDs of the real images that the request may use, keyed by their names on the simulated node.
  fileprivate var idsByName: [String: String] = [:]
  /// The names of the images that the request creates. It is nil if the URL's query contains no image names.
  fileprivate var madeNames: [String]?

  /// Whether the request lets the real engine do something that the lab cannot restrict. A build, for example, can
  /// use the machine's network and replace the user's images.
  public var actsOutsideLab: Bool {
    guard case .engine = subject else { return false }
    return request.method != "GET" || upgrade != nil
  }

  /// Decides how to handle a request to a node. Returns nil if the real engine is not involved.
  ///
  /// For a request about images, call `reportNewImagesToNodes` first, so that the node knows the real engine's current
  /// images.
  public static func decideRouting(for request: EngineRequest, at engine: Engine) -> RoutingDecision? {
    guard let choice = engine.config.real else { return nil }
    let parts = request.pathParts
    let tail = String(request.target.drop { $0 != "?" })
    let query = URLQuery(String(tail.dropFirst()))
    let key = parts.dropFirst().dropLast().joined(separator: "/")
    let verb = parts.last ?? ""
    func makeForwardingDecision(
      resource subject: TargetResource, path: String, usedImageNames names: [String] = [],
      createdImageNames made: [String]? = nil
    ) -> RoutingDecision {
      let passed = EngineRequest(
        request.method, "/" + path + tail, headers: request.headers.endToEnd, body: request.body)
      var real = RealEngineRequest(
        subject: subject, request: passed, upgrade: request.header("Upgrade"), madeNames: made)
      for name in names { real.idsByName[name] = realImageID(name) }
      return .pass(real)
    }
    func realImageID(_ name: String) -> String? {
      (try? engine.findImage(name)).flatMap { $0.isReal ? "sha256:\($0.id)" : nil }
    }
    var allNames: [String] { engine.images.flatMap { engine.tagsAndDigests(of: $0.id).tags } }
    func realContainerID(_ key: String) -> ContainerID? {
      (try? engine.container(.typed(key)).id).flatMap { engine.runsOnRealDocker($0) ? $0 : nil }
    }
    let path = parts.joined(separator: "/")
    let makesImage =
      ["build", "grpc", "session", "images/load"].contains(path)
      || path == "images/create" && query["fromImage"].isEmpty
    if makesImage, request.method == "POST", choice == .all {
      return makeForwardingDecision(
        resource: .engine, path: path, usedImageNames: ["build", "grpc"].contains(path) ? allNames : [],
        createdImageNames: path == "build" ? query.allValues(ofParameter: "t") : nil)
    }
    switch (request.method, parts.first, verb) {
    case ("GET", "containers", "stats"), ("GET", "containers", "top"), ("GET", "containers", "changes"),
      ("GET", "containers", "export"), ("POST", "containers", "resize"), ("GET", "containers", "archive"),
      ("HEAD", "containers", "archive"), ("PUT", "containers", "archive"):
      return realContainerID(key).map { makeForwardingDecision(resource: .container($0), path: verb) }
    case ("POST", "exec", "resize"):
      guard let exec = try? engine.findExec(key), engine.runsOnRealDocker(exec.container) else { return nil }
      return makeForwardingDecision(resource: .exec(exec.id), path: verb)
    case ("POST", "commit", _) where realContainerID(query["container"]) != nil:
      return .refuse(
        "a lab cannot commit a real container: use `docker build`, or `docker export` and `docker import`")
    case ("GET", "images", "history"):
      return realImageID(key).map { makeForwardingDecision(resource: .engine, path: "images/\($0)/history") }
        ?? .simulate
    case ("GET", "images", "get"):
      let requested = key.isEmpty ? query.allValues(ofParameter: "names") : [key]
      let familiar = requested.compactMap { try? ImageReference($0).familiar }
      let names = allNames.filter { name in familiar.contains { name == $0 || name.hasPrefix($0 + ":") } }
      return (requested + names).contains { realImageID($0) != nil }
        ? makeForwardingDecision(resource: .engine, path: path, usedImageNames: names) : .simulate
    case ("POST", "images", "tag"): return realImageID(key).map(RoutingDecision.hold) ?? .simulate
    case ("POST", "images", "push"):
      return realImageID(query["tag"].isEmpty ? key : "\(key):\(query["tag"])").map(RoutingDecision.hold) ?? .simulate
    case (_, "images", _), (_, "distribution", _), ("POST", "containers", "create"), ("POST", "services", _):
      return .simulate
    default: return nil
    }
  }

  /// Routes a `docker login` to the real engine. Returns nil for a registry in the lab and for any other request.
  ///
  /// A client stores the password once it is accepted, and only the real engine can ask a real registry. `machines`
  /// gives the names and addresses of the lab's machines.
  public static func decideLoginRouting(for request: EngineRequest, machineNamesAndAddresses machines: () -> [String])
    -> RoutingDecision?
  {
    guard request.method == "POST", request.pathParts == ["auth"] else { return nil }
    let fields = (try? JSON.parse(request.body))?.fields ?? []
    let server = fields.last { $0.key.lowercased() == "serveraddress" }?.value.string ?? ""
    let address = server.replacing("https://", with: "").replacing("http://", with: "")
    let name = String(address.prefix { $0 != "/" && $0 != ":" })
    // A name without a dot is never looked up outside the lab.
    if !name.isEmpty, !name.contains(".") || name.hasPrefix("127.") || machines().contains(name) { return nil }
    let passed = EngineRequest("POST", "/auth", headers: request.headers.endToEnd, body: request.body)
    return .pass(RealEngineRequest(subject: .engine, request: passed, upgrade: nil))
  }
}

extension EngineRequest {
  /// The segments of the request's path, without the API version.
  fileprivate var pathParts: [String] {
    target.prefix { $0 != "?" }.split(separator: "/").drop { $0.hasPrefix("v1.") }.map(String.init)
  }
}

extension RealContainerRuntime {
  /// Sends part of a response to a client. The result is false once the client has disconnected.
  public typealias Client = @Sendable (RealEngineRequest.ResponsePart) -> EventLoopFuture<Bool>

  /// Reports new images to the nodes, then calls the completion handler, even if the real engine is unreachable.
  public nonisolated func reportNewImagesToNodes(
    epoch: VirtualTimeEpoch, then resume: @escaping @Sendable () -> Void
  ) {
    enqueueWork { [self] in
      images.epoch = epoch
      Task {
        try? await images.reportImages(toNodes: nodes.indices.filter { nodes[$0].isUp }, using: report)
        resume()
      }
    }
  }

  /// Adds a tag to an image on the real engine to protect it from deletion, then calls the completion handler.
  public nonisolated func protectImageFromDeletion(_ image: String, then resume: @escaping @Sendable () -> Void) {
    enqueueWork { [self] in
      Task {
        do { try await images.protectImageFromDeletion(image) } catch {
          log("image \(image) could not be held on the real engine: \(error)")
        }
        resume()
      }
    }
  }

  /// Forwards a client's request to the real engine. `input` carries the client's bytes after an upgrade.
  public nonisolated func forwardRequest(
    _ forwardedRequest: RealEngineRequest, ofNode node: Int, input: AsyncStream<[UInt8]>, to client: @escaping Client
  ) {
    enqueueWork { [self] in
      Task {
        do {
          if forwardedRequest.idsByName.isEmpty {
            try await relayRequest(forwardedRequest, ofNode: node, input: input, to: client)
          } else {
            try await images.withTemporaryImageTags(forwardedRequest.idsByName) { conflicts in
              try reportTagConflicts(conflicts, for: forwardedRequest.request)
              try await relayRequest(forwardedRequest, ofNode: node, input: input, to: client)
            }
          }
          if let names = forwardedRequest.madeNames { images.includeInNextImageReport(names, on: node) }
          _ = client(.end)
        } catch { _ = client(.failure("\(error)")) }
      }
    }
  }

  /// Reports conflicting image tags, which would make the request use the wrong image. A tag conflicts if it refers to
  /// different images in the lab and on the real engine.
  private func reportTagConflicts(_ conflicts: [String], for request: EngineRequest) throws {
    for name in conflicts {
      let message =
        "\(name) is another image on the real engine, where builds and saves run: use a name that is new there"
      // A save fails. A build only logs, since the names that it uses are not known in advance.
      if request.method == "GET" { throw RealEngineError(message) } else { log(message) }
    }
  }

  private func relayRequest(
    _ forwardedRequest: RealEngineRequest, ofNode node: Int, input: AsyncStream<[UInt8]>, to client: @escaping Client
  )
    async throws
  {
    var request = forwardedRequest.request
    var renamed: [(real: String, own: String)] = []
    switch forwardedRequest.subject {
    case .engine:
      if let kind = forwardedRequest.upgrade {
        return try await relayUpgradedConnection(request, upgradeProtocol: kind, ofNode: node, input: input, to: client)
      }
    case .container(let id):
      guard let container = containers[id] else { throw RealEngineError("No such container: \(id)") }
      let real = try await container.line.perform { try await container.createIfNeeded() }
      request.target = "/containers/" + real + request.target
      renamed = [(real, id.description), (container.name, container.plan.container.name)]
    case .exec(let id):
      guard let process = processes[id], let path = try await process.container.line.perform({ process.path }) else {
        throw RealEngineError("exec \(id) is not running")
      }
      request.target = path + request.target
    }
    try await runOnNewThread { [self, request, renamed, engine] in
      var hasNames = false
      try engine.connection.transfer(request) { head in
        hasNames = !renamed.isEmpty && (head.status >= 400 || forwardedRequest.request.target.hasPrefix("/stats"))
        return (try? client(.head(EngineResponse(status: head.status, headers: head.headers.endToEnd))).wait()) ?? false
      } onBody: { bytes in
        if request.target.hasPrefix("/images/load") {
          let lines = JSON.parseStream(bytes).compactMap { $0["stream"].string }
          let names = lines.compactMap { $0.split(whereSeparator: \.isWhitespace).last.map(String.init) }
          if !names.isEmpty { self.enqueueWork { self.images.includeInNextImageReport(names, on: node) } }
        }
        var bytes = bytes
        for name in renamed where hasNames {
          bytes = Array(String(decoding: bytes, as: UTF8.self).replacing(name.real, with: name.own).utf8)
        }
        return (try? client(.bytes(bytes)).wait()) ?? false
      }
    }
  }

  private func relayUpgradedConnection(
    _ request: EngineRequest, upgradeProtocol kind: String, ofNode node: Int, input: AsyncStream<[UInt8]>,
    to client: @escaping Client
  )
    async throws
  {
    let connection = try await engine.openUpgradedConnection(request, upgradeProtocol: kind, on: loop)
    _ = client(.head(EngineResponse(status: 101, headers: [HTTPHeader("Upgrade", kind)])))
    Task {
      let filter =
        request.target.hasPrefix("/grpc")
        ? NIOLoopBoundBox.makeEmptyBox(valueType: BuildKitCallFilter.self, eventLoop: loop) : nil
      defer { if let filter { loop.execute { filter.value = nil } } }
      reading: for await bytes in input {
        let verdict = try? await loop.submit { () -> BuildKitCallFilter.FilterDecision in
          guard let filter else { return .pass(building: []) }
          if filter.value == nil { filter.value = BuildKitCallFilter() }
          return filter.value?.inspectClientBytes(bytes) ?? .refuse([])
        }.get()
        switch verdict ?? .refuse([]) {
        case .pass(let names):
          if !names.isEmpty { images.includeInNextImageReport(names, on: node) }
          connection.write(bytes)
        case .refuse(let answer):
          _ = client(.bytes(answer))
          break reading
        }
      }
      connection.close()
    }
    while let bytes = await connection.read(), try await client(.bytes(bytes)).get() {}
  }
}

extension [HTTPHeader] {
  /// The headers without the hop-by-hop ones, which each connection sets for itself.
  fileprivate var endToEnd: [HTTPHeader] {
    let own = ["host", "connection", "upgrade", "content-length", "transfer-encoding", "expect", "date"]
    return filter { !own.contains($0.name.lowercased()) }
  }
}
