import SimBase

/// The TLS state of one end of a connection. It does no I/O: the caller passes encrypted bytes in and out.
///
/// A session does its handshake, is open, and ends when both sides close or on a failure. Either side may close its
/// write direction and keep reading, which hijacked connections need.
///
/// Source: RFC 8446, 6.1 (closing one direction); OpenSSL `SSL_read(3)`, `SSL_get_error(3)`.
package final class TLSSession {
  private let context: TLSContext
  private let library: OpenSSL
  private let handle: OpenSSL.Handle
  private let incoming: OpenSSL.Handle
  private let outgoing: OpenSSL.Handle
  /// For a client, the server's expected host name or IP address.
  private let peer: String
  /// The first bytes received from the peer, used to recognize a peer that does not speak TLS.
  private var beginning: [UInt8] = []

  /// Whether the TLS handshake has completed.
  package private(set) var isOpen = false
  /// Whether the peer has closed its write direction.
  package private(set) var peerHasFinished = false
  /// The error that ended the session, if any. After an error, the pending output holds the TLS alert for the peer.
  package private(set) var failure: TLSError?

  /// Creates a session. A client passes the server's host name or address as `peer`.
  package init(_ context: TLSContext, peer: String = "") throws(TLSError) {
    self.context = context
    self.peer = peer
    library = context.library
    guard let handle = library.newConnection(context.handle), let incoming = library.newPipe(library.memory()),
      let outgoing = library.newPipe(library.memory())
    else { throw TLSError(reason: "OpenSSL could not create a connection") }
    self.handle = handle
    self.incoming = incoming
    self.outgoing = outgoing
    library.setPipes(handle, incoming, outgoing)
    switch context.role {
    case .server, .webServer: library.accept(handle)
    case .client:
      // SSL_CTRL_SET_TLSEXT_HOSTNAME, which is for names only.
      if !Self.isIPAddress(peer) {
        _ = peer.withCString { library.controlConnection(handle, 55, 0, UnsafeMutableRawPointer(mutating: $0)) }
      }
      library.connect(handle)
      continueHandshake()
    }
  }

  static func isIPAddress(_ host: String) -> Bool { IPv4Address(host) != nil || host.contains(":") }

  // `SSL_free` also frees the two BIOs.
  deinit { library.freeConnection(handle) }

  // MARK: Encrypted data

  /// Accepts encrypted bytes from the network. `read(into:)` returns their plaintext.
  package func receiveEncryptedBytes(_ bytes: UnsafeRawBufferPointer) {
    if beginning.isEmpty { beginning = Array(bytes.prefix(5)) }
    _ = library.writePipe(incoming, bytes.baseAddress, Int32(bytes.count))
    if !isOpen { continueHandshake() }
  }

  /// The number of encrypted bytes waiting to be sent.
  package var outgoingCount: Int { library.pendingBytes(outgoing) }

  /// Moves pending encrypted bytes into the buffer and returns their count.
  package func takeEncryptedOutput(into buffer: UnsafeMutableRawBufferPointer) -> Int {
    max(0, Int(library.readPipe(outgoing, buffer.baseAddress, Int32(buffer.count))))
  }

  /// Removes and returns all pending encrypted bytes.
  package func takeEncryptedOutput() -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: outgoingCount) { room, count in
      count = takeEncryptedOutput(into: UnsafeMutableRawBufferPointer(room))
    }
  }

  // MARK: Plaintext

  /// Reads decrypted bytes into the buffer and returns their count; 0 if none are available.
  package func readDecryptedBytes(into buffer: UnsafeMutableRawBufferPointer) -> Int {
    guard isOpen, failure == nil, !peerHasFinished else { return 0 }
    library.clearErrors()
    let count = library.read(handle, buffer.baseAddress, Int32(buffer.count))
    if count > 0 { return Int(count) }
    handleOpenSSLFailure(returnCode: count)
    return 0
  }

  /// Encrypts bytes for sending. Precondition: the handshake is complete.
  package func encryptForSending(_ bytes: UnsafeRawBufferPointer) {
    precondition(isOpen, "\(bytes.count) bytes were written to a TLS connection before its handshake was over")
    if bytes.isEmpty || failure != nil { return }
    library.clearErrors()
    let count = library.write(handle, bytes.baseAddress, Int32(bytes.count))
    if count <= 0 { handleOpenSSLFailure(returnCode: count) }
  }

  /// Closes the write direction by sending `close_notify`.
  package func sendCloseNotify() {
    if isOpen && failure == nil { _ = library.shutDown(handle) }
  }

  private func continueHandshake() {
    if failure != nil { return }
    library.clearErrors()
    let result = library.handshake(handle)
    if result != 1 { return handleOpenSSLFailure(returnCode: result) }
    isOpen = true
    if context.role == .client(verifies: true) { failure = hostnameError }
  }

  /// Interprets an OpenSSL call that made no progress: more input is needed, the peer closed, or the session failed.
  private func handleOpenSSLFailure(returnCode result: Int32) {
    switch library.errorCode(handle, result) {
    case 2, 3: break  // SSL_ERROR_WANT_READ, SSL_ERROR_WANT_WRITE
    case 6: peerHasFinished = true  // SSL_ERROR_ZERO_RETURN
    default: failure = lastError
    }
  }

  // MARK: Failures

  /// The last OpenSSL error. Common errors get the message that Go's TLS library would give.
  private var lastError: TLSError {
    let code = library.nextError()
    let reason = Int(code & 0xFFF)
    // SSL_AD_REASON_OFFSET: the other side has sent an alert.
    if reason >= 1_000, let message = TLSError.alerts[reason - 1_000] {
      return TLSError(reason: "remote error: tls: \(message)")
    }
    // A record's first byte is its type. Check it here, because OpenSSL versions word this error differently.
    if !isOpen, let first = beginning.first, !(0x14...0x17).contains(first) {
      return TLSError(
        reason: beginning == Array("HTTP/".utf8)
          ? "http: server gave HTTP response to HTTPS client" : "tls: first record does not look like a TLS handshake")
    }
    let verdict = isOpen ? 0 : library.verifyResult(handle)
    if verdict == 0 {
      return TLSError(reason: "tls: " + (library.errorText(code).map { String(cString: $0) } ?? "error \(code)"))
    }
    // Verify results 18 to 21 mean that the chain does not end at a trusted authority.
    let message =
      (18...21).contains(verdict)
      ? "certificate signed by unknown authority" : library.verifyErrorText(verdict).map { String(cString: $0) }
    return TLSError(reason: "tls: failed to verify certificate: x509: \(message ?? "error \(verdict)")")
  }

  /// The error if the server's certificate does not match `peer`; otherwise nil.
  private var hostnameError: TLSError? {
    let certificate = library.peerCertificate(handle)
    defer { library.freeCertificate(certificate) }
    let isRight =
      !Self.isIPAddress(peer)
      // X509_CHECK_FLAG_NEVER_CHECK_SUBJECT: only the list of names counts, as in Go.
      ? library.checkName(certificate, peer, 0, 0x20, nil) == 1 : library.checkAddress(certificate, peer, 0) == 1
    if isRight { return nil }
    var der = [UInt8](repeating: 0, count: max(0, Int(library.encodeCertificate(certificate, nil))))
    der.withUnsafeMutableBufferPointer { room in
      var cursor = room.baseAddress
      _ = library.encodeCertificate(certificate, &cursor)
    }
    return .hostnameMismatch(expectedHost: peer, certificate: der)
  }
}
