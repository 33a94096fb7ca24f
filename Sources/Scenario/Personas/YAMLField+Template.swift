import SimServers
import YAML

extension YAMLField {
  /// A text with places to fill.
  func template(_ scope: Template.Scope = Template.Scope()) throws(YAMLFileError) -> Template {
    let text = try text()
    let template = Template(text)
    try check(template, in: scope)
    return template
  }

  /// Throws where braces in the text mean nothing, for then a name is misspelt.
  func check(_ template: Template, in scope: Template.Scope) throws(YAMLFileError) {
    guard let slip = template.slip(in: scope) else { return }
    if let meant = slip.suggestion { throw trouble("there is no {\(slip.word)}; write {\(meant)}.") }
    let names = scope.names.isEmpty ? "" : "known here are {\(scope.names.joined(separator: "}, {"))}; "
    throw trouble("there is no {\(slip.word)} here; \(names)braces that are to stay need a blank: { \(slip.word) }.")
  }
}
