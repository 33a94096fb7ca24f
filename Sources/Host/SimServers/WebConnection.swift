import SimBase
import SimSockets

extension WebServer {
  /// A client's connection: what has come on it and is not answered yet. An idle one holds next to nothing.
  struct Connection: Sendable {
    /// What a connection has for its server to do.
    enum Next {
      case request(WebMessage)
      case trouble(WebTrouble)
      case end
      case nothing
    }

    let remote: SocketAddress
    /// The server's own port.
    var port: UInt16 = 0
    var reader = WebMessageReader(isAnswer: false)
    private var waiting: [WebMessage] = []
    private var trouble: WebTrouble?
    /// Whether the client will send nothing more.
    var isEnding = false
    var isIdleSince: Instant

    init(remote: SocketAddress, bodyLimit: Int, at now: Instant) {
      self.remote = remote
      isIdleSince = now
      reader.bodyLimit = bodyLimit
    }

    /// Takes bytes, and tells whether the client waits for leave to send a body.
    mutating func hear(_ bytes: [UInt8], at now: Instant) -> Bool {
      isIdleSince = now
      read(bytes)
      return reader.takeExpectation()
    }

    private mutating func read(_ bytes: [UInt8]) {
      if trouble != nil { return }
      do throws(WebTrouble) {
        let messages = try reader.take(bytes)
        if waiting.isEmpty { waiting = messages } else { waiting += messages }
      } catch {
        trouble = error
      }
    }

    /// What comes next: requests in their order, then the trouble behind them. Half a request and no more to come is trouble.
    mutating func next() -> Next {
      if waiting.isEmpty { read([]) }
      if !waiting.isEmpty { return .request(waiting.removeFirst()) }
      if let trouble { return .trouble(trouble) }
      if !isEnding { return .nothing }
      return reader.isBetweenMessages ? .end : .trouble(.malformed)
    }

    /// Whether more waits than a client may have waiting.
    func holdsTooMuch(_ limit: Int) -> Bool {
      !waiting.isEmpty && (waiting.count > 1_000 || waiting.reduce(0) { $0 + $1.body.count } > limit)
    }
  }
}
