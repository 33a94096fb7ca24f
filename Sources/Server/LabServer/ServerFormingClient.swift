import EngineTypes
import LabStore
import OSSupport
import SimBase
import Simulation

/// How a new lab's swarm is formed while nobody is connected yet: time passes unpaced.
struct ServerFormingClient: FormingClient {
  let server: LabServer

  func ask(_ node: Int, _ request: EngineRequest) -> EngineResponse? { server.ask(node, request) }

  func askAll(_ requests: [(node: Int, request: EngineRequest)]) -> [EngineResponse?] {
    server.askAll(requests, patience: .seconds(120))
  }

  func pause() { server.runUnpaced(to: server.world.now() + .milliseconds(100)) }
}

extension LabServer {
  /// Forms the swarm that the plan wants, if it wants one.
  func form(_ plan: LabPlan) throws(LabError) {
    if plan.isBare { return }
    isForming = true
    defer { isForming = false }
    var endpoint = ServerFormingClient(server: self)
    do throws(FormingFailure) {
      try Forming(plan.nodes.map { ($0.name, $0.address) }, managers: plan.managers).run(through: &endpoint)
    } catch {
      throw .refused(error.reason)
    }
  }
}
