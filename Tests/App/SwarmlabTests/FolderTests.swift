import Deadlines
import Foundation
import Testing

/// What people do with a lab's folder: copy it, rename it, put things into it, remove it.
@Suite(.serialized) struct FolderTests {
  let command: Command
  init() throws { command = try Command() }

  /// A lab of one bare node, which is quick to make.
  func up(_ name: String = "lab", environment: [String: String] = [:]) throws -> Command.Result {
    try command.run(["up", "--bare", "--seed", "7", "--node", "node1", "--name", name], environment: environment)
  }

  @discardableResult
  func docker(_ words: String..., at name: String = "lab") throws -> Command.Result {
    try command.run(["exec", "--name", name, "node1", "docker"] + words)
  }

  func path(_ inside: String) -> String { command.home + "/" + inside }
  func names(_ folder: String) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: path(folder)).sorted()
  }
  func write(_ text: String, to file: String) throws {
    let folder = (path(file) as NSString).deletingLastPathComponent
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    try text.write(toFile: path(file), atomically: true, encoding: .utf8)
  }

  @Test(
    "a directory listed in the lab's `sockets` file is left untouched unless the lab created it",
    arguments: ["up", "down"])
  func foreignFolder(verb: String) throws {
    #expect(try up().code == 0)
    try command.run("stop")
    try write("important", to: "precious/deep/file")
    try write(path("precious"), to: "labs/lab/sockets")
    let result = try command.run(verb)
    #expect(result.code == 0, "\(result.error)")
    #expect(try names("precious/deep") == ["file"])
    #expect(verb == "up" || result.error.contains(path("precious") + " stays"))
  }

  @Test("user files in a lab's folders survive the lab's removal, and down lists them")
  func strangers() throws {
    #expect(try up().code == 0)
    try write("mine", to: "labs/lab/notes.txt")
    try write("mine", to: "run/swarmlab/lab/list.txt")
    let down = try command.run("down")
    #expect(down.code == 0)
    #expect(down.error.contains("(notes.txt)") && down.error.contains("(list.txt)"), "\(down.error)")
    #expect(try names("labs/lab") == ["notes.txt"])
    #expect(try names("run/swarmlab/lab") == ["list.txt"])
    #expect(try command.run("ls").lines.count == 1)
    #expect(try up().code == 0)
    #expect(try command.run("env", "node1").out.contains(path("run/swarmlab/lab/node1.sock")))
  }

  @Test("a copy of a running lab's folder is an independent lab that runs and is removed separately")
  func copied() throws {
    #expect(try up().code == 0)
    try docker("volume", "create", "kept")
    for name in ["gone", "copy"] {
      try command.run(["-a", path("labs/lab"), path("labs/\(name)")], program: "/bin/cp")
    }
    #expect(try command.run("stop", "--name", "gone").error.contains("lab gone is not running"))
    #expect(try command.run("down", "--name", "gone").code == 0)
    #expect(try docker("volume", "ls", "-q").out == "kept\n")
    let up = try command.run("up", "--name", "copy")
    #expect(up.code == 0 && up.lines.first == "Lab copy is up: 1 bare node, seed 7.", "\(up.error)")
    #expect(up.error.contains("its loopback addresses have changed"))
    #expect(try docker("volume", "ls", "-q", at: "copy").out == "kept\n")
    #expect(try command.run("down").code == 0)
    #expect(try docker("volume", "ls", "-q", at: "copy").out == "kept\n")
  }

  @Test("a lab whose folder is renamed keeps running, and can be stopped and started under its new name")
  func renamed() throws {
    #expect(try up().code == 0)
    try FileManager.default.moveItem(atPath: path("labs/lab"), toPath: path("labs/other"))
    #expect(try command.run("status", "--name", "other").lines.first?.hasPrefix("Lab other is running") == true)
    #expect(try up().code == 0, "the old name is free")
    // Larger than what the journal keeps in itself.
    let label = "long=" + String(repeating: "x", count: 9_000)
    #expect(try docker("volume", "create", "--label", label, "kept", at: "other").code == 0)
    #expect(try command.run("stop", "--name", "other").code == 0)
    #expect(try command.run("up", "--name", "other").code == 0)
    #expect(try docker("volume", "ls", "-q", at: "other").out == "kept\n")
    #expect(try docker("volume", "ls", "-q").out == "")
  }

  @Test("labs with the same name in two home directories get separate sockets in the shared runtime directory")
  func twoHomes() throws {
    let other = ["SWARMLAB_HOME": path("labs-2")]
    #expect(try up().code == 0)
    #expect(try up(environment: other).code == 0)
    let sockets = try [[:], other].map { try command.run(["env", "node1"], environment: $0).lines.first }
    #expect(sockets[0] != sockets[1])
    #expect(try command.run(["down"], environment: other).code == 0)
    #expect(try docker("volume", "ls").code == 0)
  }

  @Test("a lab whose loopback addresses are taken restarts on other addresses, reports it, and keeps its state")
  func addressTaken() throws {
    #expect(try up("a").code == 0)
    #expect(try up("b").code == 0)
    try docker("volume", "create", "kept", at: "b")
    try command.run("stop", "--name", "b")
    let plans = try ["a", "b"].map { try String(contentsOfFile: path("labs/\($0)/lab.json"), encoding: .utf8) }
    let blocks = plans.compactMap { $0.firstMatch(of: /"block":\d+/).map { String($0.0) } }
    try write(plans[1].replacingOccurrences(of: blocks[1], with: blocks[0]), to: "labs/b/lab.json")
    let up = try command.run("up", "--name", "b")
    #expect(up.code == 0 && up.error.split(separator: "\n").count == 1, "\(up.error)")
    #expect(up.error.contains("its loopback addresses have changed"))
    #expect(try docker("volume", "ls", "-q", at: "b").out == "kept\n")
    try command.run("stop", "--name", "b")
    // Another test's lab may take the new addresses now, so only the folder shows that they were stored.
    let moved = try String(contentsOfFile: path("labs/b/lab.json"), encoding: .utf8)
    #expect(try #require(moved.firstMatch(of: /"block":\d+/)).0 != blocks[0])
    #expect(try command.run("up", "--name", "b").code == 0)
  }

  @Test("a lab whose folder is removed by hand ends by itself, and leaves its name free")
  func removed() throws {
    #expect(try up().code == 0)
    try FileManager.default.removeItem(atPath: path("labs/lab"))
    try eventually("its sockets are gone") { try names("run/swarmlab").isEmpty }
    #expect(try up().code == 0)
  }

  @Test("a lab for which there is no room on the disk is rejected with the reason, and leaves nothing")
  func noRoom() throws {
    // A limit on the size of files stands for the full disk: the plan of these nodes is larger than a block.
    let nodes = (1...40).flatMap { ["--node", "node\($0)"] }
    let script = "trap '' XFSZ; ulimit -f 1; exec \"$0\" \"$@\""
    let up = try command.run(["-c", script, Command.binary, "up", "--bare"] + nodes, program: "/bin/sh")
    #expect(up.code == 1)
    #expect(
      up.error.contains("cannot write \(path("labs/lab/lab.json")): file too large. Free some space"), "\(up.error)")
    #expect(try names("labs") == [".lock"])
  }

  @Test("a file at the path of the labs directory is reported and left untouched", arguments: ["ls", "up", "down"])
  func fileInTheWay(verb: String) throws {
    try write("mine", to: "labs")
    let result = try command.run(verb)
    #expect(result.code == 1)
    #expect(result.error.contains(path("labs") + ": not a directory. Something else is where a folder should be"))
    #expect(try String(contentsOfFile: path("labs"), encoding: .utf8) == "mine")
  }
}

