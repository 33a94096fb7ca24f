import Compose
import Control
import DockerCLI
import DockerMachineCLI
import EngineTransport
import EngineTypes
import NetTools
import OSSupport
import Shell
import SimBase
import Workloads

/// A built-in program that a prompt's shell has called. It reaches its place's files and the backend, nothing else.
final class Program {
  let id: ExternalID
  let command: ExternalCommand
  let shell: ShellDriver
  var isFullyFed: Bool = false
  private(set) var isInterrupted: Bool = false
  /// Whether nobody waits for it any more.
  private(set) var isAbandoned: Bool = false
  private var exchanges: [any EngineExchange] = []
  private var fed: [UInt8] = []
  private var fedCount: Int = 0
  private var terminals: [CLIStream] = []

  private static let inputBuffer: Int = 64 << 10
  /// The address of the laptop's own Docker.
  private static let laptopAddress: String = "unix:///run/laptop.sock"

  init(_ id: ExternalID, _ command: ExternalCommand, in shell: ShellDriver) {
    (self.id, self.command, self.shell) = (id, command, shell)
    if shell.console.size == nil { return }
    if shell.isKeyboard(of: id) { terminals.append(.input) }
    if shell.isOwn(.output, of: self) { terminals.append(.output) }
    if shell.isOwn(.error, of: self) { terminals.append(.error) }
  }

  var backend: any ClusterBackend { shell.prompts.backend }
  var isVerb: Bool { words.first == "swarmlab" }
  private var scheduler: Scheduler { backend.scheduler }
  private var place: LabPlace { shell.place }
  private var words: [String] { command.arguments }

  /// Runs it to its end; nil where there is no such program.
  func run() -> Int? {
    let (name, rest, prompts) = (words.first ?? "", Array(words.dropFirst()), shell.prompts)
    if isVerb {
      return PromptVerbs.run(
        rest, on: backend, named: [prompts.labName].compactMap { $0 }, for: self, onlyLooking: shell.console.onlyLooks)
    }
    if place == .laptop, let exec = NodeExec(words), backend.firstNodeNames.contains(exec.node) { return run(exec) }
    // A command's cost is its first program's. Each further one, as in a loop, starts anew.
    prompts.startedPrograms += 1
    if prompts.startedPrograms > 1 { scheduler.wait(atMost: Prompts.startTime) { self.isInterrupted } }
    if isInterrupted { return 130 }
    shell.files.sync()
    if shell.console.size != nil, LabPlace.pagePrograms.contains(name) { return runPageProgram(name, rest) }
    if !place.programs.contains(name), !isOnNode(name) { return nil }
    defer { shell.files.push() }
    if backend.runsItself(words) { return runTool() }
    switch name {
    case "docker": return docker(rest)
    case "docker-compose": return Int(ComposeCommandLine.run(rest, as: .standalone, in: self))
    case "docker-machine": return Int(MachineCommandLine.run(rest, engine: Self.laptopAddress, in: self))
    case "curl": return Int(CurlCommandLine.run(rest, in: self))
    case "clear": return say("\u{1B}[H\u{1B}[2J")
    case "hostname" where rest.isEmpty: return say(shell.files.tree.text("/etc/hostname") ?? place.name + "\n")
    default:
      // What knows the node from inside, such as `ip` and `ps`, runs where `swarmlab exec` runs it.
      let folder = ["-w", command.directory]
      return place == .laptop ? nil : docker(["-H", Self.laptopAddress, "exec"] + folder + [place.name] + words)
    }
  }

  /// Whether it is a node's init script, or came with a package.
  private func isOnNode(_ name: String) -> Bool {
    NodeTools.command(words) != nil || PackageManager.hasInstalled(name, in: shell.files.tree)
  }

  private func docker(_ words: [String]) -> Int {
    Int(DockerCommandLine.run(words, in: self, plugins: [ComposeCommandLine.plugin]))
  }

