import DockerCLI
import EngineTypes

/// The version of the Engine API in which swarmlab speaks to a real engine.
///
/// Source: docker/docker `client/client.go` (`NegotiateAPIVersionPing`).
package struct NegotiatedAPIVersion: Sendable {
  /// The request whose answer tells an engine's newest version.
  package static let ping: EngineRequest = EngineRequest("GET", "/_ping")
  /// The newest version whose shapes swarmlab's own requests know.
  private static let preferred: String = "1.51"

  /// The version, such as `1.41`; nil if the engine names none.
  package let text: String?
  private let engineMaximum: String?

  package init(pingResponse: EngineResponse, settings: DockerClientSettings = DockerClientSettings()) {
    engineMaximum = pingResponse.header("Api-Version")
    let fixed = settings.variable("DOCKER_API_VERSION").map { String($0.trimmingPrefix("v")) }
    text = fixed ?? engineMaximum.map { naturallyPrecedes($0, Self.preferred) ? $0 : Self.preferred }
  }

  /// Adds the version to a request that has none, and lowers one that is too new for the engine.
  package func apply(to request: EngineRequest) -> EngineRequest {
    var result = request
    if request.target.hasPrefix("/v1.") {
      let requested = String(request.target.dropFirst(2).prefix { $0 != "/" })
      guard let engineMaximum, naturallyPrecedes(engineMaximum, requested) else { return request }
      result.target = "/v" + engineMaximum + request.target.dropFirst(2 + requested.count)
    } else if let text, request.target != Self.ping.target {
      result.target = "/v" + text + request.target
    }
    return result
  }
}
