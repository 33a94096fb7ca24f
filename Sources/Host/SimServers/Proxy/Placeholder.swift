import SimBase
import SimSockets

/// What an experiment puts where a stack expects a file that it was not given. A proxy must not take it for its configuration.
public enum Placeholder {
  public static let contents: [UInt8] = Array("# supplied by swarmlab experiment\n".utf8)
  /// The only file of a folder that stands for one.
  public static let fileName: String = ".placeholder"

  /// Whether a file is one, or a folder has one that could be a configuration: not a certificate, say.
  static func stands(at path: String, in place: NetPlace) -> Bool {
    let endings = [fileName, "Caddyfile", ".conf", ".cfg", ".template", ".toml", ".yml", ".yaml"]
    let files = place.list(path)?.filter { endings.contains(where: $0.hasSuffix) }.map { path + "/" + $0 }
    return (files ?? [path]).contains { place.read($0) == contents }
  }
}
