import DockerCLI
import EngineTypes
import SimBase

/// The declaration of a `docker compose` subcommand: its usage, flags and implementation.
struct ComposeCommand: Sendable {
  typealias Implementation = @Sendable (ComposeInvocation) throws(CLIError) -> Void

  /// The usage line, such as `up [OPTIONS] [SERVICE...]`.
  var use: String
  var short: String
  /// The minimum number of arguments.
  var minimumArgumentCount = 0
  var options: [CLIOption] = []
  /// Whether flag parsing stops at the first positional argument, because the rest is a container's command line.
  var endsFlagsAtArgument = false
  /// The implementation to run when Compose is invoked as `docker-compose`. It is set only for commands whose output
  /// was different in docker-compose 1.29.
  var legacy: Implementation?
  var run: Implementation

  var name: String { use.splitOnce(" ")?.before ?? use }

  /// Returns the command's own flags and those that every command has.
  func allOptions(for session: CLISession) -> [CLIOption] {
    options + [CLIOption("dry-run", nil, .bool, "Execute command in dry run mode")]
  }

  /// Returns the text that `--help` prints.
  func helpText(in session: CLISession) -> String {
    let command = CLICommand(use: use, short: short, options: allOptions(for: session))
    return session.helpText(for: command, path: "docker compose \(name)")
  }
}

extension CLIOption.ValueKind {
  /// A string flag that may be repeated; its value is not split at commas.
  static let texts = CLIOption.ValueKind.custom("stringArray", .many) { (_, _) throws(FlagError) in }
}

/// One invocation of a Compose command, with its flags, arguments, session and project options.
struct ComposeInvocation {
  /// The command's name, such as `up`.
  let command: String
  let session: CLISession
  let flags: ParsedFlags
  let arguments: [String]
  let form: ComposeCommandLine.InvocationStyle
  let notices: WarningPrinter
  /// The style of the progress display: plain, terminal or quiet.
  let mode: ComposeProgressDisplay.OutputMode
  /// Whether standard output is coloured.
  let hasColours: Bool
  var options: ComposeProjectOptions

  init(
    _ command: String, _ session: CLISession, _ globals: ParsedFlags, _ flags: ParsedFlags, _ arguments: [String],
    _ form: ComposeCommandLine.InvocationStyle
  ) throws(CLIError) {
    self.command = command
    self.session = session
    self.flags = flags
    self.arguments = arguments
    self.form = form
    notices = WarningPrinter(session, isLegacy: form == .standalone)
    let ansi = globals.valueIfGiven("ansi") ?? session.host.environmentVariable("COMPOSE_ANSI") ?? "auto"
    let progress = globals.valueIfGiven("progress") ?? session.host.environmentVariable("COMPOSE_PROGRESS") ?? ""
    mode = try ComposeProgressDisplay.OutputMode(
      ansi: ansi, progress: progress, isTerminal: session.host.isTerminal(.error))
    let isMute = session.host.environmentVariable("NO_COLOR")?.isEmpty == false
    hasColours = !isMute && (ansi == "always" || ansi == "auto" && session.host.isTerminal(.output))
    options = ComposeProjectOptions()
    options.name = globals.valueIfGiven("project-name")
    options.files = globals.allValues("file")
    options.profiles = globals.allValues("profile")
    options.folder = globals.valueIfGiven("project-directory") ?? globals.valueIfGiven("workdir")
    options.environmentFiles = globals.allValues("env-file")
    if options.environmentFiles.isEmpty, let list = session.host.environmentVariable("COMPOSE_ENV_FILES") {
      options.environmentFiles = list.split(separator: ",").map(String.init)
    }
    options.isCompatible = globals.boolValue("compatibility")
    options.keepsUnused = globals.boolValue("all-resources")
    options.isLegacy = form == .standalone
  }

  var engine: DaemonClient { session.daemonClient() }

  /// Loads the project, enables the profiles of the named services, and disables the services that they do not need.
  func loadProject(services: [String] = [], options: ComposeProjectOptions? = nil) throws(CLIError) -> ComposeProject {
    let options = options ?? self.options
    var project = try ProjectLoader(options: options, session: session, warningPrinter: notices).load()
    project = try project.enablingServices(services).selectingServices(services)
    return options.keepsUnused ? project : project.withoutUnusedResources
  }

  /// Returns the project and its name. With `-p` and no `-f`, no file is read and only the name is returned.
  func loadProjectOrJustItsName(services: [String] = []) throws(CLIError) -> (project: ComposeProject?, name: String) {
    if options.files.isEmpty, let name = options.name, !name.isEmpty { return (nil, name) }
    do throws(CLIError) {
      let project = try loadProject(services: services)
      return (project, project.name)
    } catch {
      if let name = session.host.environmentVariable("COMPOSE_PROJECT_NAME"), !name.isEmpty { return (nil, name) }
      throw error
    }
  }

  /// Returns the project's name, loading the Compose files only if no flag or variable gives it.
  func projectName() throws(CLIError) -> String {
    if let name = options.name, !name.isEmpty { return name }
    if let name = session.host.environmentVariable("COMPOSE_PROJECT_NAME"), !name.isEmpty { return name }
    return try loadProject().name
  }

  /// Runs `work` with a progress display. The final state stays on screen whether `work` succeeds or throws.
  func withProgress<Result>(
    _ title: String = "Running", _ work: (ComposeProgressDisplay) throws(CLIError) -> Result
  ) throws(CLIError) -> Result {
    let isLegacy = form == .standalone
    let progress =
      isLegacy ? LegacyComposeProgressDisplay(self) : ComposeProgressDisplay(session: session, mode: mode, title: title)
    defer { progress.finish() }
    return try work(progress)
  }

  /// Returns whether the boolean environment variable `name` is true.
  func isEnvironmentFlagSet(_ name: String) -> Bool { ComposeProjectVariables(host: session.host).isVariableTrue(name) }

  /// The value of `--timeout`, in seconds to wait for a container to stop, or nil if not given.
  var timeout: String? { flags.isSet("timeout") ? flags.stringValue("timeout") : nil }
}
