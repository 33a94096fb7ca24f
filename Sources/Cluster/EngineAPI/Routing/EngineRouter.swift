import EngineTypes
import SimBase

/// The result of routing a request: the client's API version and the decoded call.
public struct DecodedAPIRequest: Sendable {
  /// The API version in the request path, or the newest supported version if the path has none.
  public var version: APIVersion
  /// The decoded call.
  public var call: EngineAPICall
}

/// Routes and decodes Engine API requests. The router has no access to a node, so it rejects only the requests that are
/// invalid on any node with the same API versions.
///
/// An unknown path and a wrong method on a known path both give `page not found`.
///
/// Source: moby/moby `daemon/server/server.go`, `daemon/server/router`.
public enum EngineRouter {
  /// The routes, grouped by first path segment. Within a group, the first match wins.
  private static let table: [String: [EngineAPIRoute]] = {
    var table: [String: [EngineAPIRoute]] = [:]
    for route in routes { table[route.firstSegment, default: []].append(route) }
    return table
  }()

  /// Every route in the order in which they are tried.
  static let routes: [EngineAPIRoute] =
    systemRoutes + pluginRoutes + swarmRoutes + networkRoutes + containerRoutes + imageRoutes

  /// Finds the route for a request and decodes its parameters.
  public static func route(
    _ request: EngineRequest, serving served: ClosedRange<APIVersion> = APIVersion.oldest...APIVersion.newest
  ) -> DecodedAPIRequest {
    let target = HTTPRequestTarget(request.target)
    let version = target.version ?? served.upperBound
    return DecodedAPIRequest(
      version: version, call: decodeCall(request, target: target, version: version, served: served))
  }

  private static func decodeCall(
    _ request: EngineRequest, target: HTTPRequestTarget, version: APIVersion, served: ClosedRange<APIVersion>
  )
    -> EngineAPICall
  {
    if request.method == "OPTIONS" { return .answered(.emptyResponse()) }
    if let clean = target.cleanTarget {
      var answer = SimulatedAPIResponse.pageNotFound
      answer.status = 301
      answer.headers = [HTTPHeader("Location", clean)]
      answer.body = DatePlaceholderBuffer()
      return .answered(answer)
    }
    let segments = target.path.split(separator: "/", omittingEmptySubsequences: false).dropFirst()
    for route in table[String(segments.first ?? "")] ?? [] where route.method == request.method {
      guard let names = route.placeholderValues(matchingPath: Array(segments)) else { continue }
      if let first = route.firstVersion, first > served.upperBound { continue }
      do throws(APIError) { try version.checkSupported(in: served) } catch {
        return .answered(.unsupportedVersionResponse(for: version, error: error))
      }
      do throws(RequestDecodingError) {
        return try route.makeCall(
          RequestParameterDecoder(names: names, query: target.query, request: request, version: version))
      } catch {
        switch error {
        case .refused(let error): return .answered(.errorResponse(error))
        case .refusedByManager(let error): return .managerRefusal(error)
        }
      }
    }
    return .answered(.pageNotFound)
  }
}
