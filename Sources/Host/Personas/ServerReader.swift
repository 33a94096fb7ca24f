import SimServers
import YAML

/// Parses the server on a persona's port: a built-in server's name, or a web site with its routes and files.
struct ServerReader {
  private let field: YAMLField

  init(_ field: YAMLField) { self.field = field }

  private static let known: [(word: String, value: ServerDescription)] = [
    ("echoed-text", .httpEcho), ("request-back", .whoami), ("redis", .redis), ("registry", .registry),
    ("rows", .rows()), ("opaque", .opaque),
  ]
  private static let keys = ["page", "type", "paths", "folder", "like", "log", "crash", "visits-in"]

  func server() throws(YAMLFileError) -> ServerDescription {
    if field.isText {
      let word = try field.text()
      if let known = ServerReader.known.first(where: { $0.word == word }) { return known.value }
      throw field.validationError(
        "'\(word)' is none of \(ServerReader.known.map(\.word).joined(separator: ", ")); write a page as {page: TEXT}.")
    }
    var values: [String: YAMLField] = [:]
    for (key, value) in try field.pairs() {
      if !ServerReader.keys.contains(key) { throw value.unknownKeyError(ServerReader.keys) }
      values[key] = value
    }
    guard case .site(var site) = try plainServer(values) else { return .opaque }
    if let paths = values["paths"] { site.routes = try RouteReader(paths).routes() + site.routes }
    if let folder = values["folder"] {
      let path = try folder.text()
      if !path.hasPrefix("/") { throw folder.validationError("a folder's path begins with '/'.") }
      site.folder = WebFolder(path.count > 1 && path.hasSuffix("/") ? String(path.dropLast()) : path)
    }
    if let like = values["like"] { (site.style, site.log) = try like.choice(ServerReader.styles) }
    if let log = values["log"] { site.log = try self.log(log) }
    if let crash = values["crash"] { site.crash = try self.crash(crash) }
    return .site(site)
  }

  /// Parses the short forms `visits-in` and `page`. Without either, returns an empty site.
  private func plainServer(_ values: [String: YAMLField]) throws(YAMLFileError) -> ServerDescription {
    if let host = values["visits-in"] { return .visits(in: try host.text()) }
    if let page = values["page"] {
      return .page(Template(try page.text()), type: try values["type"]?.text() ?? RouteReader.plainText)
    }
    if let type = values["type"] {
      throw type.validationError("it goes with `page`; under `paths` each answer has its own.")
    }
    if values["paths"] == nil, values["folder"] == nil {
      throw field.validationError("it answers nothing yet; write `page: TEXT`, `paths` or `folder`.")
    }
    return .site(WebSite())
  }

  /// The web servers that `like` can imitate, each with its default access log format.
  private static let styles: [(word: String, value: (WebStyle, WebLog?))] = [
    ("nginx", (.nginx, .nginx)), ("apache", (.apache, .common)), ("python", (.python, .python)),
    ("flask", (.flask, .python)), ("go", (.go, nil)), ("spring", (.spring, nil)), ("express", (.express, nil)),
    ("busybox", (.busybox, nil)),
  ]

  private static let logs: [(word: String, value: WebLog?)] = [
    ("nginx", .nginx), ("combined", .combined), ("common", .common), ("python", .python), ("none", nil),
  ]

  private func log(_ field: YAMLField) throws(YAMLFileError) -> WebLog? {
    let text = try field.text()
    if let known = ServerReader.logs.first(where: { $0.word == text }) { return known.value }
    if !text.contains("{") {
      let names = ServerReader.logs.map(\.word).joined(separator: ", ")
      throw field.validationError("'\(text)' is none of \(names), and no line such as \"{method} {path} {status}\".")
    }
    return WebLog(try field.template())
  }

  private func crash(_ field: YAMLField) throws(YAMLFileError) -> WebSite.Crash {
    var crash = WebSite.Crash(after: 0)
    for (key, value) in try field.pairs() {
      switch key {
      case "after": crash.requests = try value.number(in: 1...1_000_000_000)
      case "exit": crash.code = Int32(try value.number(in: 0...255))
      default: throw value.unknownKeyError(["after", "exit"])
      }
    }
    if crash.requests == 0 { throw field.validationError("`after` is missing: the number of the last answer.") }
    return crash
  }
}
