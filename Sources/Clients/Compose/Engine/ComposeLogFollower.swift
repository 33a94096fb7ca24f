import DockerCLI
import EngineTypes
import SimBase

/// Follows the output and lifecycle events of a project's containers, for attached `up` and `logs -f`.
///
/// The streams are polled in turn without blocking, so that no container delays another's output.
/// Source: docker/compose `pkg/compose/monitor.go`, `pkg/compose/attach.go`, `pkg/compose/logs.go`.
final class ComposeLogFollower {
  private struct ContainerOutputStream {
    var name: String
    var stream: any EngineStream
    var frames: LogFrameDecoder
    var output = LineBuffer()
    var errors = LineBuffer()
  }

  private let call: ComposeInvocation
  private let project: String
  /// The services that are followed; empty means all.
  private let services: [String]
  private var printer: ComposeLogPrinter
  private var sources: [ContainerOutputStream] = []
  private var events: (any EngineStream)?
  private var eventLines = LineBuffer()
  /// The IDs of containers that have not exited. The command runs until there are none.
  private var alive: Set<String> = []
  private var attached: Set<String> = []
  private var restarting: Set<String> = []
  /// Whether the containers' standard error is written to the CLI's standard error instead of its standard output. True
  /// for attached `up`, false for `logs`.
  var separatesErrors = false
  /// Called with the service name and exit code when a container exits and will not restart.
  var onExit: (String, Int32) -> Void = { _, _ in }

  init(_ call: ComposeInvocation, project: String, services: [String]) {
    self.call = call
    self.project = project
    self.services = services
    printer = ComposeLogPrinter(call)
  }

  deinit { close() }

  private var engine: DaemonClient { call.engine }

  /// Whether all containers have exited and all output streams are closed.
  var isFinished: Bool { alive.isEmpty && sources.isEmpty }

  /// Subscribes to the project's container events. Call this before starting the containers.
  func subscribeToEvents() throws(CLIError) {
    let known = try engine.listComposeContainers(ComposeContainerQuery(project: project))
    alive = Set(known.filter { services.isEmpty || services.contains($0.service) }.map(\.id))
    let filters = APIListFilters(("type", "container"), ("label", "\(ComposeLabel.project)=\(project)"))
    events = try engine.openStream(method: "GET", path: "/events", query: filters.query)
  }

  /// Prints "Attaching to …" with the containers' names. When Compose runs as `docker-compose`, this also gives all the
  /// names to the log printer, so that the name column has its final width from the start.
  func printAttachingMessage(_ replicas: [ComposeContainer]) {
    let isLegacy = call.form == .standalone
    let names = replicas.map { isLegacy ? $0.name : $0.shortName }
    call.session.print("Attaching to \(names.joined(separator: ", "))")
    if isLegacy { for replica in replicas { printer.registerContainer(replica.shortName) } }
  }

  /// Attaches to a container before it starts, so that none of its output is lost.
  func attachToContainer(_ replica: ComposeContainer) throws(CLIError) {
    let isTerminal = try engine.get("/containers/\(replica.id)/json")["Config"]["Tty"].bool == true
    let attachment = ContainerStreamAttacher(
      id: replica.id, hasInput: true, hasOutput: true, hasErrors: true, isTerminal: isTerminal)
    addStream(
      named: replica.shortName, stream: try attachment.openAttachStream(in: call.session), isTerminal: isTerminal)
    attached.insert(replica.id)
  }

  /// Opens a container's log stream and adds it to the streams that are followed.
  func openLogStream(containerID id: String, named name: String, query: URLQueryParameters) throws(CLIError) {
    let isTerminal = try engine.get("/containers/\(id)/json")["Config"]["Tty"].bool == true
    addStream(
      named: name, stream: try engine.openStream(method: "GET", path: "/containers/\(id)/logs", query: query),
      isTerminal: isTerminal)
  }

  private func addStream(named name: String, stream: any EngineStream, isTerminal: Bool) {
    sources.append(ContainerOutputStream(name: name, stream: stream, frames: LogFrameDecoder(isFramed: !isTerminal)))
  }

