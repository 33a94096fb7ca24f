import SimBase
import World

/// What one scenario came to on one seed. Times count from its beginning.
package struct RunResult: Sendable, Archivable {
  /// A step as it was carried out, as a command that a person can type.
  package struct PerformedStep: Sendable, Archivable {
    package var time: Duration = .zero
    package var command: String = ""

    package init() {}
    init(time: Duration, command: String) { (self.time, self.command) = (time, command) }

    package mutating func archive(_ a: inout Archive) {
      a.field(&time)
      a.field(&command)
    }
  }

  /// What a probe of a port, or the census of a service, has measured.
  struct Measure: Sendable, Archivable {
    var name: String = ""
    var service: String = ""
    /// For a service, the times in which it had no replica.
    var outages: [Outage] = []
    /// Whether the last of them lasted until the end.
    var endsInOutage: Bool = false
    var requests: Int = 0
    var lost: Int = 0
    /// For a service, the times in which it had fewer replicas than it should.
    var shortages: [Outage] = []
    var endsShort: Bool = false

    mutating func archive(_ a: inout Archive) {
      a.field(&name)
      a.field(&service)
      a.field(&outages)
      a.field(&endsInOutage)
      a.field(&requests)
      a.field(&lost)
      a.field(&shortages)
      a.field(&endsShort)
    }
  }

  package var seed: UInt64 = 0
  package var performedSteps: [PerformedStep] = []
  /// For each of a storm's faults that could not be injected, the reason.
  var skippedSteps: [String] = []
  /// Why there is no result.
  package var undecided: String?
  var window: Duration = .zero
  var hadEffect: Bool = false
  var ports: [Measure] = []
  var services: [Measure] = []
  var findings: [Finding] = []
  var gaps: [String] = []

  package init() {}

  package init(seed: UInt64, undecided: String) { (self.seed, self.undecided) = (seed, undecided) }

  var longestOutage: Duration { (ports + services).map(\.outages.length).max() ?? .zero }

  package mutating func archive(_ a: inout Archive) {
    a.field(&seed)
    a.field(&performedSteps)
    a.field(&undecided)
    a.field(&window)
    a.field(&hadEffect)
    a.field(&ports)
    a.field(&services)
    a.field(&findings)
    a.field(&gaps)
    a.field(&skippedSteps)
  }
}

/// The results of one seed: one for each scenario of each variant, in their order.
package struct SeedResult: Sendable, Archivable {
  package var runs: [RunResult] = []

  package init() {}

  package mutating func archive(_ a: inout Archive) { a.field(&runs) }
}
