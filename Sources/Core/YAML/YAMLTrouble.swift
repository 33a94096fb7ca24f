import SimBase

/// Why a text is not YAML.
public struct YAMLTrouble: Error, Equatable {
  /// What is wrong: `did not find expected key`.
  public let problem: String
  /// The line where it shows, counted from 1; nil where it is about the whole text.
  public let line: Int?
  /// The same as Go's parser says it: `yaml: line 2: did not find expected key`.
  ///
  /// That parser has its own way to count. It names where the collection began in which something is wrong, and
  /// counts from zero there, and it names no line that comes out as zero.
  public let message: String

  /// What stands in the way of characters, or of the meaning of well-formed text: no line in Go's words.
  init(_ problem: String, line: Int?) {
    self.problem = problem
    self.line = line
    message = "yaml: \(problem)"
  }

  /// What a reader of documents refuses in words of its own.
  public init(_ message: String, problem: String, line: Int?) {
    self.message = message
    self.problem = problem
    self.line = line
  }

  /// What cannot be split into tokens.
  init(scanning problem: String, since context: Mark, at mark: Mark) {
    let named = context.line != 0 ? context.line : mark.line
    self.init(problem, at: mark, named: named == 0 ? 0 : named + 1)
  }

  /// Tokens that do not fit together.
  init(parsing problem: String, since context: Mark? = nil, at mark: Mark) {
    let start = context?.line ?? 0
    self.init(problem, at: mark, named: start != 0 ? start : mark.line)
  }

  private init(_ problem: String, at mark: Mark, named line: Int) {
    self.problem = problem
    self.line = mark.line + 1
    message = line == 0 ? "yaml: \(problem)" : "yaml: line \(line): \(problem)"
  }

  /// Keys that stand twice, each with its line and that of the first.
  init(repeated keys: [(key: String, line: Int, first: Int)]) {
    let lines = keys.map { "  line \($0.line): mapping key \($0.key.goQuoted) already defined at line \($0.first)" }
    problem = keys.first.map { "the key `\($0.key)` stands there twice" } ?? ""
    line = keys.first?.line
    message = "yaml: unmarshal errors:\n" + lines.joined(separator: "\n")
  }
}
