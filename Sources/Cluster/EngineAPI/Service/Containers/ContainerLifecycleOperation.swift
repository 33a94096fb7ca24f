import Engine
import EngineTypes
import SimBase
import SwarmNode
import Workloads

/// Handles `start`, `stop`, `restart`, `kill` and `rm`: calls the engine, and responds with 204 when it has finished.
///
/// A client disconnect does not cancel the change. A kill waits only for SIGKILL, as other signals can have any effect.
///
/// Source: moby/moby `daemon/start.go`, `stop.go`, `restart.go`, `kill.go`, `delete.go`.
struct ContainerLifecycleOperation: PendingAPIOperation {
  /// The requested lifecycle change.
  enum LifecycleAction: Sendable {
    case start
    case stop(signal: String?, seconds: Int?)
    case restart(signal: String?, seconds: Int?)
    case kill(signal: String)
    case remove(force: Bool, volumes: Bool)
  }

  private let change: LifecycleAction
  private let name: String
  private var container: ContainerID?
  private var attaching: SwarmNetworkAttacher?
  private var attachedNetworks: [EngineNetworkID] = []
  /// Whether this restart runs as a stop followed by a start, so that the container can be reattached to its swarm
  /// networks in between.
  private var isRestartingInTwoSteps = false

  init(_ change: LifecycleAction, _ name: String) {
    self.change = change
    self.name = name
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    let key = ContainerReference.typed(name)
    let now = context.now
    do throws(APIError) {
      // The signal is validated before the container is looked up.
      if case .kill(let signal) = change, !signal.isEmpty, Signal(signal) == nil {
        throw APIError(.invalidParameter, "cannot kill container: \(name): invalid signal: \(signal)")
      }
      do { container = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.container(key).id } } catch
      {
        guard case .kill = change else { throw error }
        throw APIError(error.cause, "cannot kill container: \(name): \(error.message)")
      }
      switch change {
      case .start: try attachNetworksThenStartContainer(&context, on: &node)
      case .stop(let signal, let seconds):
        try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
          try engine.stopContainer(key, timeout: seconds.timeout, signal: signal, at: now, into: &out)
        }
      case .restart(let signal, let seconds) where try needsNetworkReattachment(on: node):
        isRestartingInTwoSteps = true
        try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
          try engine.stopContainer(key, timeout: seconds.timeout, signal: signal, at: now, into: &out)
        }
      case .restart(let signal, let seconds):
        try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
          try engine.restartContainer(key, timeout: seconds.timeout, signal: signal, at: now, into: &out)
        }
      case .kill(let signal):
        try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
          try engine.killContainer(key, signal: signal, at: now, into: &out)
        }
        if !signal.isEmpty && Signal(signal) != .kill { context.respond(.emptyResponse(204)) }
      case .remove(let force, let volumes):
        try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
          try engine.removeContainer(key, force: force, withVolumes: volumes, at: now, into: &out)
        }
      }
    } catch {
      context.respond(.errorResponse(error))
    }
  }

  var nextDeadline: Instant? { attaching?.nextDeadline }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    if attaching != nil { return resumeAttachingNetworks(after: operationEvent, &context, on: &node) }
    guard case .notice(let notice) = operationEvent, let container else { return }
    if isRestartingInTwoSteps, case .stopped(container) = notice {
      do throws(APIError) { try attachNetworksThenStartContainer(&context, on: &node) } catch {
        context.respond(.errorResponse(error))
      }
      return
    }
    switch (change, notice) {
    case (.start, .started(container)), (.stop, .stopped(container)), (.restart, .restarted(container)),
      (.kill, .died(container, _)):
      context.respond(.emptyResponse(204))
    // A removed container also counts as stopped.
    case (.remove, .removed(container)), (.stop, .removed(container)), (.kill, .removed(container)):
      context.respond(.emptyResponse(204))
    case (.start, .startFailed(container, let error)), (.restart, .startFailed(container, let error)):
      context.respond(.errorResponse(APIError(error)))
    case (.start, .removed(container)), (.restart, .removed(container)):
      context.respond(.errorResponse(APIError(.noSuchContainer(name))))
    default: break
    }
  }
}

extension ContainerLifecycleOperation {
  /// Returns whether a restart must attach the container to its swarm networks again. This is true for a running
  /// container with such attachments, because stopping releases them.
  private func needsNetworkReattachment(on node: SwarmNode) throws(APIError) -> Bool {
    guard let known = container.flatMap({ node.engine.container($0) }), known.task == nil else { return false }
    return known.state.isRunning && !known.host.value.autoRemove
      && known.endpoints.contains { node.engine.network($0.network)?.hasSwarmAddresses == true }
  }

  /// Starts the container, after first attaching it to any swarm networks that it needs.
  private mutating func attachNetworksThenStartContainer(
    _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) throws(APIError) {
    guard let container, let known = node.engine.container(container) else { return }
    let now = context.now
    let isRestart = isRestartingInTwoSteps
    if let next = SwarmNetworkAttacher.firstUnattachedNetwork(of: known, on: node, alreadyAttached: attachedNetworks) {
      attaching = SwarmNetworkAttacher(container, to: next.name, requestedAddress: next.address, at: now)
      attaching?.requestAttachment(forRequest: context.id, on: &node, at: now)
      return
    }
    try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
      try engine.startContainer(.id(container), asRestart: isRestart, at: now, into: &out)
    }
  }

  private mutating func resumeAttachingNetworks(
    after event: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    switch attaching?.handleEvent(event, context, on: &node) {
    case .pending, nil: return
    case .failed(let error):
      if let container, node.engine.container(container)?.host.value.autoRemove == true {
        try? node.mutateEngineThrowingAPIError(at: context.now) { engine, out throws(EngineError) in
          try engine.removeContainer(.id(container), force: true, withVolumes: true, at: context.now, into: &out)
        }
      }
      if let container { node.releaseNetworkAttachments(of: container, at: context.now) }
      context.respond(.errorResponse(APIError(error.cause, "failed to set up container networking: \(error.message)")))
    case .attached(let attachment, let address):
      attaching = nil
      attachedNetworks.append(attachment.network)
      node.addStandaloneNetworkAttachment(attachment)
      do throws(APIError) {
        try node.mutateEngineThrowingAPIError(at: context.now) { engine, _ throws(EngineError) in
          try engine.recordSwarmAssignedAddress(
            address, forContainer: .id(attachment.container), onNetwork: attachment.network)
        }
        try attachNetworksThenStartContainer(&context, on: &node)
      } catch {
        node.releaseNetworkAttachments(of: attachment.container, at: context.now)
        context.respond(.errorResponse(error))
      }
    }
  }
}

extension Int? {
  /// A stop timeout in seconds, converted to the `Duration` to wait before sending SIGKILL. A negative value means no
  /// limit. Nil means that the container's own stop timeout applies.
  fileprivate var timeout: Duration? { map { .seconds(Int64($0)) } }
}
