import Applications
import Capture
import ClusterControl
import Diagnosis
import EngineTransport
import EngineTypes
import ExperimentBackends
import ExperimentPlanning
import Explain
import InProcessBackend
import OSSupport
import SimBase
import Simulation

/// Answers `swarmlab explain --context` and `--from`.
enum RealSwarmExplainer {
  /// A node that does not answer would hold a request for its logs for ever.
  private static let detailTimeout: Duration = .seconds(10)

  static func explain(_ command: ExplainCommand) throws(LabError) -> ControlReply {
    let name = command.subject ?? ""
    if let path = command.from {
      let captured = try CapturedSwarm(contentsOf: path)
      let evidence = evidence(in: captured)
      let explanation = Explanation(of: try subject(name, in: evidence), in: evidence) { restore(captured) }
      return .explanation(explanation.json)
    }
    let engine = try ReadOnlyEngine(context: command.context)
    var evidence = try readLists(from: engine)
    let subject = try subject(name, in: evidence)
    let get: EvidenceReader.Get = { try? engine.send(EngineRequest("GET", $0), timeout: detailTimeout) }
    let manager = evidence.managerName
    EvidenceReader(get: get).readDetails(into: &evidence, isOfInterest: subject.concerns) { node, path in
      node == manager ? get(path) : nil
    }
    let explanation = Explanation(of: subject, in: evidence) {
      // The copy needs the previous specs to try a rollback.
      (try? SwarmReader(engine).read(includingConfigs: false, staysInMemory: true)).flatMap(restore)
    }
    return .explanation(explanation.json)
  }

  private static func subject(_ name: String, in evidence: SwarmEvidence) throws(LabError) -> DiagnosisSubject {
    do { return try DiagnosisSubject(name, in: evidence) } catch { throw .refused(error.message.printable) }
  }

  private static func readLists(from engine: ReadOnlyEngine) throws(LabError) -> SwarmEvidence {
    var evidence = SwarmEvidence(source: .manager, now: SystemTimeSource.system.date())
    var connectionError: LabError?
    let reader = EvidenceReader { path in
      do throws(LabError) { return try engine.send(EngineRequest("GET", path)) } catch {
        connectionError = error
        return nil
      }
    }
    do { try reader.readSwarm(into: &evidence) } catch {
      let reason = "GET \(error.path) failed at \(engine.host): \(error.reason.printable)"
      throw connectionError ?? .refused("\(reason). Check that docker itself can read the swarm there.")
    }
    let machine = evidence.machines[0]
    let name = "\(machine.name.printable) (\(engine.host))"
    if machine.swarmState == .inactive {
      throw .refused("\(name) is not part of a swarm. Name a manager with --context.")
    }
    if machine.swarmState == .active, !machine.isManager {
      let managers = evidence.managerAddresses.joined(separator: ", ").printable
      throw .refused(
        "\(name) is a worker, and only a manager knows the swarm. Name one with --context; they are at \(managers).")
    }
    return evidence
  }

  private static func evidence(in captured: CapturedSwarm) -> SwarmEvidence {
    let time = Timestamp(rfc3339: captured.capturedAt) ?? SystemTimeSource.system.date()
    var evidence = SwarmEvidence(source: .capture, now: time)
    evidence.managerName = captured.managerName
    evidence.settings = captured.swarm
    let tasks = ["tasks", "history", "attachments"].flatMap { captured.document[$0].array ?? [] }
    evidence.addLists(nodes: captured.nodes, services: captured.services, tasks: tasks, networks: captured.networks)
    return evidence
  }

  private static func restore(_ captured: CapturedSwarm) -> Simulation? {
    var spec = ExperimentSpec()
    spec.captured = captured
    guard let plan = try? ExperimentPlan(spec, ExperimentInputReader(RecordedExperimentInput())),
      let backend = try? InProcessBackend(plan, seed: 1), (try? plan.restoreCapturedSwarm(on: backend)) != nil
    else { return nil }
    return backend.simulation
  }
}
