import SimBase

/// The built-in `docker` command. Its output matches the real CLI's byte for byte, against any engine.
///
/// Each command is a `CLICommand` value with a usage line, flags, arity and `run` closure. Subcommands are resolved as
/// in cobra and flags are parsed as in pflag. The command then calls the engine through the host's client.
///
/// **Differs from Docker:** plugins are passed in by the caller, not loaded from disk; no SSH connections; dates are
/// shown in UTC.
/// Source: docker/cli 28.5 `cmd/docker/docker.go`.
public enum DockerCommandLine {
  /// The CLI version that the command reports.
  static let version = "28.5.2"

  /// Runs a command line, given without the program name, and returns its exit status. `plugins` adds commands such as
  /// `compose`.
  public static func run(_ arguments: [String], in host: any CLIHost, plugins: [DockerPlugin] = []) -> Int32 {
    do throws(CLIError) {
      try dispatch(arguments, in: host, plugins)
      return 0
    } catch {
      if !error.message.isEmpty { host.write(Array((error.message + "\n").utf8), to: .error) }
      return error.status
    }
  }

  private static func dispatch(
    _ words: [String], in host: any CLIHost, _ plugins: [DockerPlugin]
  ) throws(CLIError) {
    let root = CommandTree.root
    let parser = CommandParser(
      options: CommandTree.globalOptions(in: host), endsAtArgument: true, host: host)
    let outcome: CommandParser.Outcome
    do throws(FlagError) {
      outcome = try parser.parse(words)
    } catch {
      throw CLIError(
        "\(error.reason)\n\nUsage:  \(root.useLine("docker"))\n\nRun 'docker --help' for more information", status: 125)
    }
    guard case .parsed(let flags, let rest) = outcome else {
      return try rootHelp(outcome, host, plugins)
    }
    if flags.isOn("version"), rest.isEmpty {
      return write("Docker version \(version), build ecc6942\n", to: .output, host)
    }
    let level = flags.text("log-level")
    guard ["panic", "fatal", "error", "warn", "warning", "info", "debug", "trace"].contains(level) else {
      throw CLIError("Unable to parse logging level: \(level)")
    }
    if flags.list("host").count > 1 {
      throw CLIError("Failed to initialize: unable to resolve docker endpoint: specify only one -H")
    }
    if let host = flags.list("host").first, !host.isEmpty, !flags.text("context").isEmpty {
      throw CLIError("conflicting options: cannot specify both --host and --context")
    }
    let globals = GlobalOptions(
      host: flags.list("host").first, context: flags.given("context"), configFolder: flags.given("config"),
      isDebug: flags.isOn("debug"), tls: TLSOptions(flags, in: host))
    let session = Session(host: host, globals: globals, plugins: plugins)
    guard let first = rest.first else {
      return write(CommandTree.rootHelp(in: session), to: .error, host)
    }
    if let notice = try CommandTree.builderNotice(rest, host) { session.warn(notice) }
    if first == "help" { return try help(on: Array(rest.dropFirst()), in: session) }
    let plugin = plugins.first { $0.name == first }
    guard let command = root.child(first) ?? plugin.map({ Command(use: $0.name, short: $0.summary) }) else {
      throw CLIError("docker: unknown command: docker \(first)\n\nRun 'docker --help' for more information")
    }
    // A missing context is reported before anything else, except by `docker context` itself.
    if first != "context", let name = session.missingContext {
      let path = ContextStore(session: session).path(of: name)
      throw CLIError(
        "Failed to initialize: unable to resolve docker endpoint: context \(name.goQuoted): context not found: open"
          + " \(path): no such file or directory")
    }
    if first != "context" { try session.checkEndpoint() }
    if let plugin { return try run(plugin, Array(rest.dropFirst()), in: session) }
    try run(command, path: "docker \(command.name)", Array(rest.dropFirst()), in: session)
  }

