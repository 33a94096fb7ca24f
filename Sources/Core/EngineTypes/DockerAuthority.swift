import Crypto
import SimBase

/// The certificate authority for an engine's TLS port. It issues server and client certificates.
///
/// Everything, including signatures, is derived from the `KeySource`, so a restarted engine still trusts its clients'
/// files. Certificates are valid from long before any simulated time until long after the real time, because each
/// side checks them against its own clock.
///
/// **Differs from Docker:** keys are on P-256 instead of RSA's, and live for a century instead of 825 days.
/// Source: docker-library/docker `dockerd-entrypoint.sh` (`_tls_generate_certs`).
public struct DockerAuthority: Sendable, Equatable {
  /// The CA certificate as PEM: the contents of every `ca.pem`.
  public let certificate: String
  private let key: P256.PrivateKey
  private let source: KeySource

  /// What an authority derives its keys from.
  public enum KeySource: Sendable, Equatable {
    /// A lab's seed, which is public.
    case seed(UInt64)
    /// A secret from the system's randomness, for keys that guard real sockets.
    case secret(String)
  }

  /// The authority whose keys come from this source.
  public init(_ source: KeySource) {
    self.source = source
    key = DockerAuthority.key("ca", source)
    let name = CertificateDraft.name("docker:dind CA")
    certificate = CertificateDraft(
      serial: CertificateDraft.serial(of: key.publicKey), issuer: name, subject: name,
      notBefore: DockerAuthority.start, notAfter: DockerAuthority.end, publicKey: key.publicKey,
      extensions: CertificateDraft.authorityExtensions(key.publicKey)
    ).signed(by: key)
  }

  /// The CA's private key as PEM.
  public var privateKey: String { DockerAuthority.pem(key) }

  /// Issues server credentials for `localhost`, `docker`, 127.0.0.1 and the given names and addresses.
  /// `docker --tlsverify` rejects any other address.
  public func server(names: [String], addresses: [IPv4Address]) -> DockerCredentials {
    issue("server", DockerAuthority.serverExtension(names, addresses))
  }

  /// Client credentials, accepted by every server of this authority.
  public var client: DockerCredentials {
    issue("client", DER.sequence(DER.extendedKeyUsage, DER.octets(DER.sequence(DER.clientAuthentication))))
  }

  private func issue(_ role: String, _ purpose: [UInt8]) -> DockerCredentials {
    let own = key(of: role)
    let draft = CertificateDraft(
      serial: CertificateDraft.serial(of: own.publicKey + purpose), issuer: CertificateDraft.name("docker:dind CA"),
      subject: CertificateDraft.name("docker:dind \(role)"), notBefore: DockerAuthority.start,
      notAfter: DockerAuthority.end, publicKey: own.publicKey,
      extensions: [
        purpose,
        DER.sequence(
          DER.subjectKeyIdentifier, DER.octets(DER.octets(CertificateDraft.keyIdentifier(own.publicKey)))),
        DER.sequence(
          DER.authorityKeyIdentifier,
          DER.octets(DER.sequence(DER.tagged(0x80, CertificateDraft.keyIdentifier(key.publicKey))))),
      ])
    return DockerCredentials(
      authority: certificate, certificate: draft.signed(by: key), privateKey: DockerAuthority.pem(own))
  }

  /// Returns the server's subject alternative names.
  static func subjectAlternativeNames(
    _ names: [String], _ addresses: [IPv4Address]
  ) -> (names: [String], addresses: [IPv4Address]) {
    (Set(names + ["docker", "localhost"]).sorted(), Set(addresses + [IPv4Address(127, 0, 0, 1)]).sorted())
  }

  private static func serverExtension(_ names: [String], _ addresses: [IPv4Address]) -> [UInt8] {
    let (names, addresses) = subjectAlternativeNames(names, addresses)
    let all = names.map { DER.tagged(0x82, Array($0.utf8)) } + addresses.map { DER.tagged(0x87, $0.octets) }
    return DER.sequence(DER.subjectAlternativeName, DER.octets(DER.sequence(all.flatMap { $0 })))
  }

  private static let start = Timestamp(year: 2020, month: 1, day: 1)
  private static let end = Timestamp(year: 2120, month: 1, day: 1)

  /// The private key of the `server` or the `client`.
  func key(of role: String) -> P256.PrivateKey { DockerAuthority.key(role, source) }

  private static func key(_ role: String, _ source: KeySource) -> P256.PrivateKey {
    switch source {
    case .seed(let seed):
      var rng = SeededRNG(seed: seed, label: "tls/docker").forked(role)
      return P256.PrivateKey(rng: &rng)
    case .secret(let secret):
      // One digest in four billion is no valid key.
      return P256.PrivateKey(SHA256.digest("\(role)/\(secret)".utf8)) ?? key(role + "+", source)
    }
  }

  /// Encodes a private key as PKCS #8 PEM, which openssl writes and Go reads. Source: RFC 5208; RFC 5915.
  public static func pem(_ key: P256.PrivateKey) -> String {
    let inner = DER.sequence(
      DER.integer([1]), DER.octets(key.bytes), DER.tagged(0xA1, DER.bitString(key.publicKey)))
    return PEM.text(
      "PRIVATE KEY",
      DER.sequence(DER.integer([]), DER.sequence(DER.ecPublicKey, DER.prime256v1), DER.octets(inner)))
  }
}

/// The TLS credentials of a client or server: `ca.pem`, `cert.pem` and `key.pem`.
public struct DockerCredentials: Sendable, Equatable {
  /// The CA certificates that verify the peer, as PEM. If empty, the system's trust store is used.
  public var authority: String
  /// The certificate presented to the peer, as PEM. If empty, none is presented.
  public var certificate: String
  /// The certificate's private key as PEM.
  public var privateKey: String

  public init(authority: String, certificate: String, privateKey: String) {
    self.authority = authority
    self.certificate = certificate
    self.privateKey = privateKey
  }
}
