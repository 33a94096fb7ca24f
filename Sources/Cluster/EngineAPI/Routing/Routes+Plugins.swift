import EngineTypes
import SimBase
import Workloads

// Source: moby/moby `api/server/router/plugin/plugin_routes.go`.

extension EngineRouter {
  /// The Engine API routes under `/plugins`. Simulated engines and registries have no plugins.
  static let pluginRoutes: [Route] = [
    Route("GET", "/plugins") { input throws(RouteError) in
      let filters = try input.parseFilters()
      try input.withRouteError { () throws(APIError) in
        try filters.validateNames("capability", "enabled")
        _ = try filters.parseBool(ofFilter: "enabled")
      }
      return .answered(.jsonResponse { $0.array { _ in } })
    },
    Route("GET", "/plugins/privileges") { input throws(RouteError) in
      try input.validateRemoteReference()
      return .answered(.jsonResponse { $0.array { _ in } })
    },
    Route("GET", "/plugins/{*}/json") { input throws(RouteError) in throw .refused(input.noSuchPlugin) },
    Route("POST", "/plugins/pull") { input throws(RouteError) in
      try input.validateRemoteReference()
      throw .refused(APIError(.notImplemented, "installing a plugin is not supported by this engine"))
    },
    Route("POST", "/plugins/create") { input throws(RouteError) in
      let name = input.query["name"]
      do throws(ImageReference.ParseError) { _ = try ImageReference(name) } catch {
        throw .refused(APIError(.system, "failed to parse reference \(name): \(error.message)"))
      }
      throw .refused(APIError(.system, "config not found"))
    },
    Route("POST", "/plugins/{*}/enable") { input throws(RouteError) in
      let timeout = input.query["timeout"]
      if case .failure(let failure) = GoNumberParser.parseInt(timeout) {
        throw .refused(APIError(.system, failure.goErrorMessage(functionName: "Atoi", input: timeout)))
      }
      throw .refused(input.noSuchPlugin)
    },
    Route("POST", "/plugins/{*}/upgrade") { input throws(RouteError) in
      try input.validateRemoteReference()
      throw .refused(input.noSuchPlugin)
    },
    Route("POST", "/plugins/{*}/disable") { input throws(RouteError) in throw .refused(input.noSuchPlugin) },
    Route("POST", "/plugins/{*}/push") { input throws(RouteError) in throw .refused(input.noSuchPlugin) },
    Route("POST", "/plugins/{*}/set") { input throws(RouteError) in
      _ = try input.parseJSONBody()
      throw .refused(input.noSuchPlugin)
    },
    Route("DELETE", "/plugins/{*}") { input throws(RouteError) in throw .refused(input.noSuchPlugin) },
  ]
}

extension MatchedRequest {
  fileprivate var noSuchPlugin: APIError { APIError(.notFound, "plugin \(name.goQuoted) not found") }

  /// Throws if the `remote` parameter is not a valid image reference.
  fileprivate func validateRemoteReference() throws(RouteError) {
    do throws(ImageReference.ParseError) { _ = try ImageReference(query["remote"]) } catch {
      throw .refused(APIError(.system, error.message))
    }
  }
}
