import ArgumentParser
import OSSupport
import RealSwarmBackend
import Scenario
import SimBase
import YAML

/// The options that put a lab on real Docker engines.
struct BackendOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Use the real Docker engines that this file names. docs/REAL-SWARM.md has more.", valueName: "file"))
  var backend: String?
  @Flag(name: .shortAndLong, help: "With --backend: use a swarm that already has services, without asking.") var yes:
    Bool = false

  func validate() throws {
    if yes, backend == nil { throw ValidationError("--yes is for a real swarm: add --backend FILE.") }
  }

  /// Nil without `--backend`.
  func realSwarm() throws -> RealSwarmRuns? {
    guard let backend else { return nil }
    do {
      return RealSwarmRuns(try BackendFile(UserFile(path: backend).readYAML(), path: backend), isConfirmed: yes)
    } catch let error as YAMLFileError {
      throw LabError.refused(error.description)
    }
  }
}

/// Runs on real engines, one after another: each begins when the one before has cleaned up.
final class RealSwarmRuns {
  private let file: BackendFile
  private var isConfirmed: Bool
  private var last: RealSwarmBackend?

  init(_ file: BackendFile, isConfirmed: Bool) { (self.file, self.isConfirmed) = (file, isConfirmed) }

  /// The engines as they are, for checks.
  func connect(for document: LabDocument, seed: UInt64) throws -> RealSwarmBackend {
    try finish()
    return try RealSwarmBackend(file, for: document.nodes, hasDaemonFlags: !document.daemons.isEmpty, seed: seed)
  }

  /// The engines as a lab begins.
  func prepare(for document: LabDocument, seed: UInt64) throws -> RealSwarmBackend {
    try prepare(connect(for: document, seed: seed), managers: document.nodes.managers)
  }

  /// The engines as a swarm of these nodes.
  func prepare(_ nodes: LabNodes, seed: UInt64) throws -> RealSwarmBackend {
    try finish()
    return try prepare(RealSwarmBackend(file, for: nodes, hasDaemonFlags: false, seed: seed), managers: nodes.managers)
  }

  private func prepare(_ backend: RealSwarmBackend, managers: Int) throws -> RealSwarmBackend {
    if !isConfirmed, let concern = backend.concern?.printable {
      guard Terminal.isInteractive else {
        throw LabError.refused("\(concern). Add --yes to run the lab there all the same.")
      }
      Terminal.write("swarmlab: \(concern).\nRun the lab there all the same? [y/N] ")
      isConfirmed = ["y", "yes"].contains(readLine()?.trimmed().lowercased())
      if !isConfirmed { throw LabError.refused("nothing was run.") }
    }
    watch(backend)
    do { try backend.prepare(managers: managers) } catch {
      try finish()
      throw error
    }
    return backend
  }

  /// From here on ^C ends the run in order.
  func watch(_ backend: RealSwarmBackend) {
    Interrupt.watchAll()
    last = backend
  }

  /// Cleans up after the last run. Throws where something stays, or the user has interrupted it.
  func finish() throws {
    guard let backend = last.take() else { return }
    backend.close()
    if !backend.leftovers.isEmpty {
      throw LabError.refused(
        (["this could not be undone, and is left to you:"] + backend.leftovers.map(\.printable)).joined(
          separator: "\n  "))
    }
    if backend.failure != nil {
      throw LabError.interrupted("interrupted; what the lab created is removed, and its faults are undone.")
    }
  }
}
