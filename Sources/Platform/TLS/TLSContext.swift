import EngineTypes

/// The TLS configuration shared by a client's or server's connections: its certificate and trusted authorities.
package final class TLSContext {
  /// Whether the context is for a server or a client, and how it verifies peers.
  package enum ClientOrServerMode: Equatable {
    /// A server that requires a client certificate signed by its authority.
    case server
    /// A server for browsers, which requests no client certificate.
    case webServer
    /// A client. It accepts any server certificate unless `verifies` is true.
    case client(verifies: Bool)
  }

  let library: OpenSSL
  package let role: ClientOrServerMode
  let handle: OpenSSL.Handle

  /// Loads the credentials. Throws Docker's error messages for invalid certificates and keys.
  package init(role: ClientOrServerMode, credentials: DockerTLSCredentials) throws(TLSError) {
    library = try OpenSSL.load()
    self.role = role
    guard let handle = library.newContext(library.anyMethod()) else {
      throw TLSError(reason: "OpenSSL could not create a context")
    }
    self.handle = handle
    _ = library.controlContext(handle, 123, 0x0303, nil)  // SSL_CTRL_SET_MIN_PROTO_VERSION: TLS 1.2
    // SSL_OP_NO_TICKET and SSL_OP_NO_RENEGOTIATION. Docker's clients resume no session, and a ticket sent to one that has
    // hung up would only be an error.
    _ = library.setOptions(handle, 1 << 14 | 1 << 30)
    _ = library.setTickets(handle, 0)
    _ = library.controlContext(handle, 44, 0, nil)  // SSL_CTRL_SET_SESS_CACHE_MODE: none
    try loadCertificate(credentials)
    try loadTrustedAuthorities(fromPEM: credentials.authority)
    switch role {
    case .server: library.setVerify(handle, 3, nil)  // SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT
    case .webServer: library.setVerify(handle, 0, nil)
    case .client(let verifies): library.setVerify(handle, verifies ? 1 : 0, nil)
    }
  }

  deinit { library.freeContext(handle) }

  private func loadCertificate(_ credentials: DockerTLSCredentials) throws(TLSError) {
    if credentials.certificate.isEmpty { return }
    var chain = parseCertificates(fromPEM: credentials.certificate)[...]
    defer { for certificate in chain { library.freeCertificate(certificate) } }
    guard let own = chain.popFirst() else {
      throw TLSError(credentials: "tls: failed to find any PEM data in certificate input")
    }
    defer { library.freeCertificate(own) }
    let keys = readPEMObjects(from: credentials.privateKey, using: library.readKey)
    defer { for key in keys { library.freeKey(key) } }
    guard let key = keys.first else { throw TLSError(reason: "no valid private key found") }
    guard library.useCertificate(handle, own) == 1, library.useKey(handle, key) == 1 else {
      library.clearErrors()
      throw TLSError(credentials: "tls: private key does not match public key")
    }
    // SSL_CTRL_EXTRA_CHAIN_CERT: the context takes ownership of the certificate.
    while let next = chain.popFirst() { _ = library.controlContext(handle, 14, 0, UnsafeMutableRawPointer(next)) }
  }

  private func loadTrustedAuthorities(fromPEM authority: String) throws(TLSError) {
    if authority.isEmpty {
      _ = library.trustSystem(handle)
      return
    }
    let authorities = parseCertificates(fromPEM: authority)
    if authorities.isEmpty { throw TLSError(credentials: "ca.pem seems invalid") }
    for one in authorities {
      _ = library.addToStore(library.store(handle), one)
      // List the CA in the certificate request, so that a client with several certificates picks the right one.
      if role == .server { _ = library.addClientAuthority(handle, one) }
      library.freeCertificate(one)
    }
  }

  private func parseCertificates(fromPEM text: String) -> [OpenSSL.Handle] {
    readPEMObjects(from: text, using: library.readCertificate)
  }

  /// Reads all objects of one type from a PEM text.
  private func readPEMObjects(from text: String, using reader: OpenSSL.PEMReader) -> [OpenSSL.Handle] {
    let pipe = library.newPipe(library.memory())
    defer {
      _ = library.freePipe(pipe)
      library.clearErrors()
    }
    let bytes = Array(text.utf8)
    _ = library.writePipe(pipe, bytes, Int32(bytes.count))
    // An empty pass phrase: without one, an encrypted key would have OpenSSL ask for it on the terminal.
    let phrase = UnsafeMutableRawPointer(mutating: ("" as StaticString).utf8Start)
    var found: [OpenSSL.Handle] = []
    while let next = reader(pipe, nil, nil, phrase) { found.append(next) }
    return found
  }
}
