import DockerCLI
import EngineTypes
import OSSupport
import SimBase

/// A real Docker engine and the way to reach it. `DockerClientSettings` finds the one that a user means.
package struct DockerEndpoint: Sendable, Equatable {
  package struct TLSSettings: Sendable, Equatable {
    /// The folder of `ca.pem`, `cert.pem` and `key.pem`; nil if there are no such files.
    package let folder: String?
    package let verifiesServer: Bool

    package init(folder: String?, verifiesServer: Bool) {
      self.folder = folder.map(Files.absolutePath)
      self.verifiesServer = verifiesServer
    }

    package func loadCredentials() throws(EngineUnreachableError) -> DockerTLSCredentials {
      guard let folder else { return DockerTLSCredentials(authority: "", certificate: "", privateKey: "") }
      var texts: [String] = []
      for path in ["ca", "cert", "key"].map({ "\(folder)/\($0).pem" }) {
        do { texts.append(Files.exists(path) ? try Files.readText(path) : "") } catch {
          throw EngineUnreachableError(reason: "\(error)")
        }
      }
      if texts.allSatisfy(\.isEmpty) {
        throw EngineUnreachableError(reason: "\(folder) has no ca.pem, cert.pem or key.pem")
      }
      return DockerTLSCredentials(authority: texts[0], certificate: texts[1], privateKey: texts[2])
    }
  }

  /// The address as in `DOCKER_HOST`, with its defaults filled in.
  package let host: String
  package let address: EngineAddress
  /// The TLS settings of a TCP address; nil for plain HTTP.
  package var tls: TLSSettings?

  /// Parses a value of `DOCKER_HOST`. As in docker, `tls` applies only to TCP.
  package init(host text: String, tls: TLSSettings? = nil) throws(EngineUnreachableError) {
    if text.contains(/:\/\/[^\/@]*:.*@/) {
      throw EngineUnreachableError(reason: "a Docker host cannot contain a password; give ssh a key instead")
    }
    guard let host = try? EngineAddressParser.parseAddress(text.replacing(/^http:/, with: "tcp:")),
      let address = try? EngineAddress(host)
    else {
      throw EngineUnreachableError(
        reason: "'\(text)' is not a Docker host; write unix:///PATH, tcp://HOST:PORT or ssh://USER@HOST")
    }
    self.host = host
    self.address = address
    if case .tcp = address { self.tls = tls }
  }

  /// Creates the endpoint of a program whose standard input and output are the connection.
  package init(command: [String]) {
    address = .command(command)
    host = address.dialText
  }

  /// Loads the certificates and returns a connector, which has not connected yet.
  package func makeConnector(settings: DockerClientSettings = DockerClientSettings()) throws(EngineUnreachableError)
    -> EngineSocketConnector
  {
    try EngineSocketConnector(
      address, route: settings.route(toHost: host, usesTLS: tls != nil), credentials: tls?.loadCredentials(),
      verifying: tls?.verifiesServer ?? true)
  }
}

extension EngineUnreachableError {
  /// The reason as part of a longer message: printable, and without a full stop.
  package var clause: String { reason.trimmed().replacing(/\.+$/, with: "").printable }
}
