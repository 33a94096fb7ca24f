import DockerCLI
import EngineTypes
import Shell
import SimBase
import SimSockets

/// What a command on a lab's machine runs in: it tells it again what it was told before, and lets it stand still where nobody has
/// told it yet. An abandoned command is answered nothing, so that it comes to an end, and what it does then does not count.
final class ReplayingCLIHost: CLIHost {
  /// All that the command has been told, what it found out by itself included.
  var told: [Told]
  /// What it waits for; nil while it runs, and at its end.
  private(set) var wanted: Want?
  /// Its exit code, once it has ended.
  var status: Int32?
  /// Whether nobody will tell it anything any more.
  var isAbandoned = false
  /// Whose turn it is: the command's or the world's.
  var turns = Turns()
  /// What it has done, in order.
  private(set) var orders: [NetOrder] = []

  /// What has come of streams, and was not read yet.
  var streams: [Int: Inflow]
  /// What it finds around it, the date, and after how many answers somebody pressed ^C.
  var place: NetPlace
  var date: Timestamp
  var interruption: Int?

  private let command: ExternalCommand
  private let hasTerminal: Bool
  private var heard = 0
  private var lastSocket = 0

  init(
    _ command: ExternalCommand, _ place: NetPlace, told: [Told], interruption: Int?, hasTerminal: Bool,
    date: Timestamp, streams: [Int: Inflow]
  ) {
    self.streams = streams
    (self.command, self.place, self.told, self.interruption) = (command, place, told, interruption)
    (self.hasTerminal, self.date) = (hasTerminal, date)
  }

  // MARK: Told

  /// What the command is told at this point, perhaps after a while; nil where nobody will ever tell it.
  fileprivate func hear(_ want: @autoclosure () -> Want) -> Told? {
    while heard == told.count && !isAbandoned {
      wanted = want()
      turns.pass(to: .world)
      turns.await(.command)
      wanted = nil
    }
    if isAbandoned { return nil }
    heard += 1
    return told[heard - 1]
  }

  /// What the command finds out without waiting: it stays as it was when it was first looked at.
  fileprivate func look(_ find: () -> Told) -> Told? {
    if isAbandoned { return nil }
    if heard == told.count { told.append(find()) }
    heard += 1
    return told[heard - 1]
  }

  /// The bytes of a stream that are there by now.
  fileprivate func arrived(on socket: Int) -> [UInt8]? {
    let found = look { .bytes(streams[socket, default: Inflow()].takeAll()) }
    if case .bytes(let bytes)? = found { return bytes }
    return nil
  }

  fileprivate func order(_ order: NetOrder) { if !isAbandoned { orders.append(order) } }

  fileprivate func nextSocket() -> Int {
    lastSocket += 1
    return lastSocket
  }

  // MARK: CLIHost

  func write(_ bytes: [UInt8], to stream: CLIStream) { order(.write(stream == .error ? .error : .output, bytes)) }

  func readInput() -> [UInt8]? { if case .bytes(let bytes)? = hear(.input) { bytes } else { nil } }

  func isTerminal(_ stream: CLIStream) -> Bool { hasTerminal }
  var terminalSize: (columns: Int, rows: Int)? { hasTerminal ? (80, 24) : nil }
  var isInterrupted: Bool { isAbandoned || interruption.map { heard > $0 } ?? false }
  var workingDirectory: String { command.directory }
  func environment(_ name: String) -> String? { command.environment[name] }

  func readFile(_ path: String) throws(FileTrouble) -> [UInt8] {
    guard case .bytes(let bytes?)? = look({ .bytes(place.read(absolute(path))) }) else {
      throw FileTrouble(reason: isFolder(path) ? "is a directory" : "no such file or directory")
    }
    return bytes
  }

  func writeFile(_ path: String, _ bytes: [UInt8]) throws(FileTrouble) { order(.save(path: absolute(path), bytes)) }
  func makeFolder(_ path: String) throws(FileTrouble) {}
  func mode(_ path: String) -> UInt16? { isFolder(path) ? 0o755 : fileExists(path) ? 0o644 : nil }
  func setMode(_ path: String, _ mode: UInt16) throws(FileTrouble) {}

  func fileExists(_ path: String) -> Bool {
    if isFolder(path) { return true }
    if case .bytes(_?)? = look({ .bytes(place.read(absolute(path))) }) { return true }
    return false
  }

  func isFolder(_ path: String) -> Bool { names(in: path) != nil }
  func list(_ folder: String) -> [String] { names(in: folder) ?? [] }

  private func names(in folder: String) -> [String]? {
    if case .names(let names)? = look({ .names(place.list(absolute(folder))) }) { names } else { nil }
  }

  private func absolute(_ path: String) -> String { FileTree.absolute(path, from: command.directory) }

  func client(for host: String?) throws(EngineUnreachable) -> any EngineClient {
    if let host, !host.hasPrefix("unix://"), !host.includes("127.0.0.1"), !host.includes("localhost") {
      throw EngineUnreachable(reason: "dial tcp: only the machine's own Docker can be asked from here, not \(host)")
    }
    return ReplayingClient(self)
  }

  fileprivate var now: Timestamp { if case .date(let date)? = look({ .date(date) }) { date } else { date } }
}

/// The machine's own Docker, as such a command asks it.
private final class ReplayingClient: EngineClient {
  private let host: ReplayingCLIHost
  private static let silence = "dial unix /var/run/docker.sock: connect: no such file or directory"

  init(_ host: ReplayingCLIHost) { self.host = host }

  func send(_ request: EngineRequest) throws(EngineUnreachable) -> EngineResponse {
    let socket = host.nextSocket()
    guard case .response(let response?)? = host.hear(.answer(request, socket)) else {
      throw EngineUnreachable(reason: ReplayingClient.silence)
    }
    return response
  }

  func open(_ request: EngineRequest) throws(EngineUnreachable) -> any EngineStream {
    let socket = host.nextSocket()
    guard case .response(let head?)? = host.hear(.head(request, socket)) else {
      throw EngineUnreachable(reason: ReplayingClient.silence)
    }
    return ReplayingStream(host, socket, head)
  }

  func sleep(_ duration: Duration) { _ = host.hear(.time(duration)) }
  var now: Timestamp { host.now }
}

private final class ReplayingStream: EngineStream {
  private let host: ReplayingCLIHost
  private let socket: Int
  let head: EngineResponse

  init(_ host: ReplayingCLIHost, _ socket: Int, _ head: EngineResponse) {
    (self.host, self.socket, self.head) = (host, socket, head)
  }

  func read() -> [UInt8]? { if case .bytes(let bytes)? = host.hear(.bytes(socket)) { bytes } else { nil } }
  func readNow() -> [UInt8]? { host.arrived(on: socket) }
  func write(_ bytes: [UInt8]) { host.order(.send(.own(socket), bytes)) }
  func closeWriting() { host.order(.finish(.own(socket))) }
  func close() { host.order(.close(.own(socket))) }
}
