import DockerCLI
import EngineTypes
import SimBase

/// A command that runs in a machine through `docker exec`, in place of an SSH connection.
struct MachineExecRequest {
  var arguments: [String]
  /// Whether the command gets a TTY.
  var isTerminal = false
  var size: (columns: Int, rows: Int)?
  var hasInput = false
  var environment: [String] = []
  var directory = ""
  var user = ""

  init(_ arguments: [String]) { self.arguments = arguments }

  /// Runs the command in the machine and returns its exit status. The caller's `handleStream` must relay the command's
  /// input and output until they end.
  func run(
    in machine: DockerMachine, of inventory: DockerMachineManager,
    handleStream: (any EngineStream) throws(CLIError) -> Void
  ) throws(CLIError) -> Int {
    let path = try inventory.containerAPIPath(of: machine)
    let consoleSize = size.map { JSON.Field("ConsoleSize", [.int(Int64($0.rows)), .int(Int64($0.columns))]) }
    func makeRequestBody(_ fields: [JSON.Field]) -> JSON { .object(fields + (consoleSize.map { [$0] } ?? [])) }
    func jsonArray(_ texts: [String]) -> JSON { .array(texts.map { .string($0) }) }
    let created = try inventory.engine.post(
      "\(path)/exec",
      body: makeRequestBody([
        .init("User", .string(user)), .init("Tty", .bool(isTerminal)), .init("AttachStdin", .bool(hasInput)),
        .init("AttachStdout", true), .init("AttachStderr", true), .init("Env", jsonArray(environment)),
        .init("WorkingDir", .string(directory)), .init("Cmd", jsonArray(arguments)),
      ]))
    let id = created["Id"].string ?? ""
    let stream = try inventory.engine.openHijackedStream(
      "/exec/\(id)/start", body: makeRequestBody([.init("Detach", false), .init("Tty", .bool(isTerminal))]))
    defer { stream.close() }
    try handleStream(stream)
    return Int(try inventory.engine.get("/exec/\(id)/json")["ExitCode"].int ?? 0)
  }

  /// Runs the command and returns its output and exit status.
  func runCapturingOutput(on machine: DockerMachine, in inventory: DockerMachineManager) throws(CLIError) -> (
    output: String, errors: String, status: Int
  ) {
    var output: [UInt8] = []
    var errors: [UInt8] = []
    let status = try run(in: machine, of: inventory) { (stream) throws(CLIError) in
      try ContainerOutputReader(stream: stream, isFramed: true).forEachChunk { bytes, target in
        if target == .error { errors += bytes } else { output += bytes }
        return true
      }
    }
    return (String(decoding: output, as: UTF8.self), String(decoding: errors, as: UTF8.self), status)
  }
}
