import SimBase

/// An unsigned X.509 certificate: its subject, public key, validity period and extensions.
///
/// Source: RFC 5280, 4.1.
public struct UnsignedCertificate {
  /// The serial number, big-endian: at most 20 bytes, with the top bit clear.
  public var serial: [UInt8]
  /// The issuer's name, DER-encoded.
  public var issuer: [UInt8]
  /// The subject's name, DER-encoded.
  public var subject: [UInt8]
  /// The start of the validity period.
  public var notBefore: Timestamp
  /// The end of the validity period.
  public var notAfter: Timestamp
  /// The subject's P-256 public key, as an uncompressed curve point.
  public var publicKey: [UInt8]
  /// The X.509 extensions in order, DER-encoded.
  public var extensions: [[UInt8]]

  public init(
    serial: [UInt8], issuer: [UInt8], subject: [UInt8], notBefore: Timestamp, notAfter: Timestamp, publicKey: [UInt8],
    extensions: [[UInt8]]
  ) {
    self.serial = serial
    self.issuer = issuer
    self.subject = subject
    self.notBefore = notBefore
    self.notAfter = notAfter
    self.publicKey = publicKey
    self.extensions = extensions
  }

  /// Signs the certificate and returns it as PEM.
  public func signed(by key: P256.PrivateKey) -> String {
    let body = DER.sequence(
      DER.encodeValue(tag: 0xA0, content: DER.integer([2])), DER.integer(serial), DER.sequence(DER.ecdsaWithSHA256),
      issuer,
      DER.sequence(DER.encodeTime(notBefore), DER.encodeTime(notAfter)), subject,
      UnsignedCertificate.encodePublicKeyInfo(publicKey),
      DER.encodeValue(tag: 0xA3, content: DER.sequence(extensions.flatMap { $0 })))
    return UnsignedCertificate.signedPEM(label: "CERTIFICATE", body: body, by: key)
  }

  /// Signs the body of a certificate or certificate request and returns it as PEM.
  public static func signedPEM(label: String, body: [UInt8], by key: P256.PrivateKey) -> String {
    let (r, s) = key.signature(ofDigest: SHA256.digest(body))
    let signature = DER.sequence(DER.integer(r), DER.integer(s))
    return PEM.encode(
      label: label, bytes: DER.sequence(body, DER.sequence(DER.ecdsaWithSHA256), DER.bitString(signature)))
  }

  /// Encodes a distinguished name that has only a common name.
  public static func encodeDistinguishedName(_ commonName: String) -> [UInt8] {
    DER.sequence(DER.encodeSet(DER.sequence(DER.commonName, DER.printableString(commonName))))
  }

  /// Encodes a public key as a DER `SubjectPublicKeyInfo`.
  public static func encodePublicKeyInfo(_ publicKey: [UInt8]) -> [UInt8] {
    DER.sequence(DER.sequence(DER.ecPublicKey, DER.prime256v1), DER.bitString(publicKey))
  }

  /// Returns the extensions of a CA certificate: key usage, basic constraints and subject key identifier.
  public static func caCertificateExtensions(publicKey: [UInt8]) -> [[UInt8]] {
    // Certificate Sign, CRL Sign.
    let usage = DER.bitString([0x06], unusedBits: 1)
    return [
      DER.sequence(DER.keyUsage, DER.booleanTrue, DER.octetString(usage)),
      DER.sequence(DER.basicConstraints, DER.booleanTrue, DER.octetString(DER.sequence(DER.booleanTrue))),
      DER.sequence(DER.subjectKeyIdentifier, DER.octetString(DER.octetString(keyIdentifier(publicKey)))),
    ]
  }

  /// Returns a key identifier by RFC 7093, method 1, which uses SHA-256 instead of SHA-1.
  public static func keyIdentifier(_ publicKey: [UInt8]) -> [UInt8] { Array(SHA256.digest(publicKey).prefix(20)) }

  /// Returns a deterministic certificate serial number, derived from the SHA-256 of the bytes.
  public static func serialNumber(derivedFrom bytes: [UInt8]) -> [UInt8] {
    var serial = Array(SHA256.digest(bytes).prefix(20))
    serial[0] &= 0x7F
    return serial
  }
}
