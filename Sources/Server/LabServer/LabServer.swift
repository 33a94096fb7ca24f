import BuildKit
import Dashboard
import EngineAPI
import EngineTypes
import HTTP
import LabStore
import NIOCore
import OSSupport
import PortProxy
import RealContainers
import Shell
import SimBase
import SwarmNode
import World

/// Owns a lab's world, on one event loop: lets time pass in it, hands requests in and answers out.
///
/// It is no `Sendable`, so the compiler keeps it, and the world in it, on the loop's thread: others reach it through a
/// `NIOLoopBound`. There is one arrival order, that of the loop, and no lock.
///
/// A *turn* (`pump`) is: handle what is due, take inputs in, write answers out; at most 2 ms or one event of it, then the
/// listeners are polled. An input gets the instant max(last event, paced now): what is due before it is handled first, and
/// every event of its own instant that is already in the queue, so that a replay which knows only the instant takes the
/// same way. A request is journaled before the world sees it, everything before anybody hears what has come of it, and a change is
/// on disk before it is answered (`LabStore`).
package final class LabServer {
  /// What the lab is made of.
  package var plan: LabPlan
  /// The machines that there are now, by number.
  package var machines: [LabMachine]
  var machinesMark = -1
  private(set) lazy var laptopFiles = LaptopFiles { [unowned self] in log($0) }
  /// The nodes' listeners; set once they are bound.
  package var endpoints: NodeListeners?
  /// The BuildKit of each node that has been asked for it.
  var buildKits: [Int: BuildKitServer] = [:]
  /// The files that prompts were last sent of each node, with the mark that names this state.
  var sentFiles: [Int: (files: FileTree, mark: String)] = [:]
  /// What runs its real containers, and the mark of the last picture that this was given.
  var real: RealRuntime?
  var realMark: UInt64?
  /// The published ports on the laptop; set with the listeners.
  package var ports: PublishedPorts?
  /// The dashboard; set with the listeners.
  var page: DashboardServer?
  /// Brings back earlier states; nil where there are none to be had.
  var rewinder: Rewinder?
  /// The open requests that the rewinder has taken for changes.
  var pendingChanges: [RequestID: CommandLog.PendingChange] = [:]
  /// Writes a line about a fault of swarmlab's into the server's log.
  var tellBug: (String) -> Void = { ProcessFacts.log($0) }
  /// Writes a line into the server's log.
  package var log: (String) -> Void = { ProcessFacts.log($0) }
  /// The clients that are in.
  package private(set) lazy var limiter = ConnectionLimiter { [unowned self] in log($0) }
  /// How many bytes may wait on the disk for a client that has stopped reading.
  package var unreadLimit = 1 << 30
  /// Ends the process: `stop` and `down` call it once their answer is out.
  package var end: () -> Void = {}

  package let world: ServedWorld
  let clock: WallClock
  var pace: Pace
  /// A jump of the clock under way.
  var jump: Jump?
  /// Who waits for an instant, in order of arrival.
  var waiting: [(until: Instant, connection: HTTPConnection)] = []
  /// When the server began, by the monotonic clock.
  let startedAt: Int64

  /// What swarmlab itself has done wrong in this lab since it was started, as far as it has noticed.
  private(set) var bugs: [String] = []

  package let loop: any EventLoop
  package let store: LabStore?
  private var inbox: [JournalInput] = []
  private var lastRequest: UInt64
  private(set) var replies: [RequestID: Reply] = [:]
  /// Requests that may have changed something, and whose answer has to wait for the disk.
  private var changes: Set<RequestID> = []
  /// How much word of them waits until the lab is written down.
  private var unsaid: [RequestID: Int] = [:]
  /// Listeners of nodes that live again, and are not yet open.
  private var opening: [EventLoopFuture<any Channel>] = []
  /// How many clients read so slowly that what they are sent waits for them.
  package var behindCount = 0
  /// Callers who wait until the lab has heard them.
  var heldUp: [RequestID: any PortClient] = [:]
  /// Whether a turn will come for what was gathered.
  private var isTurnDue = false
  private var isPumping = false
  /// Whether time follows the wall: before, the lab is being formed or resumed.
  private var hasBegun = false
  var isForming: Bool = false
  private var wake: Scheduled<Void>?
  private var keptAt: Int64 = 0
  /// Why the lab cannot be written down at present, as the log has been told.
  private var storeError: LabError?

  private static let slice = TimeAmount.milliseconds(2)
  private static let batch = 64

  /// A jump of the clock to an instant.
  struct Jump {
    let from: Instant
    let target: Instant
    let connection: HTTPConnection
  }

  /// A server of this world. `lastRequest` is the highest number that the epoch has used.
  package init(
    plan: LabPlan, world: ServedWorld, loop: any EventLoop, clock: WallClock = .system, store: LabStore? = nil,
    lastRequest: UInt64 = 0
  ) {
    self.plan = plan
    machines = plan.machines
    self.world = world
    self.loop = loop
    self.clock = clock
    self.store = store
    self.lastRequest = lastRequest
    startedAt = clock.monotonic()
    pace = Pace(speed: store?.serverState.speed ?? plan.speed, at: world.now(), clock)
  }

  /// Starts to count from this moment: called once the lab is formed or resumed, which is not paced.
  package func begin() {
    pace.anchor(at: world.now(), clock)
    if store?.serverState.isPaused ?? false { pace.pause(at: world.now(), clock) }
    hasBegun = true
    keep(synced: true)
    followMachines()
    ports?.look()
    pump()
  }

  /// Closes the listeners of nodes that have died, and opens those of nodes that live again.
  func followNodes() {
    for (node, machine) in machines.enumerated() {
      opening += endpoints?.set(node, isOpen: machine.isThere && world.isUp(node)) ?? []
    }
  }

  /// Does something once the listeners that are to be open are.
  func onceListening(_ body: @escaping () -> Void) {
    let all = EventLoopFuture.andAllComplete(opening, on: loop)
    opening = []
    all.assumeIsolated().whenComplete { _ in body() }
  }

  /// Whether what somebody is sent is held up, because he does not read it. Time goes on for all.
  var isHeldUp: Bool { behindCount > 0 }

  /// How many clients' requests wait for virtual time to pass. Those that wait for the disk do not count.
  var waitingRequestCount: Int {
    waiting.count
      + replies.count { id, reply in
        switch reply {
        case .connection, .command: unsaid[id] == nil
        case .local, .caller: false
        }
      }
  }

  /// What dates are written with now.
  var epoch: Epoch { pace.epoch(at: world.now(), clock) }

  // MARK: Inputs

  /// Takes an input in as soon as what is due before it is done.
  package func submit(_ input: JournalInput) {
    inbox.append(input)
    pump()
  }

  /// Takes an input in with the others of this round of the loop: what a thousand callers say at once is one turn's, and one
  /// write into the journal.
  func gather(_ input: JournalInput) {
    inbox.append(input)
    if isTurnDue { return }
    isTurnDue = true
    loop.assumeIsolated().execute { [unowned self] in
      isTurnDue = false
      pump()
    }
  }

  /// A number, for what comes of it to find the way back.
  func number(_ reply: Reply) -> RequestID {
    lastRequest += 1
    let id = RequestID(lastRequest)
    replies[id] = reply
    return id
  }

  /// A request's number.
  func number(_ reply: Reply, _ request: EngineRequest) -> RequestID {
    let id = number(reply)
    if request.method != "GET" && request.method != "HEAD" { changes.insert(id) }
    return id
  }

  /// Judges a fault and, if it is possible, applies it, with no event between the two.
  func inject(_ fault: [String]) -> FaultVerdict {
    acceptAll()
    while world.run(until: world.now(), atMost: LabServer.batch) == LabServer.batch {}
    let verdict = world.check(fault: fault)
    if case .possible(let outcome) = verdict {
      if outcome == .effective { rewinder?.note(fault: fault) }
      acceptNow(.fault(fault))
    }
    pump()
    return verdict
  }

  /// Journals and applies an input before it returns, also during a jump of the clock.
  func acceptNow(_ input: JournalInput) {
    inbox.append(input)
    acceptAll()
  }

  func acceptAll() {
    let inputs = inbox
    inbox = []
    for input in inputs {
      // What is left of this very instant comes before the input, as it does in a replay.
      while world.run(until: world.now(), atMost: LabServer.batch) == LabServer.batch {}
      do throws(LabError) {
        try store?.note(input)
      } catch {
        noteTrouble(error)
        if refuse(input, because: error) { continue }
        store?.noteGap()
      }
      world.accept(input)
      if case .fault = input { followNodes() }
    }
    // Before anything is said of what they have led to.
    do throws(LabError) {
      try store?.noteGathered()
    } catch {
      noteTrouble(error)
      store?.noteGap()
    }
  }

  // MARK: Turns

  /// One turn. A call from within a turn only leaves its input behind: the turn under way takes it.
  package func pump() {
    if isPumping { return }
    isPumping = true
    // By the loop's own clock: a slice is for the sockets' sake, whatever clock the lab has.
    let end = NIODeadline.now() + LabServer.slice
    var isCaughtUp = runDue(until: end)
    // At least once, or a long jump would keep every input waiting.
    while !inbox.isEmpty {
      acceptAll()
      isCaughtUp = runDue(until: end)
      if NIODeadline.now() >= end { break }
    }
    settle()
    isPumping = false
    armWake(isCaughtUp: isCaughtUp && inbox.isEmpty)
  }

  private var horizon: Instant {
    max(world.now(), min(jump?.target ?? pace.due(clock), .zero + InputLimits.virtualTime))
  }

  /// Handles due events, and writes out what comes of them, until the slice ends; whether none is left.
  private func runDue(until end: NIODeadline) -> Bool {
    while true {
      let handled = world.run(until: horizon, atMost: LabServer.batch)
      deliver()
      if handled < LabServer.batch { return true }
      if NIODeadline.now() >= end { return false }
    }
  }

  func deliver() {
    let outputs = world.drainOutputs()
    followMachines()
    passRealOrders()
    if outputs.isEmpty { return }
    let epoch = epoch
    var kept: [EngineOutput] = []
    for output in outputs {
      let id = output.request
      if changes.contains(id) && (output.acknowledges || unsaid[id] != nil) {
        unsaid[id, default: 0] += 1
        kept.append(output)
      } else {
        say(output, epoch)
      }
    }
    if kept.isEmpty { return }
    lookAtPorts(of: kept)
    onceKept { [self] trouble in
      let epoch = self.epoch
      for output in kept {
        let left = (unsaid[output.request] ?? 1) - 1
        unsaid[output.request] = left == 0 ? nil : left
        say(output, epoch, trouble)
      }
    }
  }

  /// Whoever is told that a container has started may ask it something at once.
  private func lookAtPorts(of outputs: [EngineOutput]) {
    guard let ports else { return }
    for output in outputs {
      if case .connection(let connection)? = replies[output.request], let node = connection.endpoint.node {
        ports.look(at: node)
      }
    }
  }

  /// Writes an output to whoever asked, if he is still there. `trouble` is why the change that it speaks of is not kept.
  private func say(_ output: EngineOutput, _ epoch: Epoch, _ trouble: LabError? = nil) {
    guard let reply = replies[output.request] else { return }
    switch output {
    case .answer(let id, let head, let body):
      if let change = pendingChanges[id], change.hadNoEffect(status: head.status, body: body, at: world.now()) {
        rewinder?.withdraw(change)
      }
      forget(id)
      if let trouble, head.status < 400 {
        reply.refuse(500, "it is done, but cannot be kept: \(trouble)")
      } else {
        reply.answer(head, body.rendered(with: epoch))
      }
    case .head(_, let head): reply.begin(head)
    case .bytes(_, let bytes): reply.send(bytes.rendered(with: epoch))
    case .end(let id):
      forget(id)
      if let trouble { reply.fail("it is done, but cannot be kept: \(trouble)") } else { reply.end() }
    case .closed(let id):
      forget(id)
      reply.drop()
    case .wrote(_, let stream, let bytes): reply.write(bytes, isError: LabServer.number(of: stream) == 2)
    case .saved(_, let path, let bytes): reply.save(path, bytes)
    case .exited(let id, let code):
      forget(id)
      reply.exit(code)
    }
  }

  /// Standard output is 1, standard error 2, as everywhere.
  private static func number<Stream: RawRepresentable>(of stream: Stream) -> Stream.RawValue { stream.rawValue }

  /// Refuses a request that the world has not heard of.
  package func refuse(_ id: RequestID, _ status: Int, _ message: String) {
    replies[id]?.refuse(status, message)
    forget(id)
  }

  func forget(_ id: RequestID) {
    replies[id] = nil
    changes.remove(id)
    pendingChanges[id] = nil
  }

  /// Looks at what has come to pass with the time.
  private func settle() {
    let now = world.now()
    if let jump {
      if now >= jump.target { endJump() }
    } else {
      pace.reached(now, clock)
    }
    let done = waiting.filter { $0.until <= now }
    waiting.removeAll { $0.until <= now }
    if !done.isEmpty { ports?.look() }
    for wait in done { answer(wait.connection, clockJSON) }
    if !heldUp.isEmpty { letCallersGoOn() }
    ports?.lookAgain()
    if inbox.isEmpty { rewinder?.follow() }
    let wall = clock.monotonic()
    if wall - keptAt >= 1_000_000_000 {
      onceKept(synced: false) { _ in }
      noteBugs()
    }
  }

  /// Says loudly, once, what swarmlab itself did wrong: a simulator that breaks its own rules in silence misleads.
  func noteBugs() {
    for text in world.violations() where !bugs.contains(text) {
      bugs.append(text)
      tellBug(
        "a bug of swarmlab's: an invariant does not hold: \(text). Please report "
          + "it with the lab's folder; what the lab does from here on may not be what Docker does.")
    }
  }

  /// Ends the jump under way where it has got to.
  func endJump() {
    guard let jump else { return }
    self.jump = nil
    pace.anchor(at: world.now(), clock)
    answerKept(jump.connection)
  }

  private func armWake(isCaughtUp: Bool) {
    wake?.cancel()
    wake = nil
    // The loop polls its sockets only when no task is due at once: the least wait lets it.
    var delay: Int64 = 50_000
    if isCaughtUp && jump == nil {
      // Once a second while time passes, for the note of how far it has come.
      delay = 1_000_000_000
      let next = earliest(world.nextEventAt(), waiting.map(\.until).min())
      if let due = next.flatMap(pace.wallTime) { delay = min(delay, max(50_000, due - clock.monotonic())) }
      if pace.isPaused { return }
      if ports?.isLate ?? false { delay = min(delay, PublishedPorts.pause.nanoseconds) }
    }
    wake = loop.assumeIsolated().scheduleTask(in: .nanoseconds(delay)) { [unowned self] in pump() }
  }

  /// Stops for good: answers nothing more, lets all machines go down in good order, and keeps their disks for the next `up`.
  package func close() throws(LabError) {
    wake?.cancel()
    isPumping = true
    page?.stop()
    world.shutDown()
    store?.serverState.isStopped = true
    defer {
      do { try real?.close() } catch { log("real containers could not be stopped: \(error)") }
    }
    if let trouble = keep(synced: true) { throw trouble }
  }
}

