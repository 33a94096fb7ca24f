import EngineTypes
import SimBase
import SimKernel
import Simulation
import World

@testable import BuildKit

/// An engine in process, its BuildKit, and a client that makes the calls that buildx makes.
final class Workshop: BuildEngine {
  var lab = Simulation(WorldPlan(seed: 5, nodes: [WorldPlan.NodePlan(name: "node1", ip: "10.0.0.11")]))
  /// The client's one folder, and its secrets.
  var files = Table<String, String>()
  var secrets = Table<String, String>()
  /// What each folder was asked for with.
  private(set) var askedFor: [[HTTPHeader]] = []
  private(set) var requests: [EngineRequest] = []
  private(set) var timers: [() -> Void] = []

  private lazy var server = BuildKitServer(self, limitBytes: 2 << 20)
  private(set) lazy var control = connect("/grpc", serve: nil)
  private var due: [() -> Void] = []
  private var builds = 0

  /// What a client has heard of a build.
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
    _ dockerfile: String?, _ options: Table<String, String> = [:], to exporter: String? = "moby", session: String = "s"
  ) -> Build {
    files["Dockerfile"] = dockerfile
    builds += 1
    let (build, name) = (Build(), "build\(builds)")
    let status = control.call("/moby.buildkit.v1.Control/Status")
    status.heard = { news in
      for step in news.messages(1) where step.has(6) && !step.text(3).hasPrefix("[internal]") {
        build.steps.append((step.number(4) == 1 ? "CACHED " : step.text(7).isEmpty ? "" : "ERROR ") + step.text(3))
      }
      build.parts += news.messages(2).map { $0.text(1) }
      build.output += news.message(3).text(4)
    }
    status.finish(with: [1: .text(name)])

    let metadata = [HTTPHeader("buildkit-controlapi-buildid", name)]
    let gateway = control.call("/moby.buildkit.v1.frontend.LLBBridge/Solve", metadata)
    gateway.heard = { build.image = $0.message(3).map(10)["containerimage.config"] }
    gateway.ended = { [self] fault in
      control.call("/moby.buildkit.v1.frontend.LLBBridge/Return", metadata)
        .finish(with: [2: fault.map { .message([1: .number(2), 2: .text($0.message)]) }])
    }
    var wish: Proto = [2: .text("dockerfile.v0")]
    for (key, value) in options { wish.add(3, .entry(key, value)) }
    gateway.finish(with: wish)

    let solve = control.call("/moby.buildkit.v1.Control/Solve")
    solve.ended = { build.fault = $0 }
    solve.finish(with: [
      1: .text(name), 5: .text(session), 13: exporter.map { .message([1: .text($0), 2: .entry("name", "made")]) },
    ])
    settle()
    return build
  }

  func get(_ target: String) throws -> JSON {
    try JSON.parse(lab.send(EngineRequest("GET", target), to: HostID(0)).body)
  }

  /// Lets all that is on its way arrive.
  func settle() { while !due.isEmpty { due.removeFirst()() } }

  private func connect(_ path: String, serve: ((GRPCCall) -> Void)?) -> GRPCConnection {
    var theirs: GRPCConnection?
    let ours = GRPCConnection(
      write: { bytes in self.due.append { theirs?.receive(bytes) } }, hangUp: { theirs?.close() }, serve: serve)
    let request = EngineRequest("POST", path, headers: [HTTPHeader("X-Docker-Expose-Session-Uuid", "s")])
    theirs = server.open(request, write: { bytes in self.due.append { ours.receive(bytes) } }, hangUp: {})
    return ours
  }

  private func serve(_ call: GRPCCall) {
    if call.method.hasSuffix("GetSecret") {
      call.heard = { [self] request in
        guard let secret = secrets[request.text(1)] else { return call.finish(GRPCError("not found")) }
        call.finish(with: [1: .text(secret)])
      }
      return
    }
    askedFor.append(call.headers)
    let wanted = call.headers.filter { $0.name == "followpaths" }.map(\.value)
    let listed = files.filter { wanted.isEmpty || wanted.contains($0.key) }
    for (path, text) in listed {
      call.send([2: .message([1: .text(path), 2: .number(0o644), 5: .number(text.utf8.count)])])
    }
    call.send([:])
    call.heard = { packet in
      guard packet.number(1) == 1 else { return call.finish(with: packet) }
      for piece in [listed[packet.number(3)].value, ""] {
        call.send([1: .number(2), 3: .number(packet.number(3)), 4: .text(piece)])
      }
    }
  }

  // MARK: The engine

  var date: Timestamp { Epoch.fixed.date(lab.now) }

  func after(_ span: Duration, _ body: @escaping () -> Void) { timers.append(body) }

  func ask(_ request: EngineRequest, hear: @escaping ([UInt8]) -> Void, end: @escaping (String?) -> Void) -> () -> Void
  {
    requests.append(request)
    let (id, limit) = (lab.open(request, at: HostID(0)), lab.now + .seconds(60))
    var isWanted = true
    due.append { [self] in
      while isWanted, let bytes = lab.read(id, by: limit) { hear(bytes) }
      if isWanted, lab.hasEnded(id) { end(nil) }
    }
    return { [self] in
      isWanted = false
      lab.close(id)
    }
  }
}
