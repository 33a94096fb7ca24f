import ClusterControl
import EngineTypes
import LabFiles
import LiveBackend
import SimBase

/// Maps the IDs and join tokens written in a lesson to the actual values in the running lab.
extension LiveLabSession {
  /// A matcher that maps the IDs written in the lesson to the IDs in the running lab. The mapping comes from the most
  /// recent output of the lesson's commands.
  var bound: OutputMatcher { lesson?.bindIDs(to: progress.printed) ?? OutputMatcher() }

  /// Returns a matcher that maps the IDs in the lab file to the running lab's IDs. Any join tokens in `text` are looked
  /// up on the nodes, because the user may have created the swarm by hand.
  package func makeOutputMatcher(for text: String) -> OutputMatcher {
    reloadProgress()
    var unifier = bound
    for token in OutputMatcher.generatedIDs(in: text)
    where token.hasPrefix("SWMTKN-") && unifier.substitutingBoundIDs(token) == token {
      guard let role = joinTokenRole(of: token) else { continue }
      for node in backend.nodeNames {
        guard let own = backend.fetchJSON(path: "/swarm", at: .node(node))["JoinTokens"][role].string else { continue }
        _ = unifier.matches(expected: [token], actual: [own])
        break
      }
    }
    return unifier
  }

  /// Returns whether a join token in the lesson is for managers or for workers. The role comes from the first lesson
  /// command that prints the token. Returns nil if no command prints it, as with a deliberately invalid token.
  private func joinTokenRole(of token: String) -> String? {
    let source = lesson?.commands.first { $0.expected.contains { $0.includes(token) } }
    return source.map { command in
      let tokens = command.script.split { !$0.isLetter && $0 != "-" }
      return tokens.drop { $0 != "join-token" }.contains("manager") ? "Manager" : "Worker"
    }
  }
}

extension Lesson {
  /// Returns a matcher that maps the lesson's IDs to those in the commands' outputs, which are keyed by command index.
  func bindIDs(to outputs: [Int: [String]]) -> OutputMatcher {
    var unifier = OutputMatcher()
    for (index, command) in commands.enumerated() {
      guard let printed = outputs[index],
        !unifier.matches(expected: command.expected, actual: printed, isUnordered: command.isUnordered)
      else { continue }
      // A running lab's output may differ from the lesson's. The lines that do match still provide bindings.
      for line in command.expected { _ = unifier.matches(expected: [line, "..."], actual: printed, isUnordered: true) }
    }
    return unifier
  }
}
