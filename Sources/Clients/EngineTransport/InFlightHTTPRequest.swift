import EngineTypes
import SimBase

/// An HTTP request that has been sent to an engine, with the part of its response received so far. None of its methods
/// block.
package protocol InFlightHTTPRequest: AnyObject {
  var head: EngineResponse? { get }
  /// Whether `takeBytes()` would return any bytes.
  var hasBytes: Bool { get }
  /// The outcome of the request: success if the response is complete, or failure if the connection broke. Nil while
  /// more of the response may arrive.
  var end: Result<Void, EngineUnreachableError>? { get }
  /// Whether the buffer of unsent bytes is full, so that the caller should wait before writing more.
  var isCongested: Bool { get }

  func takeBytes() -> [UInt8]
  /// Sends bytes on a hijacked connection.
  func write(_ bytes: [UInt8])
  func closeWriting()
  func close()
}

/// Blocks a client until a condition holds or a duration has passed, in real time or in a simulation's virtual time.
package protocol InterruptibleWaiter: AnyObject {
  /// The current date and time. The CLI uses it to compute ages such as "5 minutes ago".
  var date: Timestamp { get }
  /// Waits until a condition holds. Returns false if the program is interrupted first.
  func waitUnlessInterrupted(until condition: @escaping () -> Bool) -> Bool
  func sleep(_ duration: Duration)
}
