import ClusterControl
import DockerCLI
import EngineTransport
import Shell
import SimBase
import Testing

@testable import LabFiles

@Suite struct LabRunnerTests {
  private func run(_ console: String, on host: ScriptedBackend, before: String = "") throws -> LabRunReport {
    let document = try LabDocument("\(before)```console\n\(console)\n```\n")
    return LabRunner(document, file: "x.lab.md", on: host).runToEnd()
  }

  private func actual(_ console: String, on host: ScriptedBackend) throws -> [[String]] {
    try run(console, on: host).steps.map(\.actual)
  }

  @Test("a command takes 40 ms of simulated time, sleep its duration, and swarmlab commands only their own wait")
  func time() throws {
    let host = ScriptedBackend(nodes: ["node1"])
    _ = try run("$ echo a\n$ sleep 2\n$ swarmlab wait 5s\n$ swarmlab wait 1m30s", on: host)
    #expect(host.now == .zero + .milliseconds(80) + .seconds(97))
  }

  @Test("variables, directories and functions stay from command to command at one prompt, and not at another")
  func sessions() throws {
    let host = ScriptedBackend(nodes: ["node1"])
    let found = try actual(
      "$ x=5; mkdir d; cd d\n$ echo $x; pwd\n$ f() { echo f$1; }\n$ f 2\n[root@node1 ~]# echo $x $HOSTNAME; pwd",
      on: host)
    #expect(found == [[], ["5", "/home/you/lab/d"], [], ["f2"], ["node1", "/root"]])
  }

