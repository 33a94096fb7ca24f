/// A CLI command, or a group of subcommands.
package struct CLICommand: Sendable {
  /// How many arguments a command takes.
  package enum Arity: Sendable {
    case none
    case exactly(Int)
    case atLeast(Int)
    case atMost(Int)
    case between(Int, Int)
    case any
  }

  package typealias Implementation = @Sendable (CommandInvocation) throws(CLIError) -> Void

  /// The usage line, starting with the command's name: `create [OPTIONS] IMAGE [COMMAND] [ARG...]`.
  package var use: String
  package var short: String
  /// The long description, which the help shows instead of `short` if it is set.
  package var long: String?
  /// The full command names that the help lists as aliases, such as `docker container ls`.
  package var aliases: [String] = []
  /// Alternative names for the command within its group.
  package var otherNames: [String] = []
  package var arity = Arity.none
  package var options: [CLIOption] = []
  /// Whether flag parsing stops at the first argument, because the rest is another program's command line.
  package var endsFlagsAtArgument = false
  package var isHidden = false
  /// Whether the help marks the command as experimental.
  package var isExperimental = false
  /// Whether the command requires an engine with experimental features, which no simulated engine has.
  package var needsExperimentalEngine = false
  /// The swarm role that the engine must have for the help to show the command.
  package var requiredRole: EngineSwarmStatus.RequiredSwarmRole?
  package var children: [CLICommand] = []
  package var run: Implementation?

  package init(
    use: String, short: String, long: String? = nil, aliases: [String] = [], otherNames: [String] = [],
    arity: Arity = .none, options: [CLIOption] = [], endsFlagsAtArgument: Bool = false, isHidden: Bool = false,
    isExperimental: Bool = false, needsExperimentalEngine: Bool = false,
    need: EngineSwarmStatus.RequiredSwarmRole? = nil,
    children: [CLICommand] = [], run: Implementation? = nil
  ) {
    self.use = use
    self.short = short
    self.long = long
    self.aliases = aliases
    self.otherNames = otherNames
    self.arity = arity
    self.options = options
    self.endsFlagsAtArgument = endsFlagsAtArgument
    self.isHidden = isHidden
    self.isExperimental = isExperimental
    self.needsExperimentalEngine = needsExperimentalEngine
    self.requiredRole = need
    self.children = children
    self.run = run
  }

  package var name: String { use.splitOnce(" ")?.before ?? use }

  /// Returns the subcommand with this name or alternative name.
  package func subcommand(_ name: String) -> CLICommand? {
    children.first { $0.name == name || $0.otherNames.contains(name) }
  }

  /// Returns the subcommand that the arguments name, together with the remaining arguments. The subcommand inherits the
  /// flags of this command group. These inherited flags, and `--help`, may come before the subcommand's name.
  func selectSubcommand(from arguments: [String]) -> (command: CLICommand, words: [String])? {
    var index = 0
    while index < arguments.count, arguments[index].hasPrefix("-") {
      let word = arguments[index]
      let own = options.first { "--" + $0.name == word.splitOnce("=")?.before ?? word }
      guard own != nil || ["--help", "-h", "--help=true"].contains(word) else { return nil }
      index += own?.typeName.isEmpty == false && !word.contains("=") ? 2 : 1
    }
    guard index < arguments.count, var child = subcommand(arguments[index]) else { return nil }
    child.options += options
    return (child, arguments[..<index].map { $0 == "-h" ? "--help" : $0 } + arguments[(index + 1)...])
  }

  /// Returns whether the help shows the command for an engine with this swarm status, which is nil if unknown.
  package func isShownInHelp(for swarmStatus: EngineSwarmStatus?) -> Bool {
    guard !isHidden, let need = requiredRole, let swarmStatus else { return !isHidden }
    return swarmStatus.meets(need)
  }

  /// Returns the usage line for the command's full `path`, as help and errors show it.
  package func usageLine(path: String) -> String {
    let rest = use.splitOnce(" ").map { " " + $0.after } ?? ""
    return path + rest
  }
}

/// One invocation of a command, with its session, flags and arguments.
package struct CommandInvocation {
  package var session: CLISession
  package var flags: ParsedFlags
  package var arguments: [String]
  /// The command's full name: `docker service create`.
  package var path: String
  /// The command being run, for errors that show its usage.
  package var command: CLICommand

  package init(session: CLISession, flags: ParsedFlags, arguments: [String], path: String, command: CLICommand) {
    self.session = session
    self.flags = flags
    self.arguments = arguments
    self.path = path
    self.command = command
  }
}

extension CLICommand {
  /// Creates a command group with the given subcommands.
  package static func group(
    name: String, summary short: String, otherNames: [String] = [],
    requiredRole need: EngineSwarmStatus.RequiredSwarmRole? = nil,
    subcommands children: [CLICommand]
  ) -> CLICommand {
    CLICommand(use: name + " COMMAND", short: short, otherNames: otherNames, need: need, children: children)
  }
}
