import ClusterControl
import Shell
import SimBase

/// A prompt at the beginning of a line, and the command after it.
struct ShellPromptLine: Equatable {
  var machine: CommandLocation
  var command: String

  /// Parses a line. Returns nil if the line does not begin with a prompt.
  init?(_ line: String, knownPrompts prompts: [(prefix: String, machine: CommandLocation)] = []) {
    for (prefix, machine) in prompts where line.hasPrefix(prefix) {
      self.init(machine: machine, command: line.dropFirst(prefix.count).trimmed())
      return
    }
    guard line.hasAny(of: "$#>") || line.includes("➜") else { return nil }
    if let inner = ShellPromptLine.parseBracketedPrompt(line) ?? ShellPromptLine.parseUserAtHostPrompt(line)
      ?? ShellPromptLine.parseArrowPrompt(line) ?? ShellPromptLine.parseShortPrompt(line)
    {
      self = inner
    } else {
      return nil
    }
  }

  private init(machine: CommandLocation, command: String) {
    self.machine = machine
    self.command = command
  }

  /// Parses a prompt of the form `[root@manager1 ~]# docker node ls`.
  private static func parseBracketedPrompt(_ line: String) -> ShellPromptLine? {
    guard line.hasPrefix("["), let at = line.firstIndex(of: "@"), let end = line[at...].firstIndex(of: "]"),
      isUserOrHostName(line[line.index(after: line.startIndex)..<at])
    else { return nil }
    let inside = line[line.index(after: at)..<end].split(separator: " ", omittingEmptySubsequences: false)
    let rest = line[line.index(after: end)...]
    guard inside.count == 2, isUserOrHostName(inside[0]), rest.hasPrefix("#") || rest.hasPrefix("$") else { return nil }
    return ShellPromptLine(machine: .node(String(inside[0])), command: rest.dropFirst().trimmed())
  }

  /// Parses a prompt of the form `docker@manager:~$ docker node ls`, optionally after `> `.
  private static func parseUserAtHostPrompt(_ line: String) -> ShellPromptLine? {
    let text = line.hasPrefix("> ") ? line.dropFirst(2) : line[...]
    guard let at = text.firstIndex(of: "@"), let colon = text[at...].firstIndex(of: ":"),
      isUserOrHostName(text[..<at]), isUserOrHostName(text[text.index(after: at)..<colon]),
      let end = text[colon...].firstIndex(where: { $0 == "$" || $0 == "#" || $0 == " " }), text[end] != " "
    else { return nil }
    let name = String(text[text.index(after: at)..<colon])
    return ShellPromptLine(machine: .node(name), command: text[text.index(after: end)...].trimmed())
  }

  /// Parses a zsh prompt such as `(base) ➜ accountservice docker build .`, with or without the directory.
  private static func parseArrowPrompt(_ line: String) -> ShellPromptLine? {
    guard let arrow = line.firstIndex(of: "➜") else { return nil }
    let before = line[..<arrow].trimmed()
    guard before.isEmpty || (before.hasPrefix("(") && before.hasSuffix(")")) else { return nil }
    let rest = line[line.index(after: arrow)...].trimmed()
    let fields = rest.split(separator: " ", maxSplits: 2).map(String.init)
    let isDirectory =
      fields.count > 1
      && (fields[0].hasPrefix("~") || fields[0].hasPrefix("/")
        || (!isKnownCommand(fields[0]) && isKnownCommand(fields[1])))
    return ShellPromptLine(machine: .laptop, command: isDirectory ? fields.dropFirst().joined(separator: " ") : rest)
  }

  private static let knownCommands: Set<String> = Set(
    ["docker", "docker-machine", "docker-compose", "curl", "swarmlab", "git", "go", "ssh"] + ShellLanguage.ownCommands)

  static func isKnownCommand(_ name: String) -> Bool { knownCommands.contains(name) }

  /// Parses the short prompts `$ docker ps`, `$docker ps` and `> docker ps`.
  private static func parseShortPrompt(_ line: String) -> ShellPromptLine? {
    if line == "$" || line == ">" { return nil }
    if line.hasPrefix("$ ") || line.hasPrefix("> ") {
      return ShellPromptLine(machine: .laptop, command: line.dropFirst(2).trimmed())
    }
    guard line.hasPrefix("$"), let next = line.dropFirst().first, next.isLowercase else { return nil }
    return ShellPromptLine(machine: .laptop, command: line.dropFirst().trimmed())
  }

  private static func isUserOrHostName(_ text: Substring) -> Bool {
    !text.isEmpty && text.allSatisfy { $0.isLetter || $0.isNumber || "._-".contains($0) }
  }

  /// Removes the shell's continuation prompt, such as `> ` or `dquote> `, from a later line of a command.
  static func removingContinuationPrompt(_ line: String) -> String {
    guard line.hasAny(of: ">") else { return line }
    let mark = line.prefix { $0.isLowercase }
    let rest = line.dropFirst(mark.count)
    let isMark =
      mark.isEmpty
      || [
        "dquote", "quote", "bquote", "pipe", "heredoc", "for", "while", "if", "then", "else", "cmdsubst", "cmdand",
        "cmdor", "subsh", "braceparam", "cursh",
      ].contains(String(mark))
    if isMark, rest == ">" { return "" }
    return isMark && rest.hasPrefix("> ") ? String(rest.dropFirst(2)) : line
  }

  /// Returns the text of the shell comment at the end of a command, or "" if there is none.
  static func trailingComment(_ script: String) -> String {
    guard script.includes("#"), let last = script.split(separator: "\n").last, let mark = last.lastIndex(of: "#"),
      mark > last.startIndex,
      last[last.index(before: mark)] == " "
    else { return "" }
    return last[last.index(after: mark)...].trimmed()
  }
}