// MARK: What is written down

extension LabServer {
  /// Brings the lab's state on the laptop's disk up to date; what is in the way, where that fails.
  @discardableResult
  package func keep(synced: Bool) -> LabError? {
    guard let store else { return nil }
    notePace()
    do throws(LabError) {
      try store.keep(synced: synced)
      storeError = nil
      return nil
    } catch {
      noteTrouble(error)
      return error
    }
  }

  /// Does the same without keeping the loop from others while something large is written, and then goes on.
  private func onceKept(synced: Bool = true, _ goOn: @escaping (LabError?) -> Void) {
    // A lab whose swarm was never formed is made anew, so nothing of it need be kept before that.
    if isForming { return goOn(nil) }
    guard let store, hasBegun else { return goOn(keep(synced: synced)) }
    notePace()
    store.keep(synced: synced, on: loop) { [self] trouble in
      if let trouble { noteTrouble(trouble) } else { storeError = nil }
      goOn(trouble)
      loop.assumeIsolated().execute { store.releaseMemory() }
    }
  }

  private func notePace() {
    keptAt = clock.monotonic()
    store?.serverState.speed = pace.speed
    // Until time has begun to follow the wall, the pace knows nothing of a pause from before.
    if hasBegun { store?.serverState.isPaused = pace.isPaused }
  }

