import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel
import Simulation
import SwarmNode
import Testing
import World

/// Compares a lab whose health checks sleep with one that runs them all.
@Suite struct SleepingHealthCheckTests {
  /// A swarm whose manager runs the one task of a service `web`. The task has a health check every two seconds.
  private struct Lab {
    static let node = HostID(0)
    var simulation: Simulation

    init(image: String, check: String, sleeps: Bool, mounts: JSON = []) throws {
      var engine = EngineConfig()
      engine.skipsDecidedWork = sleeps
      simulation = try Simulation.makeSwarm(managers: 1, workers: 1, seed: 5, engine: engine)
      let health: JSON = [
        "Test": ["CMD-SHELL", .string(check)], "Interval": 2_000_000_000, "Retries": 2, "StartPeriod": 20_000_000_000,
      ]
      let spec: JSON = [
        "Name": "web", "EndpointSpec": ["Ports": [["TargetPort": 80, "PublishedPort": 8080]]],
        "TaskTemplate": [
          "ContainerSpec": [
            "Image": .string(image), "HealthCheck": health, "Env": ["POSTGRES_PASSWORD=x"], "Mounts": mounts,
          ], "Placement": ["Constraints": ["node.role==manager"]],
        ],
      ]
      _ = try simulation.sendJSONRequest("POST", "/services/create", spec, at: Self.node)
      simulation.advance(by: .seconds(30))
    }

    var containers: [String] { simulation.world[Self.node].engine.containers.map(\.id.description) }
    var isAsleep: Bool { simulation.world[Self.node].engine.hasSleepingHealthChecks }

    mutating func get(_ path: String) throws -> String {
      String(decoding: try simulation.send(EngineRequest("GET", path), to: Self.node).body, as: UTF8.self)
    }

    mutating func exec(_ line: String) throws {
      let id = try #require(containers.last)
      let body: JSON = ["Cmd": ["sh", "-c", .string(line)]]
      let exec = try simulation.sendJSONRequest("POST", "/containers/\(id)/exec", body, at: Self.node).json["Id"]
      _ = try simulation.sendJSONRequest("POST", "/exec/\(exec.string ?? "")/start", ["Detach": true], at: Self.node)
    }

    /// Returns what `docker inspect`, `docker logs` and `docker events` show.
    mutating func everythingShown() throws -> [String] {
      var shown: [String] = []
      for id in containers {
        shown.append(try get("/containers/\(id)/json"))
        shown.append(try get("/containers/\(id)/logs?stdout=1&stderr=1&timestamps=1"))
      }
      return shown
        + simulation.world[Self.node].engine.events(fromSequenceNumber: 0).map {
          "\($0.instant) \($0.action) \($0.attributes)"
        }
    }
  }

  private static let page = "/usr/share/nginx/html/index.html"

  @Test(
    "inspect, logs and events are the same whether or not a check sleeps",
    arguments: [
      ("nginx:alpine", "curl -f http://localhost/ || exit 1", true),
      ("nginx:alpine", "wget -qO- 127.0.0.1 | grep -q nginx", true),
      ("nginx:alpine", "test -f \(page)", true),
      ("redis:7", "redis-cli ping", true),
      ("postgres:16", "pg_isready -U ${POSTGRES_USER:-postgres}", true),
      ("nginx:alpine", "curl -sI localhost", false),
      ("nginx:alpine", "echo x >> /tmp/runs", false),
      ("nginx:alpine", "[ $(date +%s) -gt 0 ]", false),
      ("nginx:alpine", "cat /proc/uptime", false),
      ("nginx:alpine", "curl -f http://192.168.99.100:8080/ || true", false),
      ("redis:7", "redis-cli incr runs", false),
    ])
  func sameResults(image: String, check: String, canSleep: Bool) throws {
    var labs = try [true, false].map { try Lab(image: image, check: check, sleeps: $0) }
    #expect(labs[0].isAsleep == canSleep)
    var rng = SeededRNG(seed: 1, label: check)
    let steps = [
      "curl", "read", "unhealthy web.1 --for 1s", "hang web.1 --for 3s", "freeze manager1 --for 5s", "remove",
      "power-cut manager1 --for 2s",
    ]
    for step in steps {
      let pause = rng.duration(in: .seconds(4) ..< .seconds(9))
      for index in labs.indices {
        switch step {
        case "curl": _ = labs[index].simulation.runCommand(["curl", "-m1", "192.168.99.100:8080"], at: .outside)
        case "read": _ = try labs[index].everythingShown()
        case "remove": try labs[index].exec("rm -f \(Self.page)")
        default: try labs[index].simulation.injectFault(step.split(separator: " ").map(String.init))
        }
        labs[index].simulation.advance(by: pause + .seconds(5))
      }
    }
    #expect(try labs[0].everythingShown() == labs[1].everythingShown())
  }