/// Tests subcommands that run concurrently.
@Suite(.serialized) struct ConcurrentCommandTests {
  let command: Command
  init() throws { command = try Command() }

  static let make = ["up", "--bare", "--seed", "7", "--node", "node1"]

  func leavesNothing() throws {
    #expect(try FileManager.default.contentsOfDirectory(atPath: command.home + "/labs") == [".lock"])
    #expect(try FileManager.default.contentsOfDirectory(atPath: command.home + "/run/swarmlab") == [])
  }

  @Test("of two concurrent up commands for a new lab, one creates it and the other reports it already running")
  func twoUps() throws {
    for _ in 0..<5 {
      let ups = try [0, 1].map { _ in try command.start(ConcurrentCommandTests.make) }.map { $0.wait() }
      #expect(ups.map(\.code).sorted() == [0, 1], "\(ups)")
      let refused = try #require(ups.first { $0.code == 1 })
      #expect(refused.error.contains("lab lab is running already (process "), "\(refused.error)")
      #expect(try command.run("status").lines.first?.hasPrefix("Lab lab is running") == true)
      #expect(try command.run("down").code == 0)
      try leavesNothing()
    }
  }

  @Test(
    "concurrent commands leave a lab either complete or absent, and down removes it",
    arguments: [["up", "down"], ["down", "down"], ["stop", "up"], ["up", "stop", "down"]])
  func meeting(verbs: [String]) throws {
    for isRunning in [true, false] {
      #expect(try command.run(ConcurrentCommandTests.make).code == 0)
      if !isRunning { try command.run("stop") }
      let ends = try verbs.map { try command.start([$0]) }.map { $0.wait() }
      for (verb, end) in zip(verbs, ends) where verb == "down" {
        #expect(end.code == 0 || end.error.contains("no lab is called lab"), "\(end.error)")
      }
      let listed = try command.run("ls").lines.dropFirst()
      if !listed.isEmpty {
        let again = try command.run("up")
        #expect(again.code == 0 || again.error.contains("running already"), "\(again.error)")
        #expect(try command.run("docker", "volume", "ls").code == 0)
        #expect(try command.run("down").code == 0)
      }
      try leavesNothing()
    }
  }

  @Test(
    "after ^C on up the lab keeps starting: ls and status show that, and down and stop end it",
    arguments: ["down", "stop"])
  func interrupted(verb: String) throws {
    let up = try command.start(["up", "--workers", "5000"])
    var server: Int32?
    try eventually("the lab is starting") {
      server = try command.run("status").out.firstMatch(of: /is starting \(process (\d+)/).flatMap { Int32($0.1) }
      return server.map { $0 != up.process.processIdentifier } == true || !up.process.isRunning
    }
    // A suspended server is still starting, however long the checks take.
    let pid = try #require(server)
    kill(pid, SIGSTOP)
    defer { kill(pid, SIGCONT) }
    up.process.interrupt()
    let end = up.wait()
    #expect(end.code == 130 && end.error.contains("lab lab goes on starting in the background"), "\(end.error)")
    #expect(try command.run("status").lines.first?.hasPrefix("Lab lab is starting (process ") == true)
    #expect(try command.run("env", "manager1").error.contains("lab lab is still starting"))
    #expect(try command.run("up").error.contains("lab lab is running already"))
    kill(pid, SIGCONT)
    #expect(try command.run(verb).code == 0)
    if verb == "stop" {
      #expect(try command.run("ls").out.contains("stopped"))
      #expect(try command.run("down").code == 0)
    }
    try leavesNothing()
  }
}
