import DockerCLI
import EngineTypes
import SimBase

/// A command of `docker compose`, declared once.
struct ComposeCommand: Sendable {
  typealias Run = @Sendable (ComposeCall) throws(Failure) -> Void

  /// `up [OPTIONS] [SERVICE...]`.
  var use: String
  var short: String
  /// The least number of arguments.
  var minimum = 0
  var options: [Option] = []
  /// Flags end at the first argument, because the rest is a container's command line.
  var endsFlagsAtArgument = false
  /// What it does as `docker-compose`, where it looked different then.
  var legacy: Run?
  var run: Run

  var name: String { use.cut(" ")?.before ?? use }

  /// Its flags with those that every command has.
  func options(for session: Session) -> [Option] {
    options + [Option("dry-run", nil, .bool, "Execute command in dry run mode")]
  }

  /// What `--help` prints.
  func help(in session: Session) -> String {
    let command = Command(use: use, short: short, options: options(for: session))
    return session.help(on: command, path: "docker compose \(name)")
  }
}

extension Option.Kind {
  /// A text that may be given several times; commas are part of it.
  static let texts = Option.Kind.custom("stringArray", .many) { (_, _) throws(FlagTrouble) in }
}

/// One call of a command: what it was given, where it runs, and the project that it is about.
struct ComposeCall {
  /// The command's name: `up`.
  let command: String
  let session: Session
  let flags: Flags
  let arguments: [String]
  let form: ComposeCommandLine.Form
  let notices: Notices
  /// How progress is shown.
  let mode: Progress.Mode
  /// Whether colours are wanted on the standard output.
  let hasColours: Bool
  var options: ProjectOptions

  init(
    _ command: String, _ session: Session, _ globals: Flags, _ flags: Flags, _ arguments: [String],
    _ form: ComposeCommandLine.Form
  ) throws(Failure) {
    (self.command, self.session, self.flags, self.arguments, self.form) = (command, session, flags, arguments, form)
    notices = Notices(session, isLegacy: form == .standalone)
    let ansi = globals.given("ansi") ?? session.host.environment("COMPOSE_ANSI") ?? "auto"
    let progress = globals.given("progress") ?? session.host.environment("COMPOSE_PROGRESS") ?? ""
    mode = try Progress.Mode(ansi: ansi, progress: progress, isTerminal: session.host.isTerminal(.error))
    let isMute = session.host.environment("NO_COLOR")?.isEmpty == false
    hasColours = !isMute && (ansi == "always" || ansi == "auto" && session.host.isTerminal(.output))
    options = ProjectOptions()
    options.name = globals.given("project-name")
    options.files = globals.list("file")
    options.profiles = globals.list("profile")
    options.folder = globals.given("project-directory") ?? globals.given("workdir")
    options.environmentFiles = globals.list("env-file")
    if options.environmentFiles.isEmpty, let list = session.host.environment("COMPOSE_ENV_FILES") {
      options.environmentFiles = list.split(separator: ",").map(String.init)
    }
    options.isCompatible = globals.isOn("compatibility")
    options.keepsUnused = globals.isOn("all-resources")
    options.isLegacy = form == .standalone
  }

  var engine: DaemonClient { session.engine() }

  /// Reads the project, with the named services' profiles on and nothing that they do not need.
  func project(_ services: [String] = [], options: ProjectOptions? = nil) throws(Failure) -> Project {
    let options = options ?? self.options
    var project = try ProjectLoader(options, session, notices).load()
    project = try project.enabling(services).selecting(services)
    return options.keepsUnused ? project : project.withoutUnused
  }

  /// The project and its name; with `-p` alone there need be no file, and the project is what is found under that name.
  func projectOrName(_ services: [String] = []) throws(Failure) -> (project: Project?, name: String) {
    if options.files.isEmpty, let name = options.name, !name.isEmpty { return (nil, name) }
    do throws(Failure) {
      let project = try project(services)
      return (project, project.name)
    } catch {
      if let name = session.host.environment("COMPOSE_PROJECT_NAME"), !name.isEmpty { return (nil, name) }
      throw error
    }
  }

  /// The name of the project, for commands that need no more of it.
  func projectName() throws(Failure) -> String {
    if let name = options.name, !name.isEmpty { return name }
    if let name = session.host.environment("COMPOSE_PROJECT_NAME"), !name.isEmpty { return name }
    return try project().name
  }

  /// Shows the progress of some work; the last state stands there when it ends, well or not.
  func showing<Result>(
    _ title: String = "Running", _ work: (Progress) throws(Failure) -> Result
  ) throws(Failure) -> Result {
    let isLegacy = form == .standalone
    let progress = isLegacy ? LegacyProgress(self) : Progress(session: session, mode: mode, title: title)
    defer { progress.finish() }
    return try work(progress)
  }

  /// Whether a switch of the environment is on.
  func isOn(_ name: String) -> Bool { ProjectEnvironment(host: session.host).isOn(name) }

  /// Seconds for a container to end, if somebody gave them.
  var timeout: String? { flags.isSet("timeout") ? flags.text("timeout") : nil }
}
