import SimBase
import YAML

/// Detects the errors that make Traefik reject its static configuration file. An invalid dynamic configuration file
/// does not stop Traefik; that file just adds no routes.
enum TraefikConfigValidator {
  struct FileError: Error { let text: String }

  /// Throws if Traefik would reject the file: it has no settings, is malformed YAML, or is TOML encoded as UTF-16. A
  /// YAML file may be UTF-16 or have a byte-order mark.
  static func checkStaticFile(_ bytes: [UInt8], path: String) throws(FileError) {
    let text = DecodedTextFile(bytes).text
    if path.hasSuffix(".toml") {
      if bytes.prefix(6).contains(0) {
        throw FileError(
          text: "toml: line 1: files cannot contain NULL bytes; probably using UTF-16; TOML files must be UTF-8")
      }
    } else {
      do throws(YAMLError) {
        var parser = try YAMLDocumentParser(Array(text.utf8))
        _ = try parser.next()
      } catch { throw FileError(text: error.message) }
    }
    let lines = text.split(separator: "\n").map { String($0).trimmed() }
    if lines.allSatisfy({ $0.isEmpty || $0.hasPrefix("#") }) {
      throw FileError(text: "no configuration found in file: \(path)")
    }
  }
}
