import Crypto
import EmbeddedFiles
import SimBase

/// Builds the dashboard and the report as self-contained HTML documents from the files in `Files/`.
///
/// The scripts are concatenated into one module and their imports are dropped, so top-level names must be unique across
/// files. The Content Security Policy allows only this script and style, by hash, so user text that is mistaken for
/// markup cannot run.
public enum DashboardPageBuilder {
  /// The HTML of the live dashboard.
  public static let dashboard = buildHTMLDocument(
    styles: styles + ["desk.css"],
    scripts: ["address.js", "request.js", "lesson-names.js"] + views + desk + [
      "controls.js", "partition.js", "lesson-picker.js", "live.js",
    ],
    cspConnectSource: "'self'", data: [])

  /// The page on which a student joins a class.
  package static let join: [UInt8] = classPageHTML(scripts: ["join.js"])
  /// The teacher's view of a class.
  package static let teacher: [UInt8] = classPageHTML(scripts: ["address.js", "lesson-names.js", "teacher.js"])

  /// Returns a report page with a lab's recorded timeline embedded. `history` is that timeline as JSON,
  /// with `<` escaped.
  public static func reportHTML(embedding history: [UInt8]) -> [UInt8] {
    precondition(!history.contains(UInt8(ascii: "<")), "the history could end its element")
    return buildHTMLDocument(styles: styles, scripts: views + ["report.js"], cspConnectSource: "'none'", data: history)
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

  private static func classPageHTML(scripts: [String]) -> [UInt8] {
    buildHTMLDocument(
      "class.html", styles: ["page.css", "class.css"], scripts: ["dom.js", "request.js"] + scripts,
      cspConnectSource: "'self'", data: [])
  }

  private static func buildHTMLDocument(
    _ template: String = "page.html", styles: [String], scripts: [String], cspConnectSource connecting: String,
    data: [UInt8]
  ) -> [UInt8] {
    let style = concatenateFiles(styles)
    let script = concatenateFiles(scripts)
    let policy =
      "default-src 'none'; style-src \(cspHashSource(style)); script-src \(cspHashSource(script)); connect-src \(connecting); "
      + "img-src data:; base-uri 'none'; form-action 'none'"
    let parts = ["policy": Array(policy.utf8), "style": style, "script": script, "history": data]
    return embeddedFile(template).split(separator: UInt8(ascii: "@")).flatMap {
      parts[String(decoding: $0, as: UTF8.self)] ?? Array($0)
    }
  }

  /// Concatenates the dashboard's source files, omitting their import statements. Line endings are converted to LF,
  /// because browsers compute Content Security Policy hashes from that form.
  private static func concatenateFiles(_ files: [String]) -> [UInt8] {
    let lines = files.flatMap { embeddedFile($0).split { $0 == 0x0A || $0 == 0x0D } }
    return Array(lines.filter { !$0.starts(with: "import ".utf8) }.joined(separator: [0x0A]))
  }

  private static func embeddedFile(_ name: String) -> [UInt8] {
    guard let text = EmbeddedFiles.dashboard[name] else { preconditionFailure("dashboard.c does not list \(name)") }
    return Array(text.utf8)
  }

  private static func cspHashSource(_ text: [UInt8]) -> String { "'sha256-\(Base64.encode(SHA256.digest(text)))'" }
}
