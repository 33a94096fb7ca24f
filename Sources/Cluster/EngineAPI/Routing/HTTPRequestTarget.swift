import EngineTypes
import SimBase

/// The target of an HTTP request line, split into API version, path and query.
package struct HTTPRequestTarget: Sendable {
  /// The version in the path; nil where there is none.
  package let version: APIVersion?
  /// The path without version, decoded: `/nodes/node1`.
  package let path: String
  /// The path as sent, for redirects.
  let rawPath: String
  /// The query as sent, with its question mark.
  private let rawQuery: String
  /// The parsed query.
  package let query: URLQuery

  package init(_ asked: String) {
    // A client that uses a proxy sends an absolute URL.
    let isAbsolute = asked.hasPrefix("http://")
    let target = isAbsolute ? String(asked.dropFirst(7).drop { $0 != "/" }) : asked
    let mark = target.firstIndex(of: "?")
    rawPath = String(target[..<(mark ?? target.endIndex)])
    rawQuery = String(target[(mark ?? target.endIndex)...])
    query = URLQuery(String(rawQuery.dropFirst()))
    let decoded = PercentEncoding.decodeText(rawPath)
    (version, path) = HTTPRequestTarget.splitVersionPrefix(decoded)
  }

  /// Splits a version prefix such as `/v1.51` from the path.
  private static func splitVersionPrefix(_ path: String) -> (APIVersion?, String) {
    guard path.hasPrefix("/v") else { return (nil, path) }
    let rest = path.dropFirst(2)
    let number = rest.prefix { $0.isASCII && $0.isNumber || $0 == "." }
    let tail = rest.dropFirst(number.count)
    if number.isEmpty || !tail.hasPrefix("/") { return (nil, path) }
    return (APIVersion(String(number)), String(tail))
  }

  /// The target to redirect to, without empty or dot segments; nil if the path is already clean.
  ///
  /// Source: gorilla/mux `mux.go` (`cleanPath`); Go `path.Clean`.
  var cleanTarget: String? {
    let decoded = PercentEncoding.decodeText(rawPath)
    var clean: [Substring] = []
    for segment in decoded.split(separator: "/") {
      switch segment {
      case ".": continue
      case "..": _ = clean.popLast()
      default: clean.append(segment)
      }
    }
    var path = "/" + clean.joined(separator: "/")
    if decoded.hasSuffix("/") && path != "/" { path += "/" }
    return path == decoded ? nil : path + rawQuery
  }
}
