import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmManager
import SwarmModel

/// An event from the host, for a node that runs as a `dockerd` process on the user's machine.
public enum DockerdHostEvent: Sendable {
  /// The daemon has read its configuration again.
  case reloaded(DaemonFlags)
  /// The manager's port could not be bound, for this reason.
  case cannotListen(String)
  /// The host has started an idle placeholder process with this PID. The next container that starts will report this
  /// PID as its main process.
  case spareProcess(Int)
  /// A container's process has received the named signal.
  case signal(String, process: Int)
  /// The daemon has discovered a legacy Docker plugin on the host.
  case found(LegacyDockerPlugin)
}

/// A node's TLS credentials: its certificate, trust root and private key.
public struct NodeCredentials: Sendable, Equatable {
  /// The node's certificate.
  public var certificate: Certificate
  /// The trusted root CA certificate, in PEM form.
  public var trustRoot: String
  /// The node's private key.
  public var key: [UInt8]
  /// The key that encrypts the private key; nil without autolock.
  public var unlockKey: [UInt8]?
}

/// Support for a node that runs as a `dockerd` process on the user's machine.
extension SwarmNode {
  /// The settings of a node that runs as a `dockerd` process on the user's machine; nil for a simulated machine.
  public var hosted: StandaloneDaemonSettings? { engine.config.daemon.hosted }

  /// The address on which the node's manager listens; nil if it is not listening.
  public var managerAddress: NetAddress? {
    guard swarm?.isServing == true, let text = swarm?.identity?.listenAddr else { return nil }
    return NetAddress(text, defaultPort: SwarmNode.managerPort)
  }

  /// The node's credentials; nil outside a swarm and while the node is locked.
  public var credentials: NodeCredentials? {
    guard let identity = swarm?.identity, let key = swarm?.secrets.certificateKey, !key.isEmpty else { return nil }
    return NodeCredentials(
      certificate: identity.certificate, trustRoot: identity.trust.trustRoot, key: key, unlockKey: swarm?.lockKey?.bytes
    )
  }

  /// Applies an event from the host machine: a config reload, a bind failure, a process event or a new plugin.
  public mutating func handleHostEvent(_ hostEvent: DockerdHostEvent, at now: Instant) {
    if !isUp { return }
    switch hostEvent {
    case .reloaded(let flags):
      engine.config.daemon = flags
      journal.appendEntry(.reloaded, at: now)
      let labels = JSON.array(flags.labels.map(JSON.string)).text
      let event = EngineEvent(
        .daemon, "reload", actor: hosted?.id ?? "", attributes: [("labels", labels), ("name", hostname)], at: now)
      mutateEngineAndDeliverEvents(at: now) { engine, out in engine.recordEvent(event, into: &out) }
      reportNodeDescriptionToAgent(at: now)
    case .cannotListen(let reason): handleListenFailure(reason, on: managerAddress, at: now)
    case .spareProcess(let pid): engine.sparePID = pid
    case .signal(let name, let pid):
      mutateEngineAndDeliverEvents(at: now) { engine, out in
        engine.sendHostSignal(named: name, toPID: pid, at: now, into: &out)
      }
    case .found(let plugin):
      if engine.plugins.contains(plugin) { return }
      engine.plugins.append(plugin)
      reportNodeDescriptionToAgent(at: now)
    }
  }

  /// Handles a failure to bind the manager's port. If the node is running its first `init` or `join`, that operation is
  /// rolled back. Otherwise the node keeps its swarm state for the next start.
  ///
  /// **Differs from Docker:** the node does not retry by itself.
  ///
  /// Source: moby/moby `daemon/cluster/swarm.go` (`Init`, `Join`), `daemon/cluster/noderunner.go` (`handleNodeExit`).
  mutating func handleListenFailure(_ reason: String, on address: NetAddress?, at now: Instant) {
    guard let address, let member = swarm, let identity = member.identity else { return }
    let refusal = APIError.listenError(on: address, reason: reason)
    if let waiting = member.waiting {
      completions.append((waiting, .swarm(.failure(refusal))))
      if !member.isFromDisk { return tearDownMembership(PendingLeave(request: nil, node: identity.node), at: now) }
    }
    closeConnections()
    uplink.stopListening(at: address)
    var failed = SwarmMembership()
    failed.identity = identity
    failed.advertisedIP = member.advertisedIP
    failed.state = .error(refusal.message)
    swarm = failed
  }
}
