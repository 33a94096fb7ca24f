import OSSupport
import SimBase

/// The certificates with which one registry is reached. What is nil has libcurl's default.
package struct RegistryTLSSettings {
  var authorityFile: String?
  var authorityFolder: String?
  var certificateFile: String?
  var keyFile: String?
  package var verifiesServer: Bool = true

  private static let systemBundles: [String] = [
    "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
  ]

  package init() {}

  /// Reads docker's `certs.d`, whose CAs count in addition to the system's. libcurl takes one file, so they are
  /// joined at `bundlePath`, which the caller removes.
  ///
  /// Source: moby/moby `daemon/pkg/registry/registry.go` (`loadTLSConfig`).
  package init(host: String, bundlePath: String, environment: (String) -> String?) throws(RegistryError) {
    let home = environment("HOME") ?? ""
    let parents = [
      environment("DOCKER_CONFIG") ?? home + "/.docker", home + "/.docker",
      (environment("XDG_CONFIG_HOME") ?? home + "/.config") + "/docker", "/etc/docker",
    ]
    let paths = parents.map { "\($0)/certs.d/\(host)" }.flatMap { folder in
      Files.visibleEntryNames(in: folder).sorted().map { "\(folder)/\($0)" }
    }
    certificateFile = paths.first { $0.hasSuffix(".cert") }
    keyFile = certificateFile.map { $0.dropLast("cert".count) + "key" }
    if let keyFile, !Files.exists(keyFile) {
      throw .unreachable("the key \(keyFile) of a client certificate is missing. A CA's file must end in .crt")
    }
    authorityFile = environment("SSL_CERT_FILE") ?? environment("CURL_CA_BUNDLE")
    authorityFolder = environment("SSL_CERT_DIR")
    let authorities = paths.filter { $0.hasSuffix(".crt") }
    if authorities.isEmpty { return }
    let system = authorityFile ?? Self.systemBundles.first(where: Files.exists)
    do throws(LabError) {
      var bundle: [UInt8] = []
      for path in [system].compactMap({ $0 }) + authorities {
        bundle += try path == system ? Files.read(path, as: .text) : Array(Files.readText(path).utf8)
        bundle.append(0x0A)
      }
      try Files.write(bundle, to: bundlePath, flushesToDisk: false)
    } catch { throw .unreachable("\(error)") }
    authorityFile = bundlePath
  }
}
