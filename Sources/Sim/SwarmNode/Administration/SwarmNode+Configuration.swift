import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel

/// What a node's daemon reads from the machine's files.
extension SwarmNode {
  /// Reads `daemon.json` and the data root, before `boot`. False where the daemon does not start; its journal says why.
  public mutating func prepareStart(with flags: DaemonFlags, at now: Instant) -> Bool {
    do throws(DaemonFlags.Fault) {
      let configured = try flags.configured(by: engine.machineFiles)
      // Whoever moves the data root means to keep it.
      if configured.settings["data-root"] != nil { discardFolderEdits() }
      try adoptFolderEdits(at: now)
      if configured.restoresLive, kept.isInSwarm {
        throw .init(text: "failed to start cluster component: \(APIError.restoresLive.message)")
      }
      engine.config.daemon = configured
      return true
    } catch {
      journal.add(.failed(error.text), at: now)
      return false
    }
  }

  /// Reads `daemon.json` again, as on SIGHUP.
  public mutating func reload(with flags: DaemonFlags, at now: Instant) {
    do throws(DaemonFlags.Fault) {
      // In one expression with the next line, Swift 6.3 releases the flags twice.
      let fresh = try flags.configured(by: engine.machineFiles)
      hear(.reloaded(engine.config.daemon.reloading(fresh)), at: now)
    } catch { journal.add(.error("msg=\"Error reloading configuration\" error=\(error.text.goQuoted)"), at: now) }
  }
}
