import EngineTypes
import SimBase

/// `docker swarm update`: changes the cluster's settings.
///
/// Source: docker/cli `cli/command/swarm/update.go`.
enum SwarmUpdateCommand {
  static let command = CLICommand(
    use: "update [OPTIONS]", short: "Update the swarm",
    options: SwarmCommandFlags.spec + [
      CLIOption("autolock", nil, .bool, "Change manager autolocking setting (true|false)")
    ],
    need: .manager, run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    if call.flags.names.isEmpty {
      return call.session.write(call.session.helpText(for: call.command, path: call.path))
    }
    let engine = call.session.daemonClient()
    var cluster = GoValue(try engine.get("/swarm"), as: "swarm.Swarm")
    let wasLocking = cluster["Spec"]["EncryptionConfig"]["AutoLockManagers"].isTrue
    let root = cluster["TLSInfo"]["TrustRoot"].string ?? ""
    SwarmCommandFlags.applyFlags(call.flags, to: &cluster["Spec"], rootCertificate: root, in: call.session.host)
    if call.flags.isSet("autolock") {
      cluster["Spec"]["EncryptionConfig"]["AutoLockManagers"] = .bool(call.flags.boolValue("autolock"))
    }
    try SwarmUpdateCommand.sendSwarmUpdate(cluster, to: engine)
    call.session.print("Swarm updated.")
    if !wasLocking, cluster["Spec"]["EncryptionConfig"]["AutoLockManagers"].isTrue {
      UnlockKeyPrinter.printUnlockKey(try engine.get("/swarm/unlockkey")["UnlockKey"].string ?? "", in: call.session)
    }
  }

  /// Sends the swarm's modified spec to the engine. The request includes the version number that the swarm had when it
  /// was read.
  static func sendSwarmUpdate(_ cluster: GoValue, to engine: DaemonClient, rotatingUnlockKey: Bool = false)
    throws(CLIError)
  {
    try engine.post(
      "/swarm/update",
      query: [
        "version": String(cluster["Version"]["Index"].integer ?? 0), "rotateWorkerToken": "false",
        "rotateManagerToken": "false", "rotateManagerUnlockKey": String(rotatingUnlockKey),
      ], body: cluster["Spec"].json)
  }
}
