import Archives
import EngineTypes
import SimBase
import SimKernel
import Simulation
import Testing

/// Tests what users see when a container exceeds its resource limits.
@Suite struct BoundsTests {
  /// A command that quickly exhausts any memory limit.
  private static let hungry: JSON = ["sh", "-c", "x=a; while :; do x=$x$x; done"]

  @Test("a task that fills its memory ends with 137, and its service says so") func task() throws {
    var bench = try EngineAPIFixture.swarm()
    let template: JSON = [
      "ContainerSpec": ["Image": "alpine", "Command": Self.hungry],
      "Resources": ["Limits": ["MemoryBytes": 10_000_000]], "RestartPolicy": ["MaxAttempts": 1],
    ]
    try bench.post("/services/create", ["Name": "hungry", "TaskTemplate": template], expecting: 201)
    bench.lab.advance(by: .seconds(20))
    let tasks = try bench.get("/tasks").array ?? []
    #expect(tasks.count == 2)
    for task in tasks {
      #expect(task["Status"]["State"] == "failed")
      #expect(task["Status"]["Err"] == "task: non-zero exit (137)")
      #expect(task["Status"]["ContainerStatus"]["ExitCode"] == 137)
    }
  }

  @Test("a step of a build that fills the memory ends the build with 137") func build() throws {
    var bench = EngineAPIFixture.plain()
    var archive = TarArchive()
    let file = "FROM busybox\nRUN x=a; while :; do x=$x$x; done\n"
    archive.add(TarArchive.Item(path: "Dockerfile", kind: .file(Array(file.utf8)), mode: 0o644))
    let request = EngineRequest(
      "POST", "/v1.51/build", headers: [HTTPHeader("Content-Type", "application/x-tar")], body: archive.bytes)
    let told = JSON.parseStream(try bench.lab.send(request, to: HostID(0)).body)
    #expect(told.last?["errorDetail"]["code"] == 137)
  }

  @Test("a log of many chunks arrives complete and in order, and following continues after it") func longLog() throws {
    var bench = EngineAPIFixture.plain()
    try bench.pull("busybox")
    try bench.run("chat", ["Image": "busybox", "Cmd": ["sh", "-c", "seq 25000; sleep 5; echo end"]])
    bench.lab.advance(by: .seconds(1))
    let whole = frames(try bench.ask("GET", "/containers/chat/logs?stdout=1").body)
    #expect(whole == (1...25_000).map { "1 \($0)\n" })
    #expect(frames(try bench.ask("GET", "/containers/chat/logs?stdout=1&tail=2").body) == ["1 24999\n", "1 25000\n"])
    let stream = bench.open("GET", "/containers/chat/logs?stdout=1&follow=1")
    let followed = frames(bench.read(stream, for: .seconds(9)))
    #expect(followed.count == 25_001 && followed.last == "1 end\n")
    #expect(bench.lab.hasResponseEnded(stream))
  }
}
