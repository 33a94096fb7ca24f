import Engine
import SimBase
import SwarmModel

/// An action that an agent asks its node to perform.
public enum AgentRequestToNode: Sendable {
  /// Pick a manager and connect to it; `handleConnected` or `handleDisconnected` follows.
  case connect
  /// Send this request to the dispatcher over the current manager connection.
  case call(AgentSession.DispatcherRPCKind, DispatcherRequest)
  /// Close the connection.
  case disconnect
  /// A dispatcher has registered this node.
  case registered
  /// A session message with the node object, the managers and the trust root.
  case message(AgentSessionMessage)
  /// Asks the node to append this encoded record to the file in which the agent persists its tasks.
  case record([UInt8])
  /// Asks the node to replace the file in which the agent persists its tasks with these encoded records.
  case rewriteRecords([[UInt8]])
  /// Asks the node to forward an engine notification that one of the agent's own engine calls caused. API clients may
  /// be waiting for that notification.
  case forwardEngineNotice(EngineClientNotification)
  /// Asks the node to write this error to the Docker daemon's log.
  case log(DaemonLogError)
}
