import Crypto
import SimBase
import SwarmModel

/// The fields of a CA certificate that the swarm reads: subject, public key, expiry and the CA flag.
///
/// Source: RFC 5280, 4.1.
struct ParsedCACertificate {
  /// The certificate's subject name, DER-encoded.
  let subject: [UInt8]
  /// The public key with its algorithm identifier, DER-encoded.
  let publicKeyInfo: [UInt8]
  let notAfter: Timestamp
  let mayIssue: Bool
  /// The certificate's fields that its signature covers, in order: version, serial number, algorithm, issuer, validity,
  /// subject, public key and extensions.
  private let signed: [[UInt8]]

  /// Parses a DER certificate; fails unless it is a valid X.509 version 3 certificate.
  init?(der: [UInt8]) {
    guard let body = DERValue(der)?.parts.first else { return nil }
    let fields = body.parts
    guard fields.count >= 7, fields[0].tag == 0xA0 else { return nil }
    signed = fields.map { Array($0.encoding) }
    subject = signed[5]
    publicKeyInfo = signed[6]
    guard let notAfter = fields[4].parts.last?.time else { return nil }
    self.notAfter = notAfter
    let extensions = fields.last { $0.tag == 0xA3 }?.parts.first?.parts ?? []
    let constraints = extensions.first { $0.parts.first.map { Array($0.encoding) } == DER.basicConstraints }
    mayIssue = constraints?.parts.last.flatMap { DERValue(Array($0.content)) }?.parts.first?.tag == 0x01
  }

  /// Parses all certificates in a PEM bundle; nil if any of them is invalid.
  static func parseBundle(in pem: String) -> [ParsedCACertificate]? {
    var found: [ParsedCACertificate] = []
    for block in PEM.parseBlocks(in: pem) {
      guard let certificate = ParsedCACertificate(der: block.bytes) else { return nil }
      found.append(certificate)
    }
    return found
  }

  /// The name of the certificate's signature algorithm if the swarm does not support it; otherwise nil. The supported
  /// algorithms are ECDSA and RSA, each with SHA-2.
  ///
  /// Source: moby/swarmkit `ca/certificates.go` (`validateSignatureAlgorithm`).
  var unsupportedAlgorithm: String? {
    guard let oid = DERValue(signed[2])?.parts.first.map({ Array($0.encoding) }) else { return "0" }
    let (rsa, ecdsa): ([UInt8], [UInt8]) = (
      [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 1], [0x2A, 0x86, 0x48, 0xCE, 0x3D, 4]
    )
    switch Array(oid.dropFirst(2)) {
    case rsa + [11], rsa + [12], rsa + [13], ecdsa + [3, 2], ecdsa + [3, 3], ecdsa + [3, 4]: return nil
    case rsa + [5]: return "SHA1-RSA"
    case ecdsa + [1]: return "ECDSA-SHA1"
    case [0x2B, 0x65, 0x70]: return "Ed25519"
    default: return "0"
    }
  }

  /// The certificate's raw public key, without the algorithm identifier.
  var publicKeyBits: [UInt8]? { DERValue(publicKeyInfo)?.parts.last.map { Array($0.content.dropFirst()) } }

  /// Cross-signs this certificate with another CA's key, and returns the result as PEM.
  ///
  /// Source: moby/swarmkit `ca/certificates.go` (`CrossSignCACertificate`).
  func crossSignedPEM(by key: P256.PrivateKey, issuer: [UInt8]) -> String {
    var pieces = signed
    pieces[2] = DER.sequence(DER.ecdsaWithSHA256)
    pieces[3] = issuer
    return UnsignedCertificate.signedPEM(label: "CERTIFICATE", body: DER.sequence(pieces.flatMap { $0 }), by: key)
  }

  /// Creates a self-signed root certificate named `swarm-ca` that is valid for 20 years, and returns it as PEM.
  ///
  /// Source: cloudflare/cfssl `initca/initca.go`; moby/swarmkit `ca/certificates.go` (`CreateRootCA`).
  static func makeRootPEM(key: P256.PrivateKey, serial: [UInt8], at now: Instant) -> String {
    let name = UnsignedCertificate.encodeDistinguishedName("swarm-ca")
    let minutes = (now.nanoseconds + 30_000_000_000) / 60_000_000_000
    let start = VirtualTimeEpoch.fixed.date(at: .zero + .minutes(minutes) - .minutes(5))
    let draft = UnsignedCertificate(
      serial: serial, issuer: name, subject: name, notBefore: start, notAfter: start + .seconds(630_720_000),
      publicKey: key.publicKey, extensions: UnsignedCertificate.caCertificateExtensions(publicKey: key.publicKey))
    return draft.signed(by: key)
  }
}

/// A CA's private key. A key of a type other than P-256 is stored and checked against its certificate, but cannot
/// sign.
///
/// Source: RFC 5915, RFC 5208, RFC 8017 A.1.2.
struct CAPrivateKey {
  /// The matching public key, encoded as in a certificate.
  let publicKeyBits: [UInt8]
  /// The signing key, if this is a P-256 key.
  let signer: P256.PrivateKey?

  /// Parses a PEM private key; fails if it is invalid.
  init?(pem: String) {
    guard let block = PEM.parseBlocks(in: pem).first(where: { $0.label != "EC PARAMETERS" }),
      block.label.hasSuffix("PRIVATE KEY"), let fields = DERValue(block.bytes)?.parts
    else { return nil }
    if block.label == "PRIVATE KEY", fields.count >= 3 {
      let isElliptic = fields[1].parts.first.map { Array($0.encoding) } == DER.ecPublicKey
      let inner = DERValue(Array(fields[2].content))?.parts ?? []
      self.init(inner, isElliptic: isElliptic)
    } else {
      self.init(fields, isElliptic: block.label == "EC PRIVATE KEY")
    }
  }

  private init?(_ fields: [DERValue], isElliptic: Bool) {
    guard isElliptic else {
      guard fields.count >= 3 else { return nil }
      signer = nil
      publicKeyBits = DER.sequence(Array(fields[1].encoding), Array(fields[2].encoding))
      return
    }
    guard fields.count >= 2 else { return nil }
    signer = P256.PrivateKey(Array(fields[1].content))
    let named = fields.first { $0.tag == 0xA1 }?.parts.first.map { Array($0.content.dropFirst()) }
    guard let bits = signer?.publicKey ?? named else { return nil }
    publicKeyBits = bits
  }
}
