import Crypto
import Engine
import EngineTypes
import LabStore
import SimBase
import Testing
import Workloads

@testable import RealContainers

/// What a real container gets when it binds a path of its node.
@Suite struct NodePathTests {
  private func realMount(of source: String, sharing shared: [String], nodeSocket: String? = "/labs/node.sock") -> Mount
  {
    let settings = RealContainerSettings(host: "unix:///var/run/docker.sock", choice: .all, shared: shared, owner: "")
    return Mount(.bind, source: source, target: "/x")
      .replacingNodePath(under: BindMountPolicy(settings, labSockets: ["/labs"]), nodeSocket: nodeSocket)
  }

  private func engine(runningContainerThatBinds source: String) throws -> Engine {
    var engine = Engine(hostname: "node", rng: SeededRNG(seed: 1, label: "test"))
    var out = Outbox<EngineClientNotification>()
    engine.config.real = .all
    let image = Image(real: ImageID(hashOf: "app"), digest: "d", config: ImageConfig(), size: 1, created: .zero)
    engine.handleRealDockerEvent(.image(image, name: "app"), at: .zero, into: &out)
    var spec = ContainerSpec(image: "app", command: ["/bin/exporter"], name: "one")
    var host = HostConfig()
    host.binds = [source + ":/host:ro"]
    spec.host = Shared(host)
    _ = try engine.createContainer(spec, at: .zero, into: &out)
    try engine.startContainer("one", at: .zero, into: &out)
    engine.advance(to: .zero + .seconds(5), into: &out)
    return engine
  }

  @Test(
    "the Docker socket is the node's and never the real engine's, whatever is shared",
    arguments: ["/var/run/docker.sock", "/run/docker.sock", "//var/run/./docker.sock/"])
  func socket(path: String) {
    #expect(realMount(of: path, sharing: ["/", path]).source == "/labs/node.sock")
    #expect(realMount(of: path, sharing: ["/", path], nodeSocket: nil).kind == .tmpfs)
  }

  @Test("the node's logs and volumes are an empty folder unless they are shared")
  func nodeData() {
    #expect(realMount(of: "/var/lib/docker/volumes", sharing: []).kind == .tmpfs)
    #expect(realMount(of: "/var/log", sharing: []).kind == .tmpfs)
    #expect(realMount(of: "/var/log", sharing: ["/var/log"]).source == "/var/log")
  }

  @Test(
    "a container that binds a system folder runs as a model, and is reported",
    arguments: ["/", "/proc", "/sys/fs/cgroup/", "/etc/../proc"])
  func model(path: String) throws {
    let engine = try engine(runningContainerThatBinds: path)
    #expect(engine.realPlans.isEmpty && !engine.hasRealActions)
    #expect(engine.containers.first?.state.status == .running)
    #expect(engine.gaps.contains(UnsimulatedFeature("one", UnsimulatedFeature.modelOfRealContainer)))
  }

  @Test("a container that binds any other path stays real", arguments: ["/system", "/srv/proc", "/run/docker.sock"])
  func real(path: String) throws {
    #expect(try engine(runningContainerThatBinds: path).realPlans.count == 1)
  }
}