  /// Prints the available output and events without blocking. Returns whether anything was read.
  @discardableResult
  func printAvailableOutputReturningDidRead() throws(CLIError) -> Bool {
    var hasRead = false
    var left: [ContainerOutputStream] = []
    for var source in sources {
      if let bytes = source.stream.readWithoutBlocking() {
        if !bytes.isEmpty { hasRead = true }
        printOutput(bytes, of: &source)
        left.append(source)
      } else {
        flushAndCloseStream(&source)
        hasRead = true
      }
      if let failure = source.frames.failure { throw failure }
    }
    sources = left
    // Events are read last, so that a container's output is printed before its exit message.
    if let bytes = events?.readWithoutBlocking() {
      for line in eventLines.appendAndTakeCompleteLines(bytes) {
        hasRead = true
        if let event = try? JSON.parse(Array(line.utf8)) { try handleEvent(event) }
      }
    } else if events != nil {
      events = nil
      alive = []
    }
    return hasRead
  }

  /// Follows until all containers have exited or the user interrupts.
  func followUntilExit() throws(CLIError) {
    while !isFinished, !call.session.host.isInterrupted {
      if try !printAvailableOutputReturningDidRead() { engine.sleep(.milliseconds(50)) }
    }
  }

  /// Prints each stream to its end, one after another. Used for logs without `--follow`.
  func printRemainingOutput() throws(CLIError) {
    for var source in sources {
      while let bytes = source.stream.read() { printOutput(bytes, of: &source) }
      flushAndCloseStream(&source)
      if let failure = source.frames.failure { throw failure }
    }
    sources = []
  }

  func close() {
    for source in sources { source.stream.close() }
    events?.close()
    sources = []
    events = nil
  }

  private func printOutput(_ bytes: [UInt8], of source: inout ContainerOutputStream) {
    for (piece, target) in source.frames.decode(bytes) {
      let isError = target == .error && separatesErrors
      let lines =
        isError ? source.errors.appendAndTakeCompleteLines(piece) : source.output.appendAndTakeCompleteLines(piece)
      for line in lines { printer.printLine(line, ofContainer: source.name, to: isError ? .error : .output) }
    }
  }

  private func flushAndCloseStream(_ source: inout ContainerOutputStream) {
    if let line = source.output.takeUnterminatedLine() { printer.printLine(line, ofContainer: source.name) }
    if let line = source.errors.takeUnterminatedLine() { printer.printLine(line, ofContainer: source.name, to: .error) }
    source.stream.close()
  }

  // MARK: Events

  private func handleEvent(_ event: JSON) throws(CLIError) {
    let attributes = event["Actor"]["Attributes"]
    let id = event["Actor"]["ID"].string ?? ""
    let service = attributes[ComposeLabel.service].string ?? ""
    if !services.isEmpty, !services.contains(service) { return }
    let name = ComposeContainer(["Names": [.string("/" + (attributes["name"].string ?? ""))], "Labels": attributes])
      .shortName
    switch event["Action"].string {
    case "create":
      alive.insert(id)
      if let replaced = attributes[ComposeLabel.replaces].string {
        printer.printStatus("has been recreated", ofContainer: replaced)
      }
    case "start":
      alive.insert(id)
      if attached.contains(id), !restarting.contains(id) { return }
      let state = try engine.get("/containers/\(id)/json")["State"]
      let since = state["StartedAt"].string.map {
        (try? parseTimeFlag($0, now: call.session.now, flagName: "since")) ?? $0
      }
      var query: URLQueryParameters = ["follow": "1", "stdout": "1", "stderr": "1"]
      if let since { query["since"] = since }
      try openLogStream(containerID: id, named: name, query: query)
    case "die":
      let code = Int32(attributes["exitCode"].string ?? "") ?? 0
      let state = (try? engine.get("/containers/\(id)/json"))?["State"] ?? .null
      if state["Restarting"].bool == true || state["Running"].bool == true {
        restarting.insert(id)
        printer.printStatus("exited with code \(code) (restarting)", ofContainer: name)
        return
      }
      alive.remove(id)
      printer.printStatus("exited with code \(code)", ofContainer: name)
      onExit(service, code)
    default: break
    }
  }
}
