import Engine
import SimBase
import Testing
import Workloads

@Suite struct LogTests {
  private func chatty(seconds: Int64) throws -> (Rig, ContainerID) {
    var rig = Rig()
    let id = try rig.start("lab/chatty", name: "chatty")
    rig.run(for: .seconds(seconds) + .milliseconds(500))
    return (rig, id)
  }

  @Test("tail returns the last log lines, and since and until filter them") func selection() throws {
    let (rig, _) = try chatty(seconds: 9)
    func texts(_ change: (inout ContainerLogFilter) -> Void) throws -> [String] {
      var selection = ContainerLogFilter()
      change(&selection)
      return try rig.engine.readLog(of: "chatty", selection: selection).lines.map(\.text)
    }
    #expect(try texts { _ in }.count == 10)
    #expect(try texts { $0.tail = 2 } == ["line 9", "line 10"])
    #expect(try texts { $0.tail = 0 } == [])
    let start = rig.now - .milliseconds(9_500)
    #expect(try texts { $0.since = start + .seconds(8) } == ["line 9", "line 10"])
    #expect(try texts { $0.until = start + .seconds(1) } == ["line 1", "line 2"])
    #expect(
      try texts {
        $0.tail = 3
        $0.until = start + .seconds(8)
      } == ["line 8", "line 9"])
    #expect(try texts { $0.output = false } == [])
  }

  @Test("a log follower receives every new line") func follow() throws {
    var (rig, id) = try chatty(seconds: 2)
    let (lines, next) = try rig.engine.readLog(of: "chatty")
    #expect(lines.count == 3 && next == 3)
    rig.engine.addLogFollower(of: id)
    let before = rig.notices.count { $0.1 == .logged(id) }
    rig.run(for: .seconds(3))
    #expect(rig.notices.count { $0.1 == .logged(id) } == before + 3)
    #expect(rig.engine.logLines(of: id, fromLineNumber: next).map(\.text) == ["line 4", "line 5", "line 6"])
    rig.engine.removeLogFollower(of: id)
    rig.run(for: .seconds(3))
    #expect(rig.notices.count { $0.1 == .logged(id) } == before + 3)
  }

  @Test("an attached client receives output as it is written") func attach() throws {
    var (rig, id) = try chatty(seconds: 1)
    #expect(try rig.engine.attachClient(to: "chatty", at: rig.now, into: &rig.out) == id)
    rig.run(for: .seconds(1))
    #expect(rig.notices.last?.1 == .output(id, .output, Array("line 3\n".utf8)))
    rig.engine.detachClient(from: id, at: rig.now, into: &rig.out)
    let count = rig.notices.count
    rig.run(for: .seconds(3))
    #expect(rig.notices.count == count)
  }

  @Test("a long log retains every line, whatever its content") func whole() throws {
    var rig = Rig()
    let id = try rig.start("alpine", ["sh", "-c", "seq 3000; echo ü >&2; seq 3001 5000; printf end"])
    rig.run(for: .seconds(1))
    let lines = rig.engine.logLines(of: id, fromLineNumber: 0)
    var expected = (1...5_000).map { "\($0)" } + ["end"]
    expected.insert("ü", at: 3_000)
    #expect(lines.map(\.text) == expected)
    #expect(lines.filter { $0.stream == .error }.map(\.text) == ["ü"])
    #expect(lines.filter { !$0.isWhole }.map(\.text) == ["end"])
    var selection = ContainerLogFilter()
    selection.tail = 2
    #expect(try rig.engine.readLog(of: .id(id), selection: selection).lines.map(\.text) == ["5000", "end"])
  }

  @Test("a line longer than Docker's buffer is split into chunks on character boundaries") func pieces()
    throws
  {
    var rig = Rig()
    let id = try rig.start(
      "alpine", ["sh", "-c", "printf x; head -c 20000 /dev/zero | tr '\\0' a | sed 's/a/ü/g'; echo"])
    rig.run(for: .seconds(1))
    let lines = rig.engine.logLines(of: id, fromLineNumber: 0)
    #expect(lines.map(\.isWhole) == [false, false, true])
    #expect(lines.map(\.text).joined() == "x" + String(repeating: "ü", count: 20_000))
  }

  @Test("logs over the node's limit lose their oldest lines, largest log first, and line numbers stay stable")
  func shrinking() throws {
    var rig = Rig()
    rig.engine.config.logSpace = 2 << 20
    let small = try rig.start("alpine", ["seq", "1000"])
    let long = try rig.start("alpine", ["sh", "-c", "for i in 1 2 3 4; do seq 100000 150000; done"])
    rig.run(for: .seconds(2))
    #expect(rig.lines(small).count == 1_000)
    let log = try rig.engine.readLog(of: .id(long))
    #expect(log.next == 200_004)
    #expect(log.lines.count > 50_000 && log.lines.count < 200_004)
    #expect(log.lines.last?.text == "150000")
    #expect(rig.engine.logLines(of: long, fromLineNumber: 200_002).map(\.text) == ["149999", "150000"])
  }

  @Test(
    "max-size and max-file rotate a log as json-file does: a single file is emptied, of several the oldest goes",
    arguments: [
      ([:], 1, 1_000), (["max-size": "10k"], 954, 1_000), (["max-size": "10k", "max-file": "3"], 682, 1_000),
      (["max-file": "3"], 1, 1_000),
    ] as [(SortedMap<String, String>, Int, Int)])
  func rotation(options: SortedMap<String, String>, first: Int, last: Int) throws {
    var rig = Rig()
    var config = ContainerConfig()
    (config.image, config.command) = ("alpine", ["seq", "1000"])
    var host = HostConfig()
    host.logOptions = options
    let id = try rig.create(ContainerSpec(config: config, host: host))
    try rig.start(id)
    rig.run(for: .seconds(1))
    #expect(rig.lines(id) == (first...last).map(String.init))
  }

  @Test("a log driver that keeps nothing cannot be read") func none() throws {
    var rig = Rig()
    var config = ContainerConfig()
    config.image = "lab/job"
    var host = HostConfig()
    host.logDriver = "none"
    let id = try rig.create(ContainerSpec(config: config, host: host))
    try rig.start(id)
    rig.run(for: .seconds(2))
    #expect(throws: EngineError.logsNotReadable) { try rig.engine.readLog(of: .id(id)) }
  }
}
