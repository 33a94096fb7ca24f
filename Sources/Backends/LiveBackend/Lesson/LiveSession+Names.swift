import Control
import EngineTypes
import Scenario
import SimBase

/// What the lesson's tokens and IDs are called in this lab.
extension LiveSession {
  /// What the lesson's commands have bound when they last ran.
  var bound: Unifier {
    var unifier = Unifier()
    for (index, command) in (lesson?.commands ?? []).enumerated() {
      guard let printed = progress.printed[index],
        !unifier.agrees(expected: command.expected, actual: printed, isUnordered: command.isUnordered)
      else { continue }
      // A running lab has a history of its own: the lines that do agree still say what things are called.
      for line in command.expected { _ = unifier.agrees(expected: [line, "..."], actual: printed, isUnordered: true) }
    }
    return unifier
  }

  /// The same, with the join tokens that a text needs: who has made the swarm by hand has shown them to no session.
  package func unifier(for text: String) -> Unifier {
    catchUp()
    var unifier = bound
    for token in Unifier.variables(in: text) where token.hasPrefix("SWMTKN-") && unifier.substituted(token) == token {
      guard let role = role(of: token) else { continue }
      for node in backend.nodeNames {
        guard let own = get("/swarm", at: .node(node))["JoinTokens"][role].string else { continue }
        _ = unifier.agrees(expected: [token], actual: [own])
        break
      }
    }
    return unifier
  }

  /// Whom a token lets in, by the command that shows it first. One that none shows is meant to be wrong.
  private func role(of token: String) -> String? {
    let source = lesson?.commands.first { $0.expected.contains { $0.includes(token) } }
    return source.map { command in
      let words = command.script.split { !$0.isLetter && $0 != "-" }
      return words.drop { $0 != "join-token" }.contains("manager") ? "Manager" : "Worker"
    }
  }
}
