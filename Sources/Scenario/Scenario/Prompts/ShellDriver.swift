import Control
import Shell
import SimBase

/// Drives a shell on a backend: each of its programs is a task of the scheduler, so jobs and pipelines run side by side.
package final class ShellDriver {
  let place: LabPlace
  let files: PlaceFiles
  let console: Console
  let prompts: Prompts
  private(set) var process: ShellProcess
  private let write: (ShellStream, [UInt8]) -> Void
  private var programs: [ExternalID: Program] = [:]
  private var dice: Dice = Dice(seed: 1, label: "labbook")
  /// How far the shell's clock is ahead of the cluster's: it works on while that one is paused.
  private var lead: Duration = .zero
  private var lastClusterTime: Instant = .zero
  private var isTicking: Bool = false
  private var isClosed: Bool = false
  /// When one of swarmlab's own verbs last ended, by the clock of time-outs.
  private var lastVerbEnd: Instant = .zero

  /// A busy shell rests no longer than this.
  private static let longestRest: Duration = .milliseconds(128)
  /// Each program is a thread, and a loop may start them without end.
  private static let programLimit: Int = 1_000

  init(
    _ process: ShellProcess, at place: LabPlace, files: PlaceFiles, console: Console, among prompts: Prompts,
    write: @escaping (ShellStream, [UInt8]) -> Void
  ) {
    (self.process, self.place, self.files) = (process, place, files)
    (self.console, self.prompts, self.write) = (console, prompts, write)
  }

  private var backend: any ClusterBackend { prompts.backend }
  private var scheduler: Scheduler { prompts.scheduler }
  /// It never goes back, not even when the lab is rewound.
  private var now: Instant {
    let clusterTime = backend.now
    lead += max(.zero, lastClusterTime - clusterTime)
    lastClusterTime = clusterTime
    return clusterTime + lead
  }

  /// The status of its script, once that has ended and the programs that were interrupted have had their say.
  var status: Int? { programs.values.contains { $0.isInterrupted && !$0.isAbandoned } ? nil : process.exitStatus }

  /// Begins a session's next script.
  func run(_ script: String) {
    process.run(script)
    send(.start)
  }

  /// Waits for the script's status. Past the limit the script is interrupted as by ^C, and there is none.
  func waitForEnd(limit: Duration?) -> Int? {
    var (left, began) = (limit, backend.now)
    while !scheduler.wait(atMost: left, for: { [self] in status != nil || backend.failure != nil }), let limit {
      // `swarmlab wait` and its like take as long as they say.
      let isExcused = programs.values.contains(where: \.isVerb) && backend.now > began
      (left, began) = (isExcused ? limit : lastVerbEnd + limit - backend.elapsed, backend.now)
      if left ?? .zero <= .zero { break }
    }
    if let status { return status }
    send(.signal(2))
    scheduler.wait(atMost: .seconds(10)) { [self] in status != nil || backend.failure != nil }
    if status == nil { kill() }
    return nil
  }

  package func send(_ input: ShellInput) {
    if isClosed { return }
    // Output comes in many pieces, and a file that it is written to is handed on later.
    let isOutput = if case .wrote = input { true } else { false }
    if !isOutput { files.sync() }
    // A shell may do only so much at one instant.
    lead += .nanoseconds(1)
    var out = Outbox<ShellOrder>()
    process.step(input, at: now, files: &files.tree, dice: &dice, into: &out)
    if !isOutput { files.push() }
    for order in out.drain() { obey(order) }
    if process.nextDeadline != nil, !isTicking {
      isTicking = true
      scheduler.start(tick)
    }
  }

  /// Ends its script and all programs, whatever they trap.
  package func kill() {
    if !process.isFinished { send(.signal(9)) }
    for id in programs.keys.sorted() { programs[id]?.abandon() }
  }

  /// Ends it for good, with its background jobs.
  func close() {
    kill()
    isClosed = true
  }

  private func tick() {
    while !isClosed, let deadline = process.nextDeadline {
      let (rest, hasMoved) = (deadline - now, { self.isClosed || self.process.nextDeadline != deadline })
      if rest > Self.longestRest {
        scheduler.wait(until: backend.now + rest, for: hasMoved)
      } else if !scheduler.wait(atMost: max(rest, .zero), for: hasMoved) {
        lead += max(.zero, deadline - now)
      }
      if !hasMoved() { send(.wake) }
    }
    isTicking = false
  }

  private func obey(_ order: ShellOrder) {
    switch order {
    case .write(let stream, let bytes): write(stream, bytes)
    case .run(let id, let command): start(Program(id, command, in: self))
    case .feed(let id, let bytes): programs[id]?.feed(bytes)
    case .endFeed(let id): programs[id]?.isFullyFed = true
    case .signal(let id, 2): programs[id]?.interrupt()
    case .signal(let id, _): programs[id]?.abandon()
    case .exit: break
    }
  }

  private func start(_ program: Program) {
    if prompts.runningPrograms >= Self.programLimit {
      write(.error, Array("sh: can't fork: Resource temporarily unavailable\n".utf8))
      return kill()
    }
    programs[program.id] = program
    prompts.runningPrograms += 1
    scheduler.start { [self] in
      let status = program.run()
      program.abandon()
      programs[program.id] = nil
      prompts.runningPrograms -= 1
      if program.isVerb { lastVerbEnd = backend.elapsed }
      send(status.map { .ended(program.id, status: $0) } ?? .notFound(program.id))
    }
  }

  // MARK: Questions, asked of a copy: a shell is a value

  /// Whether something in it waits for what is typed.
  package var isReading: Bool { orders(after: .endOfInput) != orders(after: .wake) }

  /// Whether a program's stream is the shell's own, and no file or pipe.
  func isOwn(_ stream: ShellStream, of program: Program) -> Bool {
    // What a stage of a pipeline writes may come out unchanged, too.
    let isStage = process.processes.dropFirst().contains {
      $0.command == program.command.arguments.joined(separator: " ")
    }
    if !isStage, case .write(_, [0])? = orders(after: .wrote(program.id, stream, [0])).first { return true }
    return false
  }

  /// Whether a program would read what is typed.
  func isKeyboard(of id: ExternalID) -> Bool { orders(after: .wantsInput(id), .bytes([0])).first == .feed(id, [0]) }

  /// A script that gives another shell this session's variables.
  var variables: String {
    var (copy, tree, dice, out) = (process, FileTree(), dice, Outbox<ShellOrder>())
    copy.run("{ set; export -p; } >/variables")
    copy.step(.start, at: now, files: &tree, dice: &dice, into: &out)
    return tree.text("/variables") ?? ""
  }

  private func orders(after inputs: ShellInput...) -> [ShellOrder] {
    var (copy, tree, dice, out) = (process, files.tree, dice, Outbox<ShellOrder>())
    for input in inputs { copy.step(input, at: now, files: &tree, dice: &dice, into: &out) }
    return out.drain()
  }
}
