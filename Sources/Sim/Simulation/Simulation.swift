import EngineAPI
import EngineTypes
import Invariants
import SimBase
import SimKernel
import SwarmNode
import Timeline
import World

/// A running simulation: a world, and the observers of every event in it.
///
/// A server calls `accept`, `run` and `drainOutputs`. In process the caller is the clock instead: it sends a request, and
/// the world runs until the answer is there. It is a value, so a copy goes on alike until it is treated differently.
public struct Simulation: Sendable {
  /// The world inside.
  public package(set) var world: World
  /// Checks the invariants of a swarm after every event and input; nil where nobody does. It changes nothing in the world.
  ///
  /// A new lab's checker traps, so that no test has to ask it; whoever wants to go on after a broken invariant puts one that
  /// collects.
  public var checker: InvariantChecker?
  /// Writes down every event and input; nil where nobody asked for it.
  public var recorder: Recorder?
  /// Records what the dashboard shows; nil while nobody looks.
  public var timeline: TimelineRecorder?
  private var lastRequest: UInt64 = 0
  /// What has come for requests whose answers stream, and is not read yet.
  private var streams = Table<RequestID, ResponseBuffer>()
  /// What the answers of requests under way would promise, for the checker.
  private var promises = Table<RequestID, PendingPromise>()

  /// How long a request may go unanswered before it counts as hung: no Docker command takes longer.
  public static let patience = Duration.seconds(120)

  /// A lab on this world.
  public init(_ world: World, checker: InvariantChecker? = InvariantChecker(.traps)) {
    self.world = world
    self.checker = checker
  }

  /// A lab of machines in no swarm.
  public init(_ plan: WorldPlan, checker: InvariantChecker? = InvariantChecker(.traps)) {
    self.init(World(plan), checker: checker)
  }

  /// A checker that keeps what it finds, for whoever reports it.
  public static var collectingChecker: InvariantChecker { InvariantChecker() }
  /// Invariants that did not hold, in words.
  public var violations: [String] { checker?.violations.map(\.description) ?? [] }

  /// A copy to try something in: nobody observes it, and its requests have numbers that no client uses.
  public var scratchCopy: Simulation {
    var copy = Simulation(world, checker: nil)
    copy.lastRequest = 1 << 61
    return copy
  }

  // MARK: Time

  /// The clock.
  public var now: Instant { world.now }

  /// Lets time pass.
  public mutating func advance(by span: Duration) { advance(to: world.now + span) }

  /// Lets time pass until an instant.
  public mutating func advance(to instant: Instant) {
    run(until: instant)
    collect()
  }

  /// Lets time pass event by event until `condition` holds; false if it does not by `limit`.
  public mutating func advance(upTo limit: Duration, until condition: (World) -> Bool) -> Bool {
    let end = world.now + limit
    while !condition(world) {
      guard let next = world.nextEventAt, next <= end else {
        advance(to: end)
        return condition(world)
      }
      run(until: next, atMost: 1)
      collect()
    }
    return true
  }

  /// Runs the world as `World.run` does, event by event where somebody observes it.
  @discardableResult
  public mutating func run(until limit: Instant, atMost events: Int = .max) -> Int {
    if checker == nil && recorder == nil && timeline == nil { return world.run(until: limit, atMost: events) }
    for handled in 0..<events {
      if timeline?.run(&world, until: limit, atMost: 1) ?? world.run(until: limit, atMost: 1) == 0 { return handled }
      checker?.look(at: world)
      recorder?.note(world)
    }
    return events
  }

  /// Handles the next events, whenever they are due.
  public mutating func step(events: Int) {
    for _ in 0..<events where world.nextEventAt != nil { run(until: .distantFuture, atMost: 1) }
    collect()
  }

  /// Lets time pass until an instant, or until the world has an output.
  public mutating func advance(toOutputOr limit: Instant) {
    while run(until: limit, atMost: 1) > 0, !collect() {}
  }

  /// Lets whoever watches look at everything now.
  public mutating func sweep() { checker?.sweep(world) }

  /// Hands an input in, after all events of the present instant: so its instant is all that a replay needs to know.
  public mutating func accept(_ input: Input) {
    if world.nextEventAt == now { run(until: now) }
    recorder?.note(input, into: world)
    if checker != nil, case .request(let id, let host, let request) = input { expect(id, at: host, request) }
    if case .hangUp(let id) = input { promises[id] = nil }
    timeline?.accept(input, into: &world) ?? world.accept(input)
    checker?.look(at: world)
    recorder?.note(world)
  }

  // MARK: Requests

  /// Sends a request to a node and runs the world until the whole answer is there.
  ///
  /// Throws where the node is down, or does not answer for `patience`.
  public mutating func send(
    _ request: EngineRequest, to host: HostID, patience: Duration = Simulation.patience
  ) throws(EngineUnreachable) -> EngineResponse {
    let id = open(request, at: host)
    let limit = world.now + patience
    while streams[id]?.isEnded == false {
      if !stepTowards(limit) { break }
    }
    guard let stream = streams.removeValue(id) else { throw EngineUnreachable(reason: "the request was lost") }
    if !stream.isEnded { accept(.hangUp(id)) }
    guard var response = stream.head, stream.isEnded, !stream.wasCut else {
      throw EngineUnreachable(reason: stream.isEnded ? "connection reset by peer" : "no answer")
    }
    response.body = stream.body
    return response
  }

