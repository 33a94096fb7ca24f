import EngineTypes
import SimBase

/// `docker exec`: runs a command in a running container.
///
/// Source: docker/cli `cli/command/container/exec.go`.
package enum ContainerExecCommand {
  package static let detachKeys = CLIOption(
    "detach-keys", nil, "Override the key sequence for detaching a container")

  package static let command = CLICommand(
    use: "exec [OPTIONS] CONTAINER COMMAND [ARG...]", short: "Execute a command in a running container",
    aliases: ["docker container exec", "docker exec"], arity: .atLeast(2),
    options: [
      detachKeys, CLIOption("interactive", "i", .bool, "Keep STDIN open even if not attached"),
      CLIOption("tty", "t", .bool, "Allocate a pseudo-TTY"),
      CLIOption("detach", "d", .bool, "Detached mode: run command in the background"),
      CLIOption("user", "u", "Username or UID (format: \"<name|uid>[:<group|gid>]\")"),
      CLIOption("privileged", nil, .bool, "Give extended privileges to the command"),
      CLIOption("env", "e", .variables, "Set environment variables"),
      CLIOption("env-file", nil, .list, "Read in a file of environment variables"),
      CLIOption("workdir", "w", "Working directory inside the container"),
    ], endsFlagsAtArgument: true, run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let flags = call.flags
    let session = call.session
    let engine = session.daemonClient()
    let path = "/containers/\(pathEscaped(call.arguments[0]))"
    let isDetached = flags.boolValue("detach")
    let isTerminal = flags.boolValue("tty")
    let hasInput = flags.boolValue("interactive") && !isDetached
    let environment = try EnvFileAndFlagReader.collectVariables(
      files: flags.allValues("env-file"), flags: flags.allValues("env"), in: session.host)
    _ = try engine.get("\(path)/json")
    if hasInput, isTerminal, !session.host.isTerminal(.input) { throw CLIError("the input device is not a TTY") }
    let size = isTerminal && !isDetached ? session.host.terminalSize : nil
    func makeJSONObject(_ fields: [JSON.Field?]) -> JSON { .object(fields.compactMap { $0 }) }
    let consoleSize = size.map { JSON.Field("ConsoleSize", [.int(Int64($0.rows)), .int(Int64($0.columns))]) }
    let created = try engine.post(
      "\(path)/exec",
      body: makeJSONObject([
        .init("User", .string(flags.stringValue("user"))), .init("Privileged", .bool(flags.boolValue("privileged"))),
        .init("Tty", .bool(isTerminal)), consoleSize, .init("AttachStdin", .bool(hasInput)),
        .init("AttachStderr", .bool(!isDetached)), .init("AttachStdout", .bool(!isDetached)),
        .init("Detach", .bool(isDetached)), .init("DetachKeys", .string(flags.stringValue("detach-keys"))),
        .init("Env", GoValue.stringSlice(environment.isEmpty ? nil : environment).json),
        .init("WorkingDir", .string(flags.stringValue("workdir"))),
        .init("Cmd", .array(call.arguments.dropFirst().map { .string($0) })),
      ]))
    let id = created["Id"].string ?? ""
    if id.isEmpty { throw CLIError("exec ID empty") }
    let start = makeJSONObject([.init("Detach", .bool(isDetached)), .init("Tty", .bool(isTerminal)), consoleSize])
    if isDetached {
      try engine.send(method: "POST", path: "/exec/\(id)/start", body: start)
      return
    }
    let headers = [HTTPHeader("Connection", "Upgrade"), HTTPHeader("Upgrade", "tcp")]
    let stream = try engine.openStream(method: "POST", path: "/exec/\(id)/start", body: start, headers: headers)
    try ContainerStreamAttacher(id: id, hasInput: hasInput, hasOutput: true, hasErrors: true, isTerminal: isTerminal)
      .relayStreams(stream, in: session)
    let status = try engine.get("/exec/\(id)/json")["ExitCode"].int ?? 0
    if status != 0 { throw CLIError("", status: Int32(truncatingIfNeeded: status)) }
  }
}
