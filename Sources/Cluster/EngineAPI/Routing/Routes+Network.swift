import EngineTypes
import SimBase

// Source: moby/moby `daemon/server/router/network/network_routes.go`.

extension EngineRouter {
  /// The Engine API routes under `/networks`.
  static let networkRoutes = [
    EngineAPIRoute("GET", "/networks") { input throws(RequestDecodingError) in try input.makeNetworkListCall() },
    EngineAPIRoute("GET", "/networks/") { input throws(RequestDecodingError) in try input.makeNetworkListCall() },
    EngineAPIRoute("POST", "/networks/create") { input throws(RequestDecodingError) in
      let version = input.version
      return .network(
        .create(
          try input.decodeBody { json throws(JSONDecodingError) in try NetworkCreateRequest(json, version: version) }))
    },
    EngineAPIRoute("POST", "/networks/prune") { input throws(RequestDecodingError) in
      .network(.prune(try input.parseFilters()))
    },
    EngineAPIRoute("POST", "/networks/{*}/connect") { input throws(RequestDecodingError) in
      let (container, settings) = try input.decodeBody { json throws(JSONDecodingError) in
        let fields = try JSONObjectDecoder(json, goType: "network.ConnectOptions")
        return (try fields.decodeString("Container"), fields.rawJSON(forKey: "EndpointConfig"))
      }
      return .network(.connect(input.name, container: container, settings: settings))
    },
    EngineAPIRoute("POST", "/networks/{*}/disconnect") { input throws(RequestDecodingError) in
      let (container, force) = try input.decodeBody { json throws(JSONDecodingError) in
        let fields = try JSONObjectDecoder(json, goType: "network.DisconnectOptions")
        return (try fields.decodeString("Container"), try fields.decodeBool("Force"))
      }
      return .network(.disconnect(input.name, container: container, force: force))
    },
    EngineAPIRoute("GET", "/networks/{*}") { input throws(RequestDecodingError) in
      let isVerbose = try input.rethrowingAsRouteError { () throws(APIError) in
        try input.query.parseStrictBool("verbose")
      }
      return .network(.inspect(input.name, scope: input.query["scope"], isVerbose: isVerbose))
    },
    EngineAPIRoute("DELETE", "/networks/{*}") { input throws(RequestDecodingError) in .network(.remove(input.name)) },
  ]
}

extension RequestParameterDecoder {
  fileprivate func makeNetworkListCall() throws(RequestDecodingError) -> EngineAPICall {
    let filters = try parseFilters()
    return .network(.list(try rethrowingAsRouteError { () throws(APIError) in try NetworkListFilter(filters) }))
  }
}
