import Crypto
import EngineTypes
import SimBase
import SwarmModel

/// Applies a cluster spec update to the root CA: keeps the CA, replaces its key, or starts a root rotation.
///
/// A rotation begins when `forceRotate` changes, or when the spec gives a different root certificate. From then on, the
/// new root signs node certificates. The current root cross-signs the new root, so that nodes can switch one by one. A
/// later request replaces a rotation in progress. A request with the current root's certificate cancels the rotation.
///
/// **Differs from Docker:** external CAs are never reachable, so a certificate without its key is refused as if no
/// external CA had answered.
///
/// Source: moby/swarmkit `manager/controlapi/ca_rotation.go`.
enum RootCAUpdater {
  static let minimumValidity = Duration.hours(365 * 24)

  /// Applies the spec's CA settings to the cluster. Throws before changing anything if they are invalid.
  static func applyCASettings(to cluster: inout Cluster, at now: Instant, rng: inout SeededRNG)
    throws(SwarmControlAPIError)
  {
    let spec = cluster.spec
    let certificate = PEM.normalized(spec.signingCACert)
    if !spec.signingCAKey.isEmpty && certificate.isEmpty { throw .signingCertMissing }
    if certificate.isEmpty {
      if cluster.lastForcedRotation != spec.forceRotate {
        beginRotation(to: RootCA(at: now, rng: &rng), in: &cluster)
      }
      return
    }
    let next = try validatedRootCA(certificate: certificate, key: spec.signingCAKey, at: now)
    if certificate == cluster.rootCA.certificate {
      cluster.rootCA.key = next.key
      cluster.nextRootCA = nil
      cluster.crossSigned = ""
    } else if certificate == cluster.nextRootCA?.certificate {
      cluster.nextRootCA?.key = next.key
    } else {
      guard ParsedCACertificate.parseBundle(in: certificate)?.first?.mayIssue == true else { throw .notCrossSigned }
      beginRotation(to: next, in: &cluster)
    }
    cluster.lastForcedRotation = spec.forceRotate
  }

  private static func beginRotation(to newRoot: RootCA, in cluster: inout Cluster) {
    cluster.nextRootCA = newRoot
    cluster.crossSigned =
      ParsedCACertificate.parseBundle(in: newRoot.certificate)?.first.map { cluster.rootCA.crossSign($0) } ?? ""
    cluster.lastForcedRotation = cluster.spec.forceRotate
  }

  /// Validates a user-supplied certificate and key, and returns them as a root CA.
  private static func validatedRootCA(
    certificate: String, key: String, at now: Instant
  ) throws(SwarmControlAPIError) -> RootCA {
    guard let bundle = ParsedCACertificate.parseBundle(in: certificate), let first = bundle.first,
      let authority = RootCA(certificate: certificate, key: key)
    else { throw .unreadableRoot }
    let today = VirtualTimeEpoch.fixed.date(at: now)
    for certificate in bundle {
      if let name = certificate.unsupportedAlgorithm { throw .unsupportedAlgorithm(name) }
      if certificate.notAfter < today { throw .expiredRootCertificate(expiry: certificate.notAfter, now: today) }
    }
    if !key.isEmpty {
      guard let key = CAPrivateKey(pem: key) else { throw .malformedKey }
      guard key.publicKeyBits == first.publicKeyBits else { throw .keyMismatch }
    }
    if bundle.count > 1 { throw .severalRoots }
    if first.notAfter < today + minimumValidity { throw .rootExpiresTooSoon }
    if key.isEmpty { throw .noReachableExternalCA(certificateName: "desired") }
    return authority
  }
}

extension SwarmControlAPIError {
  private static func invalidArgumentError(_ text: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.invalidArgument, text)
  }

  /// A signing key was given without its certificate.
  static let signingCertMissing = invalidArgumentError(
    "if a signing CA key is provided, the signing CA cert must also be provided")
  /// The error for a root certificate that cannot be parsed. The message is JSON, as the cfssl library prints it.
  static let unreadableRoot = invalidArgumentError(
    "invalid root certificates: {\"code\":1003,\"message\":\"Failed to parse certificate\"}")
  /// The certificate's signature algorithm is not supported.
  static func unsupportedAlgorithm(_ name: String) -> SwarmControlAPIError {
    invalidArgumentError("unsupported signature algorithm: \(name)")
  }
  /// The root certificate has expired.
  static func expiredRootCertificate(expiry end: Timestamp, now: Timestamp) -> SwarmControlAPIError {
    invalidArgumentError(
      "error while validating Root CA Certificate: x509: certificate has expired or is not yet valid: "
        + "current time \(now.rfc3339) is after \(end.rfc3339)")
  }
  /// The private key cannot be parsed.
  static let malformedKey = invalidArgumentError(
    "malformed private key: {\"code\":2003,\"message\":\"Failed to parse private key\"}")
  /// The error for a private key that does not match the given certificate.
  static let keyMismatch = invalidArgumentError("certificate key mismatch")
  /// The error for a PEM bundle of several certificates where a single root certificate is required.
  static let severalRoots = invalidArgumentError("the desired CA certificate cannot contain multiple certificates")
  /// The root certificate expires in less than a year.
  static let rootExpiresTooSoon = invalidArgumentError("CA certificate expires too soon")
  /// The current root CA cannot cross-sign the new root certificate.
  static let notCrossSigned = SwarmControlAPIError(
    .internal, "unable to generate a cross-signed certificate for root rotation")
  /// Returns the error for a root certificate that was given without its key, when no external CA for that certificate
  /// is reachable.
  static func noReachableExternalCA(certificateName: String) -> SwarmControlAPIError {
    invalidArgumentError(
      "there must be at least one valid, reachable external CA corresponding to the \(certificateName) CA certificate")
  }
}
