import Causes
import Engine
import EngineTypes
import SimBase
import Simulation
import World

/// Explains the state of a service, task or node, with a remedy that was verified in a copy of the simulation.
public struct Explanation {
  private let diagnosis: Diagnosis
  private var isHealthy: Bool = false
  private var outlook: String
  /// The remedies that have worked when applied in this order; empty if none has.
  package private(set) var remedies: [Remedy] = []

  /// Explains the service, task or node with this name or ID. The simulation is not changed.
  ///
  /// The trials end early once `isCancelled` returns true. The explanation is then incomplete and must be discarded.
  public init(
    of name: String, in simulation: Simulation, isCancelled: @escaping () -> Bool = { false }
  ) throws(UnknownExplanationSubjectError) {
    let subject = try ExplanationSubject(name, in: simulation.world)
    diagnosis = Diagnosis(of: subject, in: simulation.world)
    outlook = "No command was tried: real containers do not run in a copy of the lab."
    if simulation.world.plan.engine.real != nil { return }
    var trials = RemedyTester(of: subject, from: simulation.scratchCopy, isCancelled: isCancelled)
    let goal = diagnosis.kind == "node" ? "the node is Ready and active" : "the service has all its tasks"
    if let wait = trials.simulateRemedy([]).recovery {
      isHealthy = wait == .zero
      outlook = isHealthy ? "Nothing needs doing." : "It needs no help: left alone, \(goal) after \(wait.seconds) s."
    } else if let (found, wait) = trials.findWorkingRemedy(among: diagnosis.remedies) {
      remedies = found
      outlook = "This helps. In a copy of the lab, \(goal) \(wait.seconds) s later:"
    } else if trials.isExhausted {
      outlook = "The lab is too busy to try every remedy in a copy; none that was tried has helped."
    } else {
      outlook =
        "In a copy of the lab, neither waiting \(RemedyTester.timeout.seconds) s nor a known command has helped."
    }
  }

  /// Returns the causes of the named service's, task's or node's state, without testing any remedy.
  package static func causes(of name: String, in world: World) -> [Cause] {
    (try? ExplanationSubject(name, in: world)).map { Diagnosis(of: $0, in: world).causes } ?? []
  }

  /// The explanation in the JSON format that docs/reference/rewind.md describes.
  public var json: JSON {
    let steps = remedies.flatMap(\.commands).map { step -> JSON in
      ["node": step.node.map(JSON.string) ?? .null, "words": .array(step.words.map(JSON.string))]
    }
    return [
      "kind": .string(diagnosis.kind), "name": .string(diagnosis.name), "healthy": .bool(isHealthy),
      "state": .string(diagnosis.state), "causes": .array(diagnosis.causes.map { .string($0.evidence) }),
      "outlook": .string(outlook), "steps": .array(steps), "findings": .array(diagnosis.causes.map(\.json)),
      "stackSettings": remedies.map(\.change).reduce(ServiceChange(), +).settings,
    ]
  }
}
