import EngineTypes
import SimBase
import Workloads

// Source: moby/moby `api/server/router/plugin/plugin_routes.go`.

extension EngineRouter {
  /// The Engine API routes under `/plugins`. Simulated engines and registries have no plugins.
  static let pluginRoutes: [EngineAPIRoute] = [
    EngineAPIRoute("GET", "/plugins") { input throws(RequestDecodingError) in
      let filters = try input.parseFilters()
      try input.rethrowingAsRouteError { () throws(APIError) in
        try filters.validateNames("capability", "enabled")
        _ = try filters.parseBool(ofFilter: "enabled")
      }
      return .answered(.jsonResponse { $0.array { _ in } })
    },
    EngineAPIRoute("GET", "/plugins/privileges") { input throws(RequestDecodingError) in
      try input.validateRemoteQueryParameter()
      return .answered(.jsonResponse { $0.array { _ in } })
    },
    EngineAPIRoute("GET", "/plugins/{*}/json") { input throws(RequestDecodingError) in
      throw .refused(input.noSuchPlugin)
    },
    EngineAPIRoute("POST", "/plugins/pull") { input throws(RequestDecodingError) in
      try input.validateRemoteQueryParameter()
      throw .refused(APIError(.notImplemented, "installing a plugin is not supported by this engine"))
    },
    EngineAPIRoute("POST", "/plugins/create") { input throws(RequestDecodingError) in
      let name = input.query["name"]
      do throws(ImageReference.ParseError) { _ = try ImageReference(name) } catch {
        throw .refused(APIError(.system, "failed to parse reference \(name): \(error.message)"))
      }
      throw .refused(APIError(.system, "config not found"))
    },
    EngineAPIRoute("POST", "/plugins/{*}/enable") { input throws(RequestDecodingError) in
      let timeout = input.query["timeout"]
      if case .failure(let failure) = GoNumberParser.parseInt(timeout) {
        throw .refused(APIError(.system, failure.goErrorMessage(functionName: "Atoi", input: timeout)))
      }
      throw .refused(input.noSuchPlugin)
    },
    EngineAPIRoute("POST", "/plugins/{*}/upgrade") { input throws(RequestDecodingError) in
      try input.validateRemoteQueryParameter()
      throw .refused(input.noSuchPlugin)
    },
    EngineAPIRoute("POST", "/plugins/{*}/disable") { input throws(RequestDecodingError) in
      throw .refused(input.noSuchPlugin)
    },
    EngineAPIRoute("POST", "/plugins/{*}/push") { input throws(RequestDecodingError) in
      throw .refused(input.noSuchPlugin)
    },
    EngineAPIRoute("POST", "/plugins/{*}/set") { input throws(RequestDecodingError) in
      _ = try input.parseJSONBody()
      throw .refused(input.noSuchPlugin)
    },
    EngineAPIRoute("DELETE", "/plugins/{*}") { input throws(RequestDecodingError) in throw .refused(input.noSuchPlugin)
    },
  ]
}

extension RequestParameterDecoder {
  fileprivate var noSuchPlugin: APIError { APIError(.notFound, "plugin \(name.goQuoted) not found") }

  /// Throws if the `remote` parameter is not a valid image reference.
  fileprivate func validateRemoteQueryParameter() throws(RequestDecodingError) {
    do throws(ImageReference.ParseError) { _ = try ImageReference(query["remote"]) } catch {
      throw .refused(APIError(.system, error.message))
    }
  }
}