  @Test("a nonzero exit status is printed on its own line")
  func exits() throws {
    let host = ScriptedBackend(nodes: [])
    #expect(
      try actual("$ echo a; false\n$ nosuch\n$ exit 3\n$ echo $?", on: host) == [
        ["a", "[exit 1]"], ["sh: nosuch: not found", "[exit 127]"], ["[exit 3]"], ["3"],
      ])
  }

  @Test("standard output and standard error come in the order of writing")
  func merged() throws {
    let host = ScriptedBackend(nodes: []) { _, call in
      call.print("one\n", to: .error)
      call.print("two\n")
      return call.print("three\n", to: .error)
    }
    #expect(
      try actual("$ docker ps\n$ docker ps 2>/dev/null\n$ docker ps 2>&1 | sort", on: host) == [
        ["one", "two", "three"], ["two"], ["one", "three", "two"],
      ])
  }

  @Test("a command that never responds is aborted, along with the rest of its line")
  func noAnswer() throws {
    let host = ScriptedBackend(nodes: ["node1"]) { _, call in
      if call.words == ["docker", "hang"] {
        _ = call.program.waitUnlessInterrupted { false }
        return 130
      }
      return call.print("ran\n")
    }
    let report = try run(
      "$ docker hang; docker ps\n[no answer]\n$ docker ps\nran\n$ sleep 91\n[no answer]\n$ sleep 89", on: host)
    #expect(report.failed == 0, "\(report.text)")
    #expect(host.calls.map(\.words) == [["docker", "hang"], ["docker", "ps"]])
    #expect(host.now == .zero + .milliseconds(160) + .seconds(269))
  }

  @Test("docker exec on a node runs the command there, with that node's files")
  func nodeExec() throws {
    let host = ScriptedBackend(nodes: ["manager"]) { _, call in call.print("\(call.place.name): \(call.words)\n")
    }
    let found = try actual(
      """
      $ docker exec -it manager docker node ls
      $ docker exec manager sh -c 'echo hi > /tmp/f; exit 4'
      [root@manager ~]# cat /tmp/f
      $ docker exec -e A=1 -w /tmp manager sh -c 'echo $A; pwd; ls'
      $ docker exec other ls
      $ echo typed | docker exec -i manager cat
      $ docker exec -it manager \\
      docker service ls | tr a-z A-Z
      """, on: host)
    #expect(
      found == [
        ["manager: [\"docker\", \"node\", \"ls\"]"], ["[exit 4]"], ["hi"], ["1", "/tmp", "f"],
        ["laptop: [\"docker\", \"exec\", \"other\", \"ls\"]"], ["typed"],
        ["MANAGER: [\"DOCKER\", \"SERVICE\", \"LS\"]"],
      ])
  }

  @Test("docker-machine ssh runs its arguments on the machine as one shell command")
  func machineSSH() throws {
    let host = ScriptedBackend(nodes: ["myvm1"]) { _, call in call.print("\(call.place.name): \(call.words)\n") }
    let found = try actual(
      """
      $ docker-machine ssh myvm1 "docker swarm join \\
      dquote> --token X \\
      dquote> 10.0.0.1:2377"
      $ docker-machine --native-ssh ssh myvm1 'echo a > f; ls; pwd'
      """, on: host)
    #expect(
      found == [
        ["myvm1: [\"docker\", \"swarm\", \"join\", \"--token\", \"X\", \"10.0.0.1:2377\"]"], ["f", "/root"],
      ])
  }

  @Test("a background job keeps running while simulated time passes")
  func background() throws {
    let host = ScriptedBackend(nodes: ["node1"]) { host, call in
      call.print("\((host.now.nanoseconds + 500_000) / 1_000_000)\n")
    }
    let found = try actual(
      "$ (sleep 3; docker late > /tmp/when) &\n$ swarmlab wait 2s\n$ cat /tmp/when\n$ swarmlab wait 2s\n"
        + "$ cat /tmp/when",
      on: host)
    #expect(found == [[], [], ["cat: can't open '/tmp/when': No such file or directory", "[exit 1]"], [], ["3040"]])
  }

  @Test("a fenced file block is written before the command that follows it")
  func files() throws {
    let host = ScriptedBackend(nodes: ["node1"])
    let before = "```file stack/docker-compose.yml\nservices: {}\n```\n```file node1:/etc/site.conf\nlisten 80\n```\n"
    let report = try run(
      "$ cat stack/docker-compose.yml\nservices: {}\n[root@node1 ~]# cat /etc/site.conf\nlisten 80", on: host,
      before: before)
    #expect(report.failed == 0, "\(report.text)")
  }

  @Test("swarmlab commands reach the host, and their output is compared only where the lab file shows it")
  func verbs() throws {
    let host = ScriptedBackend(nodes: ["node1"])
    let report = try run(
      "$ swarmlab chaos kill node1\n$ swarmlab wait bad\n$ swarmlab clock advance 3d\nadvanced", on: host)
    #expect(host.controls == [.fault(["kill", "node1"]), .clock(.advance(.seconds(3 * 86_400)))])
    #expect(report.steps.map(\.verdict) == [.passed, .failed, .failed])
  }

  @Test("a prompt that names an unknown node fails, and the error lists the lab's nodes")
  func missingNode() throws {
    let report = try run("[root@nowhere ~]# docker ps", on: ScriptedBackend(nodes: ["node1", "node2"]))
    #expect(report.text.includes("there is no node nowhere: the lab has node1, node2"))
    #expect(report.failed == 1)
  }

  @Test("a failure shows its file, its line and the lines that differ")
  func report() throws {
    let host = ScriptedBackend(nodes: []) { _, call in call.print("a\nB\nc\n") }
    let report = try run("$ docker ps\na\nb\nc\n$ true", on: host)
    #expect(
      report.text
        == "x.lab.md:2: laptop$ docker ps\n    a\n  - b\n  + B\n    c\n1 passed, 1 failed\n"
        + "trace 00000000deadbeef seed 7\n"
    )
  }

  @Test("bless replaces mismatched expected output with the actual output, and changes nothing else")
  func bless() throws {
    let text = "# T\n```console\n$ docker ps\nold\nolder\n$ echo kept...\nkept...\n```\nend\n"
    let document = try LabDocument(text)
    let runner = LabRunner(document, file: "x", on: ScriptedBackend(nodes: []) { _, call in call.print("new\n") })
    let report = runner.runToEnd()
    #expect(
      document.sourceReplacingExpectedOutput(with: report.steps).text
        == "# T\n```console\n$ docker ps\nnew\n$ echo kept...\nkept...\n```\nend\n")
  }
}
