import DockerCLI
import EngineTransport
import EngineTypes
import NetTools
import OSSupport
import Shell
import SimBase

/// A cluster that a lab file can run on: a simulation in this process, a running lab, or real Docker engines.
///
/// Only the tasks of its scheduler call it.
package protocol ClusterBackend: SchedulerClock {
  var scheduler: Scheduler { get }
  /// The date by the cluster's clock.
  var date: Timestamp { get }
  /// The nodes that there are now, in a fixed order. `docker compose up` may add some.
  var nodes: [ClusterNode] { get }
  /// The nodes that the lab began with. At the laptop's prompt `docker` means the first of them.
  var firstNodeNames: [String] { get }
  var summary: RunSummary { get }
  /// Why nothing more can be done: the lab is gone, or the user has pressed ^C.
  var failure: LabError? { get }

  /// Begins a request to the engine of a place.
  func open(_ request: EngineRequest, at place: LabPlace) throws(EngineUnreachable) -> any EngineExchange
  /// Carries a command out, and answers as a lab's control API does.
  func perform(_ command: ControlCommand, for program: any CLIHost & Waiter) throws(LabError) -> JSON
  /// Whether a program runs inside the cluster, by `ControlCommand.tool`.
  func runsItself(_ words: [String]) -> Bool

  /// A node's files; nil where the backend cannot reach them.
  func files(of node: String) -> FileTree?
  func apply(_ changes: FileChanges, to node: String) throws(LabError)

  /// Runs a closure during which a paced clock jumps over what has to be waited for, after a delay of wall time.
  func hurrying<Result>(after delay: Duration, _ body: () -> Result) -> Result
  /// Undoes what must not outlive the run.
  func close()
}

extension ClusterBackend {
  package var nodeNames: [String] { nodes.map(\.name) }
  package var failure: LabError? { nil }

  package func runsItself(_ words: [String]) -> Bool {
    let name = words.first ?? ""
    return NetTool.names.contains(name) && !(name == "curl" && CurlCommandLine.isForEngine(Array(words.dropFirst())))
  }

  package func files(of node: String) -> FileTree? { nil }
  package func apply(_ changes: FileChanges, to node: String) {}
  package func hurrying<Result>(after delay: Duration, _ body: () -> Result) -> Result { body() }
  package func close() {}
}

package struct ClusterNode: Equatable {
  package let name: String
  package let address: String
  package let isUp: Bool

  package init(name: String, address: String, isUp: Bool = true) {
    (self.name, self.address, self.isUp) = (name, address, isUp)
  }
}

/// What a backend has to say about a run so far.
package struct RunSummary: Sendable, Equatable {
  package var seed: UInt64
  /// Nil where the run cannot be repeated.
  package var traceHash: String?
  /// Invariants that did not hold: bugs of the simulator.
  package var violations: [String] = []
  /// What was asked for and cannot be done, oldest first.
  package var skips: [Skip] = []

  package init(seed: UInt64, traceHash: String? = nil) { (self.seed, self.traceHash) = (seed, traceHash) }

  package struct Skip: Sendable, Equatable {
    package let reason: String
    /// Whether later commands may depend on it, as on a fault.
    package let changesCluster: Bool

    package init(_ reason: String, changesCluster: Bool) {
      (self.reason, self.changesCluster) = (reason, changesCluster)
    }
  }
}

/// What `swarmlab chaos`, `clock`, `wait`, `load`, `explain` and `experiment` ask of a cluster.
package enum ControlCommand: Equatable {
  /// Answers with `moot`, and the `reason` where nothing changed.
  case fault([String])
  /// Answers with `rows`.
  case listFaults
  /// Answers with the state of the clock.
  case clock(Clock)
  case wait(Duration)
  /// Runs `curl`, `ping`, `load` or their like, which write to the program that asks. Answers with `code`.
  case tool([String], at: LabPlace)
  /// Runs an experiment on swarms of its own, with the files of the program that asks. Answers with `code`.
  case experiment([String])
  /// Raises storms over swarms of their own. Answers with `code`.
  case storm([String])
  /// Answers with the fields of an `Explanation`.
  case explain(String)

  package enum Rewind: Equatable {
    case by(Duration)
    case to(Instant)
    case lastCommand, undo
  }

  package enum Clock: Equatable {
    case status, pause, resume
    case speed(Double)
    case advance(Duration)
    case step(Int64)
    case rewind(Rewind)
  }

  var onlyLooks: Bool {
    switch self {
    case .listFaults, .clock(.status), .wait, .tool, .experiment, .storm, .explain: true
    case .fault, .clock: false
    }
  }
}

extension CLIHost {
  /// Writes a file that a tool wants to save, or says why that fails.
  package func save(_ bytes: [UInt8], to path: String) -> Bool {
    do { try writeFile(path, bytes) } catch {
      write(Array("cannot write \(path): \(error.reason)\n".utf8), to: .error)
      return false
    }
    return true
  }
}
