import BuildKit
import Engine
import EngineTypes
import NIOConcurrencyHelpers
import NIOCore
import SimBase

/// Sends one forwarded request to the real engine, and passes its response on.
@RealContainerActor final class RequestRelay {
  /// Receives a part of the response. The result is false once the client has disconnected.
  typealias Client = @Sendable (RealEngineReply) -> EventLoopFuture<Bool>

  let node: Int
  private let forwarded: ForwardedRequest
  private unowned let runtime: RealContainerRuntime
  private let input: AsyncStream<[UInt8]>
  private let client: Client
  private let byteLimit: Int
  private let isCancelled: NIOLockedValueBox<Bool> = NIOLockedValueBox(false)
  /// The names and IDs of the images that the request has made, or that BuildKit is making.
  private var madeImages: [String] = []
  /// The image that the node has been given for each of those. A second report would undo a push.
  private var reportedImages: [String: ImageID] = [:]
  /// The names that the real engine had before a load. Such an image is in a registry, as far as the lab knows.
  private var earlierNames: Set<String> = []

  private var engine: RealEngineClient { runtime.engine }

  init(
    _ forwarded: ForwardedRequest, ofNode node: Int, in runtime: RealContainerRuntime, input: AsyncStream<[UInt8]>,
    client: @escaping Client, limit: Int
  ) {
    self.forwarded = forwarded
    self.node = node
    self.runtime = runtime
    self.input = input
    self.client = client
    byteLimit = limit
  }

  func cancel() { isCancelled.withLockedValue { $0 = true } }

  func run() async {
    do {
      if forwarded.imageIDsByName.isEmpty {
        try await relay()
      } else {
        try await runtime.images.withTemporaryImageTags(forwarded.imageIDsByName) { conflicts in
          try reportTagConflicts(conflicts)
          try await relay()
        }
      }
      try await reportMadeImages()
      _ = client(.end)
    } catch { _ = client(.failure("\(error)")) }
  }

  /// Gives the node the images that the request has made so far.
  func reportMadeImages() async throws {
    for key in madeImages {
      guard let (image, name) = try await runtime.images.madeImage(named: key) else { continue }
      if reportedImages.updateValue(image.id, forKey: key) == image.id { continue }
      runtime.report(node, earlierNames.contains(name) ? .image(image, name: name) : .built(image, name: name))
    }
  }

  /// Reports conflicting image tags, which would make the request use the wrong image. A tag conflicts if it refers to
  /// different images in the lab and on the real engine.
  private func reportTagConflicts(_ conflicts: [String]) throws {
    for name in conflicts {
      let message =
        "\(name) is another image on the real engine, where builds and saves run: use a name that is new there"
      // A save fails. A build only logs, since the names that it uses are not known in advance.
      if forwarded.request.method == "GET" { throw RealEngineError(message) } else { runtime.log(message) }
    }
  }

  private func relay() async throws {
    var request = forwarded.request
    request.headers = request.headers.endToEnd
    switch forwarded.subject {
    case .engine:
      if let kind = forwarded.request.header("Upgrade") { return try await relayUpgraded(request, protocol: kind) }
      if request.target.hasPrefix("/images/load") {
        earlierNames = Set(try await engine.listAllImages().flatMap(RealEngineClient.userVisibleTags))
      }
      try await transfer(request)
    case .exec(let id):
      guard let process = runtime.processes[id], let path = try await process.container.line.perform({ process.path })
      else {
        throw RealEngineError("exec \(id) is not running")
      }
      request.target = path + request.target
      try await transfer(request)
    case .commit(let id):
      let (_, realID, _) = try await findOrCreateContainer(id)
      // A committed image inherits its container's labels, and `down` would remove one that has the lab's.
      let emptied = RealEngineClient.labelNames.map { JSON.Field($0, "") }
      request.target += "&container=" + realID + RealEngineClient.queryThatSets(labels: emptied)
      try await transfer(request)
    case .container(let id): try await relay(request, toContainer: id)
    }
  }

  private func findOrCreateContainer(_ id: ContainerID) async throws -> (RealContainer, String, ResolvedMounts) {
    guard let container = runtime.containers[id] else { throw RealEngineError("No such container: \(id)") }
    let (realID, mounts) = try await container.line.perform { try await container.createIfNeeded() }
    return (container, realID, mounts)
  }

  private func relay(_ relative: EngineRequest, toContainer id: ContainerID) async throws {
    let (container, realID, mounts) = try await findOrCreateContainer(id)
    var absolute = relative
    absolute.target = "/containers/" + realID + relative.target
    let request = absolute
    let rewriter = ContainerResponseRewriter(
      for: container, realID: realID, isStatistics: relative.target.hasPrefix("/stats"))
    guard forwarded.effect == .copiesFiles else { return try await transfer(request, rewriter: rewriter) }
    // The engine has mounted the files once it answers, so a slow reader holds nothing up.
    let copying = try await runtime.withMountsChecked(mounts) { [self] in
      let (answered, signal) = AsyncStream<Void>.makeStream()
      let copying = Task {
        defer { signal.finish() }
        try await transfer(request, rewriter: rewriter) { signal.finish() }
      }
      for await _ in answered {}
      return copying
    }
    try await copying.value
    if request.method == "PUT" { await runtime.refreshFilesWithReaders() }
  }

  private func transfer(
    _ request: EngineRequest, rewriter: ContainerResponseRewriter? = nil, onHead: @escaping @Sendable () -> Void = {}
  ) async throws {
    let names: [String]? = if case .makesImages(let names) = forwarded.effect { names } else { nil }
    madeImages = try await runOnNewThread { [engine, client, isCancelled, byteLimit] in
      var rewriter = rewriter
      var finder = names.map(MadeImageFinder.init(requestedNames:))
      var byteCount = 0
      func pass(_ reply: RealEngineReply) -> Bool {
        (try? client(reply).wait()) == true && !isCancelled.withLockedValue(\.self)
      }
      try engine.connection.transfer(request) { head in
        onHead()
        rewriter?.isError = head.status >= 400
        if head.status >= 400 { finder = nil }
        return pass(.head(EngineResponse(status: head.status, headers: head.headers.endToEnd)))
      } onBody: { bytes in
        byteCount += bytes.count
        finder?.read(bytes)
        return byteCount <= byteLimit && pass(.bytes(rewriter?.rewrite(bytes) ?? bytes))
      }
      if byteCount > byteLimit { throw RealEngineError("a command in the lab gets at most \(byteLimit >> 20) MiB") }
      return finder?.images ?? []
    }
  }

  private func relayUpgraded(_ request: EngineRequest, protocol kind: String) async throws {
    let loop = runtime.loop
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
          madeImages += names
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
