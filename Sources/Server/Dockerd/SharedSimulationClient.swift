import Crypto
import Engine
import EngineTransport
import EngineTypes
import LabStore
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A daemon's connection to the `SharedSimulationServer` process, which the first daemon starts.
///
/// Daemons find the server through a folder in `TMPDIR` that is named after their user, build and Linux namespaces. The
/// namespaces must match, because the server binds ports, opens files and starts processes on the daemons' behalf.
struct SharedSimulationClient {
  private let folder: String
  private let client: BlockingEngineClient

  /// Creates the client, and changes the working directory to the folder that the daemons share. The socket can then be
  /// reached by a short relative path, however long `TMPDIR` is.
  init() throws(LabError) {
    let name =
      "swarmlab-world-"
      + SHA256.hexDigest("\(getuid()) \(BuildVersion.identity) \(LocalMachineInfo.namespaces)").prefix(12)
    folder = Files.absolutePath(LocalMachineInfo.environmentVariable("TMPDIR") ?? "/tmp") + "/" + name
    try Files.makeFolder(folder)
    guard Files.isFolderOwnedByCurrentUser(folder), chmod(folder, 0o700) == 0, chdir(folder) == 0 else {
      throw .refused("failed to start daemon: \(folder) is not a folder of yours. Set TMPDIR to another place.")
    }
    do { client = try BlockingEngineClient(host: "unix://" + SharedSimulationServer.socket) } catch {
      throw .refused(error.reason)
    }
  }

  /// The error to throw when the shared simulation process has exited unexpectedly.
  var worldExitedError: LabError {
    .refused("the process that simulates this daemon has ended; \(folder)/log may say why. Start the daemon again.")
  }

  /// Starts a node and returns a stream of the node's log. The node keeps running as long as that stream stays open.
  func startNode(_ settings: DaemonOptionValues) throws(LabError) -> any EngineStream {
    let turn = try FileLock(waitingFor: folder)
    defer { withExtendedLifetime(turn) {} }
    // A world whose last daemon is just leaving exits without responding, so retry.
    for _ in 0..<3 {
      if !UnixSocketChecker.isListening(SharedSimulationServer.socket) { try launchSimulationServer() }
      guard let log = try? client.open(EngineRequest("POST", "/start", body: settings.json)) else { continue }
      if log.head.status == 200 { return log }
      var body: [UInt8] = []
      while let more = log.read() { body += more }
      throw .refused((try? JSON.parse(body))?["message"].string ?? "failed to start daemon")
    }
    throw worldExitedError
  }

  /// Sends a request for the node with these settings. The result appears in the node's log.
  func post(path: String, settings: DaemonOptionValues) {
    _ = try? client.send(EngineRequest("POST", path, body: settings.json))
  }

  private func launchSimulationServer() throws(LabError) {
    let log = open("log", O_WRONLY | O_CREAT | O_APPEND, 0o600)
    if log < 0 { throw .system(doing: "write", folder + "/log", errno) }
    defer { close(log) }
    let world = try ChildProcess.spawn(
      CurrentProcess.executable, commandLine: [SharedSimulationServer.programName], fileDescriptors: [nil, log, log])
    while !UnixSocketChecker.isListening(SharedSimulationServer.socket) {
      if waitpid(world, nil, WNOHANG) != 0 { throw worldExitedError }
      usleep(2_000)
    }
  }
}
