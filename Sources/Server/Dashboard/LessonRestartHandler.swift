import EmbeddedFiles
import EngineTypes
import HTTP
import NIOCore
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Handles the dashboard's request to replace the lab with a new one for a lesson. It runs `swarmlab renew` in a
/// separate process, which keeps running after this server exits.
final class LessonRestartHandler {
  private let loop: any EventLoop
  private var asker: HTTPConnection?

  init(loop: any EventLoop) { self.loop = loop }

  /// Starts replacing the lab with a new lab for a built-in lesson. The request's `id` selects the lesson, and defaults
  /// to the current one.
  func startRestart(for request: EngineRequest, from connection: HTTPConnection) {
    guard let body = try? JSON.parse(request.body), body.fields != nil,
      body["id"].isNull || BuiltInLabs.lessons.contains(body["id"].string ?? "")
    else {
      return connection.sendErrorAndClose(
        status: 400, message: "send {} to restart the lesson, or the `id` of one that `GET about` lists")
    }
    if asker != nil { return connection.sendErrorAndClose(status: 409, message: "the lab is already being recreated") }
    asker = connection
    let arguments = ["swarmlab", "renew"] + [body["id"].string].compactMap { $0 }
    loop.runOnSeparateThread { try Self.runAndCaptureStderr(arguments: arguments) }.assumeIsolated().whenComplete {
      [self] result in
      // The child exited without stopping this server, so it has failed.
      switch result {
      case .success(let text): asker.take()?.sendErrorAndClose(status: 409, message: text)
      case .failure(let error): asker.take()?.sendErrorAndClose(status: 500, message: "\(error)")
      }
    }
  }

  /// Sends a success response to the pending request to restart the lesson. Call it when `swarmlab renew` has asked
  /// this server to stop.
  func respondToPendingRestartRequest() { asker.take()?.respond(json: [:]) }

  private static func runAndCaptureStderr(arguments: [String]) throws -> String {
    let (reading, writing) = try ChildProcess.makePipe()
    defer { close(reading) }
    let child: pid_t
    do {
      defer { close(writing) }
      child = try ChildProcess.spawn(
        CurrentProcess.executable, commandLine: arguments, fileDescriptors: [nil, nil, writing])
    }
    defer { ChildProcess.killAndReap(child) }
    var text: [UInt8] = []
    while let more = try? Files.readChunk(fromDescriptor: reading), !more.isEmpty { text += more }
    return String(decoding: text, as: UTF8.self).trimmed()
  }
}
