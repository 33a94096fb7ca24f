import EngineTypes
import SimBase

/// `docker port`: lists a container's published ports.
///
/// Source: docker/cli `cli/command/container/port.go`.
enum ContainerPortCommand {
  static let command = CLICommand(
    use: "port CONTAINER [PRIVATE_PORT[/PROTO]]",
    short: "List port mappings or a specific mapping for the container",
    aliases: ["docker container port", "docker port"], arity: .between(1, 2), run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let name = call.arguments[0]
    let container = try call.session.daemonClient().get("/containers/\(pathEscaped(name))/json")
    let ports = container["NetworkSettings"]["Ports"].fields ?? []
    func formatHostAddresses(_ bindings: JSON) -> [String] {
      (bindings.array ?? []).map { binding in
        let address = binding["HostIp"].string ?? ""
        return (address.contains(":") ? "[\(address)]" : address) + ":" + (binding["HostPort"].string ?? "")
      }
    }
    var lines: [String] = []
    if call.arguments.count > 1 {
      let wanted = call.arguments[1]
      let (port, transport) = wanted.splitOnce("/") ?? (wanted, "tcp")
      let number: UInt64
      do throws(FlagError) {
        number = try parseGoUint(port, bits: 16)
      } catch {
        throw CLIError("Error: invalid port (\(port)): \(error.reason)")
      }
      let bindings = container["NetworkSettings"]["Ports"]["\(number)/\(transport)"]
      lines = formatHostAddresses(bindings)
      if lines.isEmpty { throw CLIError("Error: No public port '\(wanted)' published for \(name)") }
    } else {
      for field in ports { lines += formatHostAddresses(field.value).map { "\(field.key) -> \($0)" } }
    }
    for line in lines.sorted(naturallyBy: { $0 }) { call.session.print(line) }
  }
}
