import Deadlines
import EngineTransport
import EngineTypes
import Foundation
import Testing

/// A `swarmlab dockerd` as a test suite runs one. Daemons of one `Command` share a world.
final class Daemon {
  let root: String
  let socket: String
  /// Where it listens as a manager. Each has a loopback address of its own where there are many, as tests run side by side.
  let address: String
  private let command: Command
  private let watchdog: Watchdog
  private var started: Command.Started?

  /// Starts a daemon.
  init(_ command: Command, _ name: String, _ arguments: [String] = [], file: StaticString = #fileID, line: UInt = #line)
    throws
  {
    self.command = command
    watchdog = Watchdog(file: file, line: line)
    (root, socket) = (command.home + "/" + name, command.home + "/\(name).sock")
    #if os(Linux)
      let ip = "127.77.\(Int.random(in: 0...255)).\(Int.random(in: 1...254))"
    #else
      let ip = "127.0.0.1"
    #endif
    address = "\(ip):\(Int.random(in: 10_000..<20_000))"
    try start(arguments)
  }

  deinit { stop(SIGKILL) }

  /// Starts one more process on its data root.
  func launch(_ arguments: [String] = []) throws -> Command.Started {
    try command.start(
      ["dockerd", "--data-root", root, "-H", "unix://" + socket] + arguments,
      environment: ["TMPDIR": command.home, "SWARMLAB_PLUGINS": command.home + "/plugins"])
  }

  func start(_ arguments: [String] = []) throws {
    let started = try launch(arguments)
    self.started = started
    try eventually("the daemon answers") { !started.process.isRunning || (try? ask("GET", "/info")) != nil }
    if !started.process.isRunning { Issue.record("the daemon has ended: \(started.wait().error)") }
  }

  var pid: Int32 { started?.process.processIdentifier ?? .max }

  @discardableResult
  func stop(_ signal: Int32 = SIGINT) -> Command.Result? {
    if started?.process.isRunning == true { kill(pid, signal) }
    return started.take()?.wait()
  }

  /// Sends a request and returns the response, even if it is an error.
  @discardableResult
  func ask(_ method: String, _ path: String, _ body: JSON = .null) throws -> JSON {
    let request = EngineRequest(
      method, path, headers: [HTTPHeader("Content-Type", "application/json")],
      body: body.isNull ? [] : Array(body.text.utf8))
    let answer = try BlockingEngineClient(host: "unix://" + socket).send(request).body
    return (try? JSON.parse(answer)) ?? .string(String(decoding: answer, as: UTF8.self))
  }

  subscript(path: String) -> JSON { (try? ask("GET", path)) ?? .null }

  /// Sends a request that must succeed.
  @discardableResult
  func post(_ path: String, _ body: JSON = .null) throws -> JSON {
    let answer = try ask("POST", path, body)
    try #require(answer["message"] == .null, "\(path)")
    return answer
  }

  var swarm: JSON { self["/info"]["Swarm"] }
  var containers: [String] { self["/containers/json"].array?.compactMap { $0["Id"].string } ?? [] }

  func found(locking: Bool = false) throws {
    try post(
      "/swarm/init",
      ["ListenAddr": .string(address), "AdvertiseAddr": .string(address), "AutoLockManagers": .bool(locking)])
  }

  func join(_ manager: Daemon, as role: String) throws {
    let token = manager["/swarm"]["JoinTokens"][role]
    try post(
      "/swarm/join", ["ListenAddr": .string(address), "RemoteAddrs": [.string(manager.address)], "JoinToken": token])
  }

  /// Starts a container of busybox.
  func run(_ name: String, _ words: JSON, host: JSON = [:], networks: JSON = [:]) throws {
    try post("/images/create?fromImage=busybox&tag=latest")
    try post(
      "/containers/create?name=" + name,
      [
        "Image": "busybox", "Cmd": words, "Tty": true, "HostConfig": host,
        "NetworkingConfig": ["EndpointsConfig": networks],
      ])
    try post("/containers/\(name)/start")
  }

  /// A file among its certificates; empty where there is none.
  func credential(_ name: String) -> String {
    (try? String(contentsOfFile: root + "/swarm/certificates/" + name, encoding: .utf8)) ?? ""
  }
}
