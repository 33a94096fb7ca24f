import SimBase
import SimSockets

/// A dummy file that is created in place of a missing file that a stack refers to, so that an experiment can still
/// deploy the stack. A reverse proxy must not parse the dummy as its configuration.
public enum PlaceholderFile {
  public static let contents: [UInt8] = Array("# supplied by swarmlab experiment\n".utf8)
  /// The name of the only file in a placeholder directory.
  public static let fileName: String = ".placeholder"

  /// Returns whether `path` is a dummy that stands in for a missing file: either a placeholder file, or a directory
  /// that is named like a configuration file and contains a placeholder file.
  static func exists(at path: String, in context: ProgramEnvironment) -> Bool {
    let endings = [fileName, "Caddyfile", ".conf", ".cfg", ".template", ".toml", ".yml", ".yaml"]
    let files = context.list(path)?.filter { endings.contains(where: $0.hasSuffix) }.map { path + "/" + $0 }
    return (files ?? [path]).contains { context.read($0) == contents }
  }
}
