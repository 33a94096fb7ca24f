import Shell
import SimBase

// What a lab's commands, checks and files mean, whether they run in process or on a running lab.

extension Unifier {
  /// Holds what a command has printed against what the lab shows. No status says that it was hung up on.
  package mutating func judge(_ command: LabCommand, of file: String, printing output: [UInt8], status: Int?) -> LabStep
  {
    var step = step(command, of: file, failing: LabRunner.lines(output, status))
    // The lab's own verbs talk to the author: what they print counts only where the lab shows it.
    let counts = !command.isOwnVerb || !Unifier.tidy(command.expected).isEmpty
    if counts ? agrees(expected: command.expected, actual: step.actual, isUnordered: command.isUnordered) : status == 0
    {
      step.verdict = .passed
    }
    return step
  }

  /// The step of a command that has failed with these lines.
  func step(_ command: LabCommand, of file: String, failing actual: [String]) -> LabStep {
    LabStep(
      file: file, line: command.line, place: command.place, script: substituted(command.script),
      expected: command.expected.map(substituted), actual: actual, verdict: .failed)
  }

  /// The IDs, tokens and drawn names of a text.
  package static func variables(in text: String) -> [String] {
    Variables.pieces(of: text).compactMap { if case .variable(let name) = $0 { name } else { nil } }
  }
}

extension LabCommand {
  /// Whether it acts on the lab itself.
  package var isOwnVerb: Bool { script.hasPrefix("swarmlab ") }
}

extension LabPlace {
  /// The words for a node that is not one of these; nil where it is.
  package func lack(among nodes: [String]) -> String? {
    if self == .laptop || nodes.contains(name) { return nil }
    return "there is no node \(name): the lab has \(nodes.isEmpty ? "none" : nodes.joined(separator: ", "))"
  }
}

extension LabCheck {
  /// Has its questions asked, and tells which goals are not reached.
  package func finding(by ask: (LabCommand) -> LabStep) -> LabFinding {
    let asked = goals.map { LabFinding.Failure(sentence: $0.sentence, step: ask($0.command)) }
    return LabFinding(name: name, line: line, goals: goals.count, failures: asked.filter { $0.step.verdict == .failed })
  }
}

extension LabFile {
  /// Writes it, with the folders above it and with the names that are bound.
  package func write(into files: LabFiles, from directory: String, by unifier: Unifier, at now: Instant)
    throws(FileError)
  {
    let path = FileTree.absolute(path, from: directory)
    try files.tree.makeDirectory(FileTree.absolute("..", from: path), parents: true, at: now)
    try files.tree.write(path, Array(unifier.substituted(text).utf8), at: now)
  }
}
