/// What is wrong with a file that a user wrote: where, what, and what to write instead.
public struct YAMLFileError: Error, Equatable, CustomStringConvertible {
  public let file: String
  /// Counted from 1; nil where it is about the whole file.
  public let line: Int?
  public let message: String

  package init(_ file: String, line: Int?, _ message: String) {
    (self.file, self.line, self.message) = (file, line, message)
  }

  /// `web.yml:7: …`.
  public var description: String { line.map { "\(file):\($0): \(message)" } ?? "\(file): \(message)" }
}