  /// Sends a request whose answer streams; nothing runs yet.
  public mutating func open(_ request: EngineRequest, at host: HostID) -> RequestID {
    begin(.request(nextRequest(), node: host, request))
  }

  /// A number for a request.
  mutating func nextRequest() -> RequestID {
    lastRequest += 1
    return RequestID(lastRequest)
  }

  /// Hands in an input that will be answered; nothing runs yet.
  mutating func begin(_ input: Input) -> RequestID {
    guard let id = input.opened else { preconditionFailure("\(input) opens nothing") }
    streams[id] = ResponseBuffer()
    accept(input)
    collect()
    return id
  }

  /// Runs the world until an answer has ended, at most to `limit`.
  mutating func waitForEnd(of id: RequestID, by limit: Instant) {
    while streams[id]?.isEnded == false, stepTowards(limit) {}
  }

  /// What a command has written so far.
  func takeReport(of id: RequestID) -> CommandReport { streams[id]?.report ?? CommandReport() }

  /// The head of a streaming answer, once it is there; the world runs until then, at most to `limit`.
  public mutating func head(of id: RequestID, by limit: Instant) -> EngineResponse? {
    while let stream = streams[id], stream.head == nil, !stream.isEnded {
      if !stepTowards(limit) { break }
    }
    return streams[id]?.head
  }

  /// More of a streaming answer: the world runs until there is some, at most to `limit`. Nil at its end or at the limit.
  public mutating func read(_ id: RequestID, by limit: Instant) -> [UInt8]? {
    while let stream = streams[id] {
      if !stream.body.isEmpty { return streams[existing: id].takeBody() }
      if stream.isEnded { return nil }
      if !stepTowards(limit) { return nil }
    }
    return nil
  }

  /// What has come for a request, and has not been taken yet. The world does not run.
  public subscript(response id: RequestID) -> ResponseBuffer {
    get { streams[id] ?? ResponseBuffer(isEnded: true, wasCut: true) }
    set { streams.update(id) { $0 = newValue } }
  }

  /// Whether a streaming answer has ended.
  public func hasEnded(_ id: RequestID) -> Bool { streams[id]?.isEnded ?? true }

  /// Sends bytes on a hijacked connection.
  public mutating func write(_ bytes: [UInt8], to id: RequestID) {
    accept(.bytes(id, bytes))
    collect()
  }

  /// Says that nothing more will be sent on a hijacked connection.
  public mutating func closeWriting(_ id: RequestID) {
    accept(.closeWriting(id))
    collect()
  }

  /// Hangs up.
  public mutating func close(_ id: RequestID) {
    guard let stream = streams.removeValue(id) else { return }
    if !stream.isEnded { accept(.hangUp(id)) }
    collect()
  }

  // MARK: Faults

  /// Breaks or mends something.
  public mutating func apply(_ fault: Fault, for span: Duration? = nil) {
    accept(.fault(fault, for: span))
    collect()
  }

  /// Carries out a fault as people write it.
  @discardableResult
  public mutating func inject(_ words: [String]) throws(FaultParser.ParseError) -> FaultOutcome {
    run(until: now)
    let orders = try FaultParser.orders(words, in: world)
    let outcome = FaultOutcome(of: orders, in: world)
    for order in orders { accept(.fault(order.fault, for: order.span, selectors: order.selectors)) }
    return outcome
  }

  /// Every answer that has not ended is cut off.
  mutating func loseConnections() {
    collect()
    for id in streams.keys { streams.update(id) { $0.take(.closed(id)) } }
    promises = Table()
  }

  /// Handles the next event, if it comes by `limit`; false, with the clock at the limit, if none does.
  private mutating func stepTowards(_ limit: Instant) -> Bool {
    guard let next = world.nextEventAt, next <= limit else {
      advance(to: limit)
      return false
    }
    run(until: next, atMost: 1)
    collect()
    return true
  }

  /// Notes what the answer to a request will promise.
  private mutating func expect(_ id: RequestID, at host: HostID, _ request: EngineRequest) {
    if request.method == "GET" || (host == world.laptop && !world.hasLaptop) { return }
    guard let cluster = world[host].clusterID, let store = checker?.committedStore(of: cluster) else { return }
    promises[id] = PendingPromise(request, in: cluster, store)
  }

  /// Holds the swarm to an answer.
  private mutating func hear(_ output: EngineOutput) {
    guard output.isLast, let pending = promises.removeValue(output.request) else { return }
    guard case .answer(_, let response, let bytes) = output, response.status < 300 else { return }
    guard let promise = pending.promise(answeredBy: bytes.rendered(with: .fixed)) else { return }
    checker?.heard(promise, in: pending.cluster, at: world.now)
  }

  /// Takes out the world's outputs, for a server that passes them on itself.
  public mutating func drainOutputs() -> [EngineOutput] {
    let outputs = world.drainOutputs()
    for output in outputs where !promises.isEmpty { hear(output) }
    return outputs
  }

  /// Adds the outputs to their responses; whether there were any.
  @discardableResult
  public mutating func collect() -> Bool {
    let outputs = drainOutputs()
    for output in outputs { streams.update(output.request) { $0.take(output) } }
    return !outputs.isEmpty
  }
}
