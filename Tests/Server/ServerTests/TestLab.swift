import Deadlines
import EngineTypes
import NIOCore
import NIOPosix
import SimBase
import Synchronization
import Testing

@testable import EngineTransport
@testable import LabServer
@testable import LabStore
@testable import OSSupport
@testable import PortProxy

/// A lab with real sockets, a temporary folder and an `EchoWorld`. It is removed when it goes out of scope.
final class TestLab {
  let folder: LabFolder
  private(set) var plan: LabConfiguration
  let clock: HandClock
  private let loop: any EventLoop
  private let group: MultiThreadedEventLoopGroup
  private let server: NIOLoopBound<LabServer>
  private let watchdog: Watchdog

  private static let counter = Mutex(0)

  /// Starts a lab's server. With a stopped clock, virtual time passes only by `clock.pass` and by jumps.
  /// `isReal` serves a simulated swarm instead of an `EchoWorld`.
  init(
    nodes: Int = 1, managers: Int = 0, speed: Double = 1, realClock: Bool = false, journaled: Bool = true,
    isReal: Bool = false, file: StaticString = #fileID, line: UInt = #line
  ) throws {
    watchdog = Watchdog(file: file, line: line)
    let number = TestLab.counter.withLock {
      $0 += 1
      return $0
    }
    let root = "/tmp/slt\(CurrentProcess.pid)-\(number)"
    folder = LabFolderLocator(state: root + "/s", runtime: root + "/r").labFolder(named: "lab")
    plan = LabConfiguration(
      name: "lab", seed: 7,
      nodes: (1...nodes).map { LabConfiguration.Node(name: "node\($0)", address: "10.99.0.\(10 + $0)") },
      managers: managers, speed: speed, block: 150 + (Int(CurrentProcess.pid) * 7 + number) % 100)
    try folder.create(plan)
    clock = HandClock()
    group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let loop = group.next()
    self.loop = loop
    let wall = realClock ? SystemTimeSource.system : clock.wall
    let (plan, folder) = (plan, folder)
    server = try loop.submit {
      let journal = try Journal(
        creating: folder.journalPath, bodies: BlobStore(folder.bodiesPath),
        header: JournalHeader(build: "test", seed: 7))
      let world = isReal ? LabServerSimulation(plan) : ServedEchoWorld()
      var endpoint = PersistedLabServerState()
      endpoint.speed = plan.speed
      let store = LabStore(
        world: world, journal: journal, state: StateFile(folder.disksPath, bodies: BlobStore(folder.blobsPath)),
        serverState: endpoint
      )
      let server = LabServer(plan: plan, world: world, loop: loop, clock: wall, store: journaled ? store : nil)
      return NIOLoopBound(server, eventLoop: loop)
    }.wait()
    let listeners = ListeningSocketBinder(loop: loop, server: server)
    let bound = try bind(listeners)
    try onLoop {
      $0.endpoints = NodeListeningSockets(bound, listeners)
      $0.ports = PublishedPortForwarder($0, beside: bound.endpoints.map(\.tcp), folder: folder.path)
      $0.ports?.openHTTPProxy()
      try $0.formSwarm(plan)
      $0.startClock()
    }
  }

  /// Binds the lab's sockets, and retries with other addresses if another test or process has taken them.
  private func bind(_ listeners: ListeningSocketBinder) throws -> ListeningSocketBinder.BoundSockets {
    for _ in 0..<50 {
      do {
        return try listeners.bindAllSockets(in: folder, configuration: plan)
      } catch LabError.addressInUse {
        plan.block = Int.random(in: 130...254)
      }
    }
    throw LabError.addressInUse("127.\(plan.block).0.1:2375")
  }

  deinit {
    group.shutdownGracefully { _ in }
    try? Files.remove(String(folder.folders.state.dropLast(2)))
  }

  /// Runs a closure on the server's event loop.
  @discardableResult
  func onLoop<T: Sendable>(_ body: @Sendable @escaping (LabServer) throws -> T) throws -> T {
    let server = server
    return try loop.submit { try body(server.value) }.wait()
  }

  /// Advances wall time between two turns of the event loop. Within a turn, it would count as a stall.
  func pass(_ duration: Duration) throws {
    let clock = clock
    try onLoop {
      clock.pass(duration)
      $0.processPendingWork()
    }
  }

  /// A client of a node, over its unix socket.
  func client(_ node: String = "node1") throws -> BlockingEngineClient {
    try BlockingEngineClient(host: "unix://" + folder.sockets.nodeSocketPath(forNode: node))
  }

  /// A client of the control socket.
  func control() throws -> BlockingEngineClient { try BlockingEngineClient(host: "unix://" + folder.sockets.control) }

  /// Sends a request to the control socket, and returns the status and the JSON body.
  func control(_ method: String, _ path: String, _ body: JSON = .null) throws -> (status: Int, document: JSON) {
    var request = EngineRequest(method, path, headers: [HTTPHeader("Host", "swarmlab")])
    if !body.isNull { request.body = Array(body.text.utf8) }
    let answer = try control().send(request)
    return (answer.status, try JSON.parse(answer.body))
  }

  /// Opens a raw connection to a node.
  func connect(_ node: String = "node1") throws -> SocketConnection {
    try SocketConnection(to: EngineAddress("unix://" + folder.sockets.nodeSocketPath(forNode: node)))
  }

  /// Reads the journal.
  func past() throws -> Journal.Contents { try Journal.read(folder.journalPath, bodies: BlobStore(folder.bodiesPath)) }

  /// Replays the journal in a new world, and returns that world's hash.
  func replayedHash() throws -> UInt64 {
    let past = try past()
    let world = ServedEchoWorld()
    _ = try JournalReplayer(world: world, build: BuildVersion.identity, report: { _ in }).replay(
      past.records, until: .zero)
    return world.eventTraceHash()
  }
}

/// A clock that a test moves by hand.
final class HandClock: Sendable {
  private let state = Mutex((monotonic: Int64(1_000_000_000), date: Int64(1_800_000_000_000_000_000)))

  var wall: SystemTimeSource {
    SystemTimeSource(
      monotonic: { self.state.withLock { $0.monotonic } },
      date: { Timestamp(unixNanoseconds: self.state.withLock { $0.date }) })
  }

  /// Advances wall time.
  func pass(_ duration: Duration) {
    state.withLock {
      $0.monotonic += duration.nanoseconds
      $0.date += duration.nanoseconds
    }
  }

  /// Simulates the host sleeping: only the date advances.
  func sleep(_ duration: Duration) { state.withLock { $0.date += duration.nanoseconds } }

  var date: Timestamp { wall.date() }
}

extension EngineResponse {
  var text: String { String(decoding: body, as: UTF8.self) }
}

extension SocketConnection {
  /// Reads until the peer closes the connection.
  func readAll() -> [UInt8] {
    var all: [UInt8] = []
    while case let more = read(), !more.isEmpty { all += more }
    return all
  }

  func readAllText() -> String { String(decoding: readAll(), as: UTF8.self) }
}
