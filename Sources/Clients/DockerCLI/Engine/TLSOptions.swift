import EngineTypes
import SimBase

/// With which files the command line speaks TLS, as flags and environment name them.
///
/// Source: docker/cli `cli/flags/options.go`, `cli/context/docker/load.go`.
package struct TLSOptions: Sendable {
  /// Whether the engine has to show a certificate of the authority.
  let isVerifying: Bool
  private let paths: [String]

  /// What the global flags say; nil where nothing asks for TLS. To name `--tlsverify` at all is to ask for it.
  init?(_ flags: Flags, in host: any CLIHost) {
    isVerifying = flags.isOn("tlsverify")
    guard flags.isOn("tls") || isVerifying || flags.isSet("tlsverify") else { return nil }
    paths = ["tlscacert", "tlscert", "tlskey"].map { name in
      let path = TLSOptions.unquoted(flags.text(name))
      // A client may do without a certificate of its own, unless one was named.
      let isOptional = name != "tlscacert" && !flags.isSet(name)
      return isOptional && !host.fileExists(host.absolute(path)) ? "" : path
    }
  }

  /// Reads the files.
  func credentials(in host: any CLIHost) throws(Failure) -> DockerCredentials {
    var texts: [String] = []
    for path in paths {
      do throws(FileTrouble) {
        texts.append(path.isEmpty ? "" : String(decoding: try host.readFile(host.absolute(path)), as: UTF8.self))
      } catch {
        throw Failure("Failed to initialize: unable to resolve docker endpoint: open \(path): \(error.reason)")
      }
    }
    // One without the other is shown to nobody.
    if texts[1].isEmpty || texts[2].isEmpty { (texts[1], texts[2]) = ("", "") }
    return DockerCredentials(authority: texts[0], certificate: texts[1], privateKey: texts[2])
  }

  /// A path without the quotes that a shell has left around it: `docker $(docker-machine config myvm1) ps`.
  ///
  /// Source: docker/cli `opts/quotedstring.go`.
  static func unquoted(_ text: String) -> String {
    guard text.count >= 2, let mark = text.first, mark == text.last, mark == "\"" || mark == "'" else { return text }
    return String(text.dropFirst().dropLast())
  }
}
