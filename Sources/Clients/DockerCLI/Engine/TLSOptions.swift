import EngineTypes
import SimBase

/// The CLI's TLS settings and certificate paths, from flags and environment variables.
///
/// Source: docker/cli `cli/flags/options.go`, `cli/context/docker/load.go`.
package struct TLSOptions: Sendable {
  /// Whether the engine's certificate must be signed by the CA.
  let isVerifying: Bool
  private let paths: [String]

  /// Reads the global flags, or returns nil if TLS is off. Any use of `--tlsverify`, even `=false`, enables TLS.
  init?(_ flags: ParsedFlags, in host: any CLIHost) {
    isVerifying = flags.boolValue("tlsverify")
    guard flags.boolValue("tls") || isVerifying || flags.isSet("tlsverify") else { return nil }
    paths = ["tlscacert", "tlscert", "tlskey"].map { name in
      let path = TLSOptions.unquoted(flags.stringValue(name))
      // The client certificate and key are optional unless a flag names them.
      let isOptional = name != "tlscacert" && !flags.isSet(name)
      return isOptional && !host.fileExists(host.absolutePath(path)) ? "" : path
    }
  }

  /// Reads the CA certificate, client certificate and key from their files.
  func loadCredentials(in host: any CLIHost) throws(CLIError) -> DockerTLSCredentials {
    var texts: [String] = []
    for path in paths {
      do throws(HostFileError) {
        texts.append(
          path.isEmpty ? "" : String(decoding: try host.readFile(host.absolutePath(path), as: .text), as: UTF8.self))
      } catch {
        throw CLIError("Failed to initialize: unable to resolve docker endpoint: open \(path): \(error.reason)")
      }
    }
    // The client certificate and key are used only if both are present.
    if texts[1].isEmpty || texts[2].isEmpty {
      texts[1] = ""
      texts[2] = ""
    }
    return DockerTLSCredentials(authority: texts[0], certificate: texts[1], privateKey: texts[2])
  }

  /// Removes the quotes that command substitution leaves around a path: `docker $(docker-machine config myvm1) ps`.
  ///
  /// Source: docker/cli `opts/quotedstring.go`.
  static func unquoted(_ text: String) -> String {
    guard text.count >= 2, let mark = text.first, mark == text.last, mark == "\"" || mark == "'" else { return text }
    return String(text.dropFirst().dropLast())
  }
}
