import EngineTypes
import SimBase

/// The template functions that Docker adds to Go's built-in ones.
///
/// Source: docker/cli `templates/templates.go` (`basicFunctions`, `HeaderFunctions`).
struct DockerTemplateFunctions: TemplateFunctionProvider {
  /// Whether a table's header line is being rendered. In a header, all string functions except `pad` return their first
  /// argument unchanged.
  let isForHeaders: Bool

  static let rows = DockerTemplateFunctions(isForHeaders: false)
  static let headers = DockerTemplateFunctions(isForHeaders: true)

  let names = ["json", "split", "join", "title", "lower", "upper", "pad", "truncate"]

  func result(of call: TemplateFunctionCall) throws(TemplateFunctionError) -> GoValue {
    switch call.name {
    case "json":
      let value = try call.singleArgument()
      // A row has its own `MarshalJSON`, which escapes HTML characters.
      if case .object = value, !isForHeaders { return .string(value.json.goText) }
      return isForHeaders ? value : .string(value.json.text)
    case "lower": return try transformTextArgument(of: call) { $0.lowercased() }
    case "upper": return try transformTextArgument(of: call) { $0.uppercased() }
    case "title": return try transformTextArgument(of: call, using: capitalizingEachWord)
    case "split":
      if isForHeaders { return call.arguments.first ?? .none }
      _ = try call.requireArguments(count: 2)
      let text = try call.stringArgument()
      let separator = try call.stringArgument(at: 1)
      return .stringSlice(separator.isEmpty ? text.map { String($0) } : text.splitKeepingEmpty(separatedBy: separator))
    case "join":
      if isForHeaders { return call.arguments.first ?? .none }
      guard case .slice(.string, let list) = try call.requireArguments(count: 2)[0] else {
        throw call.wrongTypeError(expected: "[]string", at: 0)
      }
      return .string((list ?? []).compactMap(\.string).joined(separator: try call.stringArgument(at: 1)))
    case "pad":
      _ = try call.requireArguments(count: 3)
      let text = try call.stringArgument()
      let left = try call.nonNegativeIntegerArgument(at: 1)
      let right = try call.nonNegativeIntegerArgument(at: 2)
      if text.isEmpty { return .string("") }
      if max(left, right) > InputLimits.expandedBytes { throw TemplateFunctionError(message: InputLimits.tooLong) }
      return .string(String(repeating: " ", count: left) + text + String(repeating: " ", count: right))
    default:
      if isForHeaders { return call.arguments.first ?? .none }
      _ = try call.requireArguments(count: 2)
      let bytes = Array(try call.stringArgument().utf8.prefix(try call.nonNegativeIntegerArgument(at: 1)))
      return .string(String(decoding: bytes, as: UTF8.self))
    }
  }

  private func transformTextArgument(of call: TemplateFunctionCall, using change: (String) -> String)
    throws(TemplateFunctionError)
    -> GoValue
  {
    _ = try call.singleArgument()
    let text = try call.stringArgument()
    return .string(isForHeaders ? text : change(text))
  }
}

extension Template {
  /// Parses a `--format` template, with Docker's functions available.
  init(_ text: String, name: String = "") throws(TemplateError) {
    try self.init(text, name: name, functions: DockerTemplateFunctions.rows)
  }

  /// Renders a `--format` template as a table's header line. Template functions such as `upper` leave the column titles
  /// unchanged.
  ///
  /// If the template fails, the text rendered before the error is returned, because the real CLI ignores that error.
  func renderAsTableHeader(columnTitles value: GoValue) -> String {
    outputUntilFirstError(on: value, functions: DockerTemplateFunctions.headers)
  }
}

/// Returns `text` with the first letter of each word in upper case.
private func capitalizingEachWord(_ text: String) -> String {
  var result = ""
  var atStart = true
  for character in text {
    result += atStart ? character.uppercased() : String(character)
    atStart = !(character.isLetter || character.isNumber || character == "_" || character == "'")
  }
  return result
}
