import EngineAPI
import EngineTypes
import Shell
import SimBase
import SwarmNode
import World

@testable import LabStore

/// A minimal world for testing the server's endpoints: it echoes, streams, waits and counts.
struct EchoWorld: Sendable {
  private struct Event: Sendable {
    var at: Instant
    var output: EngineResponsePart
  }

  private(set) var now = Instant.zero
  private var queue: [Event] = []
  private var outputs: [EngineResponsePart] = []
  private var hasher = TraceHasher()
  private var joined = 0
  /// The invariant violations that the world reports.
  private(set) var refusedMoves: [String] = []
  private(set) var dead: Set<Int> = []
  /// The published ports, each of which echoes. `mark` counts their changes.
  var published: [NodePortEndpoint] = [] { didSet { mark += 1 } }
  private(set) var mark: UInt64 = 0
  /// Whether the network is disconnected, so that no data from clients arrives.
  var isCut = false
  /// The state changes since they were last collected.
  var news: [[UInt8]] = []
  private var streaming: SortedMap<RequestID, Instant> = [:]

  init() {}

  var traceHash: UInt64 { hasher.digest }
  var nextEventAt: Instant? { queue.map(\.at).min() }

  mutating func accept(_ input: JournalInput) {
    hasher.mix(UInt64(bitPattern: now.nanoseconds))
    switch input {
    case .request(let id, let node, _) where dead.contains(node): outputs.append(.closed(id))
    case .request(let id, let node, let request): handle(id, node, request)
    case .bytes(let id, let bytes): post(.bytes(id, DatePlaceholderBuffer(bytes)))
    case .closeWriting(let id): post(.end(id))
    case .hangUp(let id):
      streaming[id] = nil
      queue.removeAll { $0.output.request == id }
    case .fault(let words) where words[0] == "misdo":
      refusedMoves.append("node1: scheduler, task a: it gives no addresses")
    case .fault(let words):
      if let node = Int(words[1].dropFirst(4)) {
        if words[0] == "kill" { dead.insert(node - 1) } else { dead.remove(node - 1) }
      }
      hasher.mix(Array(words.joined(separator: " ").utf8))
    case .connect(let id, let port): if !published.contains(port) { outputs.append(.closed(id)) }
    case .run(let id, _, let words): outputs.append(.exited(id, Int32(words.count)))
    case .real, .files: break
    }
  }

  mutating func run(until: Instant, atMost events: Int) -> Int {
    var handled = 0
    while handled < events, let index = nextIndex(until) {
      let event = queue.remove(at: index)
      now = max(now, event.at)
      hasher.mix(UInt64(bitPattern: now.nanoseconds))
      outputs.append(event.output)
      if streaming[event.output.request] != nil { tick(event.output.request) }
      handled += 1
    }
    if handled < events { now = max(now, until) }
    return handled
  }

  mutating func drainOutputs() -> [EngineResponsePart] {
    defer { outputs = [] }
    return outputs
  }

  private func nextIndex(_ until: Instant) -> Int? {
    var found: Int?
    for index in queue.indices where queue[index].at <= until {
      if let best = found, queue[best].at <= queue[index].at { continue }
      found = index
    }
    return found
  }

  private mutating func post(_ output: EngineResponsePart, after delay: Duration = .zero) {
    queue.append(Event(at: now + delay, output: output))
  }

  private mutating func tick(_ id: RequestID) {
    var line = DatePlaceholderBuffer("tick ")
    line.append(now + .seconds(1), as: .unixNanoseconds)
    line.append(0x0A)
    post(.bytes(id, line), after: .seconds(1))
  }

