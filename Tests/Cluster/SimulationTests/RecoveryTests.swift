import EngineTypes
import SimBase
import SimKernel
import Simulation
import Testing
import World

@Suite struct RecoveryTests {
  @Test("a forced new cluster is answered with success, however long its election takes")
  func forcedNewCluster() throws {
    var longest = Duration.zero
    for seed: UInt64 in 1...40 where longest <= .seconds(20) {
      var lab = try Simulation.makeSwarm(managers: 3, workers: 0, seed: seed)
      // With a log that is not applied in one piece, the survivor waits out its election timeout.
      let config: JSON = ["Name": "long", "Data": .string(String(repeating: "A", count: 100_000))]
      _ = try lab.sendJSONRequest("POST", "/configs/create", config, at: HostID(0))
      lab.advance(by: .seconds(2))
      lab.applyFault(.kill(HostID(0)))
      lab.applyFault(.kill(HostID(1)))
      let began = lab.now
      let request: JSON = ["ListenAddr": "0.0.0.0:2377", "ForceNewCluster": true]
      #expect(try lab.sendJSONRequest("POST", "/swarm/init", request, at: HostID(2)).status == 200)
      longest = max(longest, lab.now - began)
    }
    #expect(longest > .seconds(20), "no seed took longer than a join may")
  }
}
