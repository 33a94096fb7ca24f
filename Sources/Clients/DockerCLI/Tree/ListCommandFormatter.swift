import EngineTypes
import SimBase

/// A row of a listing, with the fields that `--format` templates can access.
package struct TableRow: GoObject {
  package struct Field: Sendable {
    package var name: String
    package var value: GoValue
  }

  /// The Go type name that template errors show, such as `service.serviceContext`.
  package var typeName: String
  package var fields: [Field]
  /// The labels that `.Label "key"` looks up; nil if the row type has no labels.
  package var labels: SortedMap<String, String>?
  /// Whether this is the table's header row. In a header, `.Label "a.b"` returns a column title made from `b`, the last
  /// part of the label's key. An unknown field gives no value.
  package var isHeader = false

  package init(_ type: String, _ fields: [(String, GoValue)], labels: SortedMap<String, String>? = nil) {
    self.typeName = type
    self.fields = fields.map { Field(name: $0.0, value: $0.1) }
    self.labels = labels
  }

  /// Returns a field's value, or nil if the row has no such field.
  package func member(_ name: String, arguments: [GoValue]) -> GoValue? {
    if name == "Label", let key = arguments.first?.string {
      if isHeader {
        let last = key.split(separator: ".").last.map(String.init) ?? key
        return .string(last.replacing("-", with: " ").replacing("_", with: " "))
      }
      if let labels { return .string(labels[key] ?? "") }
    }
    return fields.first { $0.name == name }?.value ?? (isHeader ? GoValue.none : nil)
  }

  /// The fields sorted by name, as `{{json .}}` prints them.
  package var jsonFields: [Field] { fields.sorted { $0.name < $1.name } }
}

/// Formats the rows of a list command, with its column headers and the layouts that `--format` selects.
///
/// Source: docker/cli `cli/command/formatter/formatter.go`.
package struct ListCommandFormatter {
  /// Headers by field, for `table` layouts.
  package var headers: [(field: String, header: String)]
  /// The row template for `--format table`, which is also used when no format is given.
  package var table: String
  /// The template that `-q` uses for each row.
  package var quiet = "{{.ID}}"
  /// The row template for `--format raw`, or nil if the command has none.
  package var raw: String?
  /// The row template used when `--format raw` and `--quiet` are both given.
  package var rawQuiet = "id: {{.ID}}"

  package init(
    headers: [(String, String)], table: String, quiet: String = "{{.ID}}", raw: String? = nil,
    rawQuiet: String = "id: {{.ID}}"
  ) {
    self.headers = headers.map { (field: $0.0, header: $0.1) }
    self.table = table
    self.quiet = quiet
    self.raw = raw
    self.rawQuiet = rawQuiet
  }

  /// Returns the formatted listing. `format` is the value of `--format`; empty means the default table.
  package func formatRows(_ rows: [TableRow], format: String, quiet isQuiet: Bool) throws(CLIError) -> String {
    var layout = format.isEmpty ? "table" : format
    switch layout {
    case "table": layout = isQuiet ? quiet : "table " + table
    case "raw":
      if let raw { layout = isQuiet ? rawQuiet : raw }
    case "json": layout = "{{json .}}"
    default: break
    }
    let showsHeader = layout.hasPrefix("table")
    var format = showsHeader ? String(layout.dropFirst(5)) : layout
    format = trimmingSpaces(format).replacing("\\t", with: "\t").replacing("\\n", with: "\n")
    do {
      let template = try Template(format)
      var body = ""
      for row in rows { body += try template.execute(on: .object(row)) + "\n" }
      if !showsHeader { return body }
      var header = TableRow("formatter.SubHeaderContext", headers.map { ($0.field, .string($0.header)) })
      header.isHeader = true
      return TabWriter().alignTabSeparatedColumns(
        template.renderAsTableHeader(columnTitles: .object(header)) + "\n" + body)
    } catch {
      throw CLIError("template parsing error: \(error.message)")
    }
  }
}

/// Returns the text without leading and trailing spaces. Tabs are kept.
package func trimmingSpaces(_ text: String) -> String {
  var rest = text[...]
  while rest.first == " " { rest.removeFirst() }
  while rest.last == " " { rest.removeLast() }
  return String(rest)
}
