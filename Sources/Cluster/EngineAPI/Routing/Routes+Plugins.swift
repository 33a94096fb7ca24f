import EngineTypes
import SimBase
import Workloads

// Source: moby/moby `api/server/router/plugin/plugin_routes.go`.

extension EngineRouter {
  /// The Engine API routes under `/plugins`. Simulated engines and registries have no plugins.
  static let pluginRoutes: [EngineAPIRoute] = [
    EngineAPIRoute("GET", "/plugins") { input throws(RouteError) in
      let filters = try input.parseFilters()
      try input.rethrowingAsRouteError { () throws(APIError) in
        try filters.validateNames("capability", "enabled")
        _ = try filters.parseBool(ofFilter: "enabled")
      }
      return .answered(.jsonResponse { $0.array { _ in } })
    },
    EngineAPIRoute("GET", "/plugins/privileges") { input throws(RouteError) in
      try input.validateRemoteReference()
      return .answered(.jsonResponse { $0.array { _ in } })
    },
    EngineAPIRoute("GET", "/plugins/{*}/json") { input throws(RouteError) in throw .refused(input.noSuchPlugin) },
    EngineAPIRoute("POST", "/plugins/pull") { input throws(RouteError) in
      try input.validateRemoteReference()
      throw .refused(APIError(.notImplemented, "installing a plugin is not supported by this engine"))
    },
    EngineAPIRoute("POST", "/plugins/create") { input throws(RouteError) in
      let name = input.query["name"]
      do throws(ImageReference.ParseError) { _ = try ImageReference(name) } catch {
        throw .refused(APIError(.system, "failed to parse reference \(name): \(error.message)"))
      }
      throw .refused(APIError(.system, "config not found"))
    },
    EngineAPIRoute("POST", "/plugins/{*}/enable") { input throws(RouteError) in
      let timeout = input.query["timeout"]
      if case .failure(let failure) = GoNumberParser.parseInt(timeout) {
        throw .refused(APIError(.system, failure.goErrorMessage(functionName: "Atoi", input: timeout)))
      }
      throw .refused(input.noSuchPlugin)
    },
    EngineAPIRoute("POST", "/plugins/{*}/upgrade") { input throws(RouteError) in
      try input.validateRemoteReference()
      throw .refused(input.noSuchPlugin)
    },
    EngineAPIRoute("POST", "/plugins/{*}/disable") { input throws(RouteError) in throw .refused(input.noSuchPlugin) },
    EngineAPIRoute("POST", "/plugins/{*}/push") { input throws(RouteError) in throw .refused(input.noSuchPlugin) },
    EngineAPIRoute("POST", "/plugins/{*}/set") { input throws(RouteError) in
      _ = try input.parseJSONBody()
      throw .refused(input.noSuchPlugin)
    },
    EngineAPIRoute("DELETE", "/plugins/{*}") { input throws(RouteError) in throw .refused(input.noSuchPlugin) },
  ]
}

extension RouteMatchedRequest {
  fileprivate var noSuchPlugin: APIError { APIError(.notFound, "plugin \(name.goQuoted) not found") }

  /// Throws if the `remote` parameter is not a valid image reference.
  fileprivate func validateRemoteReference() throws(RouteError) {
    do throws(ImageReference.ParseError) { _ = try ImageReference(query["remote"]) } catch {
      throw .refused(APIError(.system, error.message))
    }
  }
}
