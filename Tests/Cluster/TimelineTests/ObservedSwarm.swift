import EngineAPI
import EngineTypes
import SimBase
import SimKernel
import Simulation
import SwarmNode
import Testing
import World

@testable import Timeline

/// A swarm of three managers and two workers whose timeline is recorded, and an identical one that is not observed.
struct ObservedSwarm {
  private(set) var world: World
  private(set) var twin: World
  private(set) var chronicler: TimelineRecorder
  /// The first scene, and all frames since.
  private(set) var frames: [TimelineFrame]
  private var lastRequest: UInt64 = 1_000_000

  init(seed: UInt64 = 1, workers: Int = 2) throws {
    world = try Simulation.makeSwarm(managers: 3, workers: workers, seed: seed, checker: nil).world
    (twin, chronicler) = (world, TimelineRecorder(world))
    frames = [chronicler.frameWithAllRows(at: world.now)]
  }

  var happenings: [TimelineEvent] { frames.flatMap(\.happenings) }

  /// Returns the rows of a kind, as a client has them after applying all frames.
  func rows(_ kind: DashboardSnapshot.RowKind) -> SortedMap<String, JSON> { frames.rows(kind) }

  /// Returns the last event message that contains this text, preceded by the messages of its causes.
  func story(of words: String) throws -> [String] {
    let all = happenings
    for message in all.map(\.message) {
      #expect(message.arguments.count == message.kind.argumentNames.count, "\(message.kind)")
    }
    var places = [try #require(all.lastIndex { $0.text.includes(words) }, "\(all.map(\.text))")]
    var next = 0
    while next < places.count {
      for cause in all[places[next]].causes {
        places.append(try #require(all[..<places[next]].lastIndex { $0.keys.contains(cause) }, "\(cause)"))
      }
      next += 1
    }
    return Set(places).sorted().map { all[$0].text }
  }

  mutating func wait(seconds: Int64) {
    let end = world.now + .seconds(seconds)
    _ = chronicler.run(&world, until: end, atMost: .max)
    twin.run(until: end)
    frames += chronicler.finishAndTakeFrames(of: world)
  }

  mutating func startRecordingProtocol() { chronicler.setRecordsProtocol(true, in: world) }

  mutating func takeProtocolSegments(limit: Int = .max) -> [ProtocolSegment] {
    chronicler.takeProtocolSegments(at: world.now, limit: limit)
  }

  mutating func chaos(_ line: String) throws {
    for order in try FaultParser.parseCommand(line.split(separator: " ").map(String.init), in: world) {
      accept { _ in .fault(order.fault, for: order.duration) }
    }
  }

  mutating func run(_ line: String) { accept { .run($0, at: .outside, line.split(separator: " ").map(String.init)) } }

  /// Makes the service `web`, or changes it, and lets half a minute pass.
  mutating func deploy(
    replicas: Int64 = 1, image: JSON = "nginx:alpine", command: JSON = [], constraints: JSON = [],
    onFailure: JSON = "pause"
  ) throws {
    let spec: JSON = [
      "Name": "web", "Mode": ["Replicated": ["Replicas": .int(replicas)]], "UpdateConfig": ["FailureAction": onFailure],
      "TaskTemplate": [
        "ContainerSpec": ["Image": image, "Command": command], "Placement": ["Constraints": constraints],
      ],
      "EndpointSpec": ["Ports": [["PublishedPort": 8080, "TargetPort": 80]]],
    ]
    if rows(.services).isEmpty { post("/services/create", spec) } else { try update("/services/web", spec) }
  }

  mutating func update(_ path: String, _ spec: JSON) throws {
    var copy = Simulation(world, checker: nil)
    let version = try #require(try copy.sendJSONRequest("GET", path, at: HostID(1)).json["Version"]["Index"].int)
    post("\(path)/update?version=\(version)", spec)
  }

  mutating func post(_ path: String, _ body: JSON, at node: Int = 1) {
    accept { .request($0, node: HostID(node), Simulation.makeRequest("POST", path, body)) }
    wait(seconds: 30)
  }

  private mutating func accept(_ input: (RequestID) -> SimulationInput) {
    lastRequest += 1
    chronicler.acceptInput(input(RequestID(lastRequest)), into: &world)
    twin.acceptInput(input(RequestID(lastRequest)))
  }
}

extension [TimelineFrame] {
  /// Returns the rows of a kind after applying all frames.
  func rows(_ kind: DashboardSnapshot.RowKind) -> SortedMap<String, JSON> {
    SortedMap(
      (mergingFrames(toAtMost: 1)[0].rows[kind] ?? SortedMap()).filter { !$0.value.isNull }.map { ($0.key, $0.value) })
  }

  /// Returns the number of requests with this outcome.
  func requests(_ outcome: String) -> Int {
    mergingFrames(toAtMost: 1)[0].requests.reduce(0) { $0 + ($1.key.outcome == outcome ? $1.value : 0) }
  }
}
