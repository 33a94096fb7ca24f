import EngineTypes
import SimBase
import SimKernel
import Simulation
import Testing
import World

@Suite struct TraceHashTests {
  private let world: World

  init() throws { world = try Simulation.makeSwarm(managers: 1, workers: 2, seed: 7).world }

  private func accepting(_ input: SimulationInput) -> World {
    var copy = world
    copy.acceptInput(input)
    return copy
  }

  @Test("inputs that differ in any part give different trace hashes") func inputs() {
    let id = RequestID(1_000)
    let ping = EngineRequest("GET", "/_ping")
    let inputs: [SimulationInput] = [
      .fault(.fullDisk(HostID(1))), .fault(.fullDisk(HostID(2))), .fault(.fullDisk(HostID(2)), for: .seconds(5)),
      .fault(.narrowMTU(HostID(2), 900)), .fault(.narrowMTU(HostID(2), 1_000)),
      .request(id, node: HostID(1), ping), .request(id, node: HostID(2), ping),
      .request(id, node: HostID(2), EngineRequest("HEAD", "/_ping")),
      .request(id, node: HostID(2), EngineRequest("GET", "/_ping", headers: [HTTPHeader("X-Registry-Auth", "e30=")])),
      .run(id, at: .node(HostID(1)), ["ping", "manager1"]), .run(id, at: .node(HostID(2)), ["ping", "manager1"]),
      .bytes(id, [1]), .bytes(RequestID(1_001), [1]), .closeWriting(id), .hangUp(id),
    ]
    #expect(Set(inputs.map { accepting($0).traceHash }).count == inputs.count)
  }

  @Test("the trace hash recorded in journals excludes faults, for compatibility with earlier builds") func journals() {
    let hashes = [1, 2].map { accepting(.fault(.fullDisk(HostID($0)))).replayHash }
    #expect(hashes[0] == hashes[1])
  }
}
