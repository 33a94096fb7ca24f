import Crypto
import SimBase

extension DockerCertificateAuthority {
  /// A certificate or key file, as the `docker:dind` image stores it.
  public struct PEMFile: Sendable, Equatable {
    /// The path below `DOCKER_TLS_CERTDIR`: `client/ca.pem`.
    public let path: String
    /// The file's permission bits.
    public let mode: UInt16
    /// The file's contents.
    public let text: String
  }

  /// Returns the files that `docker:dind` creates under `DOCKER_TLS_CERTDIR`, in creation order.
  /// Names and addresses are those of `serverCredentials(names:addresses:)`.
  ///
  /// Source: docker-library/docker `dockerd-entrypoint.sh` (`_tls_generate_certs`).
  public func certificateFiles(names: [String], addresses: [IPv4Address]) -> [PEMFile] {
    let all = DockerCertificateAuthority.subjectAlternativeNames(names: names, addresses: addresses)
    let called = all.names.map { "DNS:\($0)" } + all.addresses.map { "IP:\($0)" }
    let authority = [PEMFile("ca/key.pem", privateKey, mode: 0o600), PEMFile("ca/cert.pem", certificate)]
    return authority
      + certificateFiles(
        role: "server", credentials: serverCredentials(names: names, addresses: addresses),
        purpose: "subjectAltName = " + called.joined(separator: ","))
      + certificateFiles(role: "client", credentials: client, purpose: "extendedKeyUsage = clientAuth")
  }

  private func certificateFiles(role: String, credentials: DockerTLSCredentials, purpose: String) -> [PEMFile] {
    [
      // The client key is world-readable so that users can copy it.
      PEMFile("\(role)/key.pem", credentials.privateKey, mode: role == "client" ? 0o644 : 0o600),
      PEMFile("\(role)/csr.pem", signingRequest(forRole: role)),
      PEMFile("\(role)/openssl.cnf", "[ x509_exts ]\n\(purpose)\n"),
      PEMFile("\(role)/cert.pem", credentials.certificate), PEMFile("\(role)/ca.pem", credentials.authority),
    ]
  }

  /// Returns the certificate signing request for a role. Source: RFC 2986.
  private func signingRequest(forRole role: String) -> String {
    let key = derivedKey(forRole: role)
    let body = DER.sequence(
      DER.integer([]), UnsignedCertificate.encodeDistinguishedName("docker:dind \(role)"),
      UnsignedCertificate.encodePublicKeyInfo(key.publicKey),
      DER.encodeValue(tag: 0xA0, content: []))
    return UnsignedCertificate.signedPEM(label: "CERTIFICATE REQUEST", body: body, by: key)
  }
}

extension DockerCertificateAuthority.PEMFile {
  fileprivate init(_ path: String, _ text: String, mode: UInt16 = 0o644) {
    self.path = path
    self.text = text
    self.mode = mode
  }
}
