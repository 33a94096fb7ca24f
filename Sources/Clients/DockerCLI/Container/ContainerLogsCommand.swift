import EngineTypes

/// `docker logs`: prints a container's output.
enum ContainerLogsCommand {
  static let command = CLICommand(
    use: "logs [OPTIONS] CONTAINER", short: "Fetch the logs of a container",
    aliases: ["docker container logs", "docker logs"], arity: .exactly(1),
    options: LogsCommandFlags.options + [
      CLIOption(
        "until", nil,
        "Show logs before a timestamp (e.g. \"2013-01-02T13:23:37Z\") or relative (e.g. \"42m\" for 42 minutes)")
    ],
    run: { (call: CommandInvocation) throws(CLIError) in
      let engine = call.session.daemonClient()
      let container = try engine.get("/containers/\(pathEscaped(call.arguments[0]))/json")
      var query = try LogsCommandFlags.makeLogsQuery(call)
      if let until = call.flags.valueIfGiven("until") {
        query["until"] = try parseTimeFlag(until, now: call.session.now, flagName: "until")
      }
      let stream = try engine.openStream(
        method: "GET", path: "/containers/\(container["Id"].string ?? "")/logs", query: query)
      defer { stream.close() }
      try ContainerOutputReader(stream: stream, isFramed: container["Config"]["Tty"].bool != true).copyOutput(
        to: call.session)
    })
}
