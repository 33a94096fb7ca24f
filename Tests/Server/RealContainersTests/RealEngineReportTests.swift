import Crypto
import EngineTypes
import SimBase
import Testing
import Workloads

@testable import Engine
@testable import RealContainers

/// An engine of the lab whose one container has been ordered to start; the tests play the real engine.
@Suite struct RealEngineReportTests {
  private var engine = Engine(hostname: "node", rng: SeededRNG(seed: 1, label: "test"))
  private var out = Outbox<EngineClientNotification>()
  private var run = RealProcessID()
  private var state: ContainerState? { engine.containers.first?.state }

  init() throws {
    engine.config.real = .all
    let image = Image(real: ImageID(hashOf: "app"), digest: "d", config: ImageConfig(), size: 1, created: .zero)
    engine.handleRealDockerEvent(.image(image, name: "app"), at: .zero, into: &out)
    let id = try engine.createContainer(
      ContainerSpec(image: "app", command: ["serve"], name: "one"), at: .zero, into: &out)
    try engine.startContainer("one", at: .zero, into: &out)
    run = try #require(engine.realMainProcessID(of: id))
  }

  @Test("a start that the real engine rejects records its error message and Docker's exit code")
  mutating func refused() {
    engine.handleRealDockerEvent(.failed(run, "executable file not found"), at: .zero, into: &out)
    #expect(state?.status == .created && state?.exitCode == 127 && state?.error == "executable file not found")
    #expect(!engine.hasRunningContainers)
  }

  @Test("an exit reported by the real engine becomes the container's exit")
  mutating func ended() {
    engine.handleRealDockerEvent(.started(run), at: .zero, into: &out)
    engine.handleRealDockerEvent(.exited(run, code: 137, isOutOfMemory: true), at: .zero, into: &out)
    engine.advance(to: .zero, into: &out)
    #expect(state?.status == .exited && state?.isOOMKilled == true)
  }

  @Test("a real container has no simulated files to read, change or commit")
  mutating func noFiles() {
    #expect(throws: EngineError.self) { try engine.files(of: "one", at: .zero) }
    #expect(throws: EngineError.self) { try engine.makeLayerFromChanges(of: "one", at: .zero) }
    #expect(throws: (any Error).self) { try engine.modifyContainerFiles(of: "one", at: .zero) { _ in } }
  }

  @Test("a container stays real without its image, also on a disk that is read again")
  mutating func kindOutlivesImage() throws {
    engine.handleRealDockerEvent(.failed(run, "executable file not found"), at: .zero, into: &out)
    _ = try engine.removeImage("app", force: true, at: .zero, into: &out)
    let disk = try #require(EnginePersistentState(archived: engine.disk.archived()))
    let reopened = Engine(hostname: "node", rng: SeededRNG(seed: 1, label: "test"), config: engine.config, disk: disk)
    #expect(engine.images.isEmpty && engine.containers.map(\.isReal) == [true])
    #expect(reopened.containers.map(\.isReal) == [true])
  }

  @Test("a stop completes after its grace period even if the real engine is silent, and a late report is ignored")
  mutating func silent() throws {
    engine.handleRealDockerEvent(.started(run), at: .zero, into: &out)
    try engine.stopContainer("one", at: .zero, into: &out)
    engine.advance(to: .zero + .seconds(9), into: &out)
    #expect(state?.status == .running)
    engine.advance(to: .zero + .seconds(10), into: &out)
    engine.handleRealDockerEvent(.exited(run, code: 0, isOutOfMemory: false), at: .zero + .seconds(10), into: &out)
    #expect(state?.status == .exited && state?.exitCode == 137)
  }
}
