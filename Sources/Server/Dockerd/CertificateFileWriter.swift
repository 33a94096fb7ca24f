import Crypto
import EngineTypes
import OSSupport
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Writes a node's credentials as the files that Docker stores, for users and tests. The node never reads them.
///
/// Source: moby/swarmkit `ca/certificates.go` (`PrepareCSR`), `ca/keyreadwriter.go`.
struct CertificateFileWriter {
  let folder: String

  private static let organization = DER.oid(0x55, 4, 10)
  private static let unit = DER.oid(0x55, 4, 11)
  private static let serverAuthentication = DER.oid(0x2B, 6, 1, 5, 5, 7, 3, 1)

  /// Writes the node's private key and certificates to files.
  ///
  /// Simulated certificates have no signature, so this method signs the node's certificate with the CA key. The
  /// certificate file is left unchanged if no manager is running, because only a manager can issue a new certificate.
  func write(_ credentials: NodeCredentials, in world: World) throws(LabError) {
    guard let key = P256.PrivateKey(credentials.key) else { return }
    var keyFile = DockerCertificateAuthority.encodePrivateKey(key)
    if let password = credentials.unlockKey {
      keyFile = try PrivateKeyEncryption.encryptPEM(keyFile, password: password)
    }
    try Files.makeFolder(folder)
    try writeText(credentials.trustRoot, toFileNamed: "swarm-root-ca.crt")
    try writeText(keyFile, toFileNamed: "swarm-node.key")
    guard let (authority, chain) = findIssuingCAAndChain(of: credentials.certificate, in: world) else { return }
    guard let signer = authority.signer else { return try Files.removeFile(folder + "/swarm-node.crt") }
    try writeText(
      makeUnsignedCertificate(from: credentials.certificate, subjectKey: key, issuer: authority).signed(by: signer)
        + chain,
      toFileNamed: "swarm-node.crt")
  }

  private func writeText(_ text: String, toFileNamed name: String) throws(LabError) {
    try Files.write(Array(text.utf8), to: folder + "/" + name, flushesToDisk: false)
  }

  /// Returns the CA that issued a certificate. During a CA rotation, the result's `chain` holds the cross-signed
  /// certificates. They link the issuing CA to the root that the nodes trust.
  private func findIssuingCAAndChain(of certificate: Certificate, in world: World) -> (RootCA, chain: String)? {
    for cluster in world.hosts.compactMap({ world.node($0).store?.cluster?.value }) {
      if cluster.rootCA.digest == certificate.issuer { return (cluster.rootCA, "") }
      if let next = cluster.nextRootCA, next.digest == certificate.issuer { return (next, cluster.crossSigned) }
    }
    return nil
  }

  private func makeUnsignedCertificate(
    from certificate: Certificate, subjectKey key: P256.PrivateKey, issuer authority: RootCA
  )
    -> UnsignedCertificate
  {
    let isManager = certificate.role == .manager
    let role = isManager ? "swarm-manager" : "swarm-worker"
    let node = certificate.node.description
    let subject = [(Self.organization, certificate.cluster.description), (Self.unit, role), (DER.commonName, node)]
    let names = ([role, node] + (isManager ? ["swarm-ca"] : [])).flatMap {
      DER.encodeValue(tag: 0x82, content: Array($0.utf8))
    }
    return UnsignedCertificate(
      serial: UnsignedCertificate.serialNumber(derivedFrom: key.publicKey), issuer: authority.subject,
      subject: DER.sequence(subject.flatMap { DER.encodeSet(DER.sequence($0, DER.printableString($1))) }),
      notBefore: VirtualTimeEpoch.fixed.date(at: certificate.notBefore),
      notAfter: VirtualTimeEpoch.fixed.date(at: certificate.notAfter),
      publicKey: key.publicKey,
      extensions: [
        // Digital Signature, Key Encipherment.
        DER.sequence(DER.keyUsage, DER.booleanTrue, DER.octetString(DER.bitString([0xA0], unusedBits: 5))),
        DER.sequence(
          DER.extendedKeyUsage, DER.octetString(DER.sequence(Self.serverAuthentication, DER.clientAuthentication))),
        DER.sequence(DER.basicConstraints, DER.booleanTrue, DER.octetString(DER.sequence())),
        DER.sequence(DER.subjectAlternativeName, DER.octetString(DER.sequence(names))),
      ])
  }
}
