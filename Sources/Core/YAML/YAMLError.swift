import SimBase

/// A YAML parse error.
public struct YAMLError: Error, Equatable {
  /// A description of the problem, such as `did not find expected key`.
  public let problem: String
  /// The 1-based line of the error; nil if it concerns the whole text.
  public let line: Int?
  /// The error as go-yaml words it: `yaml: line 2: did not find expected key`.
  ///
  /// go-yaml numbers lines differently: it reports the 0-based line where the enclosing collection began, and omits the
  /// line if that is zero.
  public let message: String

  /// Creates an error for invalid text encoding or for a well-formed document with invalid content. As in go-yaml, the
  /// message has no line number.
  init(_ problem: String, line: Int?) {
    self.problem = problem
    self.line = line
    message = "yaml: \(problem)"
  }

  /// Creates an error with a custom message, for code that interprets a parsed document.
  public init(_ message: String, problem: String, line: Int?) {
    self.message = message
    self.problem = problem
    self.line = line
  }

  /// Creates a scanner error.
  init(scanning problem: String, since context: YAMLPosition, at mark: YAMLPosition) {
    let named = context.line != 0 ? context.line : mark.line
    self.init(problem, at: mark, named: named == 0 ? 0 : named + 1)
  }

  /// Creates a parser error.
  init(parsing problem: String, since context: YAMLPosition? = nil, at mark: YAMLPosition) {
    let start = context?.line ?? 0
    self.init(problem, at: mark, named: start != 0 ? start : mark.line)
  }

  private init(_ problem: String, at mark: YAMLPosition, named line: Int) {
    self.problem = problem
    self.line = mark.line + 1
    message = line == 0 ? "yaml: \(problem)" : "yaml: line \(line): \(problem)"
  }

  /// Creates a duplicate key error from each key's line and the line of its first occurrence.
  init(repeated keys: [(key: String, line: Int, first: Int)]) {
    let lines = keys.map { "  line \($0.line): mapping key \($0.key.goQuoted) already defined at line \($0.first)" }
    problem = keys.first.map { "the key `\($0.key)` stands there twice" } ?? ""
    line = keys.first?.line
    message = "yaml: unmarshal errors:\n" + lines.joined(separator: "\n")
  }
}
