import DockerCLI
import EngineTransport
import EngineTypes
import NetTools
import OSSupport
import Shell
import SimBase
import World

/// A cluster that a lab file can run on: a simulation in this process, a running lab, or real Docker engines.
///
/// Only tasks of the backend's `scheduler` may call its methods.
package protocol ClusterBackend: SchedulerClock {
  var scheduler: CooperativeScheduler { get }
  /// The current date and time on the cluster's clock.
  var date: Timestamp { get }
  /// The current nodes, in a stable order. `docker compose up` may add nodes.
  var nodes: [ClusterNode] { get }
  /// The names of the lab's initial nodes. In the shell of the simulated client machine, `docker` uses the first one.
  var firstNodeNames: [String] { get }
  var summary: ClusterRunDiagnostics { get }
  /// The reason why the backend can no longer be used: the lab is gone, or the user has pressed Ctrl+C.
  var failure: LabError? { get }
  /// Whether containers run their real programs.
  var hasRealContainers: Bool { get }
  var placeOfVerdicts: GapRule.Place { get }

  /// Starts an Engine API request to the Docker engine of a node or of the simulated client machine.
  func startEngineRequest(_ request: EngineRequest, at location: CommandLocation) throws(EngineUnreachableError)
    -> any InFlightHTTPRequest
  /// Performs a control command, and returns its result.
  func perform(_ command: ControlCommand, for program: any CLIHost & InterruptibleWaiter) throws(LabError)
    -> ControlReply
  /// Returns whether a command line is a network tool, such as `ping`, that runs inside the simulated network.
  func isInClusterCommand(_ arguments: [String]) -> Bool

  /// Returns the gaps that have touched the requests and network tools of a query.
  func gaps(for query: GapQuery) -> [Gap]

  /// Returns a node's files, or nil if the backend cannot access them.
  func files(of node: String) -> FileTree?
  func applyFileChanges(_ changes: FileTreeChanges, toNode node: String) throws(LabError)
  /// Returns the files of a node's real machine; nil for a node with a simulated shell.
  func realMachine(of node: String) -> (any RealMachineFiles)?

  /// Runs `body` with fast-forwarding. The cluster's clock runs in real time for `delay`. After that, it skips ahead
  /// whenever `body` waits.
  func withFastForwardedClock<Result>(after delay: Duration, _ body: () -> Result) -> Result
  /// Returns a backend that continues from this cluster's state without affecting it; nil if that state is not in this
  /// process.
  func makeCopy() -> (any ClusterBackend)?
  /// Releases the backend's resources, and removes anything that the run must not leave behind.
  func close()
}

extension ClusterBackend {
  package var nodeNames: [String] { nodes.map(\.name) }
  package var failure: LabError? { nil }
  package var hasRealContainers: Bool { false }
  package var placeOfVerdicts: GapRule.Place { hasRealContainers ? .realLab : .simulatedLab }
  package func gaps(for query: GapQuery) -> [Gap] { [] }
  package func realMachine(of node: String) -> (any RealMachineFiles)? { nil }

  package func isInClusterCommand(_ arguments: [String]) -> Bool {
    let name = arguments.first ?? ""
    let asksEngine = name == "curl" && arguments.contains { $0.hasPrefix("--unix-socket") || $0.includes(":2375") }
    return NetTool.names.contains(name) && !asksEngine
  }

  /// Sends a GET request to a machine's engine. Returns `null` if no JSON response arrives within two seconds.
  package func fetchJSON(path: String, at location: CommandLocation) -> JSON {
    guard let exchange = try? startEngineRequest(EngineRequest("GET", path), at: location) else { return .null }
    defer { exchange.close() }
    var body: [UInt8] = []
    while scheduler.wait(atMost: .seconds(2), for: { exchange.hasBytes || exchange.end != nil }), exchange.hasBytes {
      body += exchange.takeBytes()
    }
    return (try? JSON.parse(body)) ?? .null
  }

  package func files(of node: String) -> FileTree? { nil }
  package func applyFileChanges(_ changes: FileTreeChanges, toNode node: String) {}
  package func withFastForwardedClock<Result>(after delay: Duration, _ body: () -> Result) -> Result { body() }
  package func makeCopy() -> (any ClusterBackend)? { nil }
  package func close() {}
}

