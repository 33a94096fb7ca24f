import EngineTypes
import SimBase

/// `docker stop`, `restart`, `kill`, `pause`, `unpause`, `wait` and `rename`, which send one request per container.
///
/// Source: docker/cli `cli/command/container` (`stop.go`, `restart.go`, `kill.go`, `pause.go`, `unpause.go`, `wait.go`,
/// `rename.go`).
enum ContainerLifecycleCommands {
  private static let signal = CLIOption("signal", "s", "Signal to send to the container")
  private static let timeout = CLIOption("timeout", "t", .int, "Seconds to wait before killing the container")
  /// The deprecated name of `--timeout`.
  private static let time = CLIOption("time", nil, .int, hidden: true, "Seconds to wait before killing the container")
    .markingDeprecated("use --timeout instead")

  static let stop = makeCommand(
    name: "stop", optionsUsage: "[OPTIONS] ", summary: "Stop one or more running containers",
    options: [signal, timeout, time])
  static let restart = makeCommand(
    name: "restart", optionsUsage: "[OPTIONS] ", summary: "Restart one or more containers",
    options: [signal, timeout, time])
  static let kill = makeCommand(
    name: "kill", optionsUsage: "[OPTIONS] ", summary: "Kill one or more running containers", options: [signal])
  static let pause = makeCommand(name: "pause", summary: "Pause all processes within one or more containers")
  static let unpause = makeCommand(name: "unpause", summary: "Unpause all processes within one or more containers")

  static let wait = CLICommand(
    use: "wait CONTAINER [CONTAINER...]", short: "Block until one or more containers stop, then print their exit codes",
    aliases: ["docker container wait", "docker wait"], arity: .atLeast(1),
    run: { (call: CommandInvocation) throws(CLIError) in
      try call.forEachArgument { (name: String) throws(CLIError) in
        let answer = try call.session.daemonClient().post("/containers/\(pathEscaped(name))/wait")
        call.session.print(String(answer["StatusCode"].int ?? 0))
      }
    })

  static let rename = CLICommand(
    use: "rename CONTAINER NEW_NAME", short: "Rename a container",
    aliases: ["docker container rename", "docker rename"], arity: .exactly(2),
    run: { (call: CommandInvocation) throws(CLIError) in
      let old = call.arguments[0].trimmed()
      let new = call.arguments[1].trimmed()
      if old.isEmpty || new.isEmpty { throw CLIError("Error: Neither old nor new names may be empty") }
      do throws(CLIError) {
        try call.session.daemonClient().post("/containers/\(pathEscaped(old))/rename", query: ["name": new])
      } catch {
        call.session.printError(error.message)
        throw CLIError("Error: failed to rename container named \(old)")
      }
    })

  private static func makeCommand(
    name verb: String, optionsUsage hint: String = "", summary short: String, options: [CLIOption] = []
  ) -> CLICommand {
    CLICommand(
      use: "\(verb) \(hint)CONTAINER [CONTAINER...]", short: short,
      aliases: ["docker container \(verb)", "docker \(verb)"], arity: .atLeast(1), options: options,
      run: { (call: CommandInvocation) throws(CLIError) in
        var query = URLQueryParameters()
        if let signal = options.isEmpty ? nil : call.flags.valueIfGiven("signal") { query["signal"] = signal }
        if options.count > 1 {
          if call.flags.isSet("timeout"), call.flags.isSet("time") {
            throw CLIError("conflicting options: cannot specify both --timeout and --time")
          }
          query["t"] = call.flags.valueIfGiven("timeout") ?? call.flags.valueIfGiven("time")
        }
        try call.forEachArgument { (name: String) throws(CLIError) in
          try call.session.daemonClient().post("/containers/\(pathEscaped(name))/\(verb)", query: query)
          call.session.print(name)
        }
      })
  }
}
