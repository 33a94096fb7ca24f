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

/// A daemon's way to its world, which it starts if it is the first.
///
/// Daemons meet in a folder of `TMPDIR` that is named for their user, their build and their namespaces: the world binds
/// ports, opens paths and starts processes for them, and all that must mean the same to both.
struct DaemonWorldLink {
  private let folder: String
  private let client: BlockingClient

  /// Makes that folder this process's own place: the socket in it then has a short path, however long `TMPDIR` is.
  init() throws(LabError) {
    let name = "swarmlab-world-" + SHA256.hex("\(getuid()) \(Build.identity) \(ThisMachine.namespaces)").prefix(12)
    folder = Files.absolute(ThisMachine.environment("TMPDIR") ?? "/tmp") + "/" + name
    try Files.makeFolder(folder)
    guard Files.isOwnFolder(folder), chmod(folder, 0o700) == 0, chdir(folder) == 0 else {
      throw .refused("failed to start daemon: \(folder) is not a folder of yours. Set TMPDIR to another place.")
    }
    do { client = try BlockingClient(host: "unix://" + DaemonWorld.socket) } catch { throw .refused(error.reason) }
  }

  /// What to say when the world has gone without a word.
  var loss: LabError {
    .refused("the process that simulates this daemon has ended; \(folder)/log may say why. Start the daemon again.")
  }

  /// Starts a node, which lives as long as the stream of its log stays open.
  func start(_ settings: DaemonSettings) throws(LabError) -> any EngineStream {
    let turn = try FileLock(waitingFor: folder)
    defer { withExtendedLifetime(turn) {} }
    // A world whose last daemon leaves just now ends without an answer.
    for _ in 0..<3 {
      if !SocketProbe.isListening(DaemonWorld.socket) { try startWorld() }
      guard let log = try? client.open(EngineRequest("POST", "/start", body: settings.json)) else { continue }
      if log.head.status == 200 { return log }
      var body: [UInt8] = []
      while let more = log.read() { body += more }
      throw .refused((try? JSON.parse(body))?["message"].string ?? "failed to start daemon")
    }
    throw loss
  }

  /// Asks something for the node of these settings. What comes of it shows in its log.
  func ask(_ path: String, _ settings: DaemonSettings) {
    _ = try? client.send(EngineRequest("POST", path, body: settings.json))
  }

  private func startWorld() throws(LabError) {
    let log = open("log", O_WRONLY | O_CREAT | O_APPEND, 0o600)
    if log < 0 { throw .system(doing: "write", folder + "/log", errno) }
    defer { close(log) }
    let world = try ChildProcess.start(ProcessFacts.executable, [DaemonWorld.programName], files: [nil, log, log])
    while !SocketProbe.isListening(DaemonWorld.socket) {
      if waitpid(world, nil, WNOHANG) != 0 { throw loss }
      usleep(2_000)
    }
  }
}
