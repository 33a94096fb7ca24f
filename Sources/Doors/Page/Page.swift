import SimBase

/// The dashboard and the report: the files in `Files/`, joined into one document that needs nothing else.
///
/// Scripts are modules that import each other. Here they follow one another in one module, so their imports are dropped, and
/// a name at the top level of one may stand in no other. The document's policy lets this script and this style run, by their
/// hashes, and nothing more: should a user's text ever be taken for markup, it could still do nothing.
public enum Page {
  private typealias Files = PackageResources

  /// The live page.
  public static let dashboard = document(
    styles: styles + [Files.desk_css],
    scripts: views + desk + [Files.controls_js, Files.partition_js, Files.live_js],
    connecting: "'self'", data: [])

  /// A page with this history in it: JSON in which `<` is escaped.
  public static func report(_ history: [UInt8]) -> [UInt8] {
    precondition(!history.contains(UInt8(ascii: "<")), "the history could end its element")
    return document(styles: styles, scripts: views + [Files.report_js], connecting: "'none'", data: history)
  }

  private static let styles = [Files.page_css, Files.stage_css]
  private static let desk = [
    Files.desk_link_js, Files.desk_screen_js, Files.desk_terminal_js, Files.desk_markdown_js, Files.desk_book_js,
    Files.desk_js,
  ]
  private static let views = [
    Files.dom_js, Files.film_js, Files.picture_js, Files.machines_js, Files.wires_js, Files.services_js, Files.why_js,
    Files.timeline_js, Files.board_js,
  ]

  private static func document(styles: [[UInt8]], scripts: [[UInt8]], connecting: String, data: [UInt8]) -> [UInt8] {
    let (style, script) = (join(styles), join(scripts))
    let policy =
      "default-src 'none'; style-src \(hash(style)); script-src \(hash(script)); connect-src \(connecting); "
      + "img-src data:; base-uri 'none'; form-action 'none'"
    let parts = ["policy": Array(policy.utf8), "style": style, "script": script, "history": data]
    return Files.page_html.split(separator: UInt8(ascii: "@")).flatMap {
      parts[String(decoding: $0, as: UTF8.self)] ?? Array($0)
    }
  }

  /// Browsers hash a text with line feeds alone, however the files were checked out.
  private static func join(_ files: [[UInt8]]) -> [UInt8] {
    let lines = files.flatMap { $0.split { $0 == 0x0A || $0 == 0x0D } }
    return Array(lines.filter { !$0.starts(with: "import ".utf8) }.joined(separator: [0x0A]))
  }

  private static func hash(_ text: [UInt8]) -> String { "'sha256-\(Base64.text(SHA256.digest(text)))'" }
}
