import EngineTypes
import SimBase

/// `docker service scale`: sets the number of replicas of services.
///
/// Source: docker/cli `cli/command/service/scale.go`.
enum ServiceScaleCommand {
  static let command = CLICommand(
    use: "scale SERVICE=REPLICAS [SERVICE=REPLICAS...]", short: "Scale one or multiple replicated services",
    arity: .atLeast(1), options: [SharedCLIFlags.detach], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    func isScaleSpecifier(_ text: String) -> Bool {
      text.splitOnce("=").map { !$0.before.isEmpty && !$0.after.isEmpty } ?? false
    }
    for argument in call.arguments where !isScaleSpecifier(argument) {
      throw CLIError(
        "invalid scale specifier '\(argument)'.\nSee '\(call.path) --help'.\n\n"
          + "Usage:  \(call.command.usageLine(path: call.path))"
          + "\n\n\(call.command.short)")
    }
    var failures = CLIErrorCollector()
    var scaled: [String] = []
    for argument in call.arguments {
      guard let (name, count) = argument.splitOnce("=") else { continue }
      do throws(CLIError) {
        try scaleService(named: name, toReplicas: count, in: call.session)
        scaled.append(name)
      } catch {
        failures.record(CLIError("\(name): \(error.message)"))
      }
    }
    if !call.flags.boolValue("detach") {
      for name in scaled {
        do throws(CLIError) {
          var progress = ServiceConvergenceWaiter(of: name, in: call.session, isQuiet: false)
          try progress.waitUntilConverged()
        } catch {
          failures.record(CLIError("\(name): \(error.message)"))
        }
      }
    }
    try failures.throwIfAny()
  }

  private static func scaleService(named name: String, toReplicas text: String, in session: CLISession) throws(CLIError)
  {
    let count: UInt64
    do throws(FlagError) {
      count = try parseGoUint(text, bits: 64)
    } catch {
      throw CLIError("invalid replicas value \(text): \(error.reason)")
    }
    let engine = session.daemonClient()
    var service = GoValue(
      try engine.get("/services/\(pathEscaped(name))", query: ["insertDefaults": "false"]), as: "swarm.Service")
    let mode = service["Spec"]["Mode"]
    if mode["Replicated"].isTrue {
      service["Spec"]["Mode"]["Replicated"]["Replicas"] = .uint(count)
    } else if mode["ReplicatedJob"].isTrue {
      service["Spec"]["Mode"]["ReplicatedJob"]["TotalCompletions"] = .uint(count)
    } else {
      throw CLIError("scale can only be used with replicated or replicated-job mode")
    }
    let answer = try ServiceUpdateCommand.sendServiceUpdate(service, to: engine)
    for warning in answer["Warnings"].array ?? [] { session.printError(warning.string ?? "") }
    session.print("\(name) scaled to \(count)")
  }
}
