import SimBase
import SimSockets

/// The stand-in that an experiment supplies for a missing file of a stack. A proxy must not read it as configuration.
public enum PlaceholderFile {
  public static let contents: [UInt8] = Array("# supplied by swarmlab experiment\n".utf8)
  /// The name of the only file in a placeholder directory.
  public static let fileName: String = ".placeholder"

  /// Returns whether `path` is a placeholder, or a directory with a placeholder that is named like a configuration
  /// file.
  static func exists(at path: String, in context: ProgramEnvironment) -> Bool {
    let endings = [fileName, "Caddyfile", ".conf", ".cfg", ".template", ".toml", ".yml", ".yaml"]
    let files = context.list(path)?.filter { endings.contains(where: $0.hasSuffix) }.map { path + "/" + $0 }
    return (files ?? [path]).contains { context.read($0) == contents }
  }
}
