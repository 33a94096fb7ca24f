import SimBase

/// One thing that a swarm's users lose. It says nothing of the cause.
package struct Loss: Sendable, Hashable, Archivable {
  /// The worst first. The raw values appear in JSON output.
  package enum Kind: String, Sendable, CaseIterable {
    /// The service ends without the data that it had.
    case dataLost = "data-lost"
    /// Two containers of a single writer had the same data open.
    case twoWriters = "two-writers"
    /// A single writer served from two unrelated copies of its data, at once or in turn.
    case dataSplit = "data-split"
    case quorumLost = "quorum-lost"
    case serviceDown = "service-down"
    case tasksFail = "tasks-fail"
    case updatePaused = "update-paused"
    case updateEndless = "update-endless"
    case updateRolledBack = "update-rolled-back"
    case replicasMissing = "replicas-missing"

    package var isOfData: Bool { [.dataLost, .twoWriters, .dataSplit].contains(self) }
  }

  package var kind: Kind = .serviceDown
  /// Empty if the loss is the whole swarm's.
  package var service: String = ""
  /// How many replicas are missing, or how many containers wrote; otherwise 1.
  package var count: Int = 1

  package init() {}

  package init(_ kind: Kind, of service: String = "", count: Int = 1) {
    self.kind = kind
    self.service = service
    self.count = count
  }

  /// The loss as a clause.
  package var text: String {
    switch kind {
    case .dataLost: "\(service) came back without its data"
    case .twoWriters: "\(service) is a single writer, and runs more than once on the same data"
    case .dataSplit: "\(service) is a single writer, and serves from more than one copy of its data"
    case .quorumLost: "the swarm loses its quorum"
    case .serviceDown: "\(service) is left without a running task"
    case .tasksFail: "new tasks of \(service) do not stay up"
    case .updatePaused: "the update of \(service) is paused, and never ends"
    case .updateEndless: "the update of \(service) never ends"
    case .updateRolledBack: "the update of \(service) fails and is rolled back"
    case .replicasMissing: "\(service) lacks \(count) of its replicas"
    }
  }

  package mutating func archive(_ a: inout Archive) {
    var name = kind.rawValue
    a.field(&name)
    kind = Kind(rawValue: name) ?? kind
    a.field(&service)
    a.field(&count)
  }
}
