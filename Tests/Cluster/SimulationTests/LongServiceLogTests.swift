import EngineTypes
import SimBase
import SimKernel
import Simulation
import Testing
import World

@Suite struct LongServiceLogTests {
  @Test("a long service log arrives whole and in order, but not in one step", arguments: [false, true])
  func longLogArrivesInBatches(follows: Bool) throws {
    let node = HostID(0)
    var lab = try Simulation.makeSwarm(managers: 1, workers: 0, seed: 3, checker: nil)
    let container: JSON = ["Image": "alpine", "Command": ["sh", "-c", "seq 2500; sleep 60; seq 2501 5000; sleep 1d"]]
    let spec: JSON = ["Name": "app", "TaskTemplate": ["ContainerSpec": container]]
    _ = try lab.sendJSONRequest("POST", "/services/create", spec, at: node)
    lab.advance(by: .seconds(30))

    let id = lab.startStreamingRequest(EngineRequest("GET", "/services/app/logs?stdout=1&follow=\(follows)"), at: node)
    let limit = lab.world.now + .seconds(60)
    var frames: [UInt8] = []
    var batchSizes: [Int] = []
    while let piece = lab.readResponseBody(id, deadline: limit) {
      frames += piece
      batchSizes.append(lines(in: piece).count)
    }

    #expect(lines(in: frames) == (1...(follows ? 5_000 : 2_500)).map { "\($0)\n" })
    #expect(batchSizes.allSatisfy { $0 <= 1_000 })
    #expect(lab.hasResponseEnded(id) == !follows)
  }

  private func lines(in body: [UInt8]) -> [String] {
    var frames = body[...]
    var lines: [String] = []
    while frames.count >= 8 {
      let size = frames.dropFirst(4).prefix(4).reduce(0) { $0 << 8 | Int($1) }
      lines.append(String(decoding: frames.dropFirst(8).prefix(size), as: UTF8.self))
      frames = frames.dropFirst(8 + size)
    }
    return lines
  }
}
