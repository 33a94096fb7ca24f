import EngineTypes
import SimBase

/// A parse error in a Dockerfile, or in a standalone instruction such as a `--change`.
public struct DockerfileError: Error, Hashable, Sendable {
  /// The description of the error, without the file name or line number.
  public var reason: String
  /// The line number of the invalid instruction; nil if the file could not even be tokenised.
  public var line: Int?

  init(_ reason: String, line: Int? = nil) {
    self.reason = reason
    self.line = line
  }

  /// Returns the full error message for a Dockerfile with this name.
  public func fullMessage(fileName file: String) -> String {
    if let line { return "dockerfile parse error on line \(line): \(reason)" }
    return "failed to parse \(file): \(reason)"
  }

  /// Returns a hint such as ` (did you mean FROM?)` if one of the known words is within two edits of the misspelt word.
  ///
  /// Source: moby/buildkit `util/suggest/error.go`.
  static func spellingHint(for word: String, among known: [String]) -> String {
    closestMatch(to: word, among: known).map { " (did you mean \($0)?)" } ?? ""
  }
}
