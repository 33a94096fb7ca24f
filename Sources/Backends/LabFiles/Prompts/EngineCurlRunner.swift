import ClusterControl
import DockerCLI
import EngineTransport
import EngineTypes
import NIOHTTP1
import NetTools
import SimBase
import SimSockets

/// Runs the simulated `curl` against a Docker engine, which it reaches through `--unix-socket PATH` or port 2375.
///
/// **Differs from curl:** there is no progress meter, and braces in a URL are no glob.
final class EngineCurlRunner {
  private let process: BuiltInProgramProcess
  private var arguments: [String]
  private var socketPath: String?
  private var events: [NetworkProgramEvent] = [.started]
  private var resolvedName: String?
  private var engineAddresses: [SocketID: String] = [:]
  private var unreadableFile: String?
  /// The request in flight. `head` is what curl has received of its response.
  private var transfer: (socket: SocketID, exchange: any InFlightHTTPRequest, head: HTTPWireMessage?)?

  init(_ arguments: [String], in process: BuiltInProgramProcess) {
    self.process = process
    self.arguments = arguments.flatMap {
      $0.hasPrefix("--unix-socket=") ? ["--unix-socket", String($0.dropFirst(14))] : [$0]
    }
    if let index = self.arguments.dropLast().firstIndex(of: "--unix-socket") {
      socketPath = process.absolutePath(self.arguments[index + 1])
      self.arguments.removeSubrange(index...index + 1)
    }
  }

  func run() -> Int {
    let commandLine = ["curl", "--globoff", "--no-progress-meter"] + arguments
    guard var curl = NetTool.makeProgram(for: commandLine, flavor: .debian, isTerminal: true) else { return 127 }
    if arguments.contains(where: { $0.hasSuffix("@-") }) {
      events += [.input((try? process.readAllInput(as: .archive)) ?? []), .inputEnded]
    }
    var environment = ProgramEnvironment(hostname: "", addresses: [])
    environment.read = { [self] path in
      let contents = try? process.readFile(process.absolutePath(path))
      if contents == nil { unreadableFile = path }
      return contents
    }
    defer { transfer?.exchange.close() }
    while !process.isInterrupted {
      var out = Outbox<NetworkProgramAction>()
      let event = events.isEmpty ? waitForEvent(until: curl.nextDeadline) : events.removeFirst()
      curl.step(event, in: environment, at: process.backend.now, into: &out)
      if let path = unreadableFile {
        return process.printMessageAndReturnStatus("curl: (26) Failed to open \(path)\n", status: 26)
      }
      for action in out.actions { if let status = perform(action) { return status } }
    }
    return 130
  }

  /// Returns the exit status if the action ends the program.
  private func perform(_ action: NetworkProgramAction) -> Int? {
    switch action {
    case .resolve(let lookup):
      resolvedName = lookup.name
      events.append(.resolved(lookup, .addresses([IPv4Address(127, 0, 0, 1)])))
    case .dial(let socket, let target, _):
      let host = resolvedName.take() ?? target.ip.description
      engineAddresses[socket] = socketPath.map { "unix://" + $0 } ?? "tcp://\(host):2375"
      events.append(socketPath != nil || target.port == 2375 ? .connected(socket) : .failed(socket, .refused))
    case .send(let socket, let bytes): startRequest(bytes, on: socket)
    case .close: transfer.take()?.exchange.close()
    case .write(let stream, let bytes): process.write(bytes, to: stream == .error ? .error : .output)
    case .save(let path, let bytes):
      do { try process.writeFile(process.absolutePath(path), contents: bytes) } catch {
        return process.printMessageAndReturnStatus("curl: (23) Failure writing output to destination\n", status: 23)
      }
    case .exit(let status): return Int(status)
    default: break
    }
    return nil
  }

  private func startRequest(_ bytes: [UInt8], on socket: SocketID) {
    transfer.take()?.exchange.close()
    var reader = HTTPMessageReader(isAnswer: false)
    reader.bodyLimit = bytes.count
    guard let message = try? reader.parse(bytes).first else { return events.append(.reset(socket)) }
    let headers = message.headers.filter { $0.name != "Content-Length" }.map { HTTPHeader($0.name, $0.value) }
    let request = EngineRequest(message.method, message.target, headers: headers, body: message.body)
    do {
      let engine = try process.locateEngine(at: engineAddresses[socket])
      transfer = (socket, try process.backend.startEngineRequest(request, at: engine), nil)
    } catch { events.append(.failed(socket, .refused)) }
  }

  private func waitForEvent(until deadline: Instant?) -> NetworkProgramEvent {
    process.backend.scheduler.wait(until: deadline) { [self] in
      guard let (_, exchange, head) = transfer, !process.isInterrupted else { return process.isInterrupted }
      return head == nil && exchange.head != nil || exchange.hasBytes || exchange.end != nil
    }
    receiveResponse()
    return events.isEmpty ? .due : events.removeFirst()
  }

  /// Turns what has arrived of the response back into the bytes of a connection.
  private func receiveResponse() {
    guard let (socket, exchange, head) = transfer else { return }
    let isChunked = head?.hasToken("chunked", inHeader: "Transfer-Encoding") == true
    if head == nil, let response = exchange.head {
      let message = HTTPWireMessage(
        start: "HTTP/1.1 \(response.status) \(HTTPResponseStatus(statusCode: response.status).reasonPhrase)",
        headers: response.headers.map { HTTPWireMessage.Header($0.name, $0.value) })
      transfer?.head = message
      let lines = [message.start] + message.headers.map { "\($0.name): \($0.value)" }
      events.append(.received(socket, Array((lines.joined(separator: "\r\n") + "\r\n\r\n").utf8) + response.body))
    } else if exchange.hasBytes {
      let bytes = exchange.takeBytes()
      events.append(
        .received(socket, isChunked ? Array("\(String(bytes.count, radix: 16))\r\n".utf8) + bytes + [13, 10] : bytes))
    } else if let end = exchange.end {
      transfer.take()?.exchange.close()
      guard case .success = end else { return events.append(head == nil ? .failed(socket, .refused) : .reset(socket)) }
      if isChunked { events.append(.received(socket, Array("0\r\n\r\n".utf8))) }
      events.append(.finished(socket))
    }
  }
}
