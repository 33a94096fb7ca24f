import SimBase

/// One side of one TLS connection, without the connection: bytes from the wire go in, bytes for the wire come out.
///
/// It greets, then is open, and ends by both sides' word or by a failure. Either side may say that it will write no more and
/// still be written to, as hijacked connections need it.
///
/// Source: RFC 8446, 6.1 (closing one direction); OpenSSL `SSL_read(3)`, `SSL_get_error(3)`.
package final class TLSSession {
  private let context: TLSContext
  private let library: OpenSSL
  private let handle: OpenSSL.Thing
  private let incoming: OpenSSL.Thing
  private let outgoing: OpenSSL.Thing
  /// Whom a client wants to reach: a name or an address.
  private let peer: String
  /// How the other side began; empty before that.
  private var beginning: [UInt8] = []

  /// Whether the handshake is over.
  package private(set) var isOpen = false
  /// Whether the other side has said that it will write no more.
  package private(set) var peerHasFinished = false
  /// Why it has failed; nil while it has not. What is still to go out tells the other side.
  package private(set) var failure: TLSError?

  /// A connection that has not begun. A client names whom it wants to reach.
  package init(_ context: TLSContext, peer: String = "") throws(TLSError) {
    self.context = context
    self.peer = peer
    library = context.library
    guard let handle = library.newConnection(context.handle), let incoming = library.newPipe(library.memory()),
      let outgoing = library.newPipe(library.memory())
    else { throw TLSError(reason: "OpenSSL gives no connection") }
    (self.handle, self.incoming, self.outgoing) = (handle, incoming, outgoing)
    library.setPipes(handle, incoming, outgoing)
    switch context.role {
    case .server, .webServer: library.accept(handle)
    case .client:
      // SSL_CTRL_SET_TLSEXT_HOSTNAME, which is for names only.
      if IPv4Address(peer) == nil {
        _ = peer.withCString { library.controlConnection(handle, 55, 0, UnsafeMutableRawPointer(mutating: $0)) }
      }
      library.connect(handle)
      greet()
    }
  }

  // The pipes are the connection's and go with it.
  deinit { library.freeConnection(handle) }

  // MARK: The wire

  /// Takes bytes that came over the wire. What they say is there to be read.
  package func receive(_ bytes: UnsafeRawBufferPointer) {
    if beginning.isEmpty { beginning = Array(bytes.prefix(5)) }
    _ = library.writePipe(incoming, bytes.baseAddress, Int32(bytes.count))
    if !isOpen { greet() }
  }

  /// How many bytes are to go over the wire.
  package var outgoingCount: Int { library.waiting(outgoing) }

  /// Takes what is to go over the wire, as much as there is room for; returns how many bytes it was.
  package func takeOutgoing(into room: UnsafeMutableRawBufferPointer) -> Int {
    max(0, Int(library.readPipe(outgoing, room.baseAddress, Int32(room.count))))
  }

  /// Takes all that is to go over the wire.
  package func takeOutgoing() -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: outgoingCount) { room, count in
      count = takeOutgoing(into: UnsafeMutableRawBufferPointer(room))
    }
  }

  // MARK: What is said

  /// Reads what the other side has said, as much as there is room for; 0 where there is no more for now.
  package func read(into room: UnsafeMutableRawBufferPointer) -> Int {
    guard isOpen, failure == nil, !peerHasFinished else { return 0 }
    library.forgetErrors()
    let count = library.read(handle, room.baseAddress, Int32(room.count))
    if count > 0 { return Int(count) }
    judge(count)
    return 0
  }

  /// Says something. Precondition: it is open; before that nobody would hear it.
  package func write(_ bytes: UnsafeRawBufferPointer) {
    precondition(isOpen, "\(bytes.count) bytes were written to a TLS connection before its handshake was over")
    if bytes.isEmpty || failure != nil { return }
    library.forgetErrors()
    let count = library.write(handle, bytes.baseAddress, Int32(bytes.count))
    if count <= 0 { judge(count) }
  }

  /// Says that it will write no more.
  package func finish() {
    if isOpen && failure == nil { _ = library.shutDown(handle) }
  }

  private func greet() {
    if failure != nil { return }
    library.forgetErrors()
    let result = library.handshake(handle)
    if result != 1 { return judge(result) }
    isOpen = true
    if context.role == .client(verifies: true) { failure = nameTrouble }
  }

  /// What a call that did nothing means: that more has to come first, the end, or a failure.
  private func judge(_ result: Int32) {
    switch library.outcome(handle, result) {
    case 2, 3: break  // SSL_ERROR_WANT_READ, SSL_ERROR_WANT_WRITE
    case 6: peerHasFinished = true  // SSL_ERROR_ZERO_RETURN
    default: failure = trouble
    }
  }

  // MARK: Failures

  /// The last error in Go's words, as far as it is one that users meet.
  private var trouble: TLSError {
    let code = library.nextError()
    let reason = Int(code & 0xFFF)
    // SSL_AD_REASON_OFFSET: the other side has sent an alert.
    if reason >= 1_000, let words = TLSError.alerts[reason - 1_000] {
      return TLSError(reason: "remote error: tls: \(words)")
    }
    // The first byte of a record says what kind it is. OpenSSL's versions have different words for one that is none.
    if !isOpen, let first = beginning.first, !(0x14...0x17).contains(first) {
      return TLSError(
        reason: beginning == Array("HTTP/".utf8)
          ? "http: server gave HTTP response to HTTPS client" : "tls: first record does not look like a TLS handshake")
    }
    let verdict = isOpen ? 0 : library.verdict(handle)
    if verdict == 0 {
      return TLSError(reason: "tls: " + (library.errorText(code).map { String(cString: $0) } ?? "error \(code)"))
    }
    // Four of OpenSSL's verdicts say that the chain does not end with whom we trust.
    let words =
      (18...21).contains(verdict)
      ? "certificate signed by unknown authority" : library.verdictText(verdict).map { String(cString: $0) }
    return TLSError(reason: "tls: failed to verify certificate: x509: \(words ?? "error \(verdict)")")
  }

  /// What is wrong with the name on the server's certificate, if something is.
  private var nameTrouble: TLSError? {
    let certificate = library.peerCertificate(handle)
    defer { library.freeCertificate(certificate) }
    let isRight =
      IPv4Address(peer) == nil
      // X509_CHECK_FLAG_NEVER_CHECK_SUBJECT: only the list of names counts, as in Go.
      ? library.checkName(certificate, peer, 0, 0x20, nil) == 1 : library.checkAddress(certificate, peer, 0) == 1
    if isRight { return nil }
    var der = [UInt8](repeating: 0, count: max(0, Int(library.encodeCertificate(certificate, nil))))
    der.withUnsafeMutableBufferPointer { room in
      var place = room.baseAddress
      _ = library.encodeCertificate(certificate, &place)
    }
    return .wrongName(peer, certificate: der)
  }
}
