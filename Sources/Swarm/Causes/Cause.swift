import EngineTypes
import SimBase

/// One reason why a swarm, a service or a node is not as it should be. `explain`, `plan` and `experiment` all report
/// these, and decide by `kind` and `subject`.
package struct Cause: Equatable, Archivable {
  /// What a cause concerns. The whole swarm has neither a service nor nodes.
  package struct Subject: Equatable, Sendable {
    package var service: String = ""
    package var nodes: [String] = []

    package static let swarm: Subject = Subject()
    package static func service(_ name: String, on nodes: [String] = []) -> Subject {
      Subject(service: name, nodes: nodes)
    }
    package static func nodes(_ names: [String]) -> Subject { Subject(nodes: names) }
  }

  package var kind: Kind = .lostQuorum
  package var subject: Subject = .swarm
  /// What was observed, for people to read.
  package var evidence: String = ""
  /// Alternative cures, the least invasive first.
  package var remedies: [Remedy] = []

  package init() {}

  package init(_ kind: Kind, of subject: Subject, evidence: String, remedies: [Remedy] = []) {
    self.kind = kind
    self.subject = subject
    self.evidence = evidence
    self.remedies = remedies
  }

  /// The cause without its remedies, which a report shows together with the result of their trial.
  package var json: JSON {
    [
      "kind": .string(kind.rawValue), "service": .string(subject.service),
      "nodes": .array(subject.nodes.map(JSON.string)), "evidence": .string(evidence),
    ]
  }

  package mutating func archive(_ a: inout Archive) {
    var kindName = kind.rawValue
    a.field(&kindName)
    if let known = Kind(rawValue: kindName) { kind = known } else { a.markCorrupt() }
    a.field(&subject.service)
    a.field(&subject.nodes)
    a.field(&evidence)
    a.field(&remedies)
  }
}
