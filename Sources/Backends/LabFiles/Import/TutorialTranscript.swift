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
  private let lines: [String]

  /// Programs that tutorials use, besides those that a lab's shell knows.
  private static let otherPrograms: Set<Substring> = [
    "add-apt-repository", "apt", "apt-get", "dig", "dnf", "firewall-cmd", "hostname", "hostnamectl", "ifconfig", "ip",
    "iptables", "journalctl", "multipass", "nano", "newgrp", "npm", "openssl", "ping", "pip", "scp", "sudo",
    "systemctl",
    "ufw", "usermod", "vagrant", "vi", "vim", "wget", "yum",
  ]

  // A literal in a function is compiled at each call. Matching changes no pattern.
  private nonisolated(unsafe) static let assignment: Regex<Substring> = /[A-Za-z_]\w*=/
  private nonisolated(unsafe) static let hostPrompt: Regex<(Substring, Substring, Substring)> =
    /[\[(]?(?:[\w.-]+@)?([A-Za-z][\w.-]*)[\])]?:? ?(?:[~\/]\S*)? ?[$#%>] +(.+)/
  private nonisolated(unsafe) static let anglePrompt: Regex<(Substring, Substring)> =
    /(?:\[[^\[\]]+\]|~\S*)? ?(?:\$>|#>) +(.+)/
  private nonisolated(unsafe) static let folderPrompt: Regex<(Substring, Substring)> =
    /(?:\[[^\[\]]+\]|~\S*) ?[$#] +(.+)/

  init(_ lines: [String]) {
    self.lines = lines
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
      script = ShellSnippet.command(beginningWith: script, from: &rest, hasPrompts: prompt != nil)
      if !script.isEmpty, !script.hasPrefix("#") {
        entries.append(Entry(index: index, host: prompt?.host, script: script))
      }
    }
  }

  /// Whether the block begins with a command, and is no diagram.
  var beginsWithCommand: Bool {
    guard let first = entries.first else { return false }
    let lead = lines[..<first.index].lazy.map { $0.trimmed() }
    guard lead.allSatisfy({ $0.isEmpty || $0.hasPrefix("#") }) else { return false }
    if first.script != lines[first.index].trimmed() { return true }
    return !["+--", "│", "┌", "└", "─"].contains(where: lines.joined(separator: "\n").includes)
  }

  /// Returns whether a line begins with a program's name, a path or an assignment. A table's row does not.
  private static func beginsCommand(_ line: String) -> Bool {
    let word = line.prefix { !$0.isWhitespace }
    if word.isEmpty || line.dropFirst(word.count).hasPrefix("   ") { return false }
    // A sentence in another script may begin with a program's name.
    if word == "docker", line.dropFirst(7).first?.isASCII == false { return false }
    return ShellPromptLine.isKnownCommand(String(word)) || otherPrograms.contains(word) || word.hasPrefix("./")
      || ["for", "if", "while"].contains(word) || (word.includes("=") && word.starts(with: assignment))
  }

  private static func prompt(in line: String, takesRootPrompt: Bool) -> (host: String?, command: String)? {
    guard line.hasAny(of: "$#%>") || line.includes("➜") else { return nil }
    if line.hasPrefix("# "), takesRootPrompt, beginsCommand(line.dropFirst(2).trimmed()) {
      return (nil, line.dropFirst(2).trimmed())
    }
    // As in `manager1$`, `(worker2) #`, `[node1] ~ $` and `ana@node3 ~ %`.
    if let match = line.wholeMatch(of: hostPrompt), beginsCommand(String(match.2)) {
      return (String(match.1), String(match.2))
    }
    // As in `$>`, `[root@~]#` and `~/app $`, which name no host.
    if let match = line.wholeMatch(of: anglePrompt), beginsCommand(String(match.1)) {
      return (nil, String(match.1))
    }
    guard let known = ShellPromptLine(line) else {
      let match = line.wholeMatch(of: folderPrompt)
      return match.flatMap { beginsCommand(String($0.1)) ? (nil, String($0.1)) : nil }
    }
    if case .node(let name) = known.machine { return (name, known.command) }
    // `>` also continues a command, and `$name` is a variable.
    return line.hasPrefix("$ ") || beginsCommand(known.command) ? (nil, known.command) : nil
  }
}
