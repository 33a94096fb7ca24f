import Crypto
import EmbeddedFiles
import SimBase

/// The dashboard and the report: the files in `Files/`, joined into one document that needs nothing else.
///
/// Scripts are modules that import each other. Here they follow one another in one module, so their imports are dropped, and
/// a name at the top level of one may stand in no other. The document's policy lets this script and this style run, by their
/// hashes, and nothing more: should a user's text ever be taken for markup, it could still do nothing.
public enum DashboardPage {
  /// The live page.
  public static let dashboard = document(
    styles: styles + ["desk.css"],
    scripts: ["address.js", "request.js", "lesson-names.js"] + views + desk + [
      "controls.js", "partition.js", "lesson-picker.js", "live.js",
    ],
    connecting: "'self'", data: [])

  /// Where a student joins a class.
  package static let join: [UInt8] = classPage(scripts: ["join.js"])
  /// The teacher's view of a class.
  package static let teacher: [UInt8] = classPage(scripts: ["address.js", "lesson-names.js", "teacher.js"])

  /// A page with this history in it: JSON in which `<` is escaped.
  public static func report(_ history: [UInt8]) -> [UInt8] {
    precondition(!history.contains(UInt8(ascii: "<")), "the history could end its element")
    return document(styles: styles, scripts: views + ["report.js"], connecting: "'none'", data: history)
  }

  private static let styles = ["page.css", "stage.css"]
  private static let desk = [
    "desk-link.js", "desk-screen.js", "desk-terminal.js", "desk-markdown.js", "desk-book.js",
    "file-editor.js", "splitter.js", "terminal-pane.js", "desk.js",
  ]
  private static let views = [
    "dom.js", "film.js", "picture.js", "machines.js", "wires.js", "services.js", "why.js",
    "timeline.js", "board.js",
  ]

  private static func classPage(scripts: [String]) -> [UInt8] {
    document(
      "class.html", styles: ["page.css", "class.css"], scripts: ["dom.js", "request.js"] + scripts,
      connecting: "'self'", data: [])
  }

  private static func document(
    _ template: String = "page.html", styles: [String], scripts: [String], connecting: String, data: [UInt8]
  ) -> [UInt8] {
    let (style, script) = (join(styles), join(scripts))
    let policy =
      "default-src 'none'; style-src \(hash(style)); script-src \(hash(script)); connect-src \(connecting); "
      + "img-src data:; base-uri 'none'; form-action 'none'"
    let parts = ["policy": Array(policy.utf8), "style": style, "script": script, "history": data]
    return file(template).split(separator: UInt8(ascii: "@")).flatMap {
      parts[String(decoding: $0, as: UTF8.self)] ?? Array($0)
    }
  }

  /// Browsers hash a text with line feeds alone, however the files were checked out.
  private static func join(_ files: [String]) -> [UInt8] {
    let lines = files.flatMap { file($0).split { $0 == 0x0A || $0 == 0x0D } }
    return Array(lines.filter { !$0.starts(with: "import ".utf8) }.joined(separator: [0x0A]))
  }

  private static func file(_ name: String) -> [UInt8] {
    guard let text = EmbeddedFiles.dashboard[name] else { preconditionFailure("dashboard.c does not list \(name)") }
    return Array(text.utf8)
  }

  private static func hash(_ text: [UInt8]) -> String { "'sha256-\(Base64.text(SHA256.digest(text)))'" }
}
