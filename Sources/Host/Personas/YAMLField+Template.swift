import SimServers
import YAML

extension YAMLField {
  /// Parses the field as a template with `{name}` placeholders, and validates them.
  func parseTemplate(_ scope: PlaceholderTemplate.AvailablePlaceholders = PlaceholderTemplate.AvailablePlaceholders())
    throws(YAMLFileError)
    -> PlaceholderTemplate
  {
    let text = try stringValue()
    let template = PlaceholderTemplate(text)
    try validatePlaceholders(template, in: scope)
    return template
  }

  /// Throws if the template has a placeholder that is unknown in the scope, which usually is a typo.
  func validatePlaceholders(_ template: PlaceholderTemplate, in scope: PlaceholderTemplate.AvailablePlaceholders)
    throws(YAMLFileError)
  {
    guard let slip = template.firstUnknownPlaceholder(in: scope) else { return }
    if let meant = slip.suggestion { throw validationError("there is no {\(slip.name)}; write {\(meant)}.") }
    let names = scope.names.isEmpty ? "" : "known here are {\(scope.names.joined(separator: "}, {"))}; "
    throw validationError(
      "there is no {\(slip.name)} here; \(names)literal braces need a space: { \(slip.name) }.")
  }
}
