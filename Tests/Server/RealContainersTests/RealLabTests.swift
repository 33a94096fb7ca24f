import Crypto
import Engine
import EngineTypes
import LabStore
import Shell
import SimBase
import SimKernel
import Simulation
import SwarmNode
import Testing
import Workloads
import World

/// A lab of two engines with real containers. The tests play the real engine.
@Suite struct RealLabTests {
  private static let image = Image(
    real: ImageID(hashOf: "app"), digest: "sha256:" + String(repeating: "d", count: 64), config: ImageConfig(), size: 1,
    created: .zero)
  private static let site = LabPath("/srv/site", in: .disk(node: 0))

  private var lab: Simulation

  init() { lab = Self.makeLab(sharingImages: false) }

  private static func makeLab(sharingImages: Bool) -> Simulation {
    let nodes = (1...2).map { WorldConfiguration.NodeConfiguration(name: "node\($0)", ip: "10.0.0.\($0)") }
    var plan = WorldConfiguration(seed: 1, nodes: nodes)
    plan.engine.real = .all
    plan.engine.hasOwnRealImages = !sharingImages
    var lab = Simulation(plan)
    lab.acceptInput(.real(HostID(0), .built(image, name: "app:latest")))
    return lab
  }

  /// Sends a request, and replies to its calls. Returns the response, and the requests that were forwarded.
  private mutating func send(_ method: String, _ target: String, _ body: JSON? = nil, to node: Int = 0)
    -> (response: EngineResponse?, forwarded: [String])
  {
    let id = lab.startStreamingRequest(Simulation.makeRequest(method, target, body), at: HostID(node))
    var forwarded: [String] = []
    while case let actions = lab.world.drainRequestsToRealDocker(), !actions.isEmpty {
      for case (let host, .call(let call, let kind)) in actions {
        if case .forward(let request) = kind {
          forwarded.append(request.request.target)
          lab.acceptInput(.real(host, .replied(call, .head(EngineResponse(status: 299)))))
        }
        lab.acceptInput(.real(host, .replied(call, .end)))
      }
    }
    return (lab.waitForResponseHead(of: id, deadline: lab.now + .seconds(60)), forwarded)
  }

  private mutating func restart() {
    var persisted = PersistedWorld(nodeCount: 2)
    _ = lab.restartReturningSavedByteCount(from: &persisted)
  }

  @Test(
    "the real engine answers all that needs a real container's files or processes",
    arguments: [
      ("GET", "/containers/one/archive?path=/a", "/archive?path=/a"),
      ("PUT", "/containers/one/archive?path=/a", "/archive?path=/a"), ("GET", "/containers/one/export", "/export"),
      ("GET", "/containers/one/changes", "/changes"), ("GET", "/containers/one/top", "/top"),
      ("GET", "/containers/one/stats", "/stats"),
      ("POST", "/commit?container=one&repo=b", "/commit?container=one&repo=b"),
      ("POST", "/build?remote=client-session", "/build?remote=client-session"),
      ("GET", "/images/app/get", "/images/get?names=" + PercentEncoding.encode("app:latest")),
    ])
  mutating func forwarding(method: String, target: String, expected: String) {
    #expect(send("POST", "/containers/create?name=one", ["Image": "app", "Cmd": ["app"]]).response?.status == 201)
    let (response, forwarded) = send(method, target)
    #expect(response?.status == 299 && forwarded == [expected])
    #expect(send("GET", "/containers/one/json").forwarded.isEmpty)
  }

  @Test("an image that was built on one node is missing on another, also after a restart") mutating func ownImage() {
    restart()
    #expect(send("GET", "/images/app/json").response?.status == 200)
    #expect(send("GET", "/images/app/json", to: 1).response?.status == 404)
    #expect(send("GET", "/distribution/app/json", to: 1).response?.status == 403)
  }

