import SimBase
import World

/// An experiment as flags or a file describe it, before any stack is read. A file with variants has one for each.
package struct Design: Sendable {
  package struct Stack: Sendable {
    package var name: String
    package var files: [String]

    package init(name: String, files: [String]) { (self.name, self.files) = (name, files) }
  }

  /// A label for the nodes whose names match a pattern.
  package struct Label: Sendable {
    let nodes: String
    let key: String
    let value: String
    /// Where it was written, for messages.
    let origin: String

    package init(nodes: String, key: String, value: String, origin: String) {
      (self.nodes, self.key, self.value, self.origin) = (nodes, key, value, origin)
    }
  }

  /// The variant's name; empty where there are none.
  package var variant: String = ""
  package var managers: Int = 3
  package var workers: Int = 3
  package var cpus: Int?
  package var memoryBytes: UInt64?
  package var labels: [Label] = []
  package var stacks: [Stack] = []
  /// Variables for the stack files, before those of the environment.
  package var variables: Table<String, String> = [:]
  package var personas: String?
  /// Start-up times by image. The empty name is for all generic stand-ins.
  package var startups: Table<String, Duration> = [:]
  package var rate: Int = 10
  package var timeout: Duration = .seconds(1)
  /// None means every published port.
  package var probes: [Probe] = []
  /// None means the standard set.
  package var scenarios: [FaultScenario] = []
  /// The files that the standard update deploys; without them it is forced.
  package var updateFiles: [String] = []
  /// How long a scenario is watched unless it says so itself; nil for until it has settled.
  package var window: Duration?
  package var thresholds: Thresholds = Thresholds()
  package var seeds: Int?

  package static let managerCounts: ClosedRange<Int> = 1...9
  package static let workerCounts: ClosedRange<Int> = 0...140
  package static let seedCounts: ClosedRange<Int> = 1...100_000
  package static let rates: ClosedRange<Int> = 1...200
  package static let longestSpan: Duration = .hours(1)

  package init() {}

  /// A node's memory, written as in a stack file: `512M`, `8G`, `8GiB`. Units are powers of 1024.
  package static func bytes(ofMemory text: String) -> UInt64? {
    guard let match = text.lowercased().wholeMatch(of: /(\d{1,15}(?:\.\d+)?) ?([kmgt]?)i?b?/),
      let count = Double(match.1)
    else { return nil }
    let bytes = count * Double(1 << (10 * (["", "k", "m", "g", "t"].firstIndex(of: match.2) ?? 0)))
    return (1e6...1e15).contains(bytes) ? UInt64(bytes) : nil
  }
}

/// Requests to a published port, at an even pace.
package struct Probe: Sendable {
  package var port: UInt16
  package var path: String = "/"
  package var hostHeader: String?
  /// Whether a connection is enough; nil until the steady state has shown whether the port speaks HTTP.
  package var onlyConnects: Bool?
  /// Whether a redirect or a 4xx counts as lost: for a route of a proxy, such an answer is not the application's.
  package var needsSuccess: Bool = false
  package var rate: Int
  package var timeout: Duration
  /// The service that publishes the port.
  var service: String = ""
  /// The service to which that one routes the requests.
  var routedTo: String?
  /// Whether only the nodes of its tasks have the port.
  var isHostMode: Bool = false
  var origin: String = ""

  var name: String { "\(hostHeader ?? service):\(port)\(path == "/" ? "" : path)" }
  package var interval: Duration { .nanoseconds(1_000_000_000 / Int64(rate)) }
}