  private func runTool() -> Int {
    do { return Int(try backend.perform(.tool(words, at: place), for: self)["code"].int ?? 1) } catch {
      return say("swarmlab: \(error)\n", status: Int(error.exitCode))
    }
  }

  /// Runs a command in a shell of its own on a node.
  private func run(_ exec: NodeExec) -> Int {
    let node = shell.prompts.session(at: .node(exec.node))
    var settings = node.place.shellSettings(on: backend, for: shell.console)
    settings.isTerminal = exec.takesInput && terminals.contains(.input)
    let console = exec.takesInput && terminals.contains(.output) ? shell.console : Console()
    console.onlyLooks = shell.console.onlyLooks
    let inner = ShellDriver(
      exec.process(like: settings), at: node.place, files: node.files, console: console, among: shell.prompts
    ) { [self] in write($1, to: $0 == .error ? .error : .output) }
    inner.send(.start)
    scheduler.start { [self] in
      while exec.takesInput, let bytes = readInput() { inner.send(.bytes(bytes)) }
      inner.send(.endOfInput)
    }
    scheduler.wait { inner.status != nil || self.isInterrupted }
    if console.wasDrawnOn { shell.console.wasDrawnOn = true }
    defer { inner.close() }
    return inner.status ?? 130
  }

  func say(_ text: String, status: Int = 0) -> Int {
    write(Array(text.utf8), to: status == 0 ? .output : .error)
    return status
  }

  // MARK: Interrupts

  /// Whether it may still change things after ^C, as `compose up` stops its containers. Others have a second for a last
  /// look and a last word.
  private var tidiesUp: Bool { words.contains("up") && words.contains { $0.hasSuffix("compose") } }

  func interrupt() {
    isInterrupted = true
    if tidiesUp { return }
    scheduler.start { [self] in
      scheduler.wait(atMost: .seconds(1)) { self.isAbandoned }
      abandon()
    }
  }

  func abandon() {
    (isInterrupted, isAbandoned) = (true, true)
    for exchange in exchanges { exchange.close() }
    exchanges = []
  }

  // MARK: Engines

  /// A node asks itself, whatever address is given. The laptop asks the node with that address; without one the first
  /// node, or its own Docker where the lab began without nodes or `docker cp` names one.
  func client(for address: String?) throws(EngineUnreachable) -> any EngineClient {
    if address == Self.laptopAddress { return client(of: .laptop) }
    if place != .laptop { return client(of: place) }
    if let address, address.hasPrefix("tcp://"), let ip = IPv4Address(String(address.dropFirst(6).prefix { $0 != ":" }))
    {
      guard let node = backend.nodes.first(where: { $0.address == ip.description }) else {
        throw EngineUnreachable(reason: "dial tcp \(ip): connect: no route to host")
      }
      return client(of: .node(node.name))
    }
    let first = backend.firstNodeNames
    let copiesToNode = words.contains("cp") && first.contains { node in words.contains { $0.hasPrefix(node + ":") } }
    guard !copiesToNode, let node = first.first, backend.nodeNames.contains(node) else { return client(of: .laptop) }
    return client(of: .node(node))
  }

  private func client(of place: LabPlace) -> any EngineClient {
    BlockingClient(self) { [self] request throws(EngineUnreachable) in
      let mayAsk = !isInterrupted || tidiesUp || request.method == "GET" || request.target.hasSuffix("/kill?signal=INT")
      if isAbandoned || !mayAsk { throw EngineUnreachable(reason: "context canceled") }
      let exchange = try backend.open(request, at: place)
      exchanges = exchanges.filter { $0.end == nil } + [exchange]
      return exchange
    }
  }
}

extension Program: Waiter {
  var date: Timestamp { backend.date }

  func wait(until condition: @escaping () -> Bool) -> Bool {
    let endsWithInterrupt = !isInterrupted && !tidiesUp
    scheduler.wait { [self] in condition() || isAbandoned || isInterrupted && endsWithInterrupt }
    return condition()
  }

