import SimBase

/// A change that may alter how an engine answers connections.
public enum EngineChange: Sendable {
  /// A container's state, files or servers have changed.
  case container(ContainerID)
  /// The engine has joined or left the routing mesh.
  case routingMesh
}

/// Records which containers change, so that probes, health checks and replica counts need not look at the others.
extension Engine {
  /// Removes and returns the changes since the last call, oldest first.
  public mutating func drainChanges() -> [EngineChange] {
    defer { queues.changes = [] }
    return queues.changes
  }

  /// Records that a container may answer differently from now on, and wakes its health check.
  mutating func recordChange(of containerNumber: ContainerNumber) {
    discardRecordedHealthCheck(of: containerNumber)
    publishChange(of: containerNumber)
  }

  /// Records a change of every running container that has a mount, before the files behind a mount change.
  mutating func recordChangeOfMountedFiles(at now: Instant) {
    replaySkippedHealthChecks(upTo: now)
    for number in memory.running.keys where !disk.containers[existing: number].mounts.isEmpty {
      recordChange(of: number)
    }
  }

  /// Tells the observers outside the engine that a container has changed.
  mutating func publishChange(of containerNumber: ContainerNumber) {
    containerRevision += 1
    if let id = disk.containers.read(containerNumber, { $0.id }) { publish(.container(id)) }
  }

  mutating func publish(_ change: EngineChange) {
    if config.isConnectedToLab { queues.changes.append(change) }
  }
}
