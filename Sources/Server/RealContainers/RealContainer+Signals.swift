import Engine
import EngineTypes
import SimBase

/// Makes a real program hang, and lets it go on.
extension RealContainer {
  /// Linux's numbers for SIGCONT and SIGSTOP, on both architectures. Source: signal(7).
  enum JobControlSignal: UInt8 {
    case resume = 18
    case stop = 19
  }

  /// Signals the container's main process and all its descendants. Execs and health checks are left alone.
  ///
  /// The engine signals only the main process. So a short-lived container in the same process namespace does the rest.
  func signalProgram(_ signal: JobControlSignal, inContainer realID: String) async throws {
    try await engine.requestJSON(method: "POST", target: "/containers/\(realID)/kill?signal=\(signal.rawValue)")
    let name = name + "-signaller"
    let removal = "/containers/\(name)?force=1"
    try await engine.requestIgnoringNotFound(method: "DELETE", target: removal)
    let image = try await runtime.sidecarImage.findOrCreateImageID()
    let body = SidecarContainer.createBody(
      image: image, hostConfig: ["CapAdd": ["KILL"], "PidMode": .string("container:" + realID)])
    let id = try await createContainer(named: name, body: body, labels: .object([]))
    let connection = SidecarConnection(try await engine.attachAndStart(id, on: runtime.loop))
    defer { connection.close() }
    _ = try await connection.exchange([SidecarFrame(.signalProcesses, [signal.rawValue])])
    try await engine.requestIgnoringNotFound(method: "DELETE", target: removal)
  }
}
