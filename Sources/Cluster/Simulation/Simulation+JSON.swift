import EngineTypes
import SimBase
import SimKernel
import SwarmNode
import World

/// Sends Engine API requests with JSON bodies, for scripts and randomized tests.
extension Simulation {
  /// An API response: its status, and its body parsed as JSON (`null` if it is not JSON).
  public struct JSONResponse: Sendable {
    /// The HTTP status.
    public var status: Int
    public var json: JSON

    /// Parses an engine's response.
    public init(_ response: EngineResponse) {
      status = response.status
      json = (try? JSON.parse(response.body)) ?? .null
    }
  }

  /// Builds a request for the current API version, with an optional JSON body.
  public static func makeRequest(_ method: String, _ path: String, _ body: JSON? = nil) -> EngineRequest {
    guard let body else { return EngineRequest(method, "/v1.51\(path)") }
    return EngineRequest(
      method, "/v1.51\(path)", headers: [HTTPHeader("Content-Type", "application/json")], body: Array(body.text.utf8))
  }

  /// Sends a request to a node and runs the simulation until the response arrives.
  ///
  /// Throws if the node is down or does not respond within `timeout`.
  public mutating func sendJSONRequest(
    _ method: String, _ path: String, _ body: JSON? = nil, at host: HostID, timeout: Duration = Simulation.timeout
  ) throws(EngineUnreachableError) -> JSONResponse {
    JSONResponse(try send(Simulation.makeRequest(method, path, body), to: host, timeout: timeout))
  }

  /// The machine that is the current Raft leader. If there are several leaders, for example in separate swarms, this is
  /// the first one.
  public var leader: HostID? { world.hosts.first { world[$0].isLeading } }
}
