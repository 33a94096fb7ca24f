import Foundation
import Testing

/// A lab file on a running lab.
@Suite(.serialized) struct GotoTests {
  let command: Command
  let file: String

  private static let token = "SWMTKN-1-2m3tqsm8ly45vpd5i80p4bkor5zaohfmultu4cdnvfpg8yxmuk-9ghru6puwdvqms3bn7zqtiyvt"
  private static let lesson = """
    ---
    nodes: 2
    seed: 42
    dockerd:
      node2: --label disk=ssd
    ---
    ## Begin
    ```console
    [root@node1 ~]# docker swarm init
    ...
    docker swarm join --token \(token) 10.99.0.11:2377
    ...
    $ cd /tmp; NAME=greeting
    $ make() { docker config create $NAME $1; }
    ```
    ```file words
    hello
    ```
    ## Join
    ```console
    [root@node2 ~]# docker swarm join --token \(token) 10.99.0.11:2377
    $ make words
    $ true && swarmlab wait 3m && swarmlab clock advance 3m
    ```
    ```check two
    $ docker node ls -q --filter role=manager | wc -l
    2
    else: Promote node2.
    ```
    ```solution two
    $ docker node promote node2
    ```
    """

  init() throws {
    command = try Command()
    file = command.home + "/a.lab.md"
  }

  private func up(_ text: String = lesson) throws {
    try text.write(toFile: file, atomically: true, encoding: .utf8)
    try succeed("up", "--lab", file)
  }

  @discardableResult
  private func succeed(_ words: String...) throws -> String {
    let result = try command.run(words)
    try #require(result.code == 0, "\(words): \(result.out)\(result.error)")
    return result.out
  }

  @Test("a second goto has the tokens, files, variables and functions of the first, and leaves a paused clock paused")
  func forward() throws {
    try up()
    #expect(try succeed("exec", "node2", "docker", "info", "--format", "{{.Labels}}") == "[disk=ssd]\n")
    try succeed("clock", "pause")
    try succeed("lab", "goto", "join")
    #expect(try !succeed("lab", "goto", "two").contains("swarm init"))
    #expect(try command.run("lab", "check", "two").out == "two: Promote node2.\n0 of 1 done\n")
    try FileManager.default.removeItem(atPath: file)
    try succeed("lab", "goto", "end")
    try succeed("lab", "check")
    let status = try command.status()
    #expect(status["paused"] as? Bool == true && status["seed"] as? String == "42")
    try succeed("clock", "resume")
    #expect(try succeed("exec", "node1", "docker", "config", "inspect", "--pretty", "greeting").contains("hello"))
  }

  @Test("goto keeps the student's manual changes, and waits for a node that the student has killed") func byHand()
    throws
  {
    try up()
    try succeed("exec", "node1", "docker", "swarm", "init")
    try succeed("chaos", "kill", "node2")
    let stuck = try command.run("lab", "goto", "two")
    #expect(stuck.code == 1 && stuck.error.contains("swarmlab chaos restart node2"))
    try succeed("chaos", "restart", "node2")
    try succeed("lab", "goto", "two")
    try succeed("exec", "node1", "docker", "node", "promote", "node2")
    try succeed("clock", "advance", "20s")
    #expect(try succeed("lab", "goto", "end") == "two: done\nLab lab is at: end\n")
  }

  @Test("goto rewinds to reach an earlier step; only --fresh creates new machines, and the dashboard keeps its address")
  func fresh() throws {
    try GotoTests.lesson.write(toFile: file, atomically: true, encoding: .utf8)
    try succeed("up", "--workers", "0")
    let page = try succeed("dashboard")
    #expect(try command.run("lab", "goto", "1").code == 64)
    #expect(try command.run("lab", "goto", file, "2").error.contains("but lab lab has manager1 in a swarm"))
    try succeed("lab", "goto", "--fresh", file, "2")
    #expect(try command.run("lab", "goto", "--fresh", "nowhere").code == 64)
    #expect(try succeed("lab", "goto", "1").contains("rewound to"))
    #expect(try command.run("exec", "node1", "docker", "node", "ls").code == 1)
    try succeed("lab", "goto", "end")
    try succeed("lab", "goto", "two")
    #expect(try command.run("lab", "check").out == "two: Promote node2.\n0 of 1 done\n")
    try succeed("clock", "rewind", "--undo")
    #expect(try succeed("lab", "goto", "end") == "Lab lab is at: end\n")
    try succeed("stop")
    try succeed("up")
    #expect(try command.run("lab", "goto", "1").error.contains("cannot go back"))
    try succeed("lab", "goto", "--fresh", "1")
    #expect(try command.run("exec", "node1", "docker", "node", "ls").code == 1)
    #expect(try succeed("dashboard") == page)
    try succeed("down")
    #expect(!FileManager.default.fileExists(atPath: command.home + "/labs/lab"))
  }

  @Test("check answers on a paused lab without a quorum, or whose node is frozen or dead") func broken() throws {
    try up()
    try succeed("lab", "goto", "end")
    try succeed("clock", "advance", "20s")
    try succeed("clock", "pause")
    for (fault, node) in [("kill", "node2"), ("freeze", "node1"), ("kill", "node1")] {
      try succeed("chaos", fault, node)
      try succeed("clock", "advance", "1m")
      #expect(try command.run("lab", "check").out == "two: Promote node2.\n0 of 1 done\n")
    }
  }

  @Test("a lab file cannot access the user's files, while the user's own mounts still work") func ownFiles() throws {
    let secret = command.home + "/secret"
    try "private".write(toFile: secret, atomically: true, encoding: .utf8)
    try up("nodes: 0\n```console\n$ cat \(secret)\n$ docker run -d --name spy -v \(secret):/s alpine sleep 1d\n```\n")
    let result = try command.run("lab", "goto", "end")
    #expect(result.code == 2 && result.error.contains("No such file"))
    #expect(try succeed("docker", "exec", "spy", "sh", "-c", "cat /s; echo end") == "end\n")
    try succeed("docker", "create", "--name", "own", "-v", "\(secret):/s", "alpine", "cat", "/s")
    try succeed("stop")
    try "changed".write(toFile: secret, atomically: true, encoding: .utf8)
    try succeed("up")
    #expect(try succeed("docker", "start", "-a", "own") == "changed")
  }
}
