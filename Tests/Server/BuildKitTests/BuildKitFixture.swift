import EngineTypes
import Foundation
import SimBase
import SimKernel
import Simulation
import SwiftProtobuf
import World

@testable import BuildKit

/// An engine in process, its BuildKit, and a client that makes the calls that buildx makes.
final class BuildKitFixture: BuildEngine {
  var lab = Simulation(
    WorldConfiguration(seed: 5, nodes: [WorldConfiguration.NodeConfiguration(name: "node1", ip: "10.0.0.11")]))
  /// The files in the client's single context directory, and its secrets.
  var files = SortedMap<String, String>()
  var secrets = SortedMap<String, String>()
  /// The headers of each request for a context directory.
  private(set) var askedFor: [[HTTPHeader]] = []
  private(set) var requests: [EngineRequest] = []
  private(set) var timers: [() -> Void] = []

  private lazy var server = BuildKitServer(self, limitBytes: 2 << 20)
  private(set) lazy var control = connect("/grpc", serve: nil)
  private var due: [() -> Void] = []
  private var builds = 0

  /// The results of a build, as the client received them.
  final class Build {
    var steps: [String] = []
    var parts: [String] = []
    var output = ""
    var image: String?
    var fault: GRPCError?
  }

  init() { _ = connect("/session", serve: serve) }

  /// Builds, for at most a minute of the lab's time.
  @discardableResult
  func build(
    _ dockerfile: String?, _ options: [String: String] = [:], to exporter: String? = "moby", session: String = "s"
  ) -> Build {
    files["Dockerfile"] = dockerfile
    builds += 1
    let (build, name) = (Build(), "build\(builds)")
    let status = control.startCall(method: "/moby.buildkit.v1.Control/Status")
    status.onMessage(PBStatusResponse.self) { news in
      let step = news.vertex
      if step.hasCompleted, !step.name.hasPrefix("[internal]") {
        build.steps.append((step.cached ? "CACHED " : step.error.isEmpty ? "" : "ERROR ") + step.name)
      }
      if news.hasPart { build.parts.append(news.part.id) }
      build.output += String(decoding: news.log.data, as: UTF8.self)
    }
    status.finish(with: PBStatusRequest.with { $0.ref = name })

    let metadata = [HTTPHeader("buildkit-controlapi-buildid", name)]
    let gateway = control.startCall(method: "/moby.buildkit.v1.frontend.LLBBridge/Solve", metadata: metadata)
    gateway.onMessage(PBGatewayResponse.self) { build.image = $0.result.metadata["containerimage.config"] }
    gateway.ended = { [self] fault in
      control.startCall(method: "/moby.buildkit.v1.frontend.LLBBridge/Return", metadata: metadata)
        .finish(with: PBReturnRequest.with { if let fault { $0.error = fault.status } })
    }
    gateway.finish(with: PBGatewayRequest.with { ($0.frontend, $0.options) = ("dockerfile.v0", options) })

    let solve = control.startCall(method: "/moby.buildkit.v1.Control/Solve")
    solve.ended = { build.fault = $0 }
    var request = PBSolveRequest.with { ($0.ref, $0.session) = (name, session) }
    if let exporter { request.exporters = [.with { ($0.type, $0.options) = (exporter, ["name": "made"]) }] }
    solve.finish(with: request)
    settle()
    return build
  }

  func get(_ target: String) throws -> JSON {
    try JSON.parse(lab.send(EngineRequest("GET", target), to: HostID(0)).body)
  }

  /// Delivers all pending messages.
  func settle() { while !due.isEmpty { due.removeFirst()() } }

  private func connect(_ path: String, serve: ((GRPCCall) -> Void)?) -> GRPCConnection {
    var theirs: GRPCConnection?
    let ours = GRPCConnection(
      write: { bytes in self.due.append { theirs?.receive(bytes) } }, hangUp: { theirs?.close() }, serve: serve)
    let request = EngineRequest("POST", path, headers: [HTTPHeader("X-Docker-Expose-Session-Uuid", "s")])
    theirs = server.openGRPCConnection(request, write: { bytes in self.due.append { ours.receive(bytes) } }, hangUp: {})
    return ours
  }

  private func serve(_ call: GRPCCall) {
    if call.method.hasSuffix("GetSecret") {
      call.onMessage(PBSecretRequest.self) { [self] request in
        guard let secret = secrets[request.id] else { return call.finishWithStatus(GRPCError("not found")) }
        call.finish(with: PBChunk.with { $0.data = Data(secret.utf8) })
      }
      return
    }
    askedFor.append(call.headers)
    let wanted = call.headers.filter { $0.name == "followpaths" }.map(\.value)
    let listed = files.filter { wanted.isEmpty || wanted.contains($0.key) }
    for (path, text) in listed {
      call.send(
        PBPacket.with { ($0.stat.path, $0.stat.mode, $0.stat.size) = (Data(path.utf8), 0o644, Int64(text.utf8.count)) })
    }
    call.send(PBPacket())
    call.onMessage(PBPacket.self) { packet in
      guard packet.kind == .request else { return call.finish(with: packet) }
      for piece in [listed[Int(packet.id)].value, ""] {
        call.send(PBPacket.with { ($0.kind, $0.id, $0.data) = (.data, packet.id, Data(piece.utf8)) })
      }
    }
  }

  // MARK: The engine

  var date: Timestamp { VirtualTimeEpoch.fixed.date(at: lab.now) }

  func schedule(after duration: Duration, _ body: @escaping () -> Void) { timers.append(body) }

  func sendRequest(
    _ request: EngineRequest, onChunk hear: @escaping ([UInt8]) -> Void, onEnd end: @escaping (String?) -> Void
  ) -> ()
    -> Void
  {
    requests.append(request)
    let (id, limit) = (lab.startStreamingRequest(request, at: HostID(0)), lab.now + .seconds(60))
    var isWanted = true
    due.append { [self] in
      while isWanted, let bytes = lab.readResponseBody(id, deadline: limit) { hear(bytes) }
      if isWanted, lab.hasResponseEnded(id) { end(nil) }
    }
    return { [self] in
      isWanted = false
      lab.closeRequest(id)
    }
  }
}
