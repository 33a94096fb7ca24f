import EngineTypes
import SimBase

/// A request and its response, as far as that has come. No call waits.
package protocol EngineExchange: AnyObject {
  var head: EngineResponse? { get }
  /// Whether `takeBytes` has something.
  var hasBytes: Bool { get }
  /// Whether the response is whole or the connection broke; nil while more may come.
  var end: Result<Void, EngineUnreachable>? { get }
  /// Whether so much is still to be sent that a writer should wait.
  var isCongested: Bool { get }

  func takeBytes() -> [UInt8]
  /// Sends bytes on a hijacked connection.
  func write(_ bytes: [UInt8])
  func closeWriting()
  func close()
}

/// How a program waits: on the wall clock, or in a cluster's time beside other programs.
package protocol Waiter: AnyObject {
  /// The date that ages are reckoned from.
  var date: Timestamp { get }
  /// Waits until a condition holds. Returns false if the program is interrupted first.
  func wait(until condition: @escaping () -> Bool) -> Bool
  func sleep(_ duration: Duration)
}