  /// A change that could not be written down is refused before it is made; whether that can be done to this input.
  private func refuse(_ input: JournalInput, because trouble: LabError) -> Bool {
    guard case .request(let id, _, _) = input, changes.contains(id), let reply = replies[id] else { return false }
    if let change = pendingChanges[id] { rewinder?.withdraw(change) }
    forget(id)
    reply.refuse(500, "nothing was changed, for it could not be kept: \(trouble)")
    return true
  }

  private func noteTrouble(_ trouble: LabError) {
    if trouble == storeError { return }
    storeError = trouble
    log("the lab cannot be written down: \(trouble) Changes are refused until it can.")
  }
}

// MARK: Requests of this process itself

extension LabServer {
  /// Sends a request and runs the world, unpaced, until the answer is there; nil after so much virtual time without one.
  package func ask(_ node: Int, _ request: EngineRequest, patience: Duration = .seconds(60)) -> EngineResponse? {
    askAll([(node, request)], patience: patience).first ?? nil
  }

  /// Sends requests all at once and runs the world, unpaced, until the last answer is there.
  func askAll(_ requests: [(node: Int, request: EngineRequest)], patience: Duration) -> [EngineResponse?] {
    let answers = requests.map { node, request in
      let answer = LocalAnswer()
      inbox.append(.request(number(.local(answer), request), node: node, request))
      return answer
    }
    acceptAll()
    runUnpaced(to: world.now() + patience) { answers.allSatisfy(\.isWhole) }
    return answers.map { $0.isWhole ? $0.response : nil }
  }

  /// Runs the world, unpaced, for a span, or until something is so.
  func runUnpaced(to limit: Instant, until isDone: () -> Bool = { false }) {
    deliver()
    var reported = world.now()
    while !isDone() && world.run(until: limit, atMost: 1) > 0 {
      deliver()
      if world.now() - reported < .milliseconds(1) { continue }
      reported = world.now()
      CrashReporter.noteProgress()
    }
  }
}
