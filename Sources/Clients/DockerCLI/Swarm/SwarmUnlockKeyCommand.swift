import EngineTypes
import SimBase

/// `docker swarm unlock-key`: shows or rotates the key that unlocks managers.
///
/// Source: docker/cli `cli/command/swarm/unlock_key.go`.
enum SwarmUnlockKeyCommand {
  static let command = CLICommand(
    use: "unlock-key [OPTIONS]", short: "Manage the unlock key",
    options: [
      CLIOption("rotate", nil, .bool, "Rotate unlock key"), CLIOption("quiet", "q", .bool, "Only display token"),
    ], need: .manager, run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    let isQuiet = call.flags.boolValue("quiet")
    if call.flags.boolValue("rotate") {
      let cluster = GoValue(try engine.get("/swarm"), as: "swarm.Swarm")
      guard cluster["Spec"]["EncryptionConfig"]["AutoLockManagers"].isTrue else {
        throw CLIError("cannot rotate because autolock is not turned on")
      }
      try SwarmUpdateCommand.sendSwarmUpdate(cluster, to: engine, rotatingUnlockKey: true)
      if !isQuiet { call.session.print("Successfully rotated manager unlock key.") }
    }
    let key: String
    do throws(CLIError) {
      key = try engine.get("/swarm/unlockkey")["UnlockKey"].string ?? ""
    } catch {
      throw CLIError("could not fetch unlock key: \(error.message)")
    }
    if key.isEmpty { throw CLIError("no unlock key is set") }
    if isQuiet { call.session.print(key) } else { UnlockKeyPrinter.printUnlockKey(key, in: call.session) }
  }
}

/// Prints an unlock key with instructions for using it.
enum UnlockKeyPrinter {
  static func printUnlockKey(_ key: String, in session: CLISession) {
    if key.isEmpty { return }
    session.print(
      """
      To unlock a swarm manager after it restarts, run the `docker swarm unlock`
      command and provide the following key:

          \(key)

      Remember to store this key in a password manager, since without it you
      will not be able to restart the manager.
      """)
  }
}
