import EngineTypes
import SimBase

// Source: moby/moby `daemon/server/router/system/system_routes.go`, `plugin`, `build`.

extension EngineRouter {
  /// The engine-wide API routes, such as `/_ping`, `/info` and `/events`.
  static let systemRoutes = [
    EngineAPIRoute("GET", "/_ping") { input throws(RequestDecodingError) in .ping },
    EngineAPIRoute("HEAD", "/_ping") { input throws(RequestDecodingError) in .ping },
    EngineAPIRoute("GET", "/version") { input throws(RequestDecodingError) in .version },
    EngineAPIRoute("GET", "/info") { input throws(RequestDecodingError) in .info },
    EngineAPIRoute("GET", "/events") { input throws(RequestDecodingError) in
      .system(
        .events(
          try input.rethrowingAsRouteError { () throws(APIError) in
            try EventsQuery(input.query, accept: input.request.header("Accept") ?? "")
          }))
    },
    EngineAPIRoute("GET", "/system/df") { input throws(RequestDecodingError) in
      .system(
        .diskUsage(
          try input.rethrowingAsRouteError { () throws(APIError) in try DiskUsageKind.parseRequestedKinds(input.query)
          }, isVerbose: input.query.boolValue("verbose")
        ))
    },
    EngineAPIRoute("POST", "/auth") { input throws(RequestDecodingError) in
      try input.rethrowingAsRouteError { () throws(APIError) in
        let json = try RequestBodyParser.parseFirstJSONDocument(of: input.request)
        do throws(JSONDecodingError) {
          let fields = try JSONObjectDecoder(json, goType: "registry.AuthConfig")
          return .system(
            .login(
              user: try fields.decodeString("username"), password: try fields.decodeString("password"),
              server: try fields.decodeString("serveraddress")))
        } catch {
          // This route returns only the message of Go's decoder, as an uncategorised error.
          let text = APIError(error).message
          throw APIError(.system, text.hasPrefix("invalid JSON: ") ? String(text.dropFirst(14)) : text)
        }
      }
    },
    // Not a Docker route: the lab server uploads the laptop's files here, for containers on the laptop's engine.
    EngineAPIRoute("PUT", "/lab/files") { input throws(RequestDecodingError) in
      .system(.uploadHostFiles(input.query["path"], archive: input.request.body))
    },
    EngineAPIRoute("POST", "/build/prune") { input throws(RequestDecodingError) in
      let filters = try input.parseFilters()
      try input.rethrowingAsRouteError { () throws(APIError) in
        do throws(APIError) {
          try filters.validateNames(
            "description", "id", "inuse", "label", "label!", "parent", "private", "shared", "type", "until",
            "unused-for")
        } catch {
          throw APIError(error.cause, "failed to prune build cache: \(error.message)")
        }
      }
      return .system(.pruneBuilds(filters))
    },
  ]
}
