import EngineTypes
import SimBase

/// `docker service inspect`: prints the details of services.
///
/// Source: docker/cli `cli/command/service/inspect.go`.
enum ServiceInspectCommand {
  static let command = CLICommand(
    use: "inspect [OPTIONS] SERVICE [SERVICE...]", short: "Display detailed information on one or more services",
    arity: .atLeast(1), options: [InspectOutputPrinter.formatOption, SharedCLIFlags.pretty], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    let isPretty = call.flags.boolValue("pretty")
    let format = call.flags.stringValue("format")
    if isPretty, !format.isEmpty { throw CLIError("--format is incompatible with human friendly format") }
    func fetchService(_ name: String) throws(CLIError) -> InspectOutputPrinter.InspectedObject {
      do throws(CLIError) {
        let service = try engine.get("/services/\(pathEscaped(name))", query: ["insertDefaults": "true"])
        return InspectOutputPrinter.InspectedObject(typed: GoValue(service, as: "swarm.Service"), raw: nil)
      } catch {
        throw error.isNotFound ? CLIError("Error: no such service: \(name)") : error
      }
    }
    let now = call.session.now
    let pretty = { (service: GoValue) throws(CLIError) in
      ServicePrettyPrinter(service: service, networks: fetchNetworkNames(of: service, engine: engine), now: now).text
    }
    try InspectPrettyPrinter.printObjects(
      call, format: isPretty ? "pretty" : format, lookUpObject: fetchService, formatPretty: pretty)
  }

  private static func fetchNetworkNames(of service: GoValue, engine: DaemonClient) -> [String] {
    let networks = service["Spec"]["TaskTemplate"]["Networks"].elements + service["Spec"]["Networks"].elements
    return networks.map { network in
      let id = network["Target"].string ?? ""
      let found = try? engine.get("/networks/\(pathEscaped(id))", query: ["scope": "swarm"])
      return found?["Name"].string ?? id
    }
  }
}
