import EngineTypes
import SimBase

/// `docker swarm join`: makes the node join a swarm as a worker or a manager, depending on the join token.
///
/// Source: docker/cli `cli/command/swarm/join.go`.
enum SwarmJoinCommand {
  static let command = CLICommand(
    use: "join [OPTIONS] HOST:PORT", short: "Join a swarm as a node and/or manager", arity: .exactly(1),
    options: [
      SwarmCommandFlags.listenAddress, SwarmCommandFlags.advertiseAddress, SwarmCommandFlags.dataPathAddress,
      CLIOption("token", nil, "Token for entry into the swarm"), SwarmCommandFlags.availability,
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    let request: JSON = [
      "ListenAddr": .string(SwarmCommandFlags.parseListenAddress(call.flags)),
      "AdvertiseAddr": .string(call.flags.stringValue("advertise-addr")),
      "DataPathAddr": .string(call.flags.stringValue("data-path-addr")),
      "RemoteAddrs": [.string(call.arguments[0])],
      "JoinToken": .string(call.flags.stringValue("token")),
      "Availability": .string(try SwarmCommandFlags.parseAvailability(call.flags)),
    ]
    try engine.post("/swarm/join", body: request)
    let isManager = try engine.get("/info")["Swarm"]["ControlAvailable"].bool ?? false
    call.session.print("This node joined a swarm as a \(isManager ? "manager" : "worker").")
  }
}