  @Test("a sleeping check costs no event, and its skipped runs are in the saved state") func costsNothing() throws {
    var asleep = try Lab(image: "nginx:alpine", check: "curl -f localhost", sleeps: true)
    var awake = try Lab(image: "nginx:alpine", check: "curl -f localhost", sleeps: false)
    let before = (asleep: asleep.simulation.world.handledEvents, awake: awake.simulation.world.handledEvents)
    asleep.simulation.advance(by: .seconds(100))
    awake.simulation.advance(by: .seconds(100))
    #expect(
      asleep.simulation.world.handledEvents - before.asleep + 90 < awake.simulation.world.handledEvents - before.awake)
    #expect(
      PersistedWorld.captureAndEncode(of: &asleep.simulation.world).1
        == PersistedWorld.captureAndEncode(of: &awake.simulation.world).1)
  }

  @Test("a check wakes when an NFS client writes to the node's exported folder") func exportedFolder() throws {
    let bind: JSON = [["Type": "bind", "Source": "/tmp", "Target": "/data"]]
    var lab = try Lab(image: "nginx:alpine", check: "test ! -f /data/broken", sleeps: true, mounts: bind)
    var files = lab.simulation.world.files(of: Lab.node)
    files.startRecordingWrites()
    try files.write("/etc/exports", contents: Array("/tmp *(rw)\n".utf8), at: lab.simulation.now)
    lab.simulation.acceptInput(.files(Lab.node, files.takeRecordedWrites()))
    lab.simulation.advance(by: .seconds(10))
    #expect(lab.isAsleep)
    let checked = try #require(lab.containers.last)
    let options: JSON = ["type": "nfs", "o": "addr=192.168.99.100", "device": ":/tmp"]
    let share: JSON = [
      "Type": "volume", "Source": "share", "Target": "/share", "VolumeOptions": ["DriverConfig": ["Options": options]],
    ]
    // The writer runs on another node, so that nothing but the share tells the first node of the change.
    let writer: JSON = [
      "Image": "alpine", "Command": ["sh", "-c", "touch /share/broken; sleep 1000"], "Mounts": [share],
    ]
    let task: JSON = ["ContainerSpec": writer, "Placement": ["Constraints": ["node.role==worker"]]]
    _ = try lab.simulation.sendJSONRequest(
      "POST", "/services/create", ["Name": "writer", "TaskTemplate": task], at: Lab.node)
    lab.simulation.advance(by: .seconds(20))
    #expect(try lab.get("/containers/\(checked)/json").includes("\"Status\":\"unhealthy\""))
  }

  @Test("a client that follows the events sees each run when it happens") func follower() throws {
    var lab = try Lab(image: "nginx:alpine", check: "curl -f localhost", sleeps: true)
    let stream = lab.simulation.startStreamingRequest(EngineRequest("GET", "/events"), at: Lab.node)
    lab.simulation.advance(by: .seconds(3))
    #expect(String(decoding: lab.simulation[response: stream].body, as: UTF8.self).includes("exec_die"))
  }
}
