/// The reason why an availability probe's request failed. Reports show its `description`.
package enum ProbeFailure: Sendable, Equatable, CustomStringConvertible {
  /// An HTTP response whose status the probe counts as a loss.
  case response(status: Int, phrase: String)
  /// A simulated node refused the connection.
  case refused
  /// A connection to a real node could not be opened, usually because the node refused it.
  case noConnection
  case noRoute
  case timedOut
  case reset
  /// The server closed the connection before its response was complete.
  case cutOff
  /// The server's reply was not HTTP.
  case notHTTP
  /// Any other failure, with the text that the simulator's `load` printed for it.
  case other(String)

  /// Parses an outcome that `load --list-losses` prints, such as `502 Bad Gateway` or `timed out`.
  package init(parsing text: String) {
    let digits = text.prefix { $0 != " " }
    if let status = Int(digits) {
      self = .response(status: status, phrase: String(text.dropFirst(digits.count + 1)))
      return
    }
    let named: [ProbeFailure] = [.refused, .noConnection, .noRoute, .timedOut, .reset, .cutOff, .notHTTP]
    self = named.first { $0.description == text } ?? .other(text)
  }

  package var description: String {
    switch self {
    case .response(let status, let phrase): phrase.isEmpty ? "\(status)" : "\(status) \(phrase)"
    case .refused: "connection refused"
    case .noConnection: "no connection"
    case .noRoute: "no route to host"
    case .timedOut: "timed out"
    case .reset: "connection reset"
    case .cutOff: "cut off"
    case .notHTTP: "no HTTP"
    case .other(let text): text
    }
  }

  /// The HTTP status code; nil if there was no HTTP response.
  package var status: Int? { if case .response(let status, _) = self { status } else { nil } }

  /// Whether nothing accepted the connection, on a simulated or a real node.
  package var isPortClosed: Bool { self == .refused || self == .noConnection }

  package var isRedirectOrClientError: Bool { (300..<500).contains(status ?? 0) }
  package var isServerError: Bool { (500..<600).contains(status ?? 0) }
}
