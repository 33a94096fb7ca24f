import SimBase
import YAML

/// Finds the mistakes for which Traefik refuses its static configuration file. A broken file of the file provider does
/// not stop Traefik; it only yields no routes.
enum TraefikConfigCheck {
  struct FileError: Error { let text: String }

  /// Refuses a file without settings, malformed YAML, and TOML in UTF-16. YAML may be UTF-16 or have a byte-order mark.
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
