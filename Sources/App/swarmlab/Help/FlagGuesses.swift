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
    "--duration": "--for", "--rps": "--rate", "--lesson": "--lab", "--url": "--no-open", "-f": "-c", "--file": "-c",
    "--docker-version": "--engine-version", "list": "ls", "unpause": "resume", "skip": "advance", "forward": "advance",
    "start": "up",
  ]
  /// What does to one node what these verbs do to a lab.
  private static let verbsForNode: [String: [String]] = [
    "up": ["chaos", "restart"], "stop": ["chaos", "stop"], "down": ["chaos", "stop"], "status": ["explain"],
  ]
  /// These ask for what swarmlab does anyway.
  private static let needless: Set<String> = [
    "-d", "--detach", "--wait", "-f", "--force", "-y", "--yes", "-v", "--volumes", "-a", "--all", "-it", "-i", "-t",
  ]

  /// Returns what to type in place of a command line that the parser has refused; nil if nothing is known.
  static func pointer(for arguments: [String]) -> String? {
    guard let verb = arguments.first else { return nil }
    let labs = (try? LabFolderLocator.current())?.labs.map(\.name) ?? []
    if ["down", "stop"].contains(verb), arguments.contains(where: ["--all", "-a", "all"].contains) {
      let commands = labs.map { VerbGuesses.quoted([verb, "--name", $0]) }.joined(separator: ", ")
      return labs.isEmpty
        ? "There is no lab." : "Each lab is \(verb == "down" ? "deleted" : "stopped") by its name: \(commands)."
    }
    if arguments.count == 2, let meant = verbsForNode[verb],
      ShellCompletion.nodeNames(ofLab: nil).contains(arguments[1])
    {
      return "Type \(VerbGuesses.quoted(meant + [arguments[1]]))."
    }
    // No real command line is longer, and the search grows with the square.
    if arguments.count > 24 { return nil }
    let words = arguments.flatMap { $0.hasPrefix("-") ? $0.split(separator: "=", maxSplits: 1).map(String.init) : [$0] }
    let once = corrections(of: words, labs: labs)
    let accepted = (once + once.flatMap { corrections(of: $0, labs: labs) }).first {
      (try? SwarmlabCommand.parseCommandLine($0)) != nil
    }
    return accepted.map { "Did you mean \(VerbGuesses.quoted($0))?" }
  }

  /// Returns the command lines that differ from this one in one place.
  private static func corrections(of words: [String], labs: [String]) -> [[String]] {
    words.indices.dropFirst().flatMap { index -> [[String]] in
      func replacing(_ count: Int, with others: String...) -> [String] {
        Array(words[..<index]) + others + Array(words[(index + count)...])
      }
      let (word, next) = (words[index], words.dropFirst(index + 1).first ?? "")
      if ["-o", "--output", "--format"].contains(word), next == "json" { return [replacing(2, with: "--json")] }
      if ["--nodes", "-n"].contains(word), let count = Int(next), count > 0 {
        return [replacing(2, with: "--managers", "1", "--workers", String(count - 1))]
      }
      if index == 1, labs.contains(word) || words[0] == "up" && !word.hasPrefix("-") {
        let flag = word.hasSuffix(".yml") ? "-f" : Int(word) != nil || word.hasSuffix(".md") ? "--lab" : "--name"
        return [replacing(0, with: flag)]
      }
      // After -p, a number is a port and no profile.
      let other = word == "-p" && next.first?.isNumber == true ? nil : renamed[word]
      return (other.map { [replacing(1, with: $0)] } ?? []) + (needless.contains(word) ? [replacing(1)] : [])
    }
  }
}
