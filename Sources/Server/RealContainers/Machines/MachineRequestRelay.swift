import Engine
import EngineAPI
import EngineTypes
import NIOConcurrencyHelpers
import NIOCore
import SimBase

/// A request of `docker exec` or `docker cp` for the container that stands for a node on the laptop.
package struct MachineRequest: Sendable {
  package enum Subject: Sendable, Equatable {
    /// The container's name or ID.
    case container(String)
    case exec(String)
  }

  package let subject: Subject
  /// The request, whose target has only what follows the subject.
  fileprivate var request: EngineRequest

  package var startsProcess: Bool { request.target.hasPrefix("/exec") }

  /// Returns nil for any other request.
  package init?(_ request: EngineRequest) {
    let pattern = /(?:\/v[0-9.]+)?\/(containers|exec)\/([^\/?]+)(\/(exec|archive|start|resize|json)(?:\?.*)?)/
    guard let match = request.target.wholeMatch(of: pattern) else { return nil }
    let isForContainer = match.1 == "containers"
    guard isForContainer == ["exec", "archive"].contains(match.4) else { return nil }
    // The node's engine makes these certificates, and `docker-machine` fetches them.
    if request.method == "GET", HTTPRequestTarget(request.target).query["path"].hasPrefix("/certs/client") {
      return nil
    }
    subject = isForContainer ? .container(PercentEncoding.decodeText(String(match.2))) : .exec(String(match.2))
    self.request = request
    self.request.target = String(match.3)
    self.request.headers = request.headers.filter { $0.name.lowercased() == "content-type" }
  }
}

extension RealContainerRuntime {
  /// Passes a request to a node's machine, and the response straight to `client`, so that neither reaches the journal.
  /// `input` carries the client's bytes after an upgrade.
  package nonisolated func forward(
    _ request: MachineRequest, toMachineOf node: Int, input: AsyncStream<[UInt8]>,
    to client: @escaping @Sendable (RealEngineReply) -> EventLoopFuture<Bool>
  ) {
    enqueueWork { [self] in
      guard let machine = machines[node] else { return _ = client(.failure("this node has no machine")) }
      Task { await MachineRequestRelay(machine: machine, input: input, client: client).run(request) }
    }
  }
}

@RealContainerActor private struct MachineRequestRelay {
  let machine: RealMachine
  let input: AsyncStream<[UInt8]>
  let client: RequestRelay.Client

  /// Only these settings of an exec are passed on with its command and user, so that it gains no rights.
  private static let execFields: [String] = [
    "AttachStderr", "AttachStdin", "AttachStdout", "ConsoleSize", "DetachKeys", "Env", "Tty", "WorkingDir",
  ]
  private static let endOfTransmission: UInt8 = 4

  private var runtime: RealContainerRuntime { machine.runtime }
  private var engine: RealEngineClient { runtime.engine }

  func run(_ received: MachineRequest) async {
    var request = received.request
    do {
      switch received.subject {
      case .container where received.startsProcess: try await createExec(JSON.parse(request.body))
      case .exec(let id) where request.target.hasPrefix("/start"): try await startExec(id, JSON.parse(request.body))
      case .exec(let id):
        request.target = "/exec/" + id + request.target
        try await transfer(request)
      case .container:
        let path: String = cleanPath("/" + HTTPRequestTarget(request.target).query["path"])
        try await machine.withContainer(showing: path) { [self] id in
          var request = received.request
          request.target = "/containers/" + id + request.target
          try await transfer(request)
        }
        if request.method == "PUT" { await machine.synchronizeWithLab() }
      }
      _ = client(.end)
    } catch { _ = client(.failure("\(error)")) }
  }

  private func createExec(_ requested: JSON) async throws {
    if requested["Privileged"] == true {
      throw RealEngineError("a node's machine has no privileges: leave out --privileged")
    }
    let body = JSON.object((requested.fields ?? []).filter { Self.execFields.contains($0.key) })
      .addingFields(of: Self.commandAndUser(of: requested))
    let wasRunning = machine.run != nil
    let made = try await machine.whileRunning { [engine] id in
      try await engine.requestJSON(method: "POST", target: "/containers/\(id)/exec", body: body)
    }
    if wasRunning { try await machine.disk.synchronizeSwarmFolder() }
    runtime.machineExecs.withLockedValue { $0[made["Id"].string ?? ""] = machine.nodeNumber }
    _ = client(.head(EngineResponse(status: 201, headers: [HTTPHeader("Content-Type", "application/json")])))
    _ = client(.bytes(Array((made.text + "\n").utf8)))
  }

  /// The engine would look a user's name up in the container's image, which has no accounts.
  private static func commandAndUser(of exec: JSON) -> JSON {
    let names: [String] = (exec["User"].string ?? "").split(separator: ":").map(String.init)
    guard let user = names.first, Int(user) == nil else { return ["Cmd": exec["Cmd"], "User": exec["User"]] }
    let group: [String] = names.dropFirst().flatMap { ["-g", $0] }
    let prefix: [String] = ["/usr/sbin/runuser", "-u", user] + group + ["--"]
    return ["Cmd": .array(prefix.map(JSON.string) + (exec["Cmd"].array ?? []))]
  }

  private func startExec(_ id: String, _ settings: JSON) async throws {
    let path = "/exec/" + id
    let request = EngineRequest("POST", path + "/start", json: settings)
    let stream = try await machine.whileRunning { [engine, loop = runtime.loop] _ in
      let stream = try await engine.openUpgradedConnection(request, on: loop)
      await engine.waitForStart(ofExecAt: path)
      return stream
    }
    defer { stream.close() }
    if settings["Detach"] == true { return _ = client(.head(EngineResponse(status: 200))) }
    let hasTerminal = settings["Tty"] == true
    let type = "application/vnd.docker.\(hasTerminal ? "raw" : "multiplexed")-stream"
    _ = client(.head(EngineResponse(status: 101, headers: [HTTPHeader("Content-Type", type)])))
    Task {
      for await bytes in input {
        stream.write(bytes)
        await stream.flush()
      }
      // The engine would take a half-close for a disconnect, and leave the terminal's program running.
      if hasTerminal { stream.write([Self.endOfTransmission]) } else { stream.closeWriting() }
    }
    while let bytes = await stream.read(), try await client(.bytes(bytes)).get() {}
    // The client's next command may restart the node, which then reads its settings.
    await machine.synchronizeWithLab()
  }

  private func transfer(_ request: EngineRequest) async throws {
    try await runOnNewThread { [engine, client] in
      try engine.connection.transfer(request) { head in
        (try? client(.head(EngineResponse(status: head.status, headers: head.headers.endToEnd))).wait()) == true
      } onBody: { bytes in
        (try? client(.bytes(bytes)).wait()) == true
      }
    }
  }
}
