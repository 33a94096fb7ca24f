import DockerCLI
import EngineTypes
import SimBase

/// The built-in `docker compose`: what the plugin prints and asks of an engine, over any engine.
///
/// `Model/` reads the files and makes a `Project` of them, `Engine/` brings containers, networks and volumes to what the
/// project says, `Output/` shows how that goes, `Commands/` has a file per command. Called as `docker-compose`, the
/// commands that people knew by that name print what they printed then (`Legacy/`).
///
/// **Differs from Docker:** images are built by the engine's own builder, never by BuildKit; no `watch`, `publish`,
/// `bridge` or files from git; steps that the plugin takes at the same time are shown in the order of their names.
/// Source: docker/compose v2.40.3 `cmd/compose/compose.go`.
public enum ComposeCommandLine {
  /// The version that the command says it is.
  public static let version = "2.40.3"

  /// How the command was called.
  public enum Form: Sendable {
    /// As `docker compose`.
    case plugin
    /// As `docker-compose`: in the form of 1.29 where it had one of its own.
    case standalone
  }

  /// The command for docker's command line.
  public static let plugin = DockerPlugin(name: "compose", summary: "Docker Compose", version: "v" + version) {
    run($0, as: .plugin, in: $1)
  }

  /// Runs a command line (its words without the program's name) and returns its exit status.
  public static func run(_ arguments: [String], as form: Form, in host: any CLIHost) -> Int32 {
    run(arguments, as: form, in: Session(host: host, globals: GlobalOptions()))
  }

  private static func run(_ arguments: [String], as form: Form, in session: Session) -> Int32 {
    do throws(Failure) {
      try dispatch(arguments, form, session)
      return 0
    } catch {
      if !error.message.isEmpty { session.warn(error.message) }
      return error.status
    }
  }

  private static func dispatch(_ words: [String], _ form: Form, _ session: Session) throws(Failure) {
    let parser = CommandParser(options: ComposeTree.globalOptions, endsAtArgument: true, host: session.host)
    guard case .parsed(let flags, let rest) = try parsed(words, by: parser) else {
      return session.write(ComposeTree.help(in: session))
    }
    if flags.isOn("version") {
      if form == .standalone { return session.print("docker-compose version 1.29.2, build 5becea4c") }
      return session.print("Docker Compose version v\(version)")
    }
    guard let first = rest.first else { return session.write(ComposeTree.help(in: session)) }
    let words = first == "help" ? rest.dropFirst() + ["--help"] : rest[...]
    guard let name = words.first, name != "--help" else { return session.write(ComposeTree.help(in: session)) }
    guard let command = ComposeTree.commands.first(where: { $0.name == name }) else {
      session.write(ComposeTree.help(in: session))
      throw Failure("unknown docker command: \("compose \(name)".goQuoted)")
    }
    try run(command, Array(words.dropFirst()), flags, form, session)
  }

  private static func run(
    _ command: ComposeCommand, _ words: [String], _ globals: Flags, _ form: Form, _ session: Session
  ) throws(Failure) {
    let options = command.options(for: session)
    let parser = CommandParser(options: options, endsAtArgument: command.endsFlagsAtArgument, host: session.host)
    guard case .parsed(let flags, let arguments) = try parsed(words, by: parser) else {
      return session.write(command.help(in: session))
    }
    if flags.isOn("dry-run") { throw Failure("the built-in docker compose has no dry run") }
    if arguments.count < command.minimum {
      throw Failure("requires at least \(command.minimum) arg(s), only received \(arguments.count)")
    }
    let call = try ComposeCall(command.name, session, globals, flags, arguments, form)
    if form == .standalone, let legacy = command.legacy { return try legacy(call) }
    try command.run(call)
  }

  private static func parsed(_ words: [String], by parser: CommandParser) throws(Failure) -> CommandParser.Outcome {
    do throws(FlagTrouble) { return try parser.parse(words) } catch { throw error.failure }
  }
}

extension ComposeCommandLine {
  /// The services that `up` would start of a file, in the file's order and in long forms.
  package static func services(of file: String, project: String, in host: any CLIHost) throws(Failure) -> [JSON.Field] {
    let session = Session(host: host, globals: GlobalOptions())
    let loader = try ProjectLoader(ProjectOptions(name: project, files: [file]), session, Notices(session))
    let services = try loader.load().services
    return try (loader.model()["services"].fields ?? []).compactMap { field in
      services[field.key].map { JSON.Field(field.key, $0.json) }
    }
  }
}