  /// Prints the top-level help for `docker --help`, or a subcommand's help for a call such as `docker --help ps`.
  private static func rootHelp(
    _ outcome: CommandParser.Outcome, _ host: any CLIHost, _ plugins: [DockerPlugin]
  ) throws(CLIError) {
    guard case .help(let isShort, let words) = outcome else { return }
    let session = Session(host: host, globals: GlobalOptions(), plugins: plugins)
    if let plugin = plugins.first(where: { $0.name == words.first }) {
      return try run(plugin, words.dropFirst() + ["--help"], in: session)
    }
    if let first = words.first, let command = CommandTree.root.child(first) {
      return try run(command, path: "docker \(command.name)", words.dropFirst() + ["--help"], in: session)
    }
    session.write(CommandTree.rootHelp(in: session))
    if isShort { write("Flag shorthand -h has been deprecated, use --help\n", to: .error, host) }
  }

  private static func run(_ plugin: DockerPlugin, _ words: [String], in session: Session) throws(CLIError) {
    let status = plugin.run(words, session)
    if status != 0 { throw CLIError("", status: status) }
  }

  private static func run(
    _ command: Command, path: String, _ words: [String], in session: Session
  ) throws(CLIError) {
    if command.needsExperimentalEngine { return try refuseExperimental(command, path: path, words, in: session) }
    if let (child, rest) = command.child(calledBy: words) {
      return try run(child, path: "\(path) \(child.name)", rest, in: session)
    }
    let usage = "Usage:  \(command.useLine(path))"
    let parser = CommandParser(
      options: command.options, endsAtArgument: command.endsFlagsAtArgument, host: session.host)
    let outcome: CommandParser.Outcome
    do throws(FlagError) {
      outcome = try parser.parse(words)
    } catch {
      throw CLIError("\(error.reason)\n\n\(usage)\n\nRun '\(path) --help' for more information", status: 125)
    }
    guard case .parsed(let flags, let arguments) = outcome else {
      if case .help(byShorthand: true, _) = outcome {
        session.print("Flag shorthand -h has been deprecated, use --help")
      }
      return session.write(session.help(on: command, path: path))
    }
    for option in command.options {
      if let notice = option.deprecation, flags.isSet(option.name) { session.print(notice) }
    }
    guard let body = command.run else {
      if let word = arguments.first {
        let options = command.options.isEmpty ? "" : " [OPTIONS]"
        throw CLIError(
          "docker: unknown command: \(path) \(word)\n\nUsage:  \(path)\(options)\n\n"
            + "Run '\(path) --help' for more information")
      }
      return write(session.help(on: command, path: path), to: .error, session.host)
    }
    if let (complaint, hint) = command.arity.countError(arguments.count) {
      throw CLIError("docker: '\(path)' \(complaint)\n\n\(usage)\n\n\(hint) '\(path) --help' for more information")
    }
    try body(Invocation(session: session, flags: flags, arguments: arguments, path: path, command: command))
  }

  /// Reports that a command requires an engine with experimental features, whatever its arguments.
  private static func refuseExperimental(
    _ command: Command, path: String, _ words: [String], in session: Session
  ) throws(CLIError) {
    let child = words.first { !$0.hasPrefix("-") }.flatMap { command.child($0) }
    let name = child.map { "\(path) \($0.name)" } ?? path
    let text = "\(name) is only supported on a Docker daemon with experimental features enabled"
    if words.contains("--help") { return session.print(text) }
    throw CLIError(text)
  }

  /// Prints the help text that `docker help COMMAND...` asks for.
  private static func help(on words: [String], in session: Session) throws(CLIError) {
    var command = CommandTree.root
    var path = "docker"
    if words == ["help"] {
      return session.write("Usage:  docker help [command]\n\nHelp about the command\n")
    }
    if let plugin = session.plugins.first(where: { $0.name == words.first }) {
      return try run(plugin, words.dropFirst() + ["--help"], in: session)
    }
    for (place, word) in words.enumerated() {
      guard let child = command.child(word) else {
        throw CLIError("unknown help topic: \(words[place...].joined(separator: " "))")
      }
      command = child
      path += " " + child.name
    }
    session.write(words.isEmpty ? CommandTree.rootHelp(in: session) : session.help(on: command, path: path))
  }

  private static func write(_ text: String, to stream: CLIStream, _ host: any CLIHost) {
    host.write(Array(text.utf8), to: stream)
  }
}
