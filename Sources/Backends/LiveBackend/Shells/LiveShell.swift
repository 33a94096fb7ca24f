import Scenario
import Shell
import SimBase

/// Drives a shell on a running lab: its programs run side by side, and what they write goes on as it comes.
final class LiveShell {
  let place: LabPlace
  let files: LabFiles
  let console: Console
  let desk: Desk
  private(set) var process: ShellProcess
  private let write: (ShellStream, [UInt8]) -> Void
  private var programs: [ExternalID: DeskProgram] = [:]
  private var dice = Dice(seed: 1, label: "labbook")
  /// How far the shell's clock is ahead of the lab's: it works on while that one is paused.
  private var lead = Duration.zero
  private var isTicking = false
  private var isClosed = false

  /// A busy shell rests no longer than this.
  private static let longestRest = Duration.milliseconds(128)
  private static let mostPrograms = 128

  init(
    _ process: ShellProcess, at place: LabPlace, files: LabFiles, console: Console, desk: Desk,
    write: @escaping (ShellStream, [UInt8]) -> Void
  ) {
    (self.process, self.place, self.files) = (process, place, files)
    (self.console, self.desk, self.write) = (console, desk, write)
  }

  private var lab: RunningLab { desk.lab }
  private var now: Instant { lab.now + lead }

  /// The status of its script, once that has ended and the programs that were interrupted have had their say.
  var status: Int? {
    programs.values.contains { $0.errand.isInterrupted && !$0.errand.isAbandoned } ? nil : process.exitStatus
  }

  /// Begins a session's next script.
  func run(_ script: String) {
    process.run(script)
    send(.start)
  }

  func send(_ input: ShellInput) {
    if isClosed { return }
    var out = Outbox<ShellOrder>()
    process.step(input, at: now, files: &files.tree, dice: &dice, into: &out)
    // A shell may do only so much at one instant.
    lead += .nanoseconds(1)
    for order in out.drain() { obey(order) }
    if process.nextDeadline != nil, !isTicking {
      isTicking = true
      lab.baton.start(tick)
    }
  }

  /// Ends its script and all programs, whatever they trap.
  func kill() {
    send(.signal(9))
    for program in programs.values { program.errand.abandon() }
  }

  /// Ends it for good, with its background jobs.
  func close() {
    kill()
    isClosed = true
  }

  private func tick() {
    while !isClosed, let deadline = process.nextDeadline {
      let hasMoved = { self.isClosed || self.process.nextDeadline != deadline }
      if deadline - now > LiveShell.longestRest {
        lab.wait(until: lab.now + (deadline - now), or: hasMoved)
      } else if !lab.baton.wait(atMost: max(deadline - now, .milliseconds(1)), until: hasMoved) {
        lab.readClock()
        lead += max(.zero, deadline - now)
      }
      if !hasMoved() { send(.wake) }
    }
    isTicking = false
  }

  private func obey(_ order: ShellOrder) {
    switch order {
    case .write(let stream, let bytes): write(stream, bytes)
    case .run(let id, let command): start(DeskProgram(id, command, in: self))
    case .feed(let id, let bytes): programs[id]?.feed(bytes)
    case .endFeed(let id): programs[id]?.isFullyFed = true
    case .signal(let id, 2): programs[id]?.errand.interrupt()
    case .signal(let id, _): programs[id]?.errand.abandon()
    case .exit: break
    }
  }

  private func start(_ program: DeskProgram) {
    // Each is a thread, and a loop may start them without end.
    if desk.programCount >= LiveShell.mostPrograms {
      write(.error, Array("sh: can't fork: Resource temporarily unavailable\n".utf8))
      return kill()
    }
    programs[program.id] = program
    desk.programCount += 1
    lab.askers += 1
    lab.baton.start { [self] in
      let status = program.run()
      program.errand.abandon()
      programs[program.id] = nil
      desk.programCount -= 1
      lab.askers -= 1
      lab.readClock()
      send(status.map { .ended(program.id, status: $0) } ?? .notFound(program.id))
    }
  }

  // MARK: Questions, asked of a copy: a shell is a value

  /// Whether something in it waits for what is typed.
  var isReading: Bool { orders(after: .endOfInput) != orders(after: .wake) }

  /// Whether a program's stream is the shell's own, and no file or pipe.
  func isOwn(_ stream: ShellStream, of program: DeskProgram) -> Bool {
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
