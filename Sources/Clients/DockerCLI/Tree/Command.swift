/// A command of the tree, or a group of them.
package struct Command: Sendable {
  /// How many arguments a command takes.
  package enum Arity: Sendable {
    case none
    case exactly(Int)
    case atLeast(Int)
    case atMost(Int)
    case between(Int, Int)
    case any
  }

  package typealias Run = @Sendable (Invocation) throws(Failure) -> Void

  /// `create [OPTIONS] IMAGE [COMMAND] [ARG...]`: the name, then what the use line shows after it.
  package var use: String
  package var short: String
  /// What the help shows instead of `short`.
  package var long: String?
  /// The full names under which the command can also be had: `docker container ls`.
  package var aliases: [String] = []
  /// Other words for the command in its group.
  package var otherNames: [String] = []
  package var arity = Arity.none
  package var options: [Option] = []
  /// Flags end at the first argument, because the rest is somebody else's command line.
  package var endsFlagsAtArgument = false
  package var isHidden = false
  /// The help says that the command may still change.
  package var isExperimental = false
  /// The command, or the group, is only for engines with experimental features, which no engine of a lab has.
  package var needsExperimentalEngine = false
  /// What the engine must be for the help to show the command.
  package var need: SwarmStanding.Need?
  package var children: [Command] = []
  package var run: Run?

  package init(
    use: String, short: String, long: String? = nil, aliases: [String] = [], otherNames: [String] = [],
    arity: Arity = .none, options: [Option] = [], endsFlagsAtArgument: Bool = false, isHidden: Bool = false,
    isExperimental: Bool = false, needsExperimentalEngine: Bool = false, need: SwarmStanding.Need? = nil,
    children: [Command] = [], run: Run? = nil
  ) {
    (self.use, self.short, self.long, self.aliases, self.otherNames) = (use, short, long, aliases, otherNames)
    (self.arity, self.options, self.endsFlagsAtArgument) = (arity, options, endsFlagsAtArgument)
    (self.isHidden, self.isExperimental, self.needsExperimentalEngine) = (
      isHidden, isExperimental, needsExperimentalEngine
    )
    (self.need, self.children, self.run) = (need, children, run)
  }

  package var name: String { use.cut(" ")?.before ?? use }

  /// The child of this name or other name.
  package func child(_ name: String) -> Command? { children.first { $0.name == name || $0.otherNames.contains(name) } }

  /// The command of a group that these words call, and the words that are left for it. It inherits the group's flags,
  /// which may stand before its name, as `--help` may.
  func child(calledBy words: [String]) -> (command: Command, words: [String])? {
    var place = 0
    while place < words.count, words[place].hasPrefix("-") {
      let word = words[place]
      let own = options.first { "--" + $0.name == word.cut("=")?.before ?? word }
      guard own != nil || ["--help", "-h", "--help=true"].contains(word) else { return nil }
      place += own?.word.isEmpty == false && !word.contains("=") ? 2 : 1
    }
    guard place < words.count, var child = child(words[place]) else { return nil }
    child.options += options
    return (child, words[..<place].map { $0 == "-h" ? "--help" : $0 } + words[(place + 1)...])
  }

  /// Whether the help shows the command for an engine of this standing; nil if the engine did not tell.
  package func isShown(to standing: SwarmStanding?) -> Bool {
    guard !isHidden, let need, let standing else { return !isHidden }
    return standing.meets(need)
  }

  /// The use line after `docker `, as help and errors show it.
  package func useLine(_ path: String) -> String {
    let rest = use.cut(" ").map { " " + $0.after } ?? ""
    return path + rest
  }
}

/// One call of a command: what it was given, and where it runs.
package struct Invocation {
  package var session: Session
  package var flags: Flags
  package var arguments: [String]
  /// The command's full name: `docker service create`.
  package var path: String
  /// The use line and what stands after it, for errors that show usage.
  package var command: Command

  package init(session: Session, flags: Flags, arguments: [String], path: String, command: Command) {
    (self.session, self.flags, self.arguments) = (session, flags, arguments)
    (self.path, self.command) = (path, command)
  }
}

extension Command {
  /// A group: its commands in the order of their names.
  package static func group(
    _ name: String, _ short: String, otherNames: [String] = [], needs need: SwarmStanding.Need? = nil,
    _ children: [Command]
  ) -> Command {
    Command(use: name + " COMMAND", short: short, otherNames: otherNames, need: need, children: children)
  }
}