  private mutating func handle(_ id: RequestID, _ node: Int, _ request: EngineRequest) {
    let path = request.target.split(separator: "?", omittingEmptySubsequences: false)
    let route = path[0].hasPrefix("/v1.") ? "/" + path[0].dropFirst(1).drop { $0 != "/" }.dropFirst() : String(path[0])
    let query = path.count > 1 ? String(path[1]) : ""
    let number = query.split(separator: "=").last.flatMap { Int64($0) } ?? 0
    switch (request.method, route) {
    case (_, "/_ping"):
      let headers = [HTTPHeader("Api-Version", "1.51"), HTTPHeader("Ostype", "linux")]
      answer(id, 200, DatePlaceholderBuffer(request.method == "HEAD" ? "" : "OK"), headers)
    case ("GET", "/version"): answer(id, 200, DatePlaceholderBuffer("{\"ApiVersion\":\"1.51\",\"Version\":\"echo\"}\n"))
    case ("GET", "/query"): answer(id, 200, DatePlaceholderBuffer(query))
    case ("GET", "/date"):
      var body = DatePlaceholderBuffer()
      body.append(now, as: .unixNanoseconds)
      answer(id, 200, body)
    case ("GET", "/slow"):
      post(.answer(id, EngineResponse(status: 200), DatePlaceholderBuffer("late")), after: .milliseconds(number))
    case ("GET", "/big"): answer(id, 200, DatePlaceholderBuffer([UInt8](repeating: 0x62, count: Int(number))))
    case ("GET", "/events"):
      post(.head(id, EngineResponse(status: 200, headers: [HTTPHeader("Content-Type", "application/json")])))
      streaming[id] = now
    case ("GET", "/flood"):
      post(.head(id, EngineResponse(status: 200)))
      let piece = DatePlaceholderBuffer([UInt8](repeating: 0x66, count: 65_536))
      for count in 0..<number { post(.bytes(id, piece), after: .milliseconds(count)) }
      post(.end(id), after: .milliseconds(number))
    case ("POST", "/exec/echo/start"), ("POST", "/containers/echo/attach"):
      let type = HTTPHeader("Content-Type", "application/vnd.docker.raw-stream")
      post(.head(id, EngineResponse(status: 101, headers: [type])))
    case ("POST", "/exec/bye/start"):
      post(.head(id, EngineResponse(status: 101)))
      post(.bytes(id, DatePlaceholderBuffer("bye")))
      post(.end(id))
    case ("POST", "/publish"), ("POST", "/publish-udp"):
      published.append(
        NodePortEndpoint(node: node, number: UInt16(truncatingIfNeeded: number), isUDP: route == "/publish-udp"))
      answer(id, 200, DatePlaceholderBuffer("published"))
    case ("POST", "/unpublish"):
      published.removeAll { $0.node == node && $0.number == number }
      answer(id, 200, DatePlaceholderBuffer("unpublished"))
    case ("POST", "/cut"):
      isCut = number != 0
      answer(id, 200, DatePlaceholderBuffer("cut"))
    case ("POST", "/keep"):
      news.append([UInt8](repeating: UInt8(truncatingIfNeeded: id.number), count: Int(number)))
      answer(id, 200, DatePlaceholderBuffer("kept"))
    case ("POST", "/echo"): answer(id, 200, DatePlaceholderBuffer(request.body))
    case ("POST", "/swarm/init"), ("POST", "/swarm/join"):
      joined += 1
      post(.answer(id, EngineResponse(status: 200), DatePlaceholderBuffer("\"x\"\n")), after: .milliseconds(3))
    case ("GET", "/swarm"): answer(id, 200, DatePlaceholderBuffer(#"{"JoinTokens":{"Worker":"w","Manager":"m"}}"#))
    case ("GET", "/nodes"):
      let node = #"{"Status":{"State":"ready"},"ManagerStatus":{"Reachability":"reachable"}}"#
      let worker = #"{"Status":{"State":"ready"}}"#
      let all = [node] + Array(repeating: worker, count: max(0, joined - 1))
      answer(id, 200, DatePlaceholderBuffer("[\(all.joined(separator: ","))]"))
    default: answer(id, 404, DatePlaceholderBuffer("{\"message\":\"page not found\"}\n"))
    }
  }

  private mutating func answer(
    _ id: RequestID, _ status: Int, _ body: DatePlaceholderBuffer,
    _ headers: [HTTPHeader] = [HTTPHeader("Content-Type", "application/json")]
  ) {
    outputs.append(.answer(id, EngineResponse(status: status, headers: headers), body))
  }
}

/// Serves an `EchoWorld` in place of the simulation, which has no nodes and never runs.
final class ServedEchoWorld: LabServerSimulation {
  private var echo = EchoWorld()

  init() { super.init(LabConfiguration(name: "echo", seed: 0, nodes: [], managers: 0)) }

  override func now() -> Instant { echo.now }
  override func nextEventTime() -> Instant? { echo.nextEventAt }
  override func accept(_ input: JournalInput) { echo.accept(input) }
  override func run(until limit: Instant, atMost count: Int) -> Int { echo.run(until: limit, atMost: count) }
  override func drainOutputs() -> [EngineResponsePart] { echo.drainOutputs() }
  override func shutDown() {}
  override func eventTraceHash() -> UInt64 { echo.traceHash }
  override func replayHash() -> UInt64 { echo.traceHash }
  override func invariantViolations() -> [String] { echo.refusedMoves }

  override func machines() -> [SimulatedLabMachine] { [] }
  override func isEngineRunning(onNode node: Int) -> Bool { !echo.dead.contains(node) }
  override func isPoweredOn(node: Int) -> Bool { false }
  override func files(ofNode node: Int) -> FileTree { FileTree() }

  override func validateFault(arguments: [String]) -> FaultValidationResult {
    arguments.isEmpty ? .invalidArguments("which fault?") : .possible(.effective)
  }
  override func activeFaultRows() -> [[String]] { [["ID"]] }

  override func publishedPortsRevision() -> UInt64 { echo.mark + UInt64(echo.dead.count) << 32 }
  override func makeNodePortLister() -> (_ node: Int) -> [NodePortEndpoint] {
    { [self] node in echo.dead.contains(node) ? [] : echo.published.filter { $0.node == node } }
  }
  override func serviceOrContainerName(serving port: NodePortEndpoint) -> String? { "echo" }
  override func hasDataInFlight(from id: RequestID) -> Bool { echo.isCut }

  override func encodeStateChanges() -> [[UInt8]] {
    defer { echo.news = [] }
    return encodeFullState()
  }
  override func encodeFullState() -> [[UInt8]] { [Array("\(echo.now)".utf8)] + echo.news }
}
