import EngineTypes
import SimBase

/// Why a Dockerfile, or a change in its language, is refused before anything is done.
public struct DockerfileFault: Error, Hashable, Sendable {
  /// What is wrong, without the file's name or the line.
  public var reason: String
  /// The line of the file whose instruction is wrong; nil where its words could not even be told apart.
  public var line: Int?

  /// A fault in an instruction's words.
  init(_ reason: String, line: Int? = nil) {
    self.reason = reason
    self.line = line
  }

  /// The sentence about it, in a file of this name.
  public func sentence(of file: String) -> String {
    if let line { return "dockerfile parse error on line \(line): \(reason)" }
    return "failed to parse \(file): \(reason)"
  }

  /// ` (did you mean FROM?)` where a known word is at most two letters away.
  ///
  /// Source: moby/buildkit `util/suggest/error.go`.
  static func suggestion(for word: String, among known: [String]) -> String {
    nearest(to: word, among: known).map { " (did you mean \($0)?)" } ?? ""
  }
}
