import SimServers
import YAML

/// Parses the HTTP routes of a persona's web server.
///
/// Routes are sorted by specificity, not by file order: `/users/me` precedes `/users/{id}`, which precedes `/users/*`.
/// A route with a method precedes a route with the same path and no method.
struct WebRouteYAMLParser {
  static let plainText = "text/plain; charset=utf-8"

  private let field: YAMLField

  init(_ field: YAMLField) { self.field = field }

  func parseRoutes() throws(YAMLFileError) -> [HTTPServerRoute] {
    var found: [(rank: [Int], route: HTTPServerRoute)] = []
    var seen: Set<String> = []
    for (key, value) in try field.pairs() {
      let (methods, path) = try parseRouteKey(key, at: value)
      let parts = path.split(separator: "/")
      var names: [String] = []
      for part in parts {
        if let name = try parseParameterName(of: part, isLast: part == parts.last, field: value) { names.append(name) }
      }
      let shape =
        parts.map { $0.hasPrefix("{") ? "{}" : String($0) }.joined(separator: "/") + (path.hasSuffix("/") ? "/" : "")
      for method in methods.isEmpty ? ["*"] : methods where !seen.insert("\(method) /\(shape)").inserted {
        throw value.validationError("another path fits the same requests already.")
      }
      var route = try self.parseRoute(value, path: URLPathPattern(path), parameterNames: names)
      route.methods = methods
      let segmentRanks = parts.map { part -> Int in
        if part == "*" { return 2 }
        return part.hasPrefix("{") ? 1 : 0
      }
      let rank = segmentRanks + [methods.isEmpty ? -1 : -2]
      found.append((rank, route))
    }
    return found.enumerated().sorted { a, b in
      if a.element.rank == b.element.rank { return a.offset < b.offset }
      return a.element.rank.lexicographicallyPrecedes(b.element.rank)
    }.map(\.element.route)
  }

  // MARK: Paths

  /// Parses a route's key, such as `GET /users/{id}`, `GET POST /vote` or `/`, into methods and a path.
  private func parseRouteKey(_ key: String, at value: YAMLField) throws(YAMLFileError) -> (
    methods: [String], path: String
  ) {
    var fields = key.split { $0 == " " || $0 == "," }.map(String.init)
    guard let path = fields.popLast(), path.hasPrefix("/") else {
      throw value.validationError("a path begins with '/', perhaps with a method before it: `GET /users/{id}`.")
    }
    if path.contains("?") { throw value.validationError("a path ends before the '?'; templates have {query:NAME}.") }
    let methods = fields.map { $0.uppercased() }
    for method in methods where !WebRouteYAMLParser.methods.contains(method) {
      throw value.validationError("'\(method)' is none of \(WebRouteYAMLParser.methods.joined(separator: ", ")).")
    }
    return (methods, path)
  }

  private static let methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"]

  /// Returns the parameter name in a path segment such as `{id}`, or nil for a literal segment or a final `*`.
  private func parseParameterName(of part: Substring, isLast: Bool, field value: YAMLField) throws(YAMLFileError)
    -> String?
  {
    if part == "*", isLast { return nil }
    if part.contains("*") { throw value.validationError("'*' stands for all that follows: alone, after the last '/'.") }
    if !part.contains("{"), !part.contains("}") { return nil }
    let name = part.dropFirst().dropLast()
    if part.hasPrefix("{"), part.hasSuffix("}"), !name.isEmpty,
      name.allSatisfy({ $0.isLetter || $0.isNumber || "-_".contains($0) })
    {
      return String(name)
    }
    throw value.validationError("'\(part)' is not a path segment; {NAME} stands alone between two '/'.")
  }

  // MARK: Responses

  private func parseRoute(_ field: YAMLField, path: URLPathPattern, parameterNames: [String]) throws(YAMLFileError)
    -> HTTPServerRoute
  {
    if field.isText {
      if try field.stringValue() == "echo-socket" {
        var route = HTTPServerRoute(nil, path, HTTPResponseTemplate(400, "Bad Request\n"))
        route.echoesSocket = true
        return route
      }
      return HTTPServerRoute(
        nil, path,
        try parseReply(field, status: 200, scope: PlaceholderTemplate.AvailablePlaceholders(names: parameterNames)))
    }
    let own = ["calls", "at", "failure", "delay"]
    var route = HTTPServerRoute(nil, path, "")
    let pairs = try field.pairs()
    if let calls = pairs.first(where: { $0.key == "calls" }) {
      route.calls = try ServiceCallYAMLParser(calls.value).parseCalls(
        in: PlaceholderTemplate.AvailablePlaceholders(names: parameterNames),
        host: pairs.first { $0.key == "at" }?.value)
    }
    let scope = PlaceholderTemplate.AvailablePlaceholders(names: parameterNames + route.calls.map(\.name))
    for (key, value) in pairs {
      switch key {
      case "delay": route.delay = try value.durationValue()
      case "failure": route.failure = try parseReply(value, status: 502, scope: scope)
      case "calls": break
      case "at": if route.calls.isEmpty { throw value.validationError("it says where `calls` go, and there are none.") }
      default: break
      }
    }
    if let failure = pairs.first(where: { $0.key == "failure" }), route.calls.isEmpty {
      throw failure.value.validationError("it answers where one of `calls` fails, and there are none.")
    }
    route.reply = try parseReply(field, status: 200, scope: scope, otherAllowedKeys: own)
    return route
  }

  /// Parses an HTTP response. A plain string is the response's body.
  private func parseReply(
    _ field: YAMLField, status: Int, scope: PlaceholderTemplate.AvailablePlaceholders,
    otherAllowedKeys others: [String] = []
  )
    throws(YAMLFileError)
    -> HTTPResponseTemplate
  {
    var reply = HTTPResponseTemplate(status, type: "", "")
    var type: String?
    var text = ""
    if field.isText {
      text = try field.stringValue()
      if field.isBareNumber, text.count == 3 {
        throw field.validationError("write {status: \(text)}, or \"\(text)\" in quotes if that is the text.")
      }
      reply.body = try field.parseTemplate(scope)
    } else {
      for (key, value) in try field.pairs() where !others.contains(key) {
        switch key {
        case "status": reply.status = try value.intValue(in: 200...599)
        case "type": type = try value.stringValue()
        case "body":
          text = try value.stringValue()
          reply.body = try value.parseTemplate(scope)
        case "says": reply.line = try value.parseTemplate(scope)
        case "headers":
          for (name, value) in try value.pairs() {
            if name.lowercased() == "content-type" {
              type = try value.stringValue()
            } else {
              reply.headers.append(.init(name, try value.parseTemplate(scope)))
            }
          }
        default: throw value.unknownKeyError(validKeys: ["status", "type", "headers", "body", "says"] + others)
        }
      }
    }
    reply.type = type ?? WebRouteYAMLParser.guessContentType(of: text)
    return reply
  }

  /// Guesses a body's content type from its first characters. Returns "" for an empty body.
  private static func guessContentType(of text: String) -> String {
    let letters = text.filter { !$0.isWhitespace }
    if letters.isEmpty { return "" }
    if letters.hasPrefix("<") { return "text/html; charset=utf-8" }
    let isJSON = ["{\"", "{}", "[{\"", "[\"", "[]"].contains { letters.hasPrefix($0) }
    return isJSON ? "application/json" : plainText
  }
}
