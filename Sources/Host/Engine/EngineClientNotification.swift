import EngineTypes
import Shell
import SimBase
import Workloads

/// Identifies an image pull. IDs are never reused within an engine.
public struct ImagePullID: Hashable, Comparable, Sendable {
  public let number: Int

  /// Orders pulls by creation.
  public static func < (a: ImagePullID, b: ImagePullID) -> Bool { a.number < b.number }
}

/// A notification from an engine to a client that is waiting for it, such as an API request or the swarm agent.
///
/// The engine queues notifications in chronological order. After each call into the engine, the caller must deliver
/// them to the clients.
public enum EngineClientNotification: Sendable, Equatable {
  /// A pull made progress.
  case pullProgressed(ImagePullID)
  /// A pull finished, with an error if it failed.
  case pulled(ImagePullID, EngineError?)
  /// A push finished, with an error if it failed.
  case pushed(ImagePushID, EngineError?)
  /// A registry replied to a standalone request, one that is not part of an image pull or push.
  case registryReplied(RegistryRequestID, RegistryReply)
  /// The real Docker engine has sent a part of its reply to an API request's call.
  case realEngineReplied(RequestID, RealEngineReply)
  /// A container's main process started.
  case started(ContainerID)
  /// A container could not be started by its restart policy or by a restart request.
  case startFailed(ContainerID, EngineError)
  /// A container's main process exited, which completes `docker wait`.
  case died(ContainerID, exitCode: Int32)
  /// A stop request completed.
  case stopped(ContainerID)
  /// A restart request completed.
  case restarted(ContainerID)
  /// A container's health has changed.
  case healthChanged(ContainerID, Health.Status)
  /// A container was removed.
  case removed(ContainerID)
  /// A container with an attached client wrote output.
  case output(ContainerID, OutputStream, [UInt8])
  /// A container whose log is being followed has new log lines.
  case logged(ContainerID)
  /// An exec's process started.
  case execStarted(ExecID)
  /// An exec wrote output.
  case execOutput(ExecID, OutputStream, [UInt8])
  /// An exec exited.
  case execEnded(ExecID, exitCode: Int32)
  /// New events are available to event subscribers.
  case eventsAdded
  /// All containers have stopped after a call to `shutDown`.
  case shutDown
}
