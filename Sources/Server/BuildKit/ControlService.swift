import EngineTypes
import SimBase

/// The methods that a client may call on one connection to `/grpc`.
///
/// Source: moby/buildkit `api/services/control/control.proto`, `api/types/worker.proto`,
/// `frontend/gateway/pb/gateway.proto`.
final class ControlService {
  private let server: BuildKitServer
  /// Builds by the names that the client has given them. The calls about one come in any order.
  private var jobs: [String: BuildJob] = [:]

  init(_ server: BuildKitServer) { self.server = server }

  func serve(_ call: GRPCCall) {
    let method = call.method.split(separator: ".").last ?? ""
    if method == "Control/Session" { return tunnel(call) }
    call.heard = { [self] in answer(method, $0, call) }
  }

  private func answer(_ method: Substring, _ request: Proto, _ call: GRPCCall) {
    let build = call.headers.value(of: "buildkit-controlapi-buildid") ?? ""
    switch method {
    case "Control/Info": call.finish(with: [1: ControlService.version])
    case "Control/ListWorkers": call.finish(with: [1: ControlService.worker])
    case "Control/Solve": job(request.text(1)).begin(request, call)
    case "Control/Status": job(request.text(1)).progress.watch(call)
    case "Control/DiskUsage": CacheCall(engine: server.engine, call: call).list()
    case "Control/Prune": CacheCall(engine: server.engine, call: call).prune(request)
    case "LLBBridge/Ping": call.finish(with: ControlService.abilities)
    case "LLBBridge/Solve": job(build).solve(request, call)
    case "LLBBridge/Return":
      call.finish(with: [:])
      job(build).end(request.has(2) ? GRPCError(status: request.message(2)) : nil)
    // A result is whole before a client hears of it, and a client's traces have no reader.
    case "LLBBridge/Evaluate", "TraceService/Export": call.finish(with: [:])
    case "Control/ListenBuildHistory", "Control/UpdateBuildHistory":
      call.finish(
        GRPCError("a lab keeps no records of builds: `docker history` tells how an image was made", .unimplemented))
    default:
      call.finish(
        GRPCError("a lab's BuildKit has no \(method): it builds Dockerfiles, by `docker build`", .unimplemented))
    }
  }

  private func job(_ name: String) -> BuildJob {
    let job = jobs[name] ?? BuildJob(name, server)
    jobs[name] = job
    return job
  }

  /// A session whose connection is the messages of a call.
  private func tunnel(_ call: GRPCCall) {
    let link = server.openSession(call.headers, write: { call.send([1: .bytes($0)]) }, hangUp: { call.finish() })
    call.heard = { link.receive($0.bytes(1)) }
    call.heardAll = link.close
    call.ended = { _ in link.close() }
  }

  /// The BuildKit in Docker 28.5.2.
  private static let version = Proto.Content.message([1: .text("github.com/moby/buildkit"), 2: .text("v0.25.2")])

  private static let worker = Proto.Content.message([
    1: .text("moby"), 2: .entry("org.mobyproject.buildkit.worker.moby.host-gateway-ip", "172.17.0.1"),
    3: .message([1: .text("amd64"), 2: .text("linux")]), 5: version,
  ])

  private static var abilities: Proto {
    func ability(_ name: String) -> Proto.Content { .message([1: .text(name), 2: .flag(true)]) }
    var answer: Proto = [2: ability("exporter.multiple"), 3: worker]
    for name in [
      "solve.base", "return", "returnmap", "importcaches", "proto.refarray", "reference.output", "frontend.inputs",
      "frontend.caps", "gateway.solve.evaluate", "gateway.evaluate",
    ] {
      answer.add(1, ability(name))
    }
    return answer
  }
}
