import EngineTypes
import HTTP
import PortProxy

extension LabServer {
  /// Where an answer goes: out over a connection, or to this process itself.
  enum Reply {
    case connection(HTTPConnection)
    case local(LocalAnswer)
    case caller(any PortClient)
    case command(CommandRun)

    func answer(_ head: EngineResponse, _ body: [UInt8]) {
      switch self {
      case .connection(let connection): connection.answer(head, body)
      case .local(let answer):
        answer.response = head
        answer.response.body = body
        answer.isWhole = true
      case .caller, .command: break
      }
    }

    /// Answers with an error in words.
    func refuse(_ status: Int, _ message: String) {
      switch self {
      case .connection(let connection): connection.refuse(status, message)
      case .local:
        let document: JSON = ["message": .string(message)]
        answer(EngineResponse(status: status), Array(document.text.utf8))
      case .caller, .command: break
      }
    }

    func begin(_ head: EngineResponse) {
      switch self {
      case .connection(let connection): connection.begin(head)
      case .local(let answer): answer.response = head
      case .caller, .command: break
      }
    }

    func send(_ bytes: [UInt8]) {
      switch self {
      case .connection(let connection): connection.send(bytes)
      case .local(let answer): answer.response.body += bytes
      case .caller(let caller): caller.hear(bytes)
      case .command: break
      }
    }

    func end() {
      switch self {
      case .connection(let connection): connection.end()
      case .local(let answer): answer.isWhole = true
      case .caller(let caller): caller.hearEnd()
      case .command: break
      }
    }

    /// Ends a stream with an error.
    func fail(_ message: String) {
      switch self {
      case .connection(let connection): connection.fail(message)
      case .local: refuse(500, message)
      case .caller, .command: end()
      }
    }

    /// Ends it, however far it has come.
    func abort(_ reason: String) {
      switch self {
      case .connection(let connection) where connection.isWaiting: connection.refuse(503, reason)
      case .connection, .local: fail(reason)
      case .caller: drop()
      case .command(let run):
        run.write(Array("swarmlab: \(reason)\n".utf8), isError: true)
        run.exit(1)
      }
    }

    /// The node has died under its client, or was dead already.
    func drop() {
      switch self {
      case .connection(let connection): connection.drop()
      case .local(let answer): (answer.response, answer.isWhole) = (EngineResponse(status: 503), true)
      case .caller(let caller): caller.hearReset()
      case .command: break
      }
    }

    /// A command has written something.
    func write(_ bytes: [UInt8], isError: Bool) {
      if case .command(let run) = self { run.write(bytes, isError: isError) }
    }

    /// A command wants to save a file.
    func save(_ path: String, _ bytes: [UInt8]) {
      if case .command(let run) = self { run.save(path, bytes) }
    }

    /// A command has ended.
    func exit(_ code: Int32) {
      if case .command(let run) = self { run.exit(code) }
    }
  }
}

/// The answer to a request of this process itself.
final class LocalAnswer {
  var response = EngineResponse(status: 0) { didSet { changed(self) } }
  var isWhole = false { didSet { changed(self) } }
  /// For whoever follows it as it comes.
  var changed: (LocalAnswer) -> Void = { _ in }
}
