import EngineTypes
import SimBase

/// One way to cure a cause: commands, a change to a stack file that does the same, or only advice.
package struct Remedy: Equatable, Archivable {
  /// How much a remedy takes from the user. The cheaper ones are tried first.
  package enum Cost: Int, Sendable, CaseIterable {
    case keepsSettings, changesSettings, lastResort
  }

  /// The remedy in words; empty if its commands say it all.
  package var advice: String = ""
  package var commands: [RemedyCommand] = []
  /// The change that the commands make to a service; empty if they do something else.
  package var change: ServiceChange = ServiceChange()
  /// What the user must do or check before the remedy is safe; nil if it is safe as it is.
  package var manualStep: String?
  package var cost: Cost = .changesSettings
  /// What the remedy gives up or risks, besides replacing tasks; nil if nothing.
  package var drawback: String?

  /// Stands in a command for a node that only the user can choose.
  package static let unknownNode: String = "NODE"

  package init() {}

  package static func run(_ commands: [RemedyCommand], cost: Cost = .changesSettings) -> Remedy {
    var remedy = Remedy()
    remedy.commands = commands
    remedy.cost = cost
    return remedy
  }

  /// Returns the remedy that makes a change to a service. For an empty change it has no command.
  package static func update(_ service: String, _ change: ServiceChange, cost: Cost = .changesSettings) -> Remedy {
    var words = ["service", "update", "--detach"] + change.flags + [service]
    if let count = change.replicaCount, change == .replicas(count) {
      words = ["service", "scale", "--detach", "\(service)=\(count)"]
    }
    var remedy = run(change.isEmpty ? [] : [.docker(words)], cost: cost)
    remedy.change = change
    return remedy
  }

  /// Replaces all tasks of a service.
  package static func forceUpdate(_ service: String) -> Remedy {
    run([.docker(["service", "update", "--detach", "--force", service])], cost: .keepsSettings)
  }

  /// Returns this remedy with its description in words.
  package func advising(_ advice: String, after manualStep: String? = nil) -> Remedy {
    var remedy = self
    remedy.advice = advice
    remedy.manualStep = manualStep ?? self.manualStep
    return remedy
  }

  /// Puts a step before any that the remedy already needs.
  package mutating func require(_ step: String) { manualStep = step + (manualStep.map { " " + $0 } ?? "") }

  package mutating func archive(_ a: inout Archive) {
    a.field(&advice)
    a.field(&commands)
    a.field(&change)
    a.field(&manualStep)
    a.field(&cost)
    a.field(&drawback)
  }
}

/// One command line of a remedy, and where it runs.
package struct RemedyCommand: Equatable, Archivable {
  package enum Place: Int, Sendable {
    /// The words are a subcommand of `swarmlab`.
    case lab
    case anyManager
    case node
  }

  package private(set) var place: Place = .lab
  /// The node's name; nil for the other places.
  package private(set) var node: String?
  package private(set) var words: [String] = []

  package init() {}

  private init(_ words: [String], at place: Place, node: String? = nil) {
    self.place = place
    self.node = node
    self.words = words
  }

  package static func swarmlab(_ words: [String]) -> Self { Self(words, at: .lab) }
  package static func docker(_ arguments: [String]) -> Self { Self(["docker"] + arguments, at: .anyManager) }
  package static func on(_ node: String, _ words: [String]) -> Self { Self(words, at: .node, node: node) }

  package mutating func archive(_ a: inout Archive) {
    a.field(&place)
    a.field(&node)
    a.field(&words)
  }
}