package struct ClusterNode: Equatable {
  package let name: String
  package let address: String
  package let isUp: Bool
  /// Whether its machine is on, even if the engine does not run.
  package let isPoweredOn: Bool
  /// Whether its commands run on a real machine, and not in a simulated shell.
  package private(set) var hasRealMachine: Bool = false
  /// Its host name, the names that Compose gives it, and its own loopback address.
  private let otherNames: [String]

  package init(name: String, address: String, isUp: Bool = true, isPoweredOn: Bool = true, otherNames: [String] = []) {
    self.name = name
    self.address = address
    self.isUp = isUp
    self.isPoweredOn = isPoweredOn
    self.otherNames = otherNames
  }

  /// Reads a node of a running lab's `/status`.
  package init(status node: JSON) {
    let loopback: String? = node["tcp"].string.map { String($0.prefix { $0 != ":" }) }
    let ownAddresses: [String] = [loopback].compactMap(\.self).filter { !$0.isEmpty && $0 != "127.0.0.1" }
    self.init(
      name: node["name"].string ?? "", address: node["address"].string ?? "", isUp: node["up"].bool ?? true,
      isPoweredOn: node["up"] != false || node["engineStopped"] == true,
      otherNames: node["otherNames"].strings + ownAddresses)
    hasRealMachine = node["realMachine"] == true
  }

  /// Returns what a user is told who runs a command on a machine that is off.
  package static func offMessage(for name: String, labArgument: String = "") -> String {
    "swarmlab: \(name) is off. `swarmlab chaos\(labArgument) restart \(name)` switches it on."
  }

  /// Returns the node that a name or an address means. A node's own name comes before another node's second one.
  package static func find(_ host: String, among nodes: [ClusterNode]) -> ClusterNode? {
    if let node = nodes.first(where: { $0.name == host }) { return node }
    let host = host.lowercased()
    return nodes.first { $0.name.lowercased() == host || $0.address == host }
      ?? nodes.first { $0.otherNames.contains { $0.lowercased() == host } }
  }
}

/// The seed, trace hash, invariant violations and skipped commands of a run so far.
package struct ClusterRunDiagnostics: Sendable, Equatable {
  package var seed: UInt64
  /// The hash of the simulation's event trace; nil if the run is not reproducible.
  package var traceHash: String?
  /// The simulation invariants that were violated. Each violation is a bug in the simulator.
  package var violations: [String] = []
  /// The commands that the backend does not support and has skipped, oldest first.
  package var skips: [SkippedCommand] = []

  package init(seed: UInt64, traceHash: String? = nil) {
    self.seed = seed
    self.traceHash = traceHash
  }

  package struct SkippedCommand: Sendable, Equatable {
    package let reason: String
    /// Whether the skipped command would have changed the cluster. If so, later commands may fail without it.
    package let changesCluster: Bool

    package init(_ reason: String, changesCluster: Bool) {
      self.reason = reason
      self.changesCluster = changesCluster
    }
  }
}

/// A request to a cluster from `swarmlab chaos`, `clock`, `wait`, `load`, `explain` or `experiment`.
package enum ControlCommand: Equatable {
  /// Injects or heals a fault, given as the arguments of `swarmlab chaos`.
  case fault([String])
  /// Lists the active faults.
  case listFaults
  /// Shows or changes the cluster's clock.
  case clock(ClockOperation)
  case wait(Duration)
  case census
  /// Runs a network tool such as `curl`, `ping` or `load`, which writes to the calling program's streams.
  case tool([String], at: CommandLocation, for: GapQuery? = nil)
  /// Runs `swarmlab experiment` with these arguments. The experiment uses its own simulated swarms, and reads its input
  /// files through the calling program.
  case experiment([String])
  /// Runs `swarmlab chaos storm`, which injects random faults into separate simulated swarms.
  case storm([String])
  /// Explains the state of a service, task or node.
  case explain(String)
  /// Lists the hops of a request.
  case follow(RequestToFollow)

  package enum RewindTarget: Equatable {
    case by(Duration)
    case to(Instant)
    case lastCommand, undo
  }

  package enum ClockOperation: Equatable {
    case status, pause, resume
    case speed(Double)
    case advance(Duration)
    case step(Int64)
    case rewind(RewindTarget)
  }

  var isReadOnly: Bool {
    switch self {
    case .listFaults, .clock(.status), .wait, .census, .tool, .experiment, .storm, .explain, .follow: true
    case .fault, .clock: false
    }
  }
}

extension CLIHost {
  /// Writes a tool's output file. On failure, prints the reason to standard error and returns false.
  package func trySaveOutputFile(_ bytes: [UInt8], to path: String) -> Bool {
    do { try writeFile(path, contents: bytes) } catch {
      write(Array("cannot write \(path): \(error.reason)\n".utf8), to: .error)
      return false
    }
    return true
  }
}
