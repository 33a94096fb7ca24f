import EngineTypes
import SimBase
import SimKernel
import Simulation
import SwarmNode
import Testing
import World

@testable import Chaos

/// Tests labs whose machines all restart from persisted state, as after a laptop reboot or a killed server.
@Suite struct RestartTests {
  static let seeds = Seeds.sweep(debug: 4, release: 400)

  @Test("restarting all machines during a storm violates no invariant, and the swarm converges afterwards")
  func storms() throws {
    for seed in Self.seeds {
      var storm = try FaultStorm(FaultStormParameters(seed: seed))
      var kept = PersistedWorld(nodeCount: storm.lab.world.hosts.count)
      var rng = SeededRNG(seed: seed, label: "restarts")
      var restarts = 0
      let report = storm.run { storm in
        if restarts > 6 || !rng.randomBool(numerator: 1, denominator: 4) { return }
        restarts += 1
        storm.lab.restartReturningSavedByteCount(from: &kept, gracefully: rng.randomBool(numerator: 1, denominator: 2))
      }
      #expect(report.isClean, "\(report)\n\(Seeds.replay(seed, "RestartTests"))")
      #expect(restarts > 0)
    }
  }

  @Test("persisting a change writes only the change, not the whole state") func changesAreSmall() throws {
    var lab = try Simulation.idle(managers: 1, workers: 3, seed: 5)
    var kept = PersistedWorld(nodeCount: 4)
    let whole = lab.encodeDiskChanges(since: &kept).reduce(0) { $0 + $1.count }
    _ = try lab.sendJSONRequest("POST", "/configs/create", ["Name": "c", "Data": "eA=="], at: HostID(0))
    let change = lab.encodeDiskChanges(since: &kept).reduce(0) { $0 + $1.count }
    #expect(change > 0 && change < whole / 10 && change < 1_000, "\(change) of \(whole) bytes")
    lab.advance(by: .seconds(3))
    #expect(lab.encodeDiskChanges(since: &kept).reduce(0) { $0 + $1.count } < 100)
  }
}
