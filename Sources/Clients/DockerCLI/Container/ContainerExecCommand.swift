import EngineTypes
import SimBase

/// `docker exec`: runs a command in a running container.
///
/// Source: docker/cli `cli/command/container/exec.go`.
package enum ContainerExecCommand {
  package static let detachKeys = Option(
    "detach-keys", nil, "Override the key sequence for detaching a container")

  package static let command = CLICommand(
    use: "exec [OPTIONS] CONTAINER COMMAND [ARG...]", short: "Execute a command in a running container",
    aliases: ["docker container exec", "docker exec"], arity: .atLeast(2),
    options: [
      detachKeys, Option("interactive", "i", .bool, "Keep STDIN open even if not attached"),
      Option("tty", "t", .bool, "Allocate a pseudo-TTY"),
      Option("detach", "d", .bool, "Detached mode: run command in the background"),
      Option("user", "u", "Username or UID (format: \"<name|uid>[:<group|gid>]\")"),
      Option("privileged", nil, .bool, "Give extended privileges to the command"),
      Option("env", "e", .variables, "Set environment variables"),
      Option("env-file", nil, .list, "Read in a file of environment variables"),
      Option("workdir", "w", "Working directory inside the container"),
    ], endsFlagsAtArgument: true, run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let flags = call.flags
    let session = call.session
    let engine = session.engine()
    let path = "/containers/\(pathEscaped(call.arguments[0]))"
    let isDetached = flags.isOn("detach")
    let isTerminal = flags.isOn("tty")
    let hasInput = flags.isOn("interactive") && !isDetached
    let environment = try EnvVariableReader.collectVariables(
      files: flags.allValues("env-file"), flags: flags.allValues("env"), in: session.host)
    _ = try engine.get("\(path)/json")
    if hasInput, isTerminal, !session.host.isTerminal(.input) { throw CLIError("the input device is not a TTY") }
    let size = isTerminal && !isDetached ? session.host.terminalSize : nil
    func makeJSONObject(_ fields: [JSON.Field?]) -> JSON { .object(fields.compactMap { $0 }) }
    let consoleSize = size.map { JSON.Field("ConsoleSize", [.int(Int64($0.rows)), .int(Int64($0.columns))]) }
    let created = try engine.post(
      "\(path)/exec",
      body: makeJSONObject([
        .init("User", .string(flags.stringValue("user"))), .init("Privileged", .bool(flags.isOn("privileged"))),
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
