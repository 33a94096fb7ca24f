import EngineTypes
import SimBase

/// Who answers the requests that come in over connections. All calls are made on the event loop.
package protocol HTTPService: AnyObject {
  /// A whole request has come in; the answer may come at any later time.
  func received(_ request: EngineRequest, from connection: HTTPConnection)
  /// Bytes on a connection that was hijacked.
  func received(_ bytes: [UInt8], from connection: HTTPConnection)
  /// The client of a hijacked connection will write no more.
  func closedWriting(_ connection: HTTPConnection)
  /// The client is gone, or no longer wants its answer.
  func hungUp(_ connection: HTTPConnection)
  /// The client has stopped reading, or reads so slowly that what it is sent waits on the disk; or no longer does.
  func fellBehind(_ connection: HTTPConnection, _ isBehind: Bool)
  /// How many bytes may wait for one client.
  var unreadLimit: Int { get }
  /// Writes a line into the server's log.
  var log: (String) -> Void { get }
  /// What the `Date` header says.
  var date: Timestamp { get }
}
