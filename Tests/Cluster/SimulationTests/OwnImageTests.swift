import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmNode
import Testing
import Workloads
import World

@testable import Simulation

@Suite struct OwnImageTests {
  private let manager = HostID(0)
  private let worker = HostID(1)

  private func post(_ target: String, to host: HostID, in lab: inout Simulation) throws {
    _ = try lab.send(EngineRequest("POST", target), to: host)
  }

  @Test("an image that was pushed under another name is what other nodes pull") func pushedCopyIsPulled() throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 1, seed: 3)
    try post("/images/create?fromImage=nginx&tag=latest", to: manager, in: &lab)
    try post("/images/nginx/tag?repo=me/nginx&tag=1", to: manager, in: &lab)
    try post("/images/me/nginx/push?tag=1", to: manager, in: &lab)
    try post("/images/create?fromImage=me/nginx&tag=1", to: worker, in: &lab)
    #expect(try lab.world[worker].engine.findImage("me/nginx:1").id == lab.world[manager].engine.findImage("nginx").id)
  }

  @Test("a copy of a lab adopts the facts of new images, and keeps the images that it has") func adoptsFacts() throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 1, seed: 3)
    let spec: JSON = ["Name": "app", "TaskTemplate": ["ContainerSpec": ["Image": "me/app:1"]]]
    _ = try lab.sendJSONRequest("POST", "/services/create", spec, at: manager)
    var config = ImageConfig()
    config.volumes = ["/data"]
    let facts = try ["me/app:1", "me/app:2"].map {
      ImageFacts(try ImageReference($0), origin: .registry, config: config)
    }
    #expect(lab.world.adopt(facts).map(\.familiar) == ["me/app:1"])
    for tag in ["1", "2"] { try post("/images/create?fromImage=me/app&tag=\(tag)", to: worker, in: &lab) }
    #expect(try lab.world[worker].engine.findImage("me/app:1").config.volumes == [])
    #expect(try lab.world[worker].engine.findImage("me/app:2").config.volumes == ["/data"])
  }
}
