import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmManager
import SwarmModel

/// What the user's machine tells a node that is a `dockerd` there.
public enum MachineWord: Sendable {
  /// The daemon has read its configuration again.
  case reloaded(DaemonFlags)
  /// The port of its manager cannot be had, for this reason.
  case cannotListen(String)
  /// A real process stands ready for the next container.
  case spareProcess(Int)
  /// A container's process has got the signal of this name.
  case signal(String, process: Int)
  /// A plugin has answered.
  case found(LegacyPlugin)
}

/// What a node shows of itself to others in a swarm, and what proves it.
public struct NodeCredentials: Sendable, Equatable {
  /// Its certificate.
  public var certificate: Certificate
  /// The root that it trusts, PEM.
  public var trustRoot: String
  /// Its private key.
  public var key: [UInt8]
  /// What that is locked with; nil without autolock.
  public var unlockKey: [UInt8]?
}

/// A node that is a `dockerd` of the user's machine.
extension SwarmNode {
  /// What it knows as such; nil for a machine of a lab.
  public var hosted: HostedDaemon? { engine.config.daemon.hosted }

  /// Where its manager listens; nil while none does.
  public var managerAddress: NetAddress? {
    guard swarm?.isServing == true, let text = swarm?.identity?.listenAddr else { return nil }
    return NetAddress(text, defaultPort: SwarmNode.managerPort)
  }

  /// Its credentials; nil in no swarm, and while it is locked.
  public var credentials: NodeCredentials? {
    guard let identity = swarm?.identity, let key = swarm?.secrets.certificateKey, !key.isEmpty else { return nil }
    return NodeCredentials(
      certificate: identity.certificate, trustRoot: identity.trust.trustRoot, key: key, unlockKey: swarm?.lockKey?.bytes
    )
  }

  /// Takes in what the machine tells.
  public mutating func hear(_ word: MachineWord, at now: Instant) {
    if !isUp { return }
    switch word {
    case .reloaded(let flags):
      engine.config.daemon = flags
      journal.add(.reloaded, at: now)
      let labels = JSON.array(flags.labels.map(JSON.string)).text
      let event = EngineEvent(
        .daemon, "reload", actor: hosted?.id ?? "", attributes: [("labels", labels), ("name", hostname)], at: now)
      changeEngine(at: now) { engine, out in engine.post(event, into: &out) }
      redescribe(at: now)
    case .cannotListen(let reason): giveUpListening(reason, at: now)
    case .spareProcess(let pid): engine.sparePID = pid
    case .signal(let name, let pid):
      changeEngine(at: now) { engine, out in engine.signal(name, process: pid, at: now, into: &out) }
    case .found(let plugin):
      if engine.plugins.contains(plugin) { return }
      engine.plugins.append(plugin)
      redescribe(at: now)
    }
  }

  /// A first attempt to get into a swarm leaves nothing behind. Any other node keeps its disk for the next start.
  ///
  /// **Differs from Docker:** it does not try again by itself.
  ///
  /// Source: moby/moby `daemon/cluster/swarm.go` (`Init`, `Join`), `daemon/cluster/noderunner.go` (`handleNodeExit`).
  private mutating func giveUpListening(_ reason: String, at now: Instant) {
    guard let address = managerAddress, let member = swarm, let identity = member.identity else { return }
    let refusal = APIError.cannotListen(on: address, reason)
    if let waiting = member.waiting {
      completions.append((waiting, .swarm(.failure(refusal))))
      if !member.isFromDisk { return endSwarm(Departure(request: nil, node: identity.node), at: now) }
    }
    closeConnections()
    uplink.unlisten(at: address)
    var failed = SwarmMember()
    (failed.identity, failed.advertisedIP, failed.state) = (identity, member.advertisedIP, .error(refusal.message))
    swarm = failed
  }
}
