import Causes
import SimBase

/// A cause, with the evidence for it and with what follows from it.
package struct Finding {
  /// The raw values appear in JSON output.
  package enum Severity: String, CaseIterable, Comparable {
    /// A fact that may answer a question, and needs nothing.
    case note
    /// Something is under way, such as an update.
    case inProgress = "in-progress"
    /// The evidence suggests a problem, and does not prove it.
    case doubt
    /// Something is wrong, and no service suffers yet.
    case risk
    case degraded
    /// A service has no task, or answers no request.
    case outage
    /// The swarm cannot be managed.
    case swarmDown = "swarm-down"

    package static func < (a: Self, b: Self) -> Bool {
      allCases.firstIndex(of: a) ?? 0 < allCases.firstIndex(of: b) ?? 0
    }
  }

  /// A command, and the lines of its output that matter.
  package struct Quote {
    /// Where the command runs; nil for any manager.
    package let node: String?
    package let words: [String]
    /// Empty if the command was not run.
    package var lines: [String]

    static func docker(_ arguments: String..., on node: String? = nil, prints lines: [String] = []) -> Quote {
      Quote(node: node, words: ["docker"] + arguments, lines: lines.filter { !$0.isEmpty })
    }

    static func on(_ node: String, _ words: String..., prints lines: [String] = []) -> Quote {
      Quote(node: node, words: words, lines: lines)
    }
  }

  package var cause: Cause
  /// Its own severity, without that of its effects.
  var ownSeverity: Severity
  package var quotes: [Quote]
  /// The services and nodes that it affects by itself.
  var ownServices: [String]
  package internal(set) var ownNodes: [String]
  /// The findings that follow from it, and that go with it.
  package var effects: [Finding] = []
  /// The port that is closed, for that kind of cause.
  package internal(set) var port: UInt16?
  /// Whether it is a problem for someone who asks about its node, although it is only a note for the swarm.
  var mattersForItsNode: Bool = false
  /// Whether it has ended by itself, as a rollback has, so that there is nothing to try.
  package var isOver: Bool = false
  /// How long a remedy may take to work.
  package var settlingTime: Duration = .minutes(3)
  /// How long all must then stay well, before the remedy counts as a cure.
  package var observationTime: Duration = .minutes(1)

  init(
    _ kind: Cause.Kind, of subject: Cause.Subject, _ severity: Severity, _ message: String, quotes: [Quote] = [],
    remedies: [Remedy] = []
  ) {
    cause = Cause(kind, of: subject, evidence: message, remedies: remedies)
    ownSeverity = severity
    self.quotes = quotes
    ownServices = subject.service.isEmpty ? [] : [subject.service]
    ownNodes = subject.service.isEmpty ? subject.nodes : []
  }

  /// Returns this finding with further services and nodes that it affects.
  func affecting(services: [String] = [], nodes: [String] = []) -> Finding {
    var finding = self
    finding.ownServices = (ownServices + services).distinct
    finding.ownNodes = (ownNodes + nodes).distinct
    return finding
  }

  /// This finding, and then its effects.
  package var withEffects: [Finding] { [self] + effects }
  package var severity: Severity { effects.reduce(ownSeverity) { max($0, $1.ownSeverity) } }
  package var isProblem: Bool { severity >= .risk }
  package var services: [String] { withEffects.flatMap(\.ownServices).distinct }
  package var nodes: [String] { withEffects.flatMap(\.ownNodes).distinct }

  /// The remedies for it and for its effects, the cheapest first.
  package var remedies: [Remedy] { [self].remedies }
}

extension [Finding] {
  /// The remedies of all findings, the cheapest first.
  package var remedies: [Remedy] {
    var distinct: [Remedy] = []
    for remedy in flatMap(\.withEffects).flatMap(\.cause.remedies) {
      let isKnown = distinct.contains { $0.commands.isEmpty ? $0 == remedy : $0.commands == remedy.commands }
      if !isKnown { distinct.append(remedy) }
    }
    return Remedy.Cost.allCases.flatMap { cost in distinct.filter { $0.cost == cost } }
  }
}

extension Remedy {
  /// Returns a remedy that has no command.
  static func advice(_ text: String) -> Remedy { run([], cost: .keepsSettings).advising(text) }

  /// Returns this remedy with what it gives up or risks.
  func costing(_ drawback: String) -> Remedy {
    var remedy = self
    remedy.drawback = drawback
    return remedy
  }

  /// Whether its commands replace the tasks of a service.
  package var replacesTasks: Bool {
    let harmless = ["--update-", "--label-", "--constraint-rm", "--replicas"]
    return commands.contains { command in
      if command.words.starts(with: ["docker", "service", "rollback"]) { return true }
      let flags = command.words.filter { $0.hasPrefix("--") && $0 != "--detach" }
      return command.words.starts(with: ["docker", "service", "update"])
        && flags.contains { flag in !harmless.contains(where: flag.hasPrefix) }
    }
  }
}
