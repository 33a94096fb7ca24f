import EngineTypes
import SimBase

/// Parses a request's body as JSON. Source: moby/moby `daemon/server/httputils/httputils.go` (`ReadJSON`).
enum RequestBodyParser {
  /// Parses the body. Returns `null`, in which every field is absent, if the body is empty and optional.
  static func parseJSON(of request: EngineRequest, isRequired isNeeded: Bool = false) throws(APIError) -> JSON {
    let contentType = request.header("Content-Type") ?? ""
    if !(contentType.isEmpty && request.body.isEmpty) { try checkContentType(contentType) }
    if request.body.isEmpty && !isNeeded { return .null }
    if request.body.allSatisfy({ [0x20, 0x09, 0x0A, 0x0D].contains($0) }) {
      throw APIError(.invalidParameter, "invalid JSON: got EOF while reading request body")
    }
    do { return try JSON.parse(request.body) } catch {
      if error == .trailing { throw APIError(.invalidParameter, error.message) }
      throw APIError(.invalidParameter, "invalid JSON: \(error.message)")
    }
  }

  /// Parses the first JSON document of a body, whatever its content type. Used for credentials.
  static func parseFirstJSONDocument(of request: EngineRequest) throws(APIError) -> JSON {
    do { return try JSON.parse(request.body) } catch {
      // Anything after the first document is ignored.
      if error == .trailing, let first = JSON.parseStream(request.body).first { return first }
      let isEmpty = request.body.allSatisfy { [0x20, 0x09, 0x0A, 0x0D].contains($0) }
      throw APIError(.system, isEmpty ? "EOF" : error.message)
    }
  }

  private static func checkContentType(_ text: String) throws(APIError) {
    let type = text.prefix { $0 != ";" }.trimmed().lowercased()
    let isToken =
      !type.isEmpty && type.utf8.allSatisfy { $0 > 32 && $0 < 127 && !"()<>@,:\\\"[]?={}".utf8.contains($0) }
    if !isToken {
      let reason = type.isEmpty ? "no media type" : "expected token after slash"
      throw APIError(.invalidParameter, "malformed Content-Type header (\(text)): mime: \(reason)")
    }
    if type != "application/json" {
      throw APIError(
        .invalidParameter, "unsupported Content-Type header (\(text)): must be 'application/json'")
    }
  }
}
