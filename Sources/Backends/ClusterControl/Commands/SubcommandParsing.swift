import ArgumentParser
import OSSupport
import SimBase

extension ParsableCommand {
  /// Parses a command line with this command as the root command. For an unknown subcommand, the error lists the valid
  /// subcommands, whereas ArgumentParser would only report an unexpected argument.
  package static func parseCommandLine(_ arguments: [String]) throws -> any ParsableCommand {
    var arguments = arguments
    let start = arguments.first == "help" ? 1 : 0
    guard let name = arguments.dropFirst(start).first, !name.hasPrefix("-") else { return try parseAsRoot(arguments) }
    guard let verb = verbs.first(where: { $0._commandName == name }) else {
      // Only a lab's own prompts lack `up`, to which models refer.
      if name == "up" {
        throw LabError.malformed(
          "type `swarmlab up` in a terminal of your own computer. A class's labs stay simulated.")
      }
      throw LabError.malformed(
        "there is no command '\(name)'. \(suggestion(for: name))See `swarmlab --help`.")
    }
    let inner = verb.verbs.map { $0._commandName }
    // `clock --name x speed 2` means `clock speed --name x 2`: the parser accepts an option only after its subcommand.
    let rest = arguments.dropFirst(start + 1)
    let length = if rest.first == "--name" { 2 } else if rest.first?.hasPrefix("--name=") == true { 1 } else { 0 }
    if let second = rest.dropFirst(length).first, inner.contains(second) {
      arguments.insert(arguments.remove(at: start + 1 + length), at: start + 1)
    } else if let second = rest.first, !second.hasPrefix("-"), second != "help", !inner.isEmpty, name != "chaos" {
      throw LabError.malformed(
        "\(name) has no subcommand '\(second)'. It has \(verb.verbList). \(verb.suggestion(for: second))"
          + "See `swarmlab \(name) --help`.")
    }
    if start == 0, inner.isEmpty, let command = verb.parseOwnArguments(Array(rest)) { return command }
    return try parseAsRoot(arguments)
  }

  /// Parses a verb's arguments without its root, which would build and validate the verb's options twice as often.
  /// Returns nil for errors, help and the version, whose texts need the root.
  private static func parseOwnArguments(_ arguments: [String]) -> (any ParsableCommand)? {
    if arguments.contains("--version") { return nil }
    return (try? parseAsRoot(arguments)) as? Self
  }

  package static var verbs: [any ParsableCommand.Type] { configuration.subcommands }

  static var verbList: String { visibleVerbNames.joined(separator: ", ") }

  private static var visibleVerbNames: [String] {
    verbs.filter { $0.configuration.shouldDisplay }.map { $0._commandName }
  }

  /// Returns a question that names the subcommand closest to a mistyped one, or nothing if none is close.
  private static func suggestion(for word: String) -> String {
    let match = closestMatch(to: word, among: visibleVerbNames, within: word.count < 4 ? 1 : 2)
    return match.map { "Did you mean '\($0)'? " } ?? ""
  }
}
