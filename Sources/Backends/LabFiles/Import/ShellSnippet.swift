import OSSupport
import Shell
import SimBase

/// Splits the shell code of a tutorial into commands, and writes commands that create files.
enum ShellSnippet {
  static let languages: [String] = ["bash", "sh", "shell", "zsh", "shell-session"]
  static let maximumLineCount = 500

  /// Returns each command with the index of its first line. If the code begins with a prompt, it is a transcript, whose
  /// other lines are output.
  static func commands(in lines: [String]) -> [(index: Int, script: String)] {
    let isTranscript = firstStatement(in: lines).flatMap(commandAfterPrompt) != nil
    var commands: [(index: Int, script: String)] = []
    var rest = lines[...]
    while commands.count <= ImportedLesson.maximumCommandCount, let line = rest.popFirst()?.trimmed() {
      guard isStatement(line), let first = isTranscript ? commandAfterPrompt(line) : line else { continue }
      let index = rest.startIndex - 1
      let script = command(beginningWith: first, from: &rest, hasPrompts: isTranscript)
      if rest.startIndex - index > maximumLineCount {
        return commands + [(index, ([script] + rest).joined(separator: "\n"))]
      }
      commands.append((index, script))
    }
    return commands
  }

  /// Returns a whole command, and removes its further lines from `rest`. It stops one line beyond the limit.
  static func command(beginningWith first: String, from rest: inout ArraySlice<String>, hasPrompts: Bool) -> String {
    ContinuedCommand.read(first, from: &rest, hasPrompts: hasPrompts, maximumLineCount: maximumLineCount) {
      ShellLanguage.isComplete($0) || endsInPlaceholder($0)
    }
  }

  /// Returns whether a command can stand in a lab file as it is.
  static func isComplete(_ script: String) -> Bool {
    guard script.utf8.count(where: { $0 == UInt8(ascii: "\n") }) < maximumLineCount else { return false }
    let unquoted = script.prefix { !"\"'#".contains($0) }
    let hasPlaceholder = unquoted.contains("<") && !unquoted.includes("<<") && unquoted.contains(/<\w[\w -]{0,40}\w>/)
    return !hasPlaceholder && ShellLanguage.isComplete(script)
  }

  /// Returns whether code without a language begins like a command, and not like a file or output.
  static func looksLikeCommands(_ lines: [String]) -> Bool {
    guard let first = firstStatement(in: lines) else { return false }
    let program = String(first.prefix { $0 != " " })
    return commandAfterPrompt(first) != nil || program == "sudo" || ShellPromptLine.isKnownCommand(program)
  }

  /// Returns a command that writes a text to a file, and creates the file's folder.
  static func writeCommand(text: String, path: String, appends: Bool = false) -> String {
    let folder = Files.parentFolder(of: path)
    let preparation = [".", "/root"].contains(folder) ? "" : "mkdir -p \(quoted(folder)) && "
    let redirection = (appends ? ">> " : "> ") + quoted(path)
    guard text.hasSuffix("\n") else { return "\(preparation)printf %s \(text.shellQuoted) \(redirection)" }
    let lines = Set(text.textLines)
    var delimiter = "EOF"
    while lines.contains(delimiter) { delimiter += "_" }
    return "\(preparation)cat \(redirection) <<'\(delimiter)'\n\(text)\(delimiter)"
  }

  static func quoted(_ word: String) -> String {
    !word.isEmpty && word.allSatisfy { $0.isLetter || $0.isNumber || "/._-+".contains($0) } ? word : word.shellQuoted
  }

  private static func isStatement(_ line: String) -> Bool { !line.isEmpty && !line.hasPrefix("#") }

  private static func firstStatement(in lines: [String]) -> String? {
    lines.lazy.map { $0.trimmed() }.first(where: isStatement)
  }

  private static func commandAfterPrompt(_ line: String) -> String? {
    line.hasPrefix("$") && !line.hasPrefix("$ ") || line.hasPrefix(">") ? nil : ShellPromptLine(line)?.command
  }

  /// The shell takes the end of `docker rm <id>` for a redirection that continues on the next line.
  private static func endsInPlaceholder(_ script: String) -> Bool {
    script.hasSuffix(">") && ShellLanguage.isComplete(script + " file")
  }
}
