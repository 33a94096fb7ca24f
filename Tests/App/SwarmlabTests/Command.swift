import Deadlines
import Foundation
import Testing

/// Runs the swarmlab binary as a user would, with its labs in a temporary directory.
final class Command {
  let home: String
  static let binary =
    ProcessInfo.processInfo.environment["SWARMLAB"]
    ?? URL(fileURLWithPath: CommandLine.arguments[0]).deletingLastPathComponent().appendingPathComponent("swarmlab")
    .path

  /// The variables of `scripts/overwrite-freed-memory.sh`, which the binary inherits.
  private static let allocatorSettings = ProcessInfo.processInfo.environment.filter {
    ["MALLOC_PERTURB_", "GLIBC_TUNABLES", "MallocScribble"].contains($0.key)
  }

  init() throws {
    // Short enough for the paths of sockets, and long enough that no two tests draw the same name.
    home = "/tmp/slv" + String(UInt64.random(in: 0..<1 << 56), radix: 36)
    try FileManager.default.createDirectory(atPath: home + "/run", withIntermediateDirectories: true)
  }

  deinit {
    for lab in (try? FileManager.default.contentsOfDirectory(atPath: home + "/labs")) ?? [] where !lab.hasPrefix(".") {
      _ = try? run("down", "--name", lab)
    }
    try? FileManager.default.removeItem(atPath: home)
  }

  struct Result {
    var code: Int32
    var out: String
    var error: String
    var lines: [String] { out.split(separator: "\n").map(String.init) }
  }

  /// Runs a subcommand to completion.
  @discardableResult
  func run(_ arguments: String..., environment: [String: String] = [:]) throws -> Result {
    try run(arguments, environment: environment)
  }

  @discardableResult
  func run(_ arguments: [String], environment: [String: String] = [:], program: String = binary) throws -> Result {
    try start(arguments, environment: environment, program: program).wait()
  }

  /// A command that has been started.
  struct Started {
    let process: Process
    fileprivate let out: String
    fileprivate let error: String
    fileprivate let ended: DispatchSemaphore

    /// Waits until it has ended. At the deadline it is killed, and the test fails.
    func wait() -> Result {
      func text(_ path: String) -> String { (try? String(contentsOfFile: path, encoding: .utf8)) ?? "" }
      if ended.wait(timeout: .now() + .seconds(Deadline.seconds)) == .timedOut {
        // Where it leads a process group, its children end too.
        if kill(-process.processIdentifier, SIGKILL) != 0 { kill(process.processIdentifier, SIGKILL) }
        Issue.record("not ended after \(Deadline.seconds) s: \(process.arguments ?? [])\n\(text(out))\(text(error))")
        return Result(code: -1, out: text(out), error: text(error))
      }
      ended.signal()  // For the next call.
      return Result(code: process.terminationStatus, out: text(out), error: text(error))
    }
  }

  /// Starts a subcommand in the background.
  func start(
    _ arguments: [String], environment: [String: String] = [:], program: String = binary
  ) throws -> Started {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: program)
    process.arguments = arguments
    process.environment = [
      "SWARMLAB_HOME": home + "/labs", "XDG_RUNTIME_DIR": home + "/run", "PATH": "/usr/local/bin:/usr/bin:/bin",
    ].merging(Self.allocatorSettings) { $1 }.merging(environment) { $1 }
    process.standardInput = FileHandle.nullDevice
    let (out, error) = (home + "/out-\(UUID())", home + "/error-\(UUID())")
    for path in [out, error] { try Data().write(to: URL(fileURLWithPath: path)) }
    let files = [out, error].map(FileHandle.init(forWritingAtPath:))
    // A `Process` may keep its files open for good, and `run` can crash once this process has over a thousand.
    defer { for file in files { try? file?.close() } }
    process.standardOutput = files[0]
    process.standardError = files[1]
    let ended = DispatchSemaphore(value: 0)
    process.terminationHandler = { _ in ended.signal() }
    try process.run()
    return Started(process: process, out: out, error: error, ended: ended)
  }

  /// Returns the parsed output of `status --json`.
  func status(_ lab: String = "lab") throws -> [String: Any] {
    let text = try run("status", "--json", "--name", lab).out
    return try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any] ?? [:]
  }
}
