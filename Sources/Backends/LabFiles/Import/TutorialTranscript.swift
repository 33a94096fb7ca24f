import ClusterControl
import Shell
import SimBase

/// Tells the commands in a code block of an ordinary tutorial from their output.
struct TutorialTranscript {
  struct Entry {
    /// The index of the command's first line.
    var index: Int
    /// The host that its prompt names.
    var host: String?
    var script: String
    var output: [String] = []

    var formsSwarm: Bool { script.includes("docker swarm init") && !script.includes("--help") }
  }

  private(set) var entries: [Entry] = []

  /// Programs that tutorials use, besides those that a lab's shell knows.
  private static let otherPrograms: Set<Substring> = [
    "add-apt-repository", "apt", "apt-get", "dig", "dnf", "firewall-cmd", "hostname", "hostnamectl", "ifconfig", "ip",
    "iptables", "journalctl", "multipass", "nano", "newgrp", "npm", "openssl", "ping", "pip", "scp", "sudo",
    "systemctl",
    "ufw", "usermod", "vagrant", "vi", "vim", "wget", "yum",
  ]

  init(_ lines: [String]) {
    let hasPrompts = lines.contains { Self.prompt(in: $0.trimmed(), takesRootPrompt: false) != nil }
    // `# docker ps` is a root's prompt, unless the block has commands of its own.
    let takesRootPrompt = hasPrompts || !lines.contains { Self.beginsCommand($0) }
    var rest = lines[...]
    while entries.count <= ImportedLesson.maximumCommandCount, let line = rest.popFirst() {
      let text = line.trimmed()
      let prompt = Self.prompt(in: text, takesRootPrompt: takesRootPrompt)
      let isInOutput = entries.last?.output.isEmpty == false
      let isBare = !takesRootPrompt && Self.beginsCommand(isInOutput ? line : text)
      guard var script = prompt?.command ?? (isBare ? text : nil) else {
        let isComment = text.hasPrefix("#") || text.hasPrefix("//")
        if !entries.isEmpty, isInOutput || !text.isEmpty && !isComment {
          entries[entries.count - 1].output.append(line)
        }
        continue
      }
      let index = rest.startIndex - 1
      // The shell would take such a placeholder for a here-document.
      if script.includes(">>") { script = script.replacing(/<< ?(\w[\w -]{0,40}\w) ?>>/) { "<\($0.1)>" } }
      while !ShellLanguage.isComplete(script), !ShellSnippet.endsInPlaceholder(script),
        rest.startIndex - index <= ShellSnippet.maximumLineCount, let next = rest.popFirst()
      {
        script += "\n" + (prompt == nil ? next : ShellPromptLine.removingContinuationPrompt(next))
      }
      if !script.isEmpty, !script.hasPrefix("#") {
        entries.append(Entry(index: index, host: prompt?.host, script: script))
      }
    }
  }

  /// Returns whether a block without a shell's language begins with a command, and is no diagram.
  static func holdsCommands(_ lines: [String]) -> Bool {
    let isDiagram = lines.contains { $0.includes("+--") || $0.contains(where: "│┌└─".contains) }
    guard let first = TutorialTranscript(lines).entries.first else { return false }
    let lead = lines[..<first.index].map { $0.trimmed() }
    return lead.allSatisfy { $0.isEmpty || $0.hasPrefix("#") }
      && (!isDiagram || first.script != lines[first.index].trimmed())
  }

  /// Returns whether a line begins with a program's name, a path or an assignment. A table's row does not.
  private static func beginsCommand(_ line: String) -> Bool {
    let word = line.prefix { !$0.isWhitespace }
    if word.isEmpty || line.dropFirst(word.count).hasPrefix("   ") { return false }
    // A sentence in another script may begin with a program's name.
    if word == "docker", line.dropFirst(7).first?.isASCII == false { return false }
    return ShellPromptLine.isKnownCommand(String(word)) || otherPrograms.contains(word) || word.hasPrefix("./")
      || ["for", "if", "while"].contains(word) || word.contains(/^[A-Za-z_]\w*=/)
  }

  private static func prompt(in line: String, takesRootPrompt: Bool) -> (host: String?, command: String)? {
    if line.hasPrefix("# "), takesRootPrompt, beginsCommand(line.dropFirst(2).trimmed()) {
      return (nil, line.dropFirst(2).trimmed())
    }
    // As in `manager1$`, `(worker2) #`, `[node1] ~ $` and `ana@node3 ~ %`.
    if let match = line.wholeMatch(of: /[\[(]?(?:[\w.-]+@)?([A-Za-z][\w.-]*)[\])]?:? ?(?:[~\/]\S*)? ?[$#%>] +(.+)/),
      beginsCommand(String(match.2))
    {
      return (String(match.1), String(match.2))
    }
    // As in `$>`, `[root@~]#` and `~/app $`, which name no host.
    if let match = line.wholeMatch(of: /(?:\[[^\[\]]+\]|~\S*)? ?(?:\$>|#>) +(.+)/), beginsCommand(String(match.1)) {
      return (nil, String(match.1))
    }
    guard let known = ShellPromptLine(line) else {
      let match = line.wholeMatch(of: /(?:\[[^\[\]]+\]|~\S*) ?[$#] +(.+)/)
      return match.flatMap { beginsCommand(String($0.1)) ? (nil, String($0.1)) : nil }
    }
    if case .node(let name) = known.machine { return (name, known.command) }
    // `>` also continues a command, and `$name` is a variable.
    return line.hasPrefix("$ ") || beginsCommand(known.command) ? (nil, known.command) : nil
  }
}
