import EngineTypes
import HTTP
import PortProxy
import SimBase

extension LabServer {
  /// The destination of a request's outputs: a client's connection or a receiver in this process.
  enum ReplyTarget {
    case connection(HTTPConnection)
    case local(LocalResponseCollector)
    case caller(any PublishedPortClient)
    case command(CommandOutputCollector)

    /// The client's calendar; nil if its dates follow the wall clock.
    var epoch: VirtualTimeEpoch? { if case .connection(let connection) = self { connection.epoch } else { nil } }

    func respond(head: EngineResponse, body: [UInt8]) {
      switch self {
      case .connection(let connection): connection.sendResponse(head, body: body)
      case .local(let answer):
        answer.response = head
        answer.response.body = body
        answer.isWhole = true
      case .caller, .command: break
      }
    }

    /// Responds with an error status and message.
    func respondWithError(status: Int, message: String) {
      switch self {
      case .connection(let connection): connection.sendErrorAndClose(status: status, message: message)
      case .local:
        let document: JSON = ["message": .string(message)]
        respond(head: EngineResponse(status: status), body: Array(document.text.utf8))
      case .caller, .command: break
      }
    }

    func beginStreaming(_ head: EngineResponse) {
      switch self {
      case .connection(let connection): connection.beginStreaming(head)
      case .local(let answer): answer.response = head
      case .caller, .command: break
      }
    }

    func send(_ bytes: [UInt8]) {
      switch self {
      case .connection(let connection): connection.sendChunk(bytes)
      case .local(let answer): answer.response.body += bytes
      case .caller(let caller): caller.deliver(bytes)
      case .command: break
      }
    }

    func endResponseStream() {
      switch self {
      case .connection(let connection): connection.endStream()
      case .local(let answer): answer.isWhole = true
      case .caller(let caller): caller.deliverEnd()
      case .command: break
      }
    }

    /// Ends a stream with an error.
    func endStreamWithError(_ message: String) {
      switch self {
      case .connection(let connection): connection.failStream(message)
      case .local: respondWithError(status: 500, message: message)
      case .caller, .command: endResponseStream()
      }
    }

    /// Ends the request with an error, whether or not the response has begun.
    func abortRequestWithError(_ reason: String) {
      switch self {
      case .connection(let connection) where connection.isWaiting:
        connection.sendErrorAndClose(status: 503, message: reason)
      case .connection, .local: endStreamWithError(reason)
      case .caller: dropConnection()
      case .command(let run):
        run.write(Array("swarmlab: \(reason)\n".utf8), isStandardError: true)
        run.finish(exitCode: 1)
      }
    }

    /// Drops the client's connection because its node is down.
    func dropConnection() {
      switch self {
      case .connection(let connection): connection.closeImmediately()
      case .local(let answer):
        answer.response = EngineResponse(status: 503)
        answer.isWhole = true
      case .caller(let caller): caller.deliverReset()
      case .command: break
      }
    }

    /// Delivers a command's output.
    func deliverCommandOutput(_ bytes: [UInt8], isStandardError isError: Bool) {
      if case .command(let run) = self { run.write(bytes, isStandardError: isError) }
    }

    /// Delivers a file that a command saves.
    func deliverSavedFile(path: String, bytes: [UInt8]) {
      if case .command(let run) = self { run.save(path, bytes) }
    }

    /// Delivers a command's exit code.
    func deliverExitCode(_ code: Int32) {
      if case .command(let run) = self { run.finish(exitCode: code) }
    }
  }
}

/// Collects the response to a request that the server itself made.
final class LocalResponseCollector {
  var response = EngineResponse(status: 0) { didSet { changed(self) } }
  var isWhole = false { didSet { changed(self) } }
  /// Called whenever more of the response arrives.
  var changed: (LocalResponseCollector) -> Void = { _ in }
}
