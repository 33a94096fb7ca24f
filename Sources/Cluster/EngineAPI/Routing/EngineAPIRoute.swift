import EngineTypes
import SimBase

/// An entry of the routing table: method, path pattern, and the function that decodes the request.
struct EngineAPIRoute: Sendable {
  private enum PatternPart: Sendable {
    case literal(String)
    /// The placeholder `{}`, which matches exactly one path segment.
    case segment
    /// The placeholder `{*}`, which matches any non-empty part of the path. It can span slashes, because image names
    /// contain them.
    case rest
  }

  let method: String
  let pattern: String
  /// The API version that added the route, if an engine can lack it.
  let firstVersion: APIVersion?
  private let pieces: [PatternPart]
  let makeCall: @Sendable (RequestParameterDecoder) throws(RequestDecodingError) -> EngineAPICall

  init(
    _ method: String, _ pattern: String, since firstVersion: APIVersion? = nil,
    _ makeCall: @escaping @Sendable (RequestParameterDecoder) throws(RequestDecodingError) -> EngineAPICall
  ) {
    self.method = method
    self.pattern = pattern
    self.firstVersion = firstVersion
    self.makeCall = makeCall
    pieces = pattern.split(separator: "/", omittingEmptySubsequences: false).dropFirst().map { part in
      switch part {
      case "{}": .segment
      case "{*}": .rest
      default: .literal(String(part))
      }
    }
  }

  /// The literal first segment of the path pattern.
  var firstSegment: String {
    if case .literal(let text) = pieces.first { text } else { "" }
  }

  /// Matches a path and returns the values of the pattern's placeholders; nil if the path does not match.
  func placeholderValues(matchingPath segments: [Substring]) -> [String]? {
    var names: [String] = []
    var position = 0
    for (index, piece) in pieces.enumerated() {
      switch piece {
      case .literal(let text):
        guard position < segments.count, segments[position] == text else { return nil }
        position += 1
      case .segment:
        guard position < segments.count, !segments[position].isEmpty else { return nil }
        names.append(String(segments[position]))
        position += 1
      case .rest:
        // The remaining pattern has a fixed number of segments, so `{*}` takes everything before them.
        let end = segments.count - (pieces.count - index - 1)
        guard position < end else { return nil }
        let name = segments[position..<end].joined(separator: "/")
        if name.isEmpty { return nil }
        names.append(name)
        position = end
      }
    }
    return position == segments.count ? names : nil
  }
}

/// An error in decoding a routed request. Some cases are reported by every node, and others only by a manager.
enum RequestDecodingError: Error {
  /// Every node returns this error.
  case refused(APIError)
  /// A manager returns this error; other nodes respond that they are not managers.
  case refusedByManager(APIError)
}

/// A matched request, with helpers that decode its parameters and body.
struct RequestParameterDecoder {
  /// The values of the placeholders in the path pattern.
  let names: [String]
  let query: URLQuery
  let request: EngineRequest
  let version: APIVersion

  /// The value of the first placeholder in the route's path pattern, such as a container's name.
  var name: String { names[0] }

  /// Parses the body as JSON.
  func parseJSONBody(isRequired isNeeded: Bool = false) throws(RequestDecodingError) -> JSON {
    do { return try RequestBodyParser.parseJSON(of: request, isRequired: isNeeded) } catch { throw .refused(error) }
  }

  /// Decodes the JSON request body. Only a manager reports an invalid field value; any other node replies that it is
  /// not a manager.
  func decodeBody<Value>(_ decode: (JSON) throws(JSONDecodingError) -> Value) throws(RequestDecodingError) -> Value {
    let json = try parseJSONBody()
    do { return try decode(json) } catch {
      switch error {
      case .malformed(let text): throw .refused(APIError(.invalidParameter, text))
      case .conversion(let text): throw .refusedByManager(APIError(.invalidParameter, text))
      case .unspecific(let text): throw .refusedByManager(APIError(.system, text))
      }
    }
  }

  /// Decodes the JSON request body. If a field has an invalid value, returns a failure instead of throwing. This lets
  /// the caller report other errors first.
  func decodeBodyDeferringFieldErrors<Value>(
    _ decode: (JSON) throws(JSONDecodingError) -> Value
  ) throws(RequestDecodingError) -> Result<Value, APIError> {
    do { return .success(try decodeBody(decode)) } catch {
      if case .refusedByManager(let error) = error { return .failure(error) }
      throw error
    }
  }

  /// Runs `body`, and rethrows its error as a `RequestDecodingError.refused`, which any node returns to the client.
  func rethrowingAsRouteError<Value>(_ body: () throws(APIError) -> Value) throws(RequestDecodingError) -> Value {
    do { return try body() } catch { throw .refused(error) }
  }

  /// Runs `body`, and rethrows its error as a `RequestDecodingError.refusedByManager`, which only a manager returns to the
  /// client.
  func rethrowingAsManagerOnlyError<Value>(_ body: () throws(APIError) -> Value) throws(RequestDecodingError) -> Value {
    do { return try body() } catch { throw .refusedByManager(error) }
  }

  /// Parses the `filters` parameter.
  func parseFilters() throws(RequestDecodingError) -> FilterArguments {
    try rethrowingAsRouteError { () throws(APIError) in try FilterArguments(query["filters"]) }
  }

  /// Parses the `version` parameter: the version of the swarm object that an update is based on.
  func parseObjectVersion(objectType kind: String) throws(RequestDecodingError) -> UInt64 {
    try rethrowingAsRouteError { () throws(APIError) in try query.parseObjectVersion(objectType: kind) }
  }

  /// Parses a required terminal height or width parameter.
  func parseTerminalDimension(_ name: String) throws(RequestDecodingError) -> UInt32 {
    let text = query[name]
    switch GoNumberParser.parseUInt(text) {
    case .success(let number) where number <= UInt64(UInt32.max): return UInt32(number)
    case .success:
      throw .refused(
        RequestParameterDecoder.invalidResizeError(parameter: name, value: text, reason: "value out of range"))
    case .failure:
      let isNegative = text.hasPrefix("-") && (try? GoNumberParser.parseInt(text).get()) != nil
      throw .refused(
        RequestParameterDecoder.invalidResizeError(
          parameter: name, value: text, reason: isNegative ? "value out of range" : "invalid syntax"))
    }
  }

  private static func invalidResizeError(parameter name: String, value text: String, reason: String) -> APIError {
    APIError(.invalidParameter, "invalid resize \(name == "h" ? "height" : "width") \(text.goQuoted): \(reason)")
  }
}
