import OSSupport
import SimBase

extension ImportedLesson {
  /// The front matter of the lab file.
  var frontMatter: String {
    let names = (1...nodeCount).map(nodeName).joined(separator: ", ")
    let hasChecks = commands.contains { if case .check = $0.role { !$0.isLeftOut } else { false } }
    let settings = ["title: " + titleLine.goQuoted, "nodes: [\(names)]", "seed: \(Self.seed)"]
    return (["---"] + settings + (hasChecks ? ["exercises: guided"] : []) + ["---"]).joined(separator: "\n")
  }

  /// The lab file, without the commands' output.
  var labFileText: String {
    var parts = [frontMatter, "# " + titleLine]
    parts += codeBlock(for: .setup, info: "setup")
    // A tutorial's set-up commands arise between its visible ones, and must not divide their block.
    var rest = blocks.filter {
      if case .command(let command) = $0 { command.role != .setup || tutorial == nil } else { true }
    }[...]
    while let block = rest.popFirst() {
      switch block {
      case .markdown(let text): parts.append(text)
      case .hint(let text, let exercise):
        parts.append(CodeFence.enclose(text.textLines, info: "hint \(exercise)"))
      case .command(let first) where first.role == .visible:
        var group = [first]
        while case .command(let next) = rest.first, next.role == .visible {
          group.append(next)
          rest.removeFirst()
        }
        parts += consoleBlocks(for: group)
      case .command(let command):
        guard case .check(let exercise) = command.role, !command.isLeftOut else { continue }
        let goal = promptLines(of: command) + ["else: This step is not done yet."]
        parts.append(CodeFence.enclose(goal, info: "check \(exercise)"))
        parts += codeBlock(for: .solution(exercise: exercise), info: "solution \(exercise)")
      }
    }
    return parts.filter { !$0.isEmpty }.joined(separator: "\n\n") + "\n"
  }

  private var titleLine: String { title.split(whereSeparator: \.isWhitespace).joined(separator: " ").printable }

  /// Returns one block with all commands of a role, or no block if there are none.
  private func codeBlock(for role: ImportedCommand.Role, info: String) -> [String] {
    let lines = commands.filter { $0.role == role && !$0.isLeftOut }.flatMap(promptLines)
    return lines.isEmpty ? [] : [CodeFence.enclose(lines, info: info)]
  }

  /// Returns `console` blocks for the commands that run, and `text` blocks for the others.
  private func consoleBlocks(for group: [ImportedCommand]) -> [String] {
    var texts: [String] = []
    var rest = group[...]
    while let first = rest.first {
      let run = rest.prefix { $0.isLeftOut == first.isLeftOut }
      rest.removeFirst(run.count)
      let lines = run.flatMap { first.isLeftOut ? $0.script.textLines : promptLines(of: $0) }
      texts.append(CodeFence.enclose(lines, info: first.isLeftOut ? "text" : "console"))
    }
    return texts
  }

  private func promptLines(of command: ImportedCommand) -> [String] {
    let prompt = command.isOnLaptop ? "$ " : "[root@\(nodeName(command.node)) ~]# "
    // The parser removes one continuation prompt, so a line that looks like one needs another.
    let lines = (prompt + command.script).textLines.map {
      ShellPromptLine.removingContinuationPrompt($0) == $0 ? $0 : "> " + $0
    }
    let removal = command.removal.map { [prompt + $0] } ?? []
    let waitCount: Int = command.isFollowedByWait ? command.waitCount : 0
    return removal + lines + Array(repeating: prompt + ImportedCommand.waitScript, count: waitCount)
  }
}

extension CodeFence {
  /// Returns a code block whose fences are longer than any in its lines.
  static func enclose(_ lines: [String], info: String) -> String {
    let longest = lines.compactMap { CodeFence($0.trimmed())?.marks.count }.max() ?? 2
    let marks = String(repeating: "`", count: longest + 1)
    return ([marks + info] + lines + [marks]).joined(separator: "\n")
  }
}
