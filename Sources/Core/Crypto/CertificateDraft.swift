import SimBase

/// A certificate that nobody has signed yet: whose key it is, how long it holds, and what for.
///
/// Source: RFC 5280, 4.1.
public struct CertificateDraft {
  /// A number of its own, big-endian; at most 20 bytes, the first bit not set.
  public var serial: [UInt8]
  /// Who signs it, DER.
  public var issuer: [UInt8]
  /// Whose it is, DER.
  public var subject: [UInt8]
  /// The first date on which it holds.
  public var notBefore: Timestamp
  /// The last date on which it holds.
  public var notAfter: Timestamp
  /// The subject's public key, a point of P-256 as `P256.PrivateKey` gives it.
  public var publicKey: [UInt8]
  /// What else is said, in order, DER.
  public var extensions: [[UInt8]]

  /// A draft with all that a certificate says.
  public init(
    serial: [UInt8], issuer: [UInt8], subject: [UInt8], notBefore: Timestamp, notAfter: Timestamp, publicKey: [UInt8],
    extensions: [[UInt8]]
  ) {
    (self.serial, self.issuer, self.subject) = (serial, issuer, subject)
    (self.notBefore, self.notAfter) = (notBefore, notAfter)
    (self.publicKey, self.extensions) = (publicKey, extensions)
  }

  /// The certificate, PEM.
  public func signed(by key: P256.PrivateKey) -> String {
    let body = DER.sequence(
      DER.tagged(0xA0, DER.integer([2])), DER.integer(serial), DER.sequence(DER.ecdsaWithSHA256), issuer,
      DER.sequence(DER.time(notBefore), DER.time(notAfter)), subject, CertificateDraft.keyInfo(publicKey),
      DER.tagged(0xA3, DER.sequence(extensions.flatMap { $0 })))
    return CertificateDraft.signed("CERTIFICATE", body, by: key)
  }

  /// Something with its signature, PEM: a certificate, or the request for one.
  public static func signed(_ label: String, _ body: [UInt8], by key: P256.PrivateKey) -> String {
    let (r, s) = key.signature(ofDigest: SHA256.digest(body))
    let signature = DER.sequence(DER.integer(r), DER.integer(s))
    return PEM.text(label, DER.sequence(body, DER.sequence(DER.ecdsaWithSHA256), DER.bitString(signature)))
  }

  /// A name that is no more than a common name, DER.
  public static func name(_ commonName: String) -> [UInt8] {
    DER.sequence(DER.set(DER.sequence(DER.commonName, DER.printable(commonName))))
  }

  /// A public key with its algorithm, DER.
  public static func keyInfo(_ publicKey: [UInt8]) -> [UInt8] {
    DER.sequence(DER.sequence(DER.ecPublicKey, DER.prime256v1), DER.bitString(publicKey))
  }

  /// What an authority's certificate says of itself: that its key signs certificates and revocations, and which key it is.
  public static func authorityExtensions(_ publicKey: [UInt8]) -> [[UInt8]] {
    // Certificate Sign, CRL Sign.
    let usage = DER.bitString([0x06], unusedBits: 1)
    return [
      DER.sequence(DER.keyUsage, DER.yes, DER.octets(usage)),
      DER.sequence(DER.basicConstraints, DER.yes, DER.octets(DER.sequence(DER.yes))),
      DER.sequence(DER.subjectKeyIdentifier, DER.octets(DER.octets(keyIdentifier(publicKey)))),
    ]
  }

  /// What a key is called in certificates: RFC 7093, method 1, in the place of a digest that is long broken.
  public static func keyIdentifier(_ publicKey: [UInt8]) -> [UInt8] { Array(SHA256.digest(publicKey).prefix(20)) }

  /// A serial number that depends on these bytes alone.
  public static func serial(of bytes: [UInt8]) -> [UInt8] {
    var serial = Array(SHA256.digest(bytes).prefix(20))
    serial[0] &= 0x7F
    return serial
  }
}
