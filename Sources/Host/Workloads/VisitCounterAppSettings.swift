import SimBase

/// The page text and Redis settings of a tutorial web app that counts visits, extracted from its Python source.
struct VisitCounterAppSettings {
  /// The page that the web app serves, as the text of a `PlaceholderTemplate`. `{visits}` stands for the visit count.
  let page: String
  let key: String
  /// The host name of the Redis server, as the text of a `PlaceholderTemplate`.
  let host: String

  /// Parses Python source. Returns nil unless the program only counts visits to `/` and builds its page from a single
  /// format string.
  init?(_ source: String) {
    let text = source.split(whereSeparator: \.isNewline).filter { !$0.trimmed().hasPrefix("#") }.joined(separator: "\n")
    let routes = text.ranges(of: ".route(")
    guard text.includes("redis"), routes.count == 1, let count = text.firstRange(of: ".incr(") else { return nil }
    let view = Self.parseStringLiterals(in: text[routes[0].upperBound...])
    guard view.first?.text == "/", let page = view.lazy.compactMap(Self.templateText).first else { return nil }
    self.page = page
    key = Self.parseStringLiterals(in: text[count.upperBound...].prefix { $0 != ")" }).first?.text ?? "hits"
    let call = text.firstRange(of: "Redis(").map { text[$0.upperBound...].prefix { $0 != ")" } } ?? ""
    let names = Self.parseStringLiterals(in: call).map(\.text)
    host = call.includes("os.") && names.count > 1 ? "{env:\(names[0])|\(names[1])}" : names.first ?? "redis"
  }

  /// Returns the string literals in `source`, with adjacent ones concatenated, each with the rest of its line.
  private static func parseStringLiterals(in source: Substring) -> [(text: String, rest: Substring)] {
    var found = [(text: String, rest: Substring)]()
    var rest = source
    while let start = rest.firstIndex(where: { $0 == "'" || $0 == "\"" }) {
      let isNeighbour = !found.isEmpty && rest[..<start].allSatisfy { $0.isWhitespace || $0 == "\\" || $0 == "f" }
      var text = isNeighbour ? found.removeLast().text : ""
      let quote = rest[start]
      rest = rest[start...].dropFirst()
      while let next = rest.popFirst(), next != quote {
        guard next == "\\", let escaped = rest.popFirst() else {
          text.append(next)
          continue
        }
        switch escaped {
        case "n": text.append("\n")
        case "t": text.append("\t")
        default: text.append(escaped)
        }
      }
      found.append((text, rest.prefix { $0 != "\n" }))
    }
    return found
  }

  /// Converts a Python format string to the text of a `PlaceholderTemplate`. Returns nil unless exactly one of the
  /// string's placeholders stands for the visit count.
  private static func templateText(fromPythonLiteral literal: (text: String, rest: Substring)) -> String? {
    var arguments = literal.rest.split(separator: ",")[...]
    var page = ""
    var rest = literal.text.replacing("%s", with: "{}").replacing("%d", with: "{}")[...]
    while let open = rest.firstIndex(of: "{"), let close = rest[open...].firstIndex(of: "}") {
      let written = rest[open..<close].dropFirst()
      let value = written.allSatisfy(\.isNumber) ? arguments.popFirst() ?? "" : written
      let nameOrVisits: String = value == "name" ? "env:NAME|World" : "visits"
      let placeholder = value.includes("host") ? "hostname" : nameOrVisits
      page += rest[..<open] + "{\(placeholder)}"
      rest = rest[close...].dropFirst()
    }
    return page.ranges(of: "{visits}").count == 1 ? page + rest : nil
  }
}