  @Test("with shared images, each node gets what another builds or tags, also while it is off")
  mutating func sharedImage() throws {
    lab = Self.makeLab(sharingImages: true)
    #expect(send("GET", "/images/app/json", to: 1).response?.status == 200)
    _ = try lab.injectFault(["kill", "node2"])
    #expect(send("POST", "/images/app/tag?repo=app&tag=2").response?.status == 201)
    _ = try lab.injectFault(["restart", "node2"])
    restart()
    #expect(send("GET", "/images/app:2/json", to: 1).response?.status == 200)
    #expect(send("GET", "/distribution/app:2/json", to: 1).response?.status == 200)
  }

  @Test("a save that also names an image which the node lacks does not reach the real engine")
  mutating func saveOfMissingImage() {
    let (response, forwarded) = send("GET", "/images/get?names=app&names=users")
    #expect(response?.status == 404 && forwarded.isEmpty)
  }

  @Test("the real engine owns a path across a restart and a kill, until the node is wiped")
  mutating func ownership() throws {
    lab.acceptInput(.real(HostID(0), .tookOver(Self.site.appending("images"))))
    lab.acceptInput(.real(HostID(0), .tookOver(Self.site)))
    _ = try lab.injectFault(["kill", "node1"])
    var changes = FileTreeChanges()
    changes.setEntry(FileEntry(.unloaded(size: 9), mode: 0o600, modified: .zero), at: "/srv/site/table")
    lab.acceptInput(.real(HostID(0), .changedFiles(.disk(node: 0), changes)))
    restart()
    #expect(lab.world.realRecords.paths == [Self.site])
    #expect(lab.world.files(in: .disk(node: 0))?.entry("/srv/site/table")?.size == 9)
    _ = try lab.injectFault(["wipe", "node1"])
    restart()
    #expect(lab.world.realRecords.paths.isEmpty)
  }

  /// Returns the paths that the real engine is asked to write.
  private mutating func writtenPaths() -> [String] {
    lab.world.drainRequestsToRealDocker().flatMap { _, request -> [String] in
      if case .writeFiles(let writes) = request { writes.map(\.path.path) } else { [] }
    }
  }

  private static func changes(writing paths: String...) -> FileTreeChanges {
    var changes = FileTreeChanges()
    for path in paths { changes.setEntry(FileEntry(.file([1]), mode: 0o644, modified: .zero), at: path) }
    return changes
  }

  @Test("a write is sent if the real engine owns its path, and a snapshot is never sent back") mutating func writes() {
    lab.acceptInput(.real(HostID(0), .tookOver(Self.site)))
    lab.acceptInput(.real(HostID(0), .changedFiles(.disk(node: 0), Self.changes(writing: "/srv/site/real"))))
    #expect(writtenPaths() == [])
    lab.acceptInput(.files(HostID(0), Self.changes(writing: "/srv/site/page", "/srv/other")))
    #expect(writtenPaths() == ["/srv/site/page"])
    lab.acceptInput(.files(HostID(1), Self.changes(writing: "/srv/site/page")))
    #expect(writtenPaths() == [])
  }

  @Test("each event about requests, images and files is read back from the journal") func journal() {
    var changes = FileTreeChanges()
    changes.setEntry(nil, at: "/gone")
    let request = RequestID(1 << 62 + 5)
    let head = EngineResponse(status: 200, headers: [HTTPHeader("A", "b:c"), HTTPHeader("Empty", "")])
    let replies: [RealEngineReply] = [.head(head), .bytes([0, 10]), .end, .failure("why")]
    let volume = LabFileSystem.volume(node: 3, name: "data", created: .zero + .seconds(4))
    let events: [RealDockerEngineEvent] =
      replies.map { .replied(request, $0) } + [
        .built(Self.image, name: "app:1"), .refreshedFiles(ContainerID()), .tookOver(Self.site),
        .tookOver(LabPath("/nas", in: .outsideServers)), .changedFiles(volume, changes),
        .droppedPacket(route: 2, byteCount: 1_400), .lostFiles(volume),
        .machineChanged(RealMachineStatus(run: RealProcessID(), listeningPorts: [22, 65_535])), .machineChanged(nil),
        .foundPortTaken(ContainerID(), index: 1),
      ]
    #expect(
      events.map { JournaledRealEngineEvent(archived: JournaledRealEngineEvent($0).archived())?.report } == events)
  }
}
