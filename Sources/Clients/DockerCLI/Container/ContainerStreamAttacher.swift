import EngineTypes

/// Attaches the CLI to a container's standard streams and waits for the container's exit status.
///
/// **Differs from Docker:** without a terminal, all input is sent before output is read; no detach keys, no resizing.
/// Source: docker/cli `cli/command/container/attach.go`, `hijack.go`, `run.go`.
package struct ContainerStreamAttacher {
  package let id: String
  package var hasInput = false
  package var hasOutput = false
  package var hasErrors = false
  package var isTerminal = false
  /// Whether Ctrl+C is forwarded to the container as SIGINT (`--sig-proxy`).
  package var forwardsInterrupt: Bool = true

  package init(
    id: String, hasInput: Bool = false, hasOutput: Bool = false, hasErrors: Bool = false, isTerminal: Bool = false
  ) {
    self.id = id
    self.hasInput = hasInput
    self.hasOutput = hasOutput
    self.hasErrors = hasErrors
    self.isTerminal = isTerminal
  }

  /// Runs a container with the CLI attached, and returns its exit status. It attaches and begins waiting for the
  /// container before it calls `start`. It then copies the container's streams until they end.
  package func attachAndRunReturningExitStatus(
    waitCondition condition: String, in session: CLISession, start: () throws(CLIError) -> Void
  ) throws(CLIError) -> Int32 {
    if session.host.isInterrupted { throw CLIError("", status: 130) }
    let streams = try openAttachStream(in: session)
    let wait = try session.daemonClient().openStream(
      method: "POST", path: "/containers/\(id)/wait", query: ["condition": condition])
    do throws(CLIError) {
      try start()
    } catch {
      streams.close()
      wait.close()
      throw error
    }
    return try relayStreamsReturningExitStatus(streams, waitResponse: wait, in: session)
  }

  /// Copies the container's streams until it exits, and returns its exit status.
  package func relayStreamsReturningExitStatus(
    _ streams: any EngineStream, waitResponse wait: any EngineStream, in session: CLISession
  ) throws(CLIError) -> Int32 {
    try relayStreams(streams, in: session)
    guard session.host.isInterrupted else { return try Self.readExitStatus(fromWaitResponse: wait) }
    guard forwardsInterrupt else {
      wait.close()
      return 130
    }
    // Ctrl+C has ended the first attachment. A second one shows what the container prints as it stops.
    let rest = try? ContainerStreamAttacher(id: id, hasOutput: hasOutput, hasErrors: hasErrors).openAttachStream(
      in: session)
    defer { rest?.close() }
    if (try? session.daemonClient().post("/containers/\(id)/kill", query: ["signal": "INT"])) != nil, let rest {
      try ContainerOutputReader(stream: rest, isFramed: !isTerminal).forEachChunk { bytes, target in
        session.host.write(bytes, to: target)
        return true
      }
    }
    return try Self.readExitStatus(fromWaitResponse: wait)
  }

  /// Opens the hijacked connection that carries the container's streams.
  package func openAttachStream(in session: CLISession) throws(CLIError) -> any EngineStream {
    var query: URLQueryParameters = ["stream": "1"]
    if hasInput { query["stdin"] = "1" }
    if hasOutput { query["stdout"] = "1" }
    if hasErrors { query["stderr"] = "1" }
    let headers = [HTTPHeader("Connection", "Upgrade"), HTTPHeader("Upgrade", "tcp")]
    return try session.daemonClient().openStream(
      method: "POST", path: "/containers/\(id)/attach", query: query, headers: headers)
  }

  /// Sends standard input to the container, then copies the container's output until the stream ends.
  package func relayStreams(_ stream: any EngineStream, in session: CLISession) throws(CLIError) {
    defer { stream.close() }
    if hasInput, isTerminal { return session.host.relayTerminal(with: stream) }
    if hasInput { session.host.copyStandardInput(to: stream) }
    if session.host.isInterrupted { return }
    try ContainerOutputReader(stream: stream, isFramed: !isTerminal).copyOutput(to: session)
  }

  /// Reads the exit status from the response to a container wait request.
  package static func readExitStatus(fromWaitResponse wait: any EngineStream) throws(CLIError) -> Int32 {
    var bytes: [UInt8] = []
    while let more = wait.read() { bytes += more }
    wait.close()
    guard let answer = try? JSON.parse(bytes) else { return 125 }
    if let message = answer["Error"]["Message"].string, !message.isEmpty { throw CLIError(message, status: 125) }
    return Int32(truncatingIfNeeded: answer["StatusCode"].int ?? 0)
  }
}
