import EngineTypes
import SimBase

/// An Engine API response inside the simulation: status, headers and a body whose dates are still simulated instants.
public struct EngineAnswer: Sendable, Equatable {
  /// The HTTP status.
  public var status: Int
  /// The headers, sorted by name as Go's server sends them. The HTTP server adds `Date` and `Content-Length`.
  public var headers: [HTTPHeader]
  /// The response body.
  public var body: DatedBytes

  /// Creates a response. `headers` are added to those that every response has.
  public init(status: Int, headers: [HTTPHeader] = [], body: DatedBytes = DatedBytes()) {
    self.status = status
    self.headers = (EngineAnswer.common + headers).sorted { $0.name < $1.name }
    self.body = body
  }

  private static let common = [
    HTTPHeader("Api-Version", APIVersion.newest.description), HTTPHeader("Docker-Experimental", "false"),
    HTTPHeader("Ostype", "linux"), HTTPHeader("Server", "Docker/\(EngineBuildInfo.version) (linux)"),
  ]

  /// Returns a JSON response, whose body ends with a newline.
  public static func jsonResponse(
    _ status: Int = 200, sortingKeys: Bool = false, _ write: (inout JSONWriter) -> Void
  ) -> EngineAnswer {
    var writer = JSONWriter(sortingKeys: sortingKeys)
    write(&writer)
    writer.endLine()
    return EngineAnswer(
      status: status, headers: [HTTPHeader("Content-Type", "application/json")], body: writer.content)
  }

  /// Returns a response without a body: 200 for most changes, or 204 where Docker uses that.
  public static func emptyResponse(_ status: Int = 200) -> EngineAnswer { EngineAnswer(status: status) }

  /// Returns an error response. A 304 response has no body.
  public static func errorResponse(_ error: APIError) -> EngineAnswer {
    if error.cause == .notModified { return emptyResponse(error.status) }
    return jsonResponse(error.status) { $0.object { $0.field("message", error.message) } }
  }

  /// The response to an unknown route. Docker's router sends it before the common headers are set.
  public static let pageNotFound: EngineAnswer = {
    var answer = jsonResponse(404) { $0.object { $0.field("message", "page not found") } }
    answer.headers.removeAll { field in common.contains { $0.name == field.name } }
    return answer
  }()

  /// Returns the response to an unsupported API version. It has no `Docker-Experimental` header, and is plain text for
  /// clients that are too old.
  static func unsupportedVersionResponse(_ version: APIVersion, _ error: APIError) -> EngineAnswer {
    var answer = version < .oldest ? plainTextResponse(error.status, error.message) : errorResponse(error)
    answer.headers.removeAll { $0.name == "Docker-Experimental" }
    return answer
  }

  /// Returns a plain-text response of one line.
  private static func plainTextResponse(_ status: Int, _ text: String) -> EngineAnswer {
    EngineAnswer(
      status: status,
      headers: [
        HTTPHeader("Content-Type", "text/plain; charset=utf-8"), HTTPHeader("X-Content-Type-Options", "nosniff"),
      ], body: DatedBytes(text + "\n"))
  }

  /// Returns the value of the first header with this name, ignoring case.
  public func headerValue(_ name: String) -> String? { headers.value(of: name) }

  /// Returns the response as sent to the client, with instants converted to dates using `epoch`.
  public func rendered(with epoch: Epoch) -> EngineResponse {
    EngineResponse(status: status, headers: headers, body: body.rendered(with: epoch))
  }
}
