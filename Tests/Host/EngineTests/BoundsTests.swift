import Engine
import SimBase
import Testing
import Workloads

/// Tests how an engine limits containers that use too many resources, so that one cannot block the others.
@Suite struct BoundsTests {
  private func start(_ rig: inout Rig, _ command: [String], name: String? = nil, memory: Int64 = 6 << 20) throws
    -> ContainerID
  {
    var config = ContainerConfig()
    (config.image, config.command) = ("alpine", command)
    var host = HostConfig()
    host.memory = memory
    let id = try rig.create(ContainerSpec(name: name, config: config, host: host))
    try rig.start(id)
    return id
  }

  @Test("a container that exceeds its memory limit is OOM-killed with exit code 137 and an event") func killed()
    throws
  {
    var rig = Rig()
    let id = try start(&rig, ["tail", "/dev/zero"])
    let idle = try rig.start("alpine", ["sleep", "100"])
    rig.run(for: .seconds(1))
    #expect(rig.state(id)?.exitCode == 137)
    #expect(rig.state(id)?.isOOMKilled == true)
    #expect(rig.state(id)?.status == .exited)
    #expect(rig.actions.filter { $0 == "container oom" }.count == 1)
    #expect(rig.state(idle)?.status == .running)
  }

  @Test("a command that fills its container's memory is killed, and the container lives on") func exec() throws {
    var rig = Rig()
    let id = try start(&rig, ["sleep", "100"], name: "box")
    let exec = try rig.engine.createExec(in: "box", spec: ExecSpec(["tail", "/dev/zero"]), at: rig.now, into: &rig.out)
    try rig.engine.startExec(exec.description, at: rig.now, into: &rig.out)
    rig.run(for: .seconds(1))
    #expect(try rig.engine.findExec(exec.description).exitCode == 137)
    #expect(rig.state(id)?.status == .running)
    #expect(rig.state(id)?.isOOMKilled == true)
  }

  @Test("a container's processes share its memory limit, and the largest one is killed") func shared() throws {
    var rig = Rig()
    let held = "x=$(head -c 1800000 /dev/zero | tr '\\0' a); sleep 100"
    let id = try start(&rig, ["sh", "-c", held], name: "box", memory: 6 << 20)
    #expect(rig.state(id)?.status == .running)
    var execs: [ExecID] = []
    for size in [2_500_000, 2_600_000] {
      let script = "x=$(head -c \(size) /dev/zero | tr '\\0' a); sleep 100"
      execs.append(
        try rig.engine.createExec(in: "box", spec: ExecSpec(["sh", "-c", script]), at: rig.now, into: &rig.out))
    }
    for exec in execs { try rig.engine.startExec(exec.description, at: rig.now, into: &rig.out) }
    rig.run(for: .seconds(2))
    #expect(try execs.map { try rig.engine.findExec($0.description).exitCode } == [nil, 137])
    #expect(rig.state(id)?.status == .running)
  }

  @Test("a health check that prints endlessly is stopped, and its output is truncated") func probe() throws {
    var rig = Rig()
    var config = ContainerConfig()
    (config.image, config.command) = ("alpine", ["sleep", "100"])
    config.healthCheck = HealthCheck(
      test: ["CMD", "yes"], interval: .seconds(1), timeout: .milliseconds(20), retries: 1)
    let id = try rig.create(ContainerSpec(config: config))
    try rig.start(id)
    rig.run(for: .milliseconds(1_200))
    let health = try #require(rig.engine.container(id)?.health)
    #expect(health.status == .unhealthy)
    #expect(health.log.last?.output.hasSuffix("y\ny\n...") == true)
    #expect(health.log.last?.output.utf8.count ?? 0 < 4_200)
  }

  @Test("a full disk fails writes in all containers until the container that filled it is removed") func disk() throws {
    var rig = Rig()
    rig.engine.config.fileSpace = 1 << 20
    let full = try rig.start("alpine", ["sh", "-c", "cat /dev/zero > /big; sleep 100"], name: "full")
    let other = try rig.start("alpine", ["sh", "-c", "while sleep 1; do seq 9999 > /small && echo ok; done"])
    rig.run(for: .milliseconds(1_500))
    #expect(rig.lines(full) == ["cat: write error: No space left on device"])
    #expect(rig.lines(other).last?.hasSuffix(": No space left on device") == true)
    try rig.engine.removeContainer("full", force: true, at: rig.now, into: &rig.out)
    rig.run(for: .seconds(1))
    #expect(rig.lines(other).last == "ok")
    let disk = try #require(EnginePersistentState(archived: rig.engine.onDisk.archived()))
    rig.engine = Engine(hostname: "node1", rng: SeededRNG(seed: 1, label: "x"), config: rig.engine.config, disk: disk)
    let again = try rig.start("alpine", ["sh", "-c", "cat /dev/zero > /big; wc -c < /big"])
    rig.run(for: .seconds(1))
    #expect((Int(rig.lines(again).last ?? "") ?? 0) < 1 << 20)
  }

  @Test("a container has no more processes than its limit") func processes() throws {
    var rig = Rig()
    var config = ContainerConfig()
    (config.image, config.command) = ("alpine", ["sh", "-c", "sleep 9 & sleep 9 & sleep 9 & echo no"])
    var host = HostConfig()
    host.pidsLimit = 3
    let id = try rig.create(ContainerSpec(config: config, host: host))
    try rig.start(id)
    rig.run(for: .seconds(1))
    #expect(rig.lines(id) == ["sh: can't fork: Resource temporarily unavailable"])
    #expect(rig.state(id)?.exitCode == 2)
  }
}
