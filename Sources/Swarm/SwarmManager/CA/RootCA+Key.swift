import Crypto
import SimBase
import SwarmModel

extension RootCA {
  /// Creates a root CA named `swarm-ca`, with a key generated from the seeded RNG.
  public init(at now: Instant, rng: inout SeededRNG) {
    self.init()
    let key = P256.PrivateKey(rng: &rng)
    self.key = key.bytes
    setCertificate(
      ParsedCACertificate.makeRootPEM(
        key: key, serial: UnsignedCertificate.serialNumber(derivedFrom: key.bytes), at: now))
  }

  /// Creates a root CA from a PEM certificate and key; fails if the certificate cannot be parsed.
  init?(certificate: String, key: String) {
    self.init()
    self.key = Array(key.utf8)
    setCertificate(certificate)
    if subject.isEmpty { return nil }
  }

  private mutating func setCertificate(_ certificate: String) {
    self.certificate = certificate
    digest = hexText(SHA256.digest(certificate.utf8))
    guard let first = ParsedCACertificate.parseBundle(in: certificate)?.first else { return }
    subject = first.subject
    publicKey = first.publicKeyInfo
  }

  /// The signing key; nil if the CA's key is not a P-256 key.
  public var signer: P256.PrivateKey? {
    P256.PrivateKey(key) ?? CAPrivateKey(pem: String(decoding: key, as: UTF8.self))?.signer
  }

  /// Cross-signs another CA's certificate, so that nodes that trust this CA also trust that CA. Returns the new
  /// certificate as PEM, or an empty string if this CA's key type cannot sign.
  func crossSign(_ other: ParsedCACertificate) -> String {
    signer.map { other.crossSignedPEM(by: $0, issuer: subject) } ?? ""
  }

  /// SHA-256 of the certificate.
  var digestBytes: [UInt8] {
    let digits = Array(digest.utf8)
    return stride(from: 0, to: digits.count - 1, by: 2).map { index in
      UInt8(String(decoding: digits[index...index + 1], as: UTF8.self), radix: 16) ?? 0
    }
  }

  /// Generates a join token with this root's digest and a new secret.
  public func makeJoinToken(rng: inout SeededRNG) -> String { JoinToken(root: self, rng: &rng).text }
}
