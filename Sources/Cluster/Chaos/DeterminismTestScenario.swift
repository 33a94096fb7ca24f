import EngineTypes
import Invariants
import SimBase
import SimKernel
import Simulation
import SwarmNode
import World

/// A fixed scenario for checking that different builds, processes or machines simulate identically. A swarm forms and
/// runs a service, its leader fails and comes back, and the service is scaled.
public enum DeterminismTestScenario {
  /// Runs three managers and two workers for 150 virtual seconds, and returns the final simulation.
  public static func run(
    seed: UInt64, checker: InvariantChecker? = nil, recorder: TraceRecorder? = nil
  ) throws(SwarmSetupError) -> Simulation {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 2, seed: seed, checker: checker, recorder: recorder)
    sendRequestIgnoringErrors(method: "POST", path: "/services/create", body: webServiceSpec(replicas: 4), in: &lab)
    lab.advance(by: .seconds(10))
    let first = lab.leader ?? HostID(0)
    lab.applyFault(.kill(first))
    lab.advance(by: .seconds(60))
    lab.applyFault(.restart(first))
    lab.advance(by: .seconds(20))
    scaleWebService(to: 7, in: &lab)
    lab.advance(by: .seconds(60))
    return lab
  }

  private static func webServiceSpec(replicas: Int64) -> JSON {
    [
      "Name": "web", "TaskTemplate": ["ContainerSpec": ["Image": "nginx"]],
      "Mode": ["Replicated": ["Replicas": .int(replicas)]],
    ]
  }

  private static func scaleWebService(to replicas: Int64, in lab: inout Simulation) {
    let found = sendRequestIgnoringErrors(method: "GET", path: "/services/web", body: nil, in: &lab)
    let version = found["Version"]["Index"].int ?? 0
    sendRequestIgnoringErrors(
      method: "POST", path: "/services/web/update?version=\(version)", body: webServiceSpec(replicas: replicas),
      in: &lab)
  }

  /// Sends an API request to the leader. Errors are ignored, because a failed request must be deterministic too.
  @discardableResult
  private static func sendRequestIgnoringErrors(method: String, path: String, body: JSON?, in lab: inout Simulation)
    -> JSON
  {
    (try? lab.sendJSONRequest(method, path, body, at: lab.leader ?? HostID(0)))?.json ?? .null
  }
}
