import EngineTypes
import SimBase

/// An Engine API response before it leaves the simulation: a status, headers and a body. Timestamps in the body are
/// simulated times that have not yet been converted to calendar dates.
public struct SimulatedAPIResponse: Sendable, Equatable {
  /// The HTTP status.
  public var status: Int
  /// The headers, sorted by name as Go's server sends them. The HTTP server adds `Date` and `Content-Length`.
  public var headers: [HTTPHeader]
  /// The response body.
  public var body: DatePlaceholderBuffer

  /// Creates a response. `headers` are added to those that every response has.
  public init(status: Int, headers: [HTTPHeader] = [], body: DatePlaceholderBuffer = DatePlaceholderBuffer()) {
    self.status = status
    self.headers = (SimulatedAPIResponse.common + headers).sorted { $0.name < $1.name }
    self.body = body
  }

  private static let common: [HTTPHeader] = commonHeaders(of: EngineVersion.default.release)

  private static func commonHeaders(of release: EngineRelease) -> [HTTPHeader] {
    [
      HTTPHeader("Api-Version", release.newestAPI.description), HTTPHeader("Docker-Experimental", "false"),
      HTTPHeader("Ostype", "linux"), HTTPHeader("Server", "Docker/\(release.number) (linux)"),
    ]
  }

  /// Returns the headers as an engine of this version sends them. A response is built with the default version's.
  func headers(sentBy version: EngineVersion) -> [HTTPHeader] {
    if version == .default { return headers }
    let own = Self.commonHeaders(of: version.release)
    return headers.map { header in own.first { $0.name == header.name } ?? header }
  }

  /// Returns a JSON response, whose body ends with a newline.
  public static func jsonResponse(
    _ status: Int = 200, sortingKeys: Bool = false, _ write: (inout JSONWriter) -> Void
  ) -> SimulatedAPIResponse {
    var writer = JSONWriter(sortingKeys: sortingKeys)
    write(&writer)
    writer.endLine()
    return SimulatedAPIResponse(
      status: status, headers: [HTTPHeader("Content-Type", "application/json")], body: writer.content)
  }

  /// Returns a response without a body. The status is 200 by default; some Docker routes use 204.
  public static func emptyResponse(_ status: Int = 200) -> SimulatedAPIResponse { SimulatedAPIResponse(status: status) }

  /// Returns an error response. A 304 response has no body.
  public static func errorResponse(_ error: APIError) -> SimulatedAPIResponse {
    if error.cause == .notModified { return emptyResponse(error.status) }
    return jsonResponse(error.status) { $0.object { $0.field("message", error.message) } }
  }

  /// The response to a request for an unknown route. As in Docker, it lacks the headers that all other responses have.
  public static let pageNotFound: SimulatedAPIResponse = {
    var answer = jsonResponse(404) { $0.object { $0.field("message", "page not found") } }
    answer.headers.removeAll { field in common.contains { $0.name == field.name } }
    return answer
  }()

  /// Returns the response to a request with an unsupported API version. The response lacks the `Docker-Experimental`
  /// header. If the client's version is too old, the body is plain text.
  static func unsupportedVersionResponse(for version: APIVersion, error: APIError) -> SimulatedAPIResponse {
    var answer = version < .oldest ? plainTextResponse(status: error.status, text: error.message) : errorResponse(error)
    answer.headers.removeAll { $0.name == "Docker-Experimental" }
    return answer
  }

  /// Returns a plain-text response of one line.
  private static func plainTextResponse(status: Int, text: String) -> SimulatedAPIResponse {
    SimulatedAPIResponse(
      status: status,
      headers: [
        HTTPHeader("Content-Type", "text/plain; charset=utf-8"), HTTPHeader("X-Content-Type-Options", "nosniff"),
      ], body: DatePlaceholderBuffer(text + "\n"))
  }

  /// Returns the value of the first header with this name, ignoring case.
  public func headerValue(named name: String) -> String? { headers.value(of: name) }

  /// Returns the response as sent to the client, with instants converted to dates using `epoch`.
  public func responseWithCalendarDates(using epoch: VirtualTimeEpoch) -> EngineResponse {
    EngineResponse(status: status, headers: headers, body: body.bytesWithFormattedDates(using: epoch))
  }
}
