import EngineTypes
import SimBase

/// `docker swarm init`: the node becomes the first manager of a new swarm.
///
/// Source: docker/cli `cli/command/swarm/init.go`.
enum SwarmInitCommand {
  static let command = CLICommand(
    use: "init [OPTIONS]", short: "Initialize a swarm",
    options: SwarmCommandFlags.spec + [
      SwarmCommandFlags.listenAddress, SwarmCommandFlags.advertiseAddress, SwarmCommandFlags.dataPathAddress,
      SwarmCommandFlags.availability,
      CLIOption(
        "data-path-port", nil, .uint32,
        "Port number to use for data path traffic (1024 - 49151). "
          + "If no value is set or is set to 0, the default port (4789) is used."),
      CLIOption("force-new-cluster", nil, .bool, "Force create a new cluster from current state"),
      CLIOption(
        "autolock", nil, .bool, "Enable manager autolocking (requiring an unlock key to start a stopped manager)"),
      CLIOption(
        "default-addr-pool", nil,
        .custom("ipNetSlice", .many) { (text, _) throws(FlagError) in
          for pool in text.split(separator: ",") { try checkAddressPool(String(pool)) }
        }, shows: "[]", "default address pool in CIDR format"),
      CLIOption(
        "default-addr-pool-mask-length", nil, .uint32, default: "24", "default address pool subnet mask length"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let flags = call.flags
    let engine = call.session.daemonClient()
    let pools = flags.allValues("default-addr-pool").flatMap { $0.split(separator: ",").map(String.init) }
    var request = GoValue.zero(ofStruct: "swarm.InitRequest")
    request["ListenAddr"] = .string(SwarmCommandFlags.parseListenAddress(flags))
    request["AdvertiseAddr"] = .string(flags.stringValue("advertise-addr"))
    request["DataPathAddr"] = .string(flags.stringValue("data-path-addr"))
    request["DataPathPort"] = .uint(flags.uintValue("data-path-port"))
    request["DefaultAddrPool"] = .stringSlice(pools.map(normalizeAddressPool))
    request["ForceNewCluster"] = .bool(flags.boolValue("force-new-cluster"))
    request["AutoLockManagers"] = .bool(flags.boolValue("autolock"))
    request["SubnetSize"] = .uint(flags.uintValue("default-addr-pool-mask-length"))
    request["Availability"] = .string(try SwarmCommandFlags.parseAvailability(flags))
    SwarmCommandFlags.applyFlags(flags, to: &request["Spec"], in: call.session.host)
    request["Spec"]["EncryptionConfig"]["AutoLockManagers"] = .bool(flags.boolValue("autolock"))
    let node: String
    do throws(CLIError) {
      node = try engine.post("/swarm/init", body: request.json).string ?? ""
    } catch {
      let isAboutAddress =
        error.message.includes("could not choose an IP address to advertise")
        || error.message.includes("could not find the system's IP address")
      throw isAboutAddress ? CLIError(error.message + " - specify one with --advertise-addr") : error
    }
    call.session.print("Swarm initialized: current node (\(node)) is now a manager.\n")
    try JoinInstructionsPrinter.printJoinCommands(managerNodeID: node, roles: [.worker], in: call.session)
    call.session.print(
      "To add a manager to this swarm, run 'docker swarm join-token manager' and follow the instructions.")
    if flags.boolValue("autolock") {
      let key = try engine.get("/swarm/unlockkey")["UnlockKey"].string ?? ""
      UnlockKeyPrinter.printUnlockKey(key, in: call.session)
    }
  }

  private static func checkAddressPool(_ text: String) throws(FlagError) {
    if IPv4Subnet.parse(text) == nil { throw FlagError("invalid string being converted to CIDR: \(text)") }
  }

  /// Returns an address pool in CIDR notation with its host bits cleared, as Go prints a network.
  private static func normalizeAddressPool(_ pool: String) -> String {
    IPv4Subnet.parse(pool)?.subnet.description ?? pool
  }
}
