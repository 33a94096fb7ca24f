import EngineTypes
import SimBase

/// Handles the requests that arrive on HTTP connections. All calls are made on the event loop.
package protocol HTTPService: AnyObject {
  /// Handles a complete request. The response may be sent at any later time.
  func handleRequest(_ request: EngineRequest, from connection: HTTPConnection)
  /// Handles bytes received on a hijacked connection.
  func handleHijackedBytes(_ bytes: [UInt8], from connection: HTTPConnection)
  /// Called when the client of a hijacked connection closes its write side.
  func clientDidCloseWriteSide(of connection: HTTPConnection)
  /// Called when the client disconnects before the response is complete.
  func clientDidDisconnect(from connection: HTTPConnection)
  /// Called when output for a slow client starts or stops being buffered on disk.
  func backpressureDidChange(on connection: HTTPConnection, isClientBehind isBehind: Bool)
  /// The maximum number of unread bytes buffered for one client.
  var unreadLimit: Int { get }
  /// Writes a line into the server's log.
  var log: (String) -> Void { get }
  /// The value of the `Date` response header.
  var date: Timestamp { get }
}
