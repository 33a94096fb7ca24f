import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel

/// Loads the daemon's configuration from the machine's files.
extension SwarmNode {
  /// Reads `daemon.json` and the data root before `boot`. Returns false, and logs why, if the daemon cannot start.
  public mutating func tryLoadDaemonConfiguration(with flags: DaemonFlags, at now: Instant) -> Bool {
    do throws(DaemonFlags.ConfigurationError) {
      let installed = try flags.withInstalledVersion(in: engine.machineFiles)
      let configured = try installed.mergingConfigFile(from: engine.machineFiles)
      // A user who moves the data root intends to keep the state, so the edits are discarded.
      if configured.settings["data-root"] != nil { discardEditedSwarmFiles() }
      try loadEditedSwarmFiles(at: now)
      if let reason = configured.swarmIncompatibility, persistedState.isInSwarm {
        throw .init(text: "failed to start cluster component: \(reason)")
      }
      engine.config.daemon = configured
      loadHostname(at: now)
      return true
    } catch {
      journal.appendEntry(.failed(error.text), at: now)
      return false
    }
  }

  public static func isValidHostname(_ name: String) -> Bool {
    (1...64).contains(name.count) && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-".contains($0)) }
  }

  /// Takes the name that a user has written to `/etc/hostname`, and reports it to the managers.
  public mutating func loadHostname(at now: Instant) {
    guard let name = engine.machineFiles.readText("/etc/hostname")?.trimmed(), Self.isValidHostname(name),
      name != hostname
    else { return }
    hostname = name
    engine.hostname = name
    if isUp { reportNodeDescriptionToAgent(at: now) }
  }

  /// Reloads the daemon's configuration from `daemon.json`, as `dockerd` does on SIGHUP.
  public mutating func reloadDaemonConfiguration(with flags: DaemonFlags, at now: Instant) {
    do throws(DaemonFlags.ConfigurationError) {
      let fresh = try flags.withInstalledVersion(in: engine.machineFiles).mergingConfigFile(from: engine.machineFiles)
      handleHostEvent(.reloaded(engine.config.daemon.withReloadableSettings(from: fresh)), at: now)
    } catch {
      journal.appendEntry(.error("msg=\"Error reloading configuration\" error=\(error.text.goQuoted)"), at: now)
    }
  }
}
