import Engine
import SimBase
import SwarmModel

/// An action that an agent asks its node to perform.
public enum AgentAction: Sendable {
  /// Pick a manager and connect to it; `handleConnected` or `handleDisconnected` follows.
  case connect
  /// Send this request to the dispatcher over the current manager connection.
  case call(AgentSession.CallKind, DispatcherCall)
  /// Close the connection.
  case disconnect
  /// A dispatcher has registered this node.
  case registered
  /// A session message with the node object, the managers and the trust root.
  case message(SessionMessage)
  /// Append this record to the agent's task file.
  case record([UInt8])
  /// Replace the agent's task file with these records.
  case rewriteRecords([[UInt8]])
  /// Forward an engine notification that resulted from the agent's own engine call, because API clients may wait for
  /// it.
  case forwardEngineNotice(EngineNotice)
  /// Write this to the engine's log.
  case log(LoggedError)
}