  func sleep(_ span: Duration) {
    // An interrupted program does not wait for a paused clock, and one that loops must let the others run.
    if isInterrupted {
      scheduler.wait(atMost: min(span, .milliseconds(isAbandoned ? 1 : 200)))
    } else {
      scheduler.wait(until: backend.now + span) { self.isInterrupted }
    }
  }
}

// MARK: Standard streams

extension Program: CLIHost {
  var terminalSize: (columns: Int, rows: Int)? { shell.console.size }

  /// Whether it is `docker exec -it` or the like. Who types that has a terminal, even if a lab file has none.
  private var asksForTerminal: Bool {
    guard words.contains("exec") || words.contains("run") else { return false }
    return words.contains {
      $0 == "--tty" || $0.hasPrefix("-") && !$0.hasPrefix("--") && $0.dropFirst().allSatisfy("it".contains)
    }
  }

  func isTerminal(_ stream: CLIStream) -> Bool { terminals.contains(stream) || stream == .input && asksForTerminal }

  func write(_ bytes: [UInt8], to stream: CLIStream) {
    if isInterrupted {
      // The shell has let go of it. Its last words are shown, but not its complaints about the connection that ^C has cut.
      if !isAbandoned, stream == .output || tidiesUp, terminals.contains(stream) { shell.console.write(bytes) }
      return
    }
    var bytes = bytes
    if shell.console.size == nil, asksForTerminal {
      // A transcript has plain lines, also where they go into a pipe.
      bytes = bytes.indices.filter { !bytes[$0...].starts(with: [13, 10]) }.map { bytes[$0] }
      shell.console.wasDrawnOn = true
    }
    shell.send(.wrote(id, stream == .error ? .error : .output, bytes))
  }

  func feed(_ bytes: [UInt8]) {
    if isAbandoned { return }
    let wasFull = fed.count >= Self.inputBuffer
    fed += bytes
    fedCount += bytes.count
    if fedCount > ShellProcess.mostMemory {
      shell.console.write(Array("Killed\n".utf8))
      abandon()
    } else if !wasFull, fed.count >= Self.inputBuffer {
      shell.send(.pausesInput(id))
    }
  }

  func readInput() -> [UInt8]? {
    if terminals.contains(.input), shell.console.isScripted { return nil }
    if fed.isEmpty, !isFullyFed { shell.send(.wantsInput(id)) }
    scheduler.wait { [self] in !fed.isEmpty || isFullyFed || isInterrupted }
    defer { fed = [] }
    return fed.isEmpty || isInterrupted ? nil : fed
  }

  func sendInput(to stream: any EngineStream) {
    scheduler.start { [self] in
      while !isInterrupted, let more = readInput() {
        stream.write(more)
        // Bytes take time, or an endless input would never let the container start.
        if more.count >= 4_096 { scheduler.wait(atMost: .nanoseconds(Int64(more.count) * 100)) { self.isInterrupted } }
      }
      if !isAbandoned { stream.closeWriting() }
    }
  }

  func converse(with stream: any EngineStream) {
    if terminals.contains(.input) { shell.console.partner = stream } else { sendInput(to: stream) }
    while !isInterrupted, let more = stream.read() { write(more, to: .output) }
    if shell.console.partner === stream { shell.console.partner = nil }
  }
}

extension LabPlace {
  /// The programs beside the shell's own.
  package var programs: [String] { self == .laptop ? Self.laptopPrograms : Self.nodePrograms }

  private static let common: [String] = ["clear", "docker", "docker-compose", "hostname", "swarmlab"] + NetTool.names
  private static let laptopPrograms: [String] = common + ["docker-machine"]
  private static let nodePrograms: [String] = Set(common + PersonaLibrary.nodePrograms).sorted()
}
