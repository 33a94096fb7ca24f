import SimBase
import SimSockets

/// A dummy file that an experiment creates when a stack refers to a file that is missing. A reverse proxy must not
/// parse it as configuration.
public enum PlaceholderFile {
  public static let contents: [UInt8] = Array("# supplied by swarmlab experiment\n".utf8)
  /// The name of the only file in a placeholder directory.
  public static let fileName: String = ".placeholder"

  /// Returns whether `path` is a placeholder file, or is a directory that contains a placeholder and is named like a
  /// configuration file.
  static func exists(at path: String, in context: ProgramEnvironment) -> Bool {
    let endings = [fileName, "Caddyfile", ".conf", ".cfg", ".template", ".toml", ".yml", ".yaml"]
    let files = context.list(path)?.filter { endings.contains(where: $0.hasSuffix) }.map { path + "/" + $0 }
    return (files ?? [path]).contains { context.read($0) == contents }
  }
}
