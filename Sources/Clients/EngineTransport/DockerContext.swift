import Crypto
import EngineTypes
import OSSupport

/// A named engine endpoint that the user has stored with `docker context`.
package struct DockerContext {
  package let host: String
  /// The directory of the context's `ca.pem`, `cert.pem` and `key.pem`, if it has one.
  package let tlsFolder: String?
  package let verifiesTLS: Bool

  /// Loads the named context, or returns nil if it does not exist.
  package init?(named name: String) {
    let id = SHA256.hexDigest(name)
    let endpoint = Self.readConfigFile("contexts/meta/\(id)/meta.json")["Endpoints"]["docker"]
    let tls = "\(Self.folder)/contexts/tls/\(id)/docker"
    guard let host = name == "default" ? "unix:///var/run/docker.sock" : endpoint["Host"].string else { return nil }
    self.host = host
    tlsFolder = Files.isFolder(tls) ? tls : nil
    verifiesTLS = endpoint["SkipTLSVerify"].bool != true
  }

  /// The name of the context that `docker context use` selected.
  package static var currentName: String? { readConfigFile("config.json")["currentContext"].string }

  private static var folder: String {
    CurrentProcess.environmentVariable(named: "DOCKER_CONFIG")
      ?? (CurrentProcess.environmentVariable(named: "HOME") ?? "") + "/.docker"
  }

  private static func readConfigFile(_ name: String) -> JSON {
    (try? JSON.parse(Files.read(folder + "/" + name))) ?? .null
  }
}
