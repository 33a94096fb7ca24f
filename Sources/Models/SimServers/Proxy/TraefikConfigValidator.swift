import SimBase
import SimSockets
import YAML

/// Detects the errors that make Traefik reject a configuration file. Only one in the static file stops it.
enum TraefikConfigValidator {
  struct FileError: Error { let text: String }

  /// Throws if Traefik would reject the file: it has no settings, is malformed YAML, or is TOML encoded as UTF-16. A
  /// YAML file may be UTF-16 or have a byte-order mark.
  static func checkStaticFile(_ bytes: [UInt8], path: String) throws(FileError) {
    let text = String(unicodeConfigFile: bytes)
    if path.hasSuffix(".toml") {
      if bytes.prefix(6).contains(0) {
        throw FileError(
          text: "toml: line 1: files cannot contain NULL bytes; probably using UTF-16; TOML files must be UTF-8")
      }
    } else if let error = yamlError(in: text) {
      throw FileError(text: error)
    }
    let lines = text.split(separator: "\n").map { String($0).trimmed() }
    if lines.allSatisfy({ $0.isEmpty || $0.hasPrefix("#") }) {
      throw FileError(text: "no configuration found in file: \(path)")
    }
  }

  /// Returns the first error in these files of routes. A template becomes YAML only when it is evaluated.
  static func firstError(inDynamicFiles paths: [String], in context: ProgramEnvironment) -> String? {
    for path in paths where path.hasSuffix(".yml") || path.hasSuffix(".yaml") {
      let text = String(unicodeConfigFile: context.read(path) ?? [])
      guard !text.includes("{{"), let error = yamlError(in: text) else { continue }
      return "\(path): \(error)"
    }
    return nil
  }

  private static func yamlError(in text: String) -> String? {
    do throws(YAMLError) {
      var parser = try YAMLDocumentParser(Array(text.utf8))
      _ = try parser.next()
      return nil
    } catch { return error.message }
  }
}
