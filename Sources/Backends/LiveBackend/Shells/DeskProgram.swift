import DockerCLI
import EngineTypes
import Scenario
import Shell
import SimBase

/// A built-in program that a desk's shell has called. It reaches its place's files and the lab's sockets, nothing else.
final class DeskProgram: PlaceProgram {
  let id: ExternalID
  let command: ExternalCommand
  let errand: Errand
  var isFullyFed = false
  private let shell: LiveShell
  private var fed: [UInt8] = []
  private var fedCount = 0
  private var terminals: [CLIStream] = []

  static let names = LabPlace.programs + ["swarmlab", "clear"]

  init(_ id: ExternalID, _ command: ExternalCommand, in shell: LiveShell) {
    (self.id, self.command, self.shell, errand) = (id, command, shell, Errand(in: shell.desk.lab))
    errand.tidiesUp = command.arguments.contains("up") && command.arguments.contains { $0.hasSuffix("compose") }
    if shell.console.size == nil { return }
    if shell.isKeyboard(of: id) { terminals.append(.input) }
    if shell.isOwn(.output, of: self) { terminals.append(.output) }
    if shell.isOwn(.error, of: self) { terminals.append(.error) }
  }

  /// Runs it to its end; nil where there is no such program.
  func run() -> Int? {
    let words = command.arguments
    if words.first == "swarmlab" { return runVerb(Array(words.dropFirst())) }
    if words.first == "clear" { return say("\u{1B}[H\u{1B}[2J") }
    if place == .laptop, let exec = NodeExec(words), firstNodeNames.contains(exec.node) { return run(exec) }
    return isNetworkTool ? runInTheWorld(words, at: place) : runCommandLine().map(Int.init)
  }

  /// Runs a command on a node, over the files of that node's prompt.
  private func run(_ exec: NodeExec) -> Int {
    let seat = shell.desk.seat(at: .node(exec.node))
    var settings = seat.place.shell(zeroSeconds: lab.zeroSeconds, programs: DeskProgram.names)
    settings.isTerminal = exec.takesInput && terminals.contains(.input)
    let console = exec.takesInput && terminals.contains(.output) ? shell.console : Console()
    console.onlyLooks = onlyLooks
    let inner = LiveShell(
      exec.process(like: settings), at: seat.place, files: seat.files, console: console, desk: shell.desk
    ) {
      self.write($1, to: $0 == .error ? .error : .output)
    }
    inner.send(.start)
    lab.baton.start { [self] in
      while exec.takesInput, let bytes = readInput() { inner.send(.bytes(bytes)) }
      inner.send(.endOfInput)
    }
    lab.baton.wait { inner.status != nil || isInterrupted }
    defer { inner.close() }
    return inner.status ?? 130
  }

  /// Writes a text, and gives the status to end with.
  func say(_ text: String, status: Int = 0) -> Int {
    write(Array(text.utf8), to: status == 0 ? .output : .error)
    return status
  }

  // MARK: Its place

  var lab: RunningLab { errand.lab }
  var place: LabPlace { shell.place }
  var files: LabFiles { shell.files }
  var now: Instant { lab.now }
  var firstNodeNames: [String] { shell.desk.firstNodeNames }
  /// Whether it is a question of a check.
  var onlyLooks: Bool { shell.console.onlyLooks }

  func engine(of place: LabPlace) throws(EngineUnreachable) -> any EngineClient { try errand.engine(of: place) }

  func engine(at address: IPv4Address) throws(EngineUnreachable) -> (any EngineClient)? {
    guard let place = lab.place(at: address) else { return nil }
    return try engine(of: place)
  }

  // MARK: Its streams

  var isInterrupted: Bool { errand.isInterrupted }
  var terminalSize: (columns: Int, rows: Int)? { shell.console.size }

  func isTerminal(_ stream: CLIStream) -> Bool {
    terminals.contains(stream) || stream == .input && command.asksForTerminal
  }

  func write(_ bytes: [UInt8], to stream: CLIStream) {
    if !isInterrupted { return shell.send(.wrote(id, stream == .error ? .error : .output, bytes)) }
    // The shell has let go of it. Its last words are shown, but not its complaints about the line that ^C has cut.
    if !errand.isAbandoned, stream == .output || errand.tidiesUp, terminals.contains(stream) {
      shell.console.write(bytes)
    }
  }

  func feed(_ bytes: [UInt8]) {
    fedCount += bytes.count
    if fedCount <= ShellProcess.mostMemory { return fed += bytes }
    if !isInterrupted { _ = say("Killed\n", status: 137) }
    errand.abandon()
  }

  func readInput() -> [UInt8]? {
    if terminals.contains(.input), shell.console.isScripted { return nil }
    if fed.isEmpty, !isFullyFed { shell.send(.wantsInput(id)) }
    lab.baton.wait { !fed.isEmpty || isFullyFed || isInterrupted }
    defer { fed = [] }
    return fed.isEmpty || isInterrupted ? nil : fed
  }

  func converse(with stream: any EngineStream) {
    if terminals.contains(.input) {
      shell.console.partner = stream
    } else {
      while let more = readInput() { stream.write(more) }
      stream.closeWriting()
    }
    while !isInterrupted, let more = stream.read() { write(more, to: .output) }
    if shell.console.partner === stream { shell.console.partner = nil }
  }
}
