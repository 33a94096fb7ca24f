import Applications
import Capture
import DockerCLI
import OSSupport
import ServiceReading
import SimBase
import Timeline
import World

/// The arguments of `swarmlab plan`, divided into its own options and the command that it plans.
///
/// An option of `plan` may stand anywhere, unless the command has an option of that name. After a leading `--`, every
/// word belongs to the command.
package struct DryRunCommandLine: Sendable {
  package enum Kind: Sendable, Equatable {
    case fault
    /// A docker command, with its two standard names, such as `stack deploy`.
    case docker(String)
  }

  package private(set) var ownArguments: [String] = []
  /// The kind of the planned command; nil if there is none.
  package private(set) var kind: Kind?
  /// The arguments for docker or for `swarmlab chaos`. Docker is told not to wait for the swarm to converge.
  package private(set) var arguments: [String] = []
  /// The values that `text` leaves out.
  package private(set) var hiddenValues: [String] = []
  package private(set) var readsStandardInput: Bool = false
  package private(set) var isRollback: Bool = false
  /// False for a capture's file, whose plans may be shared as it is.
  package let showsHarmlessValues: Bool
  /// The arguments of a docker command that are no options.
  private(set) var operands: [String] = []
  private(set) var shownWords: [String] = []
  private var rest: ArraySlice<String>
  private var acceptsOwnOptions: Bool = true

  static let ownFlags: Set<String> = ["--json", "--detailed-exitcode", "--strict", "--help", "-h", "--version"]
  static let ownOptions: Set<String> = [
    "--from", "--context", "--name", "--seeds", "--seed", "--jobs", "--format", "--junit", "--csv", "--html", "--for",
    "--rate", "--timeout", "--max-outage", "--max-lost", "--startup", "--personas", "--ignore", "--image-lock",
    "--assume", "--assume-file",
  ]
  /// The docker commands whose whole effect is on the swarm's objects.
  private static let plannableCommands: SortedMap<String, [String]> = [
    "stack": ["deploy", "rm"], "service": ["create", "update", "scale", "rollback", "rm"],
    "node": ["update", "promote", "demote", "rm"], "network": ["create", "rm"], "secret": ["create", "rm"],
    "config": ["create", "rm"], "swarm": ["update"],
  ]

  /// The planned command as reports show it, without the values that may be secret.
  package var text: String { shownWords.joined(separator: " ") }

  /// Returns the values of one of the docker command's options; `true` for a flag without one.
  func values(ofOption name: String) -> [String] {
    arguments.filter { Self.optionName(in: $0) == "--" + name }.map { $0.splitOnce("=")?.after ?? "true" }
  }

  /// Returns this command line for a shell, with other options in place of `--name`. Hidden values stay hidden.
  package func text(withSource source: [String]) -> String {
    var kept: [String] = []
    var remaining = ownArguments[...]
    while let word = remaining.popFirst() {
      let value = Self.ownOptions.contains(word) ? remaining.popFirst().map { [$0] } ?? [] : []
      if Self.optionName(in: word) != "--name" { kept += [word] + value }
    }
    let command = shownWords.first == "docker" ? Array(shownWords.dropFirst()) : shownWords
    return ((source + kept).map(\.shellWord) + (acceptsOwnOptions ? [] : ["--"]) + command).joined(separator: " ")
  }

  package init(_ words: [String]) throws(ExperimentError) {
    rest = words[...]
    showsHarmlessValues = !words.contains { Self.optionName(in: $0) == "--from" }
    var first = try takeCommandWord()
    if first == "swarmlab" { first = try takeCommandWord() }
    if first == "docker" { first = try takeCommandWord() }
    guard let first else { return }
    if first == "chaos" {
      try takeFault()
      return
    }
    let second = Self.plannableCommands.contains(first) ? try takeCommandWord() : nil
    guard let second, let command = DockerCommandLine.rootCommand.subcommand(first)?.subcommand(second),
      Self.plannableCommands[existing: first].contains(command.name)
    else {
      if ownArguments.contains("--help") { return }
      throw Self.unplannableError(group: first, verb: second)
    }
    kind = .docker("\(first) \(command.name)")
    isRollback = command.name == "rollback"
    shownWords = ["docker", first, second]
    arguments = [first, second] + (command.options.contains { $0.name == "detach" } ? ["--detach"] : [])
    // The user's own name comes later, and wins. Without one, each seed would draw another.
    if kind == .docker("service create") { arguments.append("--name=unnamed") }
    try takeArguments(of: command)
  }

  private static func unplannableError(group: String, verb: String?) -> ExperimentError {
    if let verbs = plannableCommands[group] {
      return .badInput("`docker \(group)\(verb.map { " " + $0 } ?? "")` cannot be planned, only \(verbs.englishList).")
    }
    let owners = plannableCommands.filter { $0.value.contains(group) }.map { "`\($0.key) \(group)`" }
    let meant = group == "drain" ? ["`node update --availability drain`"] : owners
    if !meant.isEmpty { return .badInput("in place of `\(group)`, write \(meant.joined(separator: " or ")).") }
    let fault = FaultParser.verbs.contains { $0.word == group } ? group : "power-cut"
    return .badInput(
      "`\(group.prefix { $0 != "=" && $0 != " " })` cannot be planned. Give, without quotes, a docker command that "
        + "changes the swarm (\(plannableCommands.keys.joined(separator: ", "))), or a fault as in `chaos \(fault) NAME`."
    )
  }

  // MARK: The options of plan

  private static func optionName(in word: String) -> String { String(word.prefix { $0 != "=" }) }

  private func isOwnOption(_ word: String) -> Bool {
    acceptsOwnOptions && (Self.ownFlags.contains(word) || Self.ownOptions.contains(Self.optionName(in: word)))
  }

  private mutating func takeOwnOption(_ word: String) {
    ownArguments.append(word)
    if Self.ownOptions.contains(word), let value = rest.popFirst() { ownArguments.append(value) }
  }

  /// Returns the next word of the command's name, and takes the options of `plan` that stand before it.
  private mutating func takeCommandWord() throws(ExperimentError) -> String? {
    while let word = rest.popFirst() {
      if !word.hasPrefix("-") { return word }
      if word == "--" {
        acceptsOwnOptions = false
      } else if isOwnOption(word) {
        takeOwnOption(word)
      } else {
        throw Self.unknownOptionError(word)
      }
    }
    return nil
  }

  private static func unknownOptionError(_ word: String) -> ExperimentError {
    let name = word.hasPrefix("--") ? optionName(in: word) : String(word.prefix(2))
    if ["-H", "--host", "-c", "--context"].contains(name) {
      return .badInput(
        "\(name) cannot stand here: the planned command runs on a copy, and reaches no engine. To copy a real swarm, "
          + "write `swarmlab plan --context NAME COMMAND`.")
    }
    return .badInput("\(name) is no option of plan, or of the command at this place. See `swarmlab plan --help`.")
  }

  // MARK: The planned command

  private mutating func takeFault() throws(ExperimentError) {
    kind = .fault
    while let word = rest.popFirst() {
      if isOwnOption(word), Self.optionName(in: word) != "--for" {
        takeOwnOption(word)
      } else if word != "fault" || !arguments.isEmpty {
        arguments.append(word)
      }
    }
    shownWords = ["chaos"] + arguments.map(\.shellWord)
    let verbs = FaultParser.verbs.map(\.word)
    if arguments.contains(where: { FaultVerb(name: $0) != nil }) || ownArguments.contains("--help") { return }
    throw .badInput("`\(text)` is not a fault; there are \(verbs.joined(separator: ", ")).")
  }

  private mutating func takeArguments(of command: CLICommand) throws(ExperimentError) {
    var acceptsOptions = true
    while let word = rest.popFirst() {
      if acceptsOptions, word.hasPrefix("-"), word != "-", word != "--" {
        try takeOption(word, of: command)
        continue
      }
      arguments.append(word)
      if word != "--" { operands.append(word) }
      shownWords.append(word.shellWord)
      if word == "-" { readsStandardInput = true }
      if word == "--" {
        acceptsOptions = false
      } else if command.endsFlagsAtArgument {
        return try takeContainerCommand()
      }
    }
  }

  /// Takes one option in any of pflag's spellings, and passes it on as `--name=value`.
  private mutating func takeOption(_ word: String, of command: CLICommand) throws(ExperimentError) {
    let isLong = word.hasPrefix("--")
    let name = isLong ? Self.optionName(in: word) : String(word.prefix(2))
    guard let option = command.options.first(where: { isLong ? "--" + $0.name == name : $0.short == name.last }) else {
      if isOwnOption(word) { return takeOwnOption(word) }
      throw Self.unknownOptionError(word)
    }
    let tail = word.dropFirst(name.count)
    var value: String? = tail.hasPrefix("=") ? String(tail.dropFirst()) : nil
    if case .bool = option.kind {
      if value == nil, !tail.isEmpty { rest.insert("-" + tail, at: rest.startIndex) }
      shownWords.append(name + (value.map { "=" + $0.shellWord } ?? ""))
    } else {
      guard let text = value ?? (tail.isEmpty ? rest.popFirst() : String(tail)) else {
        throw .badInput("\(name) needs a value.")
      }
      let masked = isShown(text, ofOption: option.name) ? nil : SecretMask.maskedValue(text, ofOption: option.name)
      if masked != nil { hiddenValues.append(text) }
      if option.name == "compose-file", text.split(separator: ",").contains("-") { readsStandardInput = true }
      shownWords += [name, masked ?? text.shellWord]
      value = text
    }
    if option.name == "rollback" { isRollback = (try? parseGoBool(value ?? "true")) == true }
    if option.name != "detach" { arguments.append("--" + option.name + (value.map { "=" + $0 } ?? "")) }
  }

  private func isShown(_ text: String, ofOption option: String) -> Bool {
    guard showsHarmlessValues, let (key, value) = text.splitOnce("="), !value.isEmpty,
      key.isAlphanumeric(allowing: "._-")
    else { return false }
    if kind == .docker("node update") { return CredentialRule.isPlainlyHarmless(value, asNodeLabel: key) }
    return CredentialRule.isPlainlyHarmless(value, named: key, isOption: option.hasSuffix("opt"))
  }

  /// Takes the words after the image of `service create`.
  private mutating func takeContainerCommand() throws(ExperimentError) {
    while let word = rest.first, isOwnOption(word), Self.optionName(in: word) != "--name" {
      takeOwnOption(rest.removeFirst())
    }
    if let word = rest.first(where: isOwnOption) {
      throw .badInput(
        "\(Self.optionName(in: word)) may be meant for plan or for the container. Write the options of plan first, "
          + "as in `swarmlab plan [OPTIONS] -- service create …`.")
    }
    arguments += rest
    hiddenValues += rest
    if !rest.isEmpty { shownWords.append(SecretMask.placeholder) }
  }
}
