import SimServers
import YAML

/// Parses the server on a persona's port: a built-in server's name, or a web site with its routes and files.
struct PersonaServerYAMLParser {
  private let field: YAMLField

  init(_ field: YAMLField) { self.field = field }

  private static let known: [(word: String, value: SimulatedServerDefinition)] = [
    ("echoed-text", .httpEcho), ("request-back", .whoami), ("redis", .redis), ("registry", .registry),
    ("rows", .rows()), ("opaque", .opaque),
  ]
  private static let keys = ["page", "type", "paths", "folder", "like", "log", "crash", "visits-in"]

  func parseServer() throws(YAMLFileError) -> SimulatedServerDefinition {
    if field.isText {
      let word = try field.stringValue()
      if let known = PersonaServerYAMLParser.known.first(where: { $0.word == word }) { return known.value }
      throw field.validationError(
        "'\(word)' is none of \(PersonaServerYAMLParser.known.map(\.word).joined(separator: ", ")); write a page as {page: TEXT}."
      )
    }
    var values: [String: YAMLField] = [:]
    for (key, value) in try field.pairs() {
      if !PersonaServerYAMLParser.keys.contains(key) {
        throw value.unknownKeyError(validKeys: PersonaServerYAMLParser.keys)
      }
      values[key] = value
    }
    guard case .site(var site) = try parseShorthandServer(values) else { return .opaque }
    if let paths = values["paths"] { site.routes = try WebRouteYAMLParser(paths).parseRoutes() + site.routes }
    if let folder = values["folder"] {
      let path = try folder.stringValue()
      if !path.hasPrefix("/") { throw folder.validationError("a folder's path begins with '/'.") }
      site.folder = StaticFileDirectory(path.count > 1 && path.hasSuffix("/") ? String(path.dropLast()) : path)
    }
    if let like = values["like"] { (site.style, site.log) = try like.parseChoice(PersonaServerYAMLParser.styles) }
    if let log = values["log"] { site.log = try self.parseLogFormat(log) }
    if let crash = values["crash"] { site.crash = try self.parseCrash(crash) }
    return .site(site)
  }

  /// Parses the short form of a server in a persona file. The key `visits-in` gives a web app that counts visits, and
  /// `page` gives a server with one page. If neither key is present, returns a site with no content.
  private func parseShorthandServer(_ values: [String: YAMLField]) throws(YAMLFileError) -> SimulatedServerDefinition {
    if let host = values["visits-in"] { return .visitCounter(redisHost: try host.stringValue()) }
    if let page = values["page"] {
      return .singlePageServer(
        PlaceholderTemplate(try page.stringValue()),
        contentType: try values["type"]?.stringValue() ?? WebRouteYAMLParser.plainText
      )
    }
    if let type = values["type"] {
      throw type.validationError("it goes with `page`; under `paths` each answer has its own.")
    }
    if values["paths"] == nil, values["folder"] == nil {
      throw field.validationError("it answers nothing yet; write `page: TEXT`, `paths` or `folder`.")
    }
    return .site(WebServerDefinition())
  }

  /// The real web servers that a persona can imitate, by the name that the `like` key of a persona file gives. Each
  /// comes with its default access log format.
  private static let styles: [(word: String, value: (WebServerSoftware, AccessLogFormat?))] = [
    ("nginx", (.nginx, .nginx)), ("apache", (.apache, .common)), ("python", (.python, .python)),
    ("flask", (.flask, .python)), ("go", (.go, nil)), ("spring", (.spring, nil)), ("express", (.express, nil)),
    ("busybox", (.busybox, nil)),
  ]

  private static let logs: [(word: String, value: AccessLogFormat?)] = [
    ("nginx", .nginx), ("combined", .combined), ("common", .common), ("python", .python), ("none", nil),
  ]

  private func parseLogFormat(_ field: YAMLField) throws(YAMLFileError) -> AccessLogFormat? {
    let text = try field.stringValue()
    if let known = PersonaServerYAMLParser.logs.first(where: { $0.word == text }) { return known.value }
    if !text.contains("{") {
      let names = PersonaServerYAMLParser.logs.map(\.word).joined(separator: ", ")
      throw field.validationError("'\(text)' is none of \(names), and no line such as \"{method} {path} {status}\".")
    }
    return AccessLogFormat(try field.parseTemplate())
  }

  private func parseCrash(_ field: YAMLField) throws(YAMLFileError) -> WebServerDefinition.CrashRule {
    var crash = WebServerDefinition.CrashRule(after: 0)
    for (key, value) in try field.pairs() {
      switch key {
      case "after": crash.requests = try value.intValue(in: 1...1_000_000_000)
      case "exit": crash.code = Int32(try value.intValue(in: 0...255))
      default: throw value.unknownKeyError(validKeys: ["after", "exit"])
      }
    }
    if crash.requests == 0 { throw field.validationError("`after` is missing: the number of the last answer.") }
    return crash
  }
}
