import SimBase

/// The root certificate that a node trusts, and the CA that issued the node's own certificate.
public struct NodeTLSInfo: Sendable, Equatable, Archivable {
  /// The root certificate's PEM.
  public var trustRoot = ""
  /// The subject name of the CA that issued the node's certificate, DER-encoded.
  public var issuerSubject: [UInt8] = []
  /// The public key of the CA that issued the node's certificate, DER-encoded.
  public var issuerPublicKey: [UInt8] = []

  public init() {}

  /// Creates a node's trust information from its trusted root and its issuer, which differ during a root rotation.
  public init(root: String, issuer: RootCA) {
    trustRoot = root
    issuerSubject = issuer.subject
    issuerPublicKey = issuer.publicKey
  }

  /// Returns whether the node's certificate was issued by the given root CA.
  public func isCertificateIssued(by authority: RootCA) -> Bool {
    issuerSubject == authority.subject && issuerPublicKey == authority.publicKey
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&trustRoot)
    a.field(&issuerSubject)
    a.field(&issuerPublicKey)
  }
}

/// The state of a node's certificate request.
public enum CertificateIssuanceState: UInt8, Sendable {
  /// No certificate has been requested.
  case unknown = 0
  /// An existing node has requested a renewal.
  case renew = 1
  /// A new node has requested a certificate.
  case pending = 2
  /// The certificate has been signed.
  case issued = 3
  /// The request was refused; `NodeCertificate.error` gives the reason.
  case failed = 4
  /// The node must request a new certificate, because the root CA is being rotated.
  case rotate = 5
}

/// A node's certificate as the store keeps it.
public struct NodeCertificate: Sendable, Equatable, Archivable {
  /// The role that the certificate grants.
  public var role = NodeRole.worker
  /// The node's certificate signing request (CSR). A node accepts a certificate only if it was issued for this request.
  public var csr: [UInt8] = []
  public var state = CertificateIssuanceState.unknown
  /// The reason why the request failed.
  public var error = ""
  /// The signed certificate.
  public var issued = Certificate()

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&role)
    a.field(&csr)
    a.field(&state)
    a.field(&error)
    a.field(&issued)
  }
}

/// A simulated certificate: subject, role, issuer and validity. A PEM is generated only where a user can see it.
///
/// Source: moby/swarmkit `ca/certificates.go`.
public struct Certificate: Sendable, Equatable, Archivable {
  /// The node's ID, which is the certificate's common name (CN).
  public var node = NodeID(raw: 0)
  /// The node's role, which is the certificate's organisational unit (OU).
  public var role = NodeRole.worker
  /// The cluster's ID, which is the certificate's organisation (O).
  public var cluster = ClusterID(raw: 0)
  /// The hexadecimal digest of the root CA that signed this certificate.
  public var issuer = ""
  /// The start of the validity period.
  public var notBefore = Instant.zero
  /// The end of the validity period.
  public var notAfter = Instant.zero

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&node)
    a.field(&role)
    a.field(&cluster)
    a.field(&issuer)
    a.field(&notBefore)
    a.field(&notAfter)
  }
}
