import Crypto
import Deadlines
import EngineTypes
import Foundation
import SimBase
import Testing

@Suite("swarmlab dockerd is a daemon as test suites know it", .serialized)
struct DockerdTests {
  let command: Command
  init() throws { command = try Command() }

  @Test("invoked as dockerd, the binary parses dockerd's arguments")
  func calledByName() throws {
    let link = command.home + "/dockerd"
    try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: Command.binary)
    #expect(try command.run(["--version"], program: link).out == "Docker version 28.5.2, build 89c5e8f\n")
    let refused = try command.run(["--validate", "--nope"], program: link)
    #expect(refused.code == 1 && refused.error == "unknown flag: --nope\nSee 'dockerd --help'.\n")
  }

  @Test("dockerd keeps its runtime files while running, reloads on SIGHUP, and exits 0 with its simulation on SIGTERM")
  func life() throws {
    let (pidfile, config) = (command.home + "/pid", command.home + "/daemon.json")
    try #"{"labels": ["zone=a"]}"#.write(toFile: config, atomically: true, encoding: .utf8)
    let daemon = try Daemon(command, "a", ["--pidfile", pidfile, "--config-file", config, "--iptables=false"])
    #expect(try String(contentsOfFile: pidfile, encoding: .utf8) == "\(daemon.pid)")
    #expect(daemon["/info"]["DockerRootDir"].string == daemon.root)
    #expect(daemon["/info"]["Labels"] == ["zone=a"])
    #expect(try daemon.launch(["--pidfile", pidfile]).wait().error.contains("PID \(daemon.pid) is still running"))
    #expect(try daemon.launch().wait().error.contains("another daemon has the data root"))
    try #"{"labels": ["zone=b"]}"#.write(toFile: config, atomically: true, encoding: .utf8)
    kill(daemon.pid, SIGHUP)
    try eventually("the label changes") { daemon["/info"]["Labels"] == ["zone=b"] }
    #expect(daemon.stop(SIGTERM)?.code == 0)
    #expect(![pidfile, daemon.socket].contains(where: FileManager.default.fileExists))
    try awaitEndOfWorld()
  }

  @Test("dockerd refuses to use another daemon's socket or a real Docker's data root")
  func leavesOthersAlone() throws {
    let daemon = try Daemon(command, "a")
    #expect(try daemon.launch(["--data-root", command.home + "/b"]).wait().error.contains("address already in use"))
    try FileManager.default.createDirectory(atPath: command.home + "/c/image", withIntermediateDirectories: true)
    #expect(try daemon.launch(["--data-root", command.home + "/c"]).wait().error.contains("of a real Docker"))
    #expect(daemon["/info"]["DockerRootDir"].string == daemon.root)
  }

  @Test("tasks spread over daemons; a killed process is replaced, and a killed daemon comes back as the same node")
  func swarm() throws {
    let (manager, worker) = (try Daemon(command, "m"), try Daemon(command, "w"))
    try manager.found()
    try worker.join(manager, as: "Worker")
    let template: JSON = ["ContainerSpec": ["Image": "busybox", "Args": ["top"]], "RestartPolicy": ["Delay": 1]]
    try manager.post("/services/create", ["Name": "top", "Mode": ["Global": [:]], "TaskTemplate": template])
    // Whoever knows a task's container may use it, though it still starts.
    let own = "/tasks?filters=%7B%22node%22:[%22\(manager.swarm["NodeID"].string ?? "")%22]%7D"
    var known: String? { manager[own][0]["Status"]["ContainerStatus"]["ContainerID"].string }
    try eventually("a task has a container") { known != nil }
    try manager.post("/containers/\(known ?? "")/exec", ["Cmd": ["true"]])
    try eventually("each has a task") { manager.containers.count == 1 && worker.containers.count == 1 }
    let first = try #require(worker.containers.first)
    #expect(kill(try process(of: first, on: worker), SIGKILL) == 0)
    try eventually("the task is replaced") { worker.containers.contains { $0 != first } }
    #expect(worker["/containers/\(first)/json"]["State"]["ExitCode"] == 137)

    let (node, second) = (worker.swarm["NodeID"], try process(of: #require(worker.containers.first), on: worker))
    worker.stop(SIGKILL)
    try eventually("its container dies with it") { kill(second, 0) != 0 }
    try worker.start()
    #expect(worker.swarm["NodeID"] == node)
    try eventually("it has a task again") { worker.containers.count == 1 }
  }

  @Test("a locked manager restarts locked and keeps its secrets; without its swarm directory it is in no swarm")
  func autolock() throws {
    let daemon = try Daemon(command, "m")
    try daemon.found(locking: true)
    try daemon.post("/secrets/create", ["Name": "kept", "Data": "eA=="])
    let (key, engine) = (daemon["/swarm/unlockkey"], daemon["/info"]["ID"])
    try eventually("the key is encrypted") { daemon.credential("swarm-node.key").contains("ENCRYPTED PRIVATE KEY") }
    daemon.stop()
    try awaitEndOfWorld()
    #expect(try daemon.launch(["--live-restore"]).wait().error.contains("incompatible with swarm mode"))
    try daemon.start()
    #expect(daemon.swarm["LocalNodeState"] == "locked" && daemon["/info"]["ID"] == engine)
    try daemon.post("/swarm/unlock", key)
    #expect(daemon["/secrets"][0]["Spec"]["Name"] == "kept")
    daemon.stop()
    try FileManager.default.removeItem(atPath: daemon.root + "/swarm")
    try daemon.start()
    #expect(daemon.swarm["LocalNodeState"] == "inactive")
  }

  @Test("certificate files follow a promotion and a rotation of the root, and go when the node leaves")
  func certificates() throws {
    let (manager, other) = (try Daemon(command, "m"), try Daemon(command, "w"))
    func isCertified(as role: String) -> Bool {
      PEM.parseBlocks(in: other.credential("swarm-node.crt")).first?.bytes.contains(DER.printableString(role)) ?? false
    }
    func update(_ path: String, _ spec: JSON) throws {
      try eventually("no other write comes between") {
        try manager.ask("POST", "\(path)/update?version=\(manager[path]["Version"]["Index"].text)", spec)["message"]
          .isNull
      }
    }
    try manager.found()
    try other.join(manager, as: "Worker")
    #expect(isCertified(as: "swarm-worker"))
    try update("/nodes/" + #require(other.swarm["NodeID"].string), ["Role": "manager", "Availability": "active"])
    try eventually("it is a manager's") { isCertified(as: "swarm-manager") }
    let (root, certificate) = (other.credential("swarm-root-ca.crt"), other.credential("swarm-node.crt"))
    try update("/swarm", ["Name": "default", "CAConfig": ["ForceRotate": 1]])
    try eventually("both are new") {
      other.credential("swarm-root-ca.crt") != root && other.credential("swarm-node.crt") != certificate
    }
    try other.post("/swarm/leave?force=true")
    #expect(other.credential("swarm-node.key").isEmpty)
  }

  @Test("a manager holds its real port, even against daemons of another simulation, until it leaves")
  func takenPort() throws {
    let (first, second) = (try Daemon(command, "a"), try Daemon(Command(), "b"))
    try first.found()
    let request: JSON = ["ListenAddr": .string(first.address)]
    #expect(
      try second.ask("POST", "/swarm/init", request)["message"].string?.hasSuffix("address already in use") == true)
    #expect(second.swarm["LocalNodeState"] == "inactive")
    try first.post("/swarm/leave?force=true")
    try second.post("/swarm/init", request)
  }

  @Test("managers are reached by all names of the loopback interface", arguments: ["0.0.0.0", "[::1]"])
  func loopback(ip: String) throws {
    let (manager, worker) = (try Daemon(command, "m"), try Daemon(command, "w"))
    let port = try #require(
      try (12_477..<12_577).first {
        try manager.ask("POST", "/swarm/init", ["ListenAddr": .string("\(ip):\($0)")]).string != nil
      })
    let token = manager["/swarm"]["JoinTokens"]["Worker"]
    try worker.post(
      "/swarm/join", ["ListenAddr": "::1", "RemoteAddrs": [.string("\(ip):\(port)")], "JoinToken": token])
    #expect(manager.swarm["RemoteManagers"][0]["Addr"].string == "127.0.0.1:\(port)")
    #expect(manager["/nodes"].array?.count == 2)
  }

  @Test("with --live-restore a container outlives its daemon, and there is no swarm; with --init it obeys SIGTERM")
  func liveRestore() throws {
    let daemon = try Daemon(command, "a", ["--live-restore", "--init"])
    let refusal = try daemon.ask("POST", "/swarm/init", ["ListenAddr": .string(daemon.address)])
    #expect(refusal["message"] == "--live-restore daemon configuration is incompatible with swarm mode")
    try daemon.run("c1", ["sleep", "1000"])
    let pid = try process(of: "c1", on: daemon)
    #expect(daemon.stop()?.code == 0)
    try daemon.start(["--live-restore"])
    try #require(try process(of: "c1", on: daemon) == pid)
    kill(pid, SIGTERM)
    #expect(try daemon.post("/containers/c1/wait")["StatusCode"] == 143)
  }

  @Test("an endpoint can set its interface name, and replaces the default bridge")
  func interfaceName() throws {
    let daemon = try Daemon(command, "a")
    try daemon.post("/networks/create", ["Name": "first"])
    let named: JSON = ["DriverOpts": ["com.docker.network.endpoint.ifname": "wan"]]
    try daemon.run(
      "c1", ["sh", "-c", "ip -o addr show wan; ip link show eth0; echo $?; sleep 1000"], networks: ["first": named])
    var log: String { daemon["/containers/c1/logs?stdout=1"].string ?? "" }
    try eventually("eth0 is missed") { log.hasSuffix("ip: can't find device 'eth0'\r\n1\r\n") }
    #expect(log.contains(": wan    inet 172.18.0.2/16 brd 172.18.255.255 scope global wan\\ "))
    let refusal = try daemon.ask("POST", "/networks/bridge/connect", ["Container": "c1", "EndpointConfig": named])
    #expect(refusal["message"].string?.hasSuffix("to \"wan\": file exists") == true)
  }

  private func process(of container: String, on daemon: Daemon) throws -> Int32 {
    try #require(daemon["/containers/\(container)/json"]["State"]["Pid"].int.flatMap { $0 > 0 ? Int32($0) : nil })
  }

  private func awaitEndOfWorld() throws {
    try eventually("the world ends") {
      FileManager.default.subpaths(atPath: command.home)?.contains { $0.hasSuffix("/world.sock") } == false
    }
  }
}
