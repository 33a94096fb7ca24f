/// An error in a user's YAML file, with its location.
public struct YAMLFileError: Error, Equatable, CustomStringConvertible {
  public let file: String
  /// The 1-based line number; nil if the error concerns the whole file.
  public let line: Int?
  public let message: String

  package init(_ file: String, line: Int?, _ message: String) {
    self.file = file
    self.line = line
    self.message = message
  }

  /// The message prefixed with its location, such as `web.yml:7: …`.
  public var description: String { line.map { "\(file):\($0): \(message)" } ?? "\(file): \(message)" }
}
