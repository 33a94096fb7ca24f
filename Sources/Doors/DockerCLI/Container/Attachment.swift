import EngineTypes

/// A command line's hold on a container while it runs: its streams, and its exit.
///
/// **Differs from Docker:** without a terminal, input is sent whole before output is read; no detach keys, no resizing.
/// Source: docker/cli `cli/command/container/attach.go`, `hijack.go`, `run.go`.
package struct Attachment {
  package let id: String
  package var hasInput = false
  package var hasOutput = false
  package var hasErrors = false
  package var isTerminal = false

  package init(
    id: String, hasInput: Bool = false, hasOutput: Bool = false, hasErrors: Bool = false, isTerminal: Bool = false
  ) {
    (self.id, self.hasInput, self.hasOutput) = (id, hasInput, hasOutput)
    (self.hasErrors, self.isTerminal) = (hasErrors, isTerminal)
  }

  /// Attaches, waits, starts by `start`, copies until the container's streams end, and returns the exit status.
  package func run(
    waitingFor condition: String, in session: Session, start: () throws(Failure) -> Void
  ) throws(Failure) -> Int32 {
    let streams = try open(in: session)
    let wait = try session.engine().open("POST", "/containers/\(id)/wait", ["condition": condition])
    do throws(Failure) {
      try start()
    } catch {
      streams.close()
      wait.close()
      throw error
    }
    try copy(streams, in: session)
    return try Self.status(wait)
  }

  /// The container's streams, hijacked.
  package func open(in session: Session) throws(Failure) -> any EngineStream {
    var query: Query = ["stream": "1"]
    if hasInput { query["stdin"] = "1" }
    if hasOutput { query["stdout"] = "1" }
    if hasErrors { query["stderr"] = "1" }
    let headers = [HTTPHeader("Connection", "Upgrade"), HTTPHeader("Upgrade", "tcp")]
    return try session.engine().open("POST", "/containers/\(id)/attach", query, headers: headers)
  }

  /// Sends the input, then copies the output to its end.
  package func copy(_ stream: any EngineStream, in session: Session) throws(Failure) {
    defer { stream.close() }
    if hasInput, isTerminal { return session.host.converse(with: stream) }
    if hasInput {
      while let more = session.host.readInput() { stream.write(more) }
      stream.closeWriting()
    }
    try LogStream(stream: stream, isFramed: !isTerminal).copy(to: session)
  }

  /// The exit status that a wait ends with.
  package static func status(_ wait: any EngineStream) throws(Failure) -> Int32 {
    var bytes: [UInt8] = []
    while let more = wait.read() { bytes += more }
    wait.close()
    guard let answer = try? JSON.parse(bytes) else { return 125 }
    if let message = answer["Error"]["Message"].string, !message.isEmpty { throw Failure(message, status: 125) }
    return Int32(truncatingIfNeeded: answer["StatusCode"].int ?? 0)
  }
}
