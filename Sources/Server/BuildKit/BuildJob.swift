import Builder
import EngineTypes
import SimBase
import SwiftProtobuf

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// One build, from a client's first call to the image.
///
/// `ControlService.Solve` says where the image is to go, and lasts as long as the build. buildx then asks the *gateway* to solve the
/// Dockerfile, and returns what comes of that; other clients name the Dockerfile in the first call.
///
/// Source: moby/buildkit `control/control.go`, `client/build.go`.
final class BuildJob {
  let progress: BuildProgress
  private let server: BuildKitServer
  private var control: (request: PBSolveRequest, call: GRPCCall)?
  private var gateway: (request: PBGatewayRequest, call: GRPCCall)?
  /// How it has ended, once it has.
  private var outcome: Result<Void, GRPCError>?
  /// The ID of the result, and what the client is told of it.
  private var image: String?
  private var response: PBSolveResponse = PBSolveResponse()
  private var fetcher: ContextFetcher?
  private var hangUp: () -> Void = {}

  init(_ name: String, _ server: BuildKitServer) {
    self.server = server
    progress = BuildProgress(of: name, server.engine)
  }

  /// `ControlService.Solve`.
  func begin(_ request: PBSolveRequest, _ call: GRPCCall) {
    control = (request, call)
    if outcome != nil { return answer() }
    call.ended = { [self] in end($0) }
    if request.hasDefinition || !request.frontend.isEmpty { return start(request.frontend, request.options) }
    if let gateway { solve(gateway.request, gateway.call) }
  }

  /// `LLBBridge.Solve`.
  func solve(_ request: PBGatewayRequest, _ call: GRPCCall) {
    if outcome != nil { return call.finish(.canceled) }
    if fetcher != nil { return call.finish(GRPCError("a lab solves one Dockerfile at a time for a build")) }
    gateway = (request, call)
    start(request.frontend, request.options)
  }

  /// It is over, or its client has gone.
  func end(_ fault: GRPCError?) {
    if outcome != nil { return }
    outcome = fault.map { .failure($0) } ?? .success(())
    stop()
    progress.tell(.failed(SolveFault(GRPCError.canceled.message)))
    progress.end()
    gateway?.call.finish(.canceled)
    answer()
  }

  private func answer() {
    if case .failure(let fault)? = outcome { control?.call.finish(fault) } else { control?.call.finish(with: response) }
  }

  private func stop() {
    fetcher?.session.cancel()
    hangUp()
    (fetcher, hangUp) = (nil, {})
  }

  // MARK: Building

  private func start(_ frontend: String, _ options: [String: String]) {
    guard let control else { return }
    do throws(GRPCError) { gather(try BuildRequest(control.request, frontend: frontend, options), all: false) } catch {
      conclude(.failure(error))
    }
  }

  private func gather(_ wish: BuildRequest, all: Bool) {
    server.session(wish.session) { [self] link in
      if outcome != nil { return }
      guard let link else { return conclude(.failure(GRPCError("no active session for \(wish.session)"))) }
      let fail = { [self] in hear(.failed($0), wish) }
      let fetcher = ContextFetcher(
        wish, Session(link, limitBytes: server.limitBytes, fail: fail), progress, wantsAll: all)
      self.fetcher = fetcher
      fetcher.begin { [self] in send($0, wish) }
    }
  }

  private func send(_ order: BuildOrder, _ wish: BuildRequest) {
    hangUp = server.engine.ask(EngineRequest("POST", BuildOrder.route, body: order.bytes)) { [self] lines in
      for news in JSON.parseStream(lines).compactMap(BuildNews.init) { hear(news, wish) }
    } end: { [self] refusal in
      // The engine ends its answer once the image is on the disk, and no sooner may the client hear of it.
      guard refusal == nil, let image else {
        return hear(.failed(SolveFault(refusal ?? "the build was cut short")), wish)
      }
      conclude(.success(image))
    }
  }

  private func hear(_ news: BuildNews, _ wish: BuildRequest) {
    progress.tell(news)
    switch news {
    case .built(let id):
      image = id
      guard let names = wish.order.names?.compactMap({ try? ImageReference($0).canonical }) else { return }
      for key in ["containerimage.digest", "containerimage.config.digest"] { response.exported[key] = id }
      if !names.isEmpty { response.exported["image.name"] = names.joined(separator: ",") }
    case .failed(let fault): conclude(.failure(GRPCError(fault, in: wish.filename, fetcher?.order.dockerfile ?? "")))
    case .needsWholeContext:
      stop()
      gather(wish, all: true)
    case .step, .output, .progress, .done: break
    }
  }

  /// Tells whoever has asked for the Dockerfile to be solved.
  private func conclude(_ result: Result<String, GRPCError>) {
    stop()
    let call = gateway?.call
    gateway = nil
    switch result {
    case .success(let id): if let call { call.finish(with: BuildRequest.result(id)) } else { end(nil) }
    case .failure(let fault): if let call { call.finish(fault) } else { end(fault) }
    }
  }
}

extension GRPCError {
  /// A fault with its place in a Dockerfile, which clients print with `>>>` before the lines.
  ///
  /// Source: moby/buildkit `solver/errdefs/source.go`.
  fileprivate init(_ fault: SolveFault, in filename: String, _ text: String) {
    self.init(fault.sentence)
    if fault.lines.isEmpty { return }
    let ranges = fault.lines.map { number -> JSON in
      let place: JSON = ["line": .int(Int64(number))]
      return ["start": place, "end": place]
    }
    let source: JSON = [
      "info": ["filename": .string(filename), "data": .string(Base64.text(Array(text.utf8)))], "ranges": .array(ranges),
    ]
    let detail = PBStatus.Detail.with {
      ($0.type, $0.json) = ("github.com/moby/buildkit/errdefs.Source+json", source.text)
    }
    status.details = [Data(detail.bytes)]
  }
}
