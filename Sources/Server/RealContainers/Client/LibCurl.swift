import EngineTypes
import NIOConcurrencyHelpers

/// Passes the transfers of `RealEngineRequest` to the lab's `RealEngineConnection`.
struct LibCurl: Sendable {
  static let shared: Result<LibCurl, RealEngineError> = .success(LibCurl())
  static let connections: NIOLockedValueBox<[String: RealEngineConnection]> = NIOLockedValueBox([:])

  func performTransfer(
    _ request: EngineRequest, to host: String, timeoutSeconds: Int, onHead: (EngineResponse) -> Bool,
    onBody: ([UInt8]) -> Bool
  ) throws {
    try Self.connections.withLockedValue { $0[host] }?.transfer(request, onHead: onHead, onBody: onBody)
  }
}
