import EngineTypes
import LabStore
import OSSupport
import SimBase
import Simulation

/// Sends the requests that form a new lab's swarm, running the simulation at full speed before any client connects.
struct InitialSwarmSetupClient: SwarmSetupClient {
  let server: LabServer

  func sendAndWait(toNode node: Int, request: EngineRequest) -> EngineResponse? {
    server.sendRequest(toNode: node, request)
  }

  func sendAllAndWait(_ requests: [(node: Int, request: EngineRequest)]) -> [EngineResponse?] {
    server.sendRequests(requests, timeout: .seconds(120))
  }

  func waitBeforeNextPoll() { server.runAtFullSpeed(to: server.world.now() + .milliseconds(100)) }
}

extension LabServer {
  /// Forms the swarm that the lab's configuration describes. Does nothing if the configuration has no managers.
  func formSwarm(_ plan: LabConfiguration) throws(LabError) {
    if plan.isBare { return }
    isForming = true
    defer { isForming = false }
    var endpoint = InitialSwarmSetupClient(server: self)
    var setup = SwarmSetup(plan.nodes.map { ($0.name, $0.address) }, managers: plan.managers)
    for node in plan.nodes where !node.labels.isEmpty { setup.labels[node.name] = node.labels }
    do throws(SwarmSetupError) {
      try setup.run(through: &endpoint)
    } catch {
      throw .refused(error.reason)
    }
  }
}
