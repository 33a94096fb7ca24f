import Engine
import EngineTypes
import Shell
import SimBase
import SimSockets
import Workloads

/// The journal's encoding of a `RealDockerEngineEvent`. The kind numbers are stored on disk and must never change.
public struct JournaledRealEngineEvent: Archivable {
  private var kind = 0
  private var process = RealProcessID()
  private var numbers: [Int] = []
  private var text = ""
  private var bytes: [UInt8] = []

  private static let questions: [DNSLookup.QueryType] = [.host, .a, .aaaa, .pointer]

  public init() {}

  public init(_ report: RealDockerEngineEvent) {
    switch report {
    case .image(let image, let name):
      kind = 1
      bytes = image.archived()
      text = name
    case .fetched(let call, let image):
      kind = 2
      numbers = [call]
      bytes = image.archived()
    case .notFetched(let call, let why):
      kind = 3
      numbers = [call]
      text = why
    case .started(let id):
      kind = 4
      process = id
    case .failed(let id, let why):
      kind = 5
      process = id
      text = why
    case .wrote(let id, let stream, let piece):
      kind = 6
      process = id
      numbers = [Int(stream.rawValue)]
      bytes = piece
    case .exited(let id, let code, let isOutOfMemory):
      kind = 7
      process = id
      numbers = [Int(code), isOutOfMemory ? 1 : 0]
    case .performedNetworkAction(let id, let order):
      process = id
      encode(order)
    case .built(let image, let name):
      kind = 15
      bytes = image.archived()
      text = name
    case .replied(let request, let reply):
      numbers = [Int(truncatingIfNeeded: request.number)]
      encode(reply)
    case .refreshedFiles(let container):
      kind = 20
      text = container.description
    case .tookOver(let path):
      kind = 21
      bytes = path.archived()
    case .changedFiles(let fileSystem, let changes):
      kind = 22
      bytes = fileSystem.archived()
      numbers = [bytes.count]
      bytes += changes.archived()
    case .droppedPacket(let route, let byteCount):
      kind = 23
      numbers = [route, byteCount]
    case .lostFiles(let fileSystem):
      kind = 24
      bytes = fileSystem.archived()
    case .foundNoEngine(let id, let why):
      kind = 26
      process = id
      text = why
    case .machineChanged(let status?):
      kind = 27
      process = status.run
      numbers = status.listeningPorts.map(Int.init)
    case .machineChanged(nil): kind = 28
    case .foundPortTaken(let container, let index):
      kind = 29
      text = container.description
      numbers = [index]
    }
  }

  private mutating func encode(_ reply: RealEngineReply) {
    switch reply {
    case .head(let head):
      kind = 16
      numbers.append(head.status)
      text = head.headers.map { "\($0.name):\($0.value)" }.joined(separator: "\n")
    case .bytes(let piece):
      kind = 17
      bytes = piece
    case .end: kind = 18
    case .failure(let reason):
      kind = 19
      text = reason
    }
  }

  private mutating func encode(_ action: NetworkProgramAction) {
    switch action {
    case .resolve(let question):
      kind = 8
      text = question.name
      numbers = [JournaledRealEngineEvent.questions.firstIndex(of: question.kind) ?? 0]
    case .dial(let socket, let target, let transport):
      kind = 9
      numbers = [socket.signed, Int(target.ip.raw), Int(target.port), Int(transport.rawValue)]
    case .send(let socket, let piece):
      kind = 10
      numbers = [socket.signed]
      bytes = piece
    case .finish(let socket):
      kind = 11
      numbers = [socket.signed]
    case .close(let socket):
      kind = 12
      numbers = [socket.signed]
    case .reset(let socket):
      kind = 13
      numbers = [socket.signed]
    case .echo(let number, let address, let hops, _):
      kind = 14
      numbers = [number, Int(address.raw), hops]
    case .ask, .balanced, .readInput, .write, .save, .makeFolder, .gap, .exit:
      preconditionFailure("no packet leads to \(action)")
    }
  }

  /// The decoded report, or nil if the record is invalid.
  public var report: RealDockerEngineEvent? {
    let numbers = numbers + [0, 0, 0, 0]
    let socket = numbers[0] < 0 ? SocketID.accepted(~numbers[0]) : .outgoing(numbers[0])
    let target = SocketAddress(IPv4Address(raw: UInt32(clamping: numbers[1])), UInt16(clamping: numbers[2]))
    let request = RequestID(UInt64(truncatingIfNeeded: numbers[0]))
    switch kind {
    case 1: return Image(archived: bytes).map { .image($0, name: text) }
    case 2: return Image(archived: bytes).map { .fetched(call: numbers[0], $0) }
    case 3: return .notFetched(call: numbers[0], text)
    case 4: return .started(process)
    case 5: return .failed(process, text)
    case 6: return .wrote(process, numbers[0] == 1 ? .output : .error, bytes)
    case 7: return .exited(process, code: Int32(clamping: numbers[0]), isOutOfMemory: numbers[1] == 1)
    case 8 where JournaledRealEngineEvent.questions.indices.contains(numbers[0]):
      return .performedNetworkAction(process, .resolve(DNSLookup(text, JournaledRealEngineEvent.questions[numbers[0]])))
    case 9: return .performedNetworkAction(process, .dial(socket, to: target, over: numbers[3] == 0 ? .tcp : .udp))
    case 10: return .performedNetworkAction(process, .send(socket, bytes))
    case 11: return .performedNetworkAction(process, .finish(socket))
    case 12: return .performedNetworkAction(process, .close(socket))
    case 13: return .performedNetworkAction(process, .reset(socket))
    case 14: return .performedNetworkAction(process, .echo(numbers[0], to: target.ip, hops: numbers[2]))
    case 15: return Image(archived: bytes).map { .built($0, name: text) }
    case 16: return .replied(request, .head(EngineResponse(status: numbers[1], headers: headers)))
    case 17: return .replied(request, .bytes(bytes))
    case 18: return .replied(request, .end)
    case 19: return .replied(request, .failure(text))
    case 20: return ContainerID(text).map(RealDockerEngineEvent.refreshedFiles)
    case 21: return LabPath(archived: bytes).map(RealDockerEngineEvent.tookOver)
    case 22 where (0...bytes.count).contains(numbers[0]):
      guard let fileSystem = LabFileSystem(archived: Array(bytes[..<numbers[0]])) else { return nil }
      return FileTreeChanges(archived: Array(bytes[numbers[0]...])).map { .changedFiles(fileSystem, $0) }
    case 23: return .droppedPacket(route: numbers[0], byteCount: numbers[1])
    case 24: return LabFileSystem(archived: bytes).map(RealDockerEngineEvent.lostFiles)
    case 26: return .foundNoEngine(process, text)
    case 27:
      return .machineChanged(RealMachineStatus(run: process, listeningPorts: self.numbers.map(UInt16.init(clamping:))))
    case 28: return .machineChanged(nil)
    case 29: return ContainerID(text).map { .foundPortTaken($0, index: numbers[0]) }
    default: return nil
    }
  }

  private var headers: [HTTPHeader] {
    text.split(separator: "\n").map { line in
      let name = line.prefix { $0 != ":" }
      return HTTPHeader(String(name), String(line.dropFirst(name.count + 1)))
    }
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&kind)
    a.field(&process)
    a.archiveArray(&numbers, blank: 0) { $0.field(&$1) }
    a.field(&text)
    a.field(&bytes)
  }
}

extension SocketID {
  fileprivate var signed: Int {
    switch self {
    case .outgoing(let number): number
    case .accepted(let number): ~number
    }
  }
}
