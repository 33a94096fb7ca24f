import EngineTypes
import SimBase

/// `docker service rollback`: reverts a service to its previous spec.
///
/// Source: docker/cli `cli/command/service/rollback.go`.
enum ServiceRollbackCommand {
  static let command = CLICommand(
    use: "rollback [OPTIONS] SERVICE", short: "Revert changes to a service's configuration", arity: .exactly(1),
    options: [SharedCLIFlags.quietProgress, SharedCLIFlags.detach], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    let name = call.arguments[0]
    let service = GoValue(
      try engine.get("/services/\(pathEscaped(name))", query: ["insertDefaults": "false"]), as: "swarm.Service")
    let answer = try ServiceUpdateCommand.sendServiceUpdate(service, to: engine, query: ["rollback": "previous"])
    for warning in answer["Warnings"].array ?? [] { call.session.printError(warning.string ?? "") }
    call.session.print(name)
    if call.flags.boolValue("detach") { return }
    var progress = ServiceConvergenceWaiter(of: name, in: call.session, isQuiet: call.flags.boolValue("quiet"))
    try progress.waitUntilConverged()
  }
}
