import EngineTypes
import SimBase

/// What the global flags say.
package struct GlobalOptions: Sendable {
  package var host: String?
  package var context: String?
  package var configFolder: String?
  package var isDebug = false
  /// The files for TLS, where that is asked for.
  package var tls: TLSOptions?

  package init(
    host: String? = nil, context: String? = nil, configFolder: String? = nil, isDebug: Bool = false,
    tls: TLSOptions? = nil
  ) {
    (self.host, self.context, self.configFolder) = (host, context, configFolder)
    (self.isDebug, self.tls) = (isDebug, tls)
  }
}

/// One run of the command line: its host, its engine, and how it prints.
package final class Session {
  package let host: any CLIHost
  package let globals: GlobalOptions
  /// Commands that docker does not have itself.
  package let plugins: [DockerPlugin]
  private var connected: DaemonClient?
  private var firstLogged: Timestamp?
  private var credentials: DockerCredentials?

  package init(host: any CLIHost, globals: GlobalOptions, plugins: [DockerPlugin] = []) {
    self.host = host
    self.globals = globals
    self.plugins = plugins
  }

  /// Runs one of docker's own commands with these words: a tool that builds on docker need not say it again.
  package func run(_ command: Command, path: String, _ words: [String]) throws(Failure) {
    let parser = CommandParser(options: command.options, endsAtArgument: command.endsFlagsAtArgument, host: host)
    let outcome: CommandParser.Outcome
    do throws(FlagTrouble) { outcome = try parser.parse(words) } catch { throw error.failure }
    guard case .parsed(let flags, let arguments) = outcome else { return }
    try command.run?(
      Invocation(session: self, flags: flags, arguments: arguments, path: path, command: command))
  }

  /// Writes text to standard output as it is.
  package func write(_ text: String) { host.write(Array(text.utf8), to: .output) }
  /// Writes a line to standard output.
  package func print(_ line: String) { write(line + "\n") }
  /// Writes a line to standard error.
  package func warn(_ line: String) { host.write(Array((line + "\n").utf8), to: .error) }

  /// Prints a warning of the logger: a line of fields in a pipe, a coloured word on a terminal.
  ///
  /// Source: sirupsen/logrus `text_formatter.go`.
  package func logWarning(_ text: String) {
    // A file can be read where no engine answers: the date comes of the client alone, which asks nobody for it.
    let now = (try? host.client(for: engineAddress))?.now ?? Timestamp(unixNanoseconds: 0)
    guard host.isTerminal(.error) else {
      return warn("time=\"\(now.dateAndTime("T"))Z\" level=warning msg=\(text.goQuoted)")
    }
    let begin = firstLogged ?? now
    firstLogged = begin
    let seconds = String((now - begin).seconds)
    warn("\u{1B}[33mWARN\u{1B}[0m[\(String(repeating: "0", count: max(0, 4 - seconds.count)) + seconds)] \(text) ")
  }

  /// The engine that the command line is about; the first call says hello to it.
  package func engine() -> DaemonClient {
    if let connected { return connected }
    let engine = DaemonClient(address: engineAddress, host: host, isSecret: credentials != nil, client: client)
    connected = engine
    return engine
  }

  /// A way to the engine, over TLS where that is asked for.
  private func client() throws(EngineUnreachable) -> any EngineClient {
    guard let credentials else { return try host.client(for: engineAddress) }
    return try host.client(for: engineAddress, credentials, verifying: globals.tls?.isVerifying == true)
  }

  /// Where the engine is as somebody wrote it: `-H`, then the environment, then the context; nil if nobody did.
  private var writtenAddress: String? {
    if let address = globals.host { return address }
    let name = contextName
    if name != "default" { return ContextStore(session: self).endpoint(of: name) }
    return host.environment("DOCKER_HOST").flatMap { $0.isEmpty ? nil : $0 }
  }

  /// Where the engine is; nil is the default socket, which is none for TLS.
  package var engineAddress: String? {
    if let written = writtenAddress, !written.trimmed().isEmpty { return try? EngineAddress.parsed(written) }
    return speaksTLS ? EngineAddress.standardTLS : nil
  }

  /// Whether flags and environment ask for TLS; another context than theirs knows better.
  private var speaksTLS: Bool { globals.tls != nil && contextName == "default" }

  /// The columns that help is laid out in.
  package var helpWidth: Int { host.isTerminal(.input) ? (host.terminalSize?.columns ?? 80) - 1 : 79 }

  /// What `--help` prints of a command: what the engine cannot do is left out.
  package func help(on command: Command, path: String) -> String {
    HelpText(path: path, command: command, standing: engine().standing, width: helpWidth).text
  }

  /// What keeps the command line from beginning: an address that is none, or certificates that are not there.
  package func checkEndpoint() throws(Failure) {
    do throws(FlagTrouble) {
      if let written = writtenAddress { _ = try EngineAddress.parsed(written) }
    } catch {
      throw Failure("Failed to initialize: \(error.reason)")
    }
    guard speaksTLS, let tls = globals.tls else { return }
    credentials = try tls.credentials(in: host)
    do throws(EngineUnreachable) { _ = try client() } catch { throw Failure("Failed to initialize: \(error.reason)") }
  }

  /// The context in use by its name.
  package var contextName: String {
    if let name = globals.context, !name.isEmpty { return name }
    if globals.host != nil || host.environment("DOCKER_HOST")?.isEmpty == false { return "default" }
    return ContextStore(session: self).chosen ?? "default"
  }

  /// The context in use where there is no record of it.
  package var missingContext: String? {
    let name = contextName
    if name == "default" || globals.host != nil { return nil }
    return ContextStore(session: self).record(of: name) == nil ? name : nil
  }

  /// Where the engine of the default context is.
  package var defaultAddress: String {
    let written = globals.host ?? host.environment("DOCKER_HOST") ?? ""
    return (try? EngineAddress.parsed(written)) ?? written
  }

  /// The date that ages are reckoned from.
  package var now: Timestamp { engine().now }

  /// The folder of the user's settings.
  package var configFolder: String {
    if let folder = globals.configFolder { return folder }
    if let folder = host.environment("DOCKER_CONFIG"), !folder.isEmpty { return folder }
    return (host.environment("HOME") ?? "/root") + "/.docker"
  }

  /// The user's settings file; empty where there is none.
  package lazy var settings: JSON = {
    guard let bytes = try? host.readFile(configFolder + "/config.json") else { return .object([]) }
    return (try? JSON.parse(Array(SavedText(bytes).text.utf8))) ?? .object([])
  }()

  /// Replaces the user's settings. The file keeps its mode, and stays a link if it is one.
  func save(settings: JSON) throws(FileTrouble) {
    let path = host.resolved(configFolder + "/config.json")
    let mode = host.mode(path)
    try host.replaceFile(path, Array(indentedJSON(Array(settings.text.utf8), by: "\t").utf8))
    if let mode { try host.setMode(path, mode) }
    self.settings = settings
  }

  /// All of standard input.
  package func readAllInput() -> [UInt8] {
    var bytes: [UInt8] = []
    while let more = host.readInput() { bytes += more }
    return bytes
  }

  /// One line of standard input, without its end.
  package func readLine() -> String {
    var bytes: [UInt8] = []
    while !bytes.contains(UInt8(ascii: "\n")), let more = host.readInput() { bytes += more }
    let line = bytes.prefix { $0 != UInt8(ascii: "\n") }
    return String(decoding: line, as: UTF8.self)
  }

  /// Asks a question; only `y` or `Y` confirms.
  package func confirms(_ question: String) -> Bool {
    write(question + " [y/N] ")
    let answer = readLine().trimmed().lowercased()
    return answer == "y"
  }
}

extension CLIHost {
  /// A path as files are asked for: absolute.
  package func absolute(_ path: String) -> String {
    path.hasPrefix("/") ? path : workingDirectory + (workingDirectory.hasSuffix("/") ? "" : "/") + path
  }
}
