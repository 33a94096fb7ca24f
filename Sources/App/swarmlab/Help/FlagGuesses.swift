import ArgumentParser
import ClusterControl
import LabStore
import SimBase

/// Corrects a refused command line that has the flags of docker, kind, k3d or minikube.
enum FlagGuesses {
  private static let renamed: [String: String] = [
    "-p": "--name", "-n": "--name", "--profile": "--name", "--cluster": "--name", "--lab": "--name",
    "--servers": "--managers", "--masters": "--managers", "-m": "--managers", "--agents": "--workers",
    "-w": "--workers",
    "--rps": "--rate", "--lesson": "--lab", "--url": "--no-open", "-f": "-c", "--file": "-c",
    "--docker-version": "--engine-version", "list": "ls", "unpause": "resume", "skip": "advance", "forward": "advance",
    "start": "up", "--config": "-f", "--control-planes": "--managers",
    "--stack-file": "-c", "--report": "--html", "--runs": "--seeds", "back": "rewind", "--engine": "--context",
  ]
  /// What does to one node what these verbs do to a lab.
  private static let verbsForNode: [String: [String]] = [
    "up": ["chaos", "restart"], "stop": ["chaos", "stop"], "down": ["chaos", "stop"], "status": ["explain"],
  ]
  private static let nouns: Set<String> = ["cluster", "node", "service", "task"]
  /// These ask for what swarmlab does anyway.
  private static let needless: Set<String> = [
    "-d", "--detach", "--wait", "-f", "--force", "-y", "--yes", "-v", "--volumes", "-a", "--all", "-it", "-i", "-t",
  ]

  /// Returns what to type in place of a command line that the parser has refused; nil if nothing is known.
  static func pointer(for arguments: [String]) -> String? {
    guard let verb = arguments.first else { return nil }
    let labs = ShellCompletion.labs
    if ["down", "stop"].contains(verb), arguments.contains(where: ["--all", "-a", "all"].contains) {
      let commands = labs.map { VerbGuesses.quoted([verb, "--name", $0]) }.joined(separator: ", ")
      return labs.isEmpty
        ? "There is no lab." : "Each lab is \(verb == "down" ? "deleted" : "stopped") by its name: \(commands)."
    }
    let named = arguments.dropFirst().filter { !["node", "--node"].contains($0) }
    if named.count == 1, let meant = verbsForNode[verb],
      named == ["leader"] || ShellCompletion.nodeNames(ofLab: nil).contains(named[0])
    {
      return "Type \(VerbGuesses.quoted(meant + named))."
    }
    if let meant = corrected(arguments) { return "Did you mean \(VerbGuesses.quoted(meant))?" }
    guard arguments.count > 1, ["ls", "ports", "dashboard"].contains(verb), !arguments[1].hasPrefix("-") else {
      return nil
    }
    let listing = verb == "ls" ? EquivalentCommand.words(for: "get", [arguments[1]]) : nil
    return "Type \(VerbGuesses.quoted(listing ?? [verb]))."
  }

  /// Returns what to type in place of a failed `swarmlab docker` whose first flag names a node.
  static func pointer(forDocker arguments: [String], lab: String?) -> String? {
    let words = (arguments.first?.split(separator: "=").map(String.init) ?? []) + arguments.dropFirst()
    guard words.count > 1, ["--node", "-n", "--on", "-H", "--host"].contains(words[0]),
      words[1] == "leader" || ShellCompletion.nodeNames(ofLab: lab).contains(words[1])
    else { return nil }
    let exec: [String] = ["exec"] + (lab.map { ["--name", $0] } ?? [])
    return "to run docker on that node, type \(VerbGuesses.quoted(exec + [words[1], "docker"] + words.dropFirst(2)))."
  }

  /// Returns a command line that the parser accepts, and that differs from this one in at most two places.
  static func corrected(_ arguments: [String]) -> [String]? {
    let labs = ShellCompletion.labs
    // No real command line is longer, and the search grows with the square.
    if arguments.count > 24 { return nil }
    let words = arguments.flatMap { $0.hasPrefix("-") ? $0.split(separator: "=", maxSplits: 1).map(String.init) : [$0] }
    let flags = ShellCompletion.candidates(for: words.prefix { !$0.hasPrefix("-") } + ["-"])
    let once = corrections(of: words, labs: labs, flags: flags)
    return ([arguments] + once + once.flatMap { corrections(of: $0, labs: labs, flags: flags) }).first {
      (try? SwarmlabCommand.parseCommandLine($0)) != nil
    }
  }

  /// Returns the command lines that differ from this one in one place.
  private static func corrections(of words: [String], labs: [String], flags: [String]) -> [[String]] {
    words.indices.dropFirst().flatMap { index -> [[String]] in
      func replacing(_ count: Int, with others: String...) -> [String] {
        Array(words[..<index]) + others + Array(words[(index + count)...])
      }
      let (word, next) = (words[index], words.dropFirst(index + 1).first ?? "")
      if ["-o", "--output", "--format"].contains(word), next == "json" { return [replacing(2, with: "--json")] }
      if ["--nodes", "-n"].contains(word), let count = Int(next), count > 0 {
        return [replacing(2, with: "--managers", "1", "--workers", String(count - 1))]
      }
      let namesFile = ["-o", "--output"].contains(word) && ["save", "report", "capture"].contains(words[0])
      if namesFile || ["--node", "--service"].contains(word) { return [replacing(1)] }
      if word == "--ha" { return [replacing(1, with: "--managers", "3")] }
      let hasDuration = word.hasPrefix("-") && Duration(parsing: next) != nil
      if word == "--driver" && !next.isEmpty || word == "--wait" && hasDuration { return [replacing(2)] }
      // A noun that says what the next word is, as in `explain service web`.
      if index == 1, nouns.contains(word), !next.isEmpty, words[0] != "down" { return [replacing(1)] }
      if index == 1, labs.contains(word) || words[0] == "up" && !word.hasPrefix("-") {
        let flag = word.hasSuffix(".yml") ? "-f" : Int(word) != nil || word.hasSuffix(".md") ? "--lab" : "--name"
        return [replacing(0, with: flag)]
      }
      // After -p, a number is a port and no profile.
      let other = word == "-p" && next.first?.isNumber == true ? nil : renamed[word]
      let isLength = hasDuration && ["-d", "-t", "-z", "--duration", "--time"].contains(word)
      let isListed = renamed[word] != nil || needless.contains(word)
      let meant = isLength ? "--for" : isListed ? other : flag(abbreviatedAs: word, among: flags)
      return (meant.map { [replacing(1, with: $0)] } ?? []) + (needless.contains(word) ? [replacing(1)] : [])
    }
  }

  /// Returns the only flag that begins like an unknown one, as `--unset` does for `-u`.
  private static func flag(abbreviatedAs word: String, among flags: [String]) -> String? {
    guard word.hasPrefix("-"), !flags.contains(word) else { return nil }
    let matches = flags.filter { $0.hasPrefix("--" + word.drop { $0 == "-" }) }
    return matches.count == 1 ? matches[0] : nil
  }
}
