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
public struct DockerCertificateAuthority: Sendable, Equatable {
  /// The CA certificate as PEM: the contents of every `ca.pem`.
  public let certificate: String
  private let key: P256.PrivateKey
  private let source: KeySource

  /// The value from which a certificate authority derives all of its keys.
  public enum KeySource: Sendable, Equatable {
    /// A lab's seed, which is public.
    case seed(UInt64)
    /// A secret from the system's randomness, for keys that guard real sockets.
    case secret(String)
  }

  /// The authority whose keys come from this source.
  public init(_ source: KeySource) {
    self.source = source
    key = DockerCertificateAuthority.derivePrivateKey(forRole: "ca", from: source)
    let name = UnsignedCertificate.encodeDistinguishedName("docker:dind CA")
    certificate = UnsignedCertificate(
      serial: UnsignedCertificate.serialNumber(of: key.publicKey), issuer: name, subject: name,
      notBefore: DockerCertificateAuthority.start, notAfter: DockerCertificateAuthority.end, publicKey: key.publicKey,
      extensions: UnsignedCertificate.authorityExtensions(key.publicKey)
    ).signed(by: key)
  }

  /// The CA's private key as PEM.
  public var privateKey: String { DockerCertificateAuthority.encodePrivateKey(key) }

  /// Issues server credentials for `localhost`, `docker`, 127.0.0.1 and the given names and addresses.
  /// `docker --tlsverify` rejects any other address.
  public func serverCredentials(names: [String], addresses: [IPv4Address]) -> DockerCredentials {
    issueCredentials(
      role: "server", extensionDER: DockerCertificateAuthority.encodeServerExtension(names: names, addresses: addresses)
    )
  }

  /// Client credentials, accepted by every server of this authority.
  public var client: DockerCredentials {
    issueCredentials(
      role: "client",
      extensionDER: DER.sequence(DER.extendedKeyUsage, DER.octetString(DER.sequence(DER.clientAuthentication))))
  }

  private func issueCredentials(role: String, extensionDER purpose: [UInt8]) -> DockerCredentials {
    let own = derivedKey(forRole: role)
    let draft = UnsignedCertificate(
      serial: UnsignedCertificate.serialNumber(of: own.publicKey + purpose),
      issuer: UnsignedCertificate.encodeDistinguishedName("docker:dind CA"),
      subject: UnsignedCertificate.encodeDistinguishedName("docker:dind \(role)"),
      notBefore: DockerCertificateAuthority.start,
      notAfter: DockerCertificateAuthority.end, publicKey: own.publicKey,
      extensions: [
        purpose,
        DER.sequence(
          DER.subjectKeyIdentifier, DER.octetString(DER.octetString(UnsignedCertificate.keyIdentifier(own.publicKey)))),
        DER.sequence(
          DER.authorityKeyIdentifier,
          DER.octetString(DER.sequence(DER.tagged(0x80, UnsignedCertificate.keyIdentifier(key.publicKey))))),
      ])
    return DockerCredentials(
      authority: certificate, certificate: draft.signed(by: key),
      privateKey: DockerCertificateAuthority.encodePrivateKey(own))
  }

  /// Returns the server's subject alternative names.
  static func subjectAlternativeNames(
    names: [String], addresses: [IPv4Address]
  ) -> (names: [String], addresses: [IPv4Address]) {
    (Set(names + ["docker", "localhost"]).sorted(), Set(addresses + [IPv4Address(127, 0, 0, 1)]).sorted())
  }

  private static func encodeServerExtension(names: [String], addresses: [IPv4Address]) -> [UInt8] {
    let (names, addresses) = subjectAlternativeNames(names: names, addresses: addresses)
    let all = names.map { DER.tagged(0x82, Array($0.utf8)) } + addresses.map { DER.tagged(0x87, $0.octets) }
    return DER.sequence(DER.subjectAlternativeName, DER.octetString(DER.sequence(all.flatMap { $0 })))
  }

  private static let start = Timestamp(year: 2020, month: 1, day: 1)
  private static let end = Timestamp(year: 2120, month: 1, day: 1)

  /// The private key of the `server` or the `client`.
  func derivedKey(forRole role: String) -> P256.PrivateKey {
    DockerCertificateAuthority.derivePrivateKey(forRole: role, from: source)
  }

  private static func derivePrivateKey(forRole role: String, from source: KeySource) -> P256.PrivateKey {
    switch source {
    case .seed(let seed):
      var rng = SeededRNG(seed: seed, label: "tls/docker").forked(role)
      return P256.PrivateKey(rng: &rng)
    case .secret(let secret):
      // One digest in four billion is no valid key.
      return P256.PrivateKey(SHA256.digest("\(role)/\(secret)".utf8))
        ?? derivePrivateKey(forRole: role + "+", from: source)
    }
  }

  /// Encodes a private key as PKCS #8 PEM, which openssl writes and Go reads. Source: RFC 5208; RFC 5915.
  public static func encodePrivateKey(_ key: P256.PrivateKey) -> String {
    let inner = DER.sequence(
      DER.integer([1]), DER.octetString(key.bytes), DER.tagged(0xA1, DER.bitString(key.publicKey)))
    return PEM.encode(
      label: "PRIVATE KEY",
      bytes: DER.sequence(DER.integer([]), DER.sequence(DER.ecPublicKey, DER.prime256v1), DER.octetString(inner)))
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
