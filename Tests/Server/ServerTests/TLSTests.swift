import EngineTypes
import SimBase
import Synchronization
import Testing

@testable import EngineTransport
@testable import TLS

/// A TLS client and server that are connected in memory.
private struct Pair {
  let server: TLSSession
  let client: TLSSession

  init(
    server serverCredentials: DockerTLSCredentials, client clientCredentials: DockerTLSCredentials, peer: String,
    verifying: Bool = true
  ) throws {
    server = try TLSSession(TLSContext(role: .server, credentials: serverCredentials))
    client = try TLSSession(TLSContext(role: .client(verifies: verifying), credentials: clientCredentials), peer: peer)
  }

  /// Transfers bytes in both directions until none are pending.
  func transfer() {
    while server.outgoingCount + client.outgoingCount > 0 {
      client.takeEncryptedOutput().withUnsafeBytes { server.receiveEncryptedBytes($0) }
      _ = TLSTests.readText(from: server)
      server.takeEncryptedOutput().withUnsafeBytes { client.receiveEncryptedBytes($0) }
      _ = TLSTests.readText(from: client)
    }
  }
}

@Suite struct TLSTests {
  static let authority = DockerCertificateAuthority(.seed(3))
  static let server = authority.serverCredentials(names: ["node1"], addresses: [IPv4Address(192, 168, 99, 100)])

  static func readText(from session: TLSSession) -> String {
    var text = ""
    while true {
      let piece = [UInt8](unsafeUninitializedCapacity: 100) { room, count in
        count = session.readDecryptedBytes(into: UnsafeMutableRawBufferPointer(room))
      }
      if piece.isEmpty { return text }
      text += String(decoding: piece, as: UTF8.self)
    }
  }

  private static func write(_ text: String, _ session: TLSSession) {
    Array(text.utf8).withUnsafeBytes { session.encryptForSending($0) }
  }

  private static func pass(_ from: TLSSession, _ to: TLSSession) {
    from.takeEncryptedOutput().withUnsafeBytes { to.receiveEncryptedBytes($0) }
  }

  @Test("peers with the same CA complete a handshake, and one that has closed its side still receives") func halfClose()
    throws
  {
    let pair = try Pair(server: TLSTests.server, client: TLSTests.authority.client, peer: "192.168.99.100")
    pair.transfer()
    #expect(pair.client.isOpen && pair.server.isOpen && pair.client.failure == nil && pair.server.failure == nil)
    TLSTests.write("hello", pair.client)
    pair.client.sendCloseNotify()
    TLSTests.pass(pair.client, pair.server)
    #expect(TLSTests.readText(from: pair.server) == "hello" && pair.server.peerHasFinished)
    TLSTests.write("still here", pair.server)
    TLSTests.pass(pair.server, pair.client)
    #expect(TLSTests.readText(from: pair.client) == "still here" && !pair.client.peerHasFinished)
  }

  @Test("a client reports a bad server or client certificate in Go's wording") func certificateErrors() throws {
    let verification = "tls: failed to verify certificate: x509: "
    func failure(_ client: DockerTLSCredentials, _ peer: String) throws -> String? {
      let pair = try Pair(server: TLSTests.server, client: client, peer: peer)
      pair.transfer()
      return pair.client.failure?.reason
    }
    let own = TLSTests.authority.client
    #expect(
      try failure(own, "10.0.0.1") == verification
        + "certificate is valid for 127.0.0.1, 192.168.99.100, not 10.0.0.1")
    #expect(
      try failure(own, "node2") == verification + "certificate is valid for docker, localhost, node1, not node2")
    #expect(try failure(own, "node1") == nil)
    #expect(
      try failure(DockerCertificateAuthority(.seed(4)).client, "node1") == verification
        + "certificate signed by unknown authority")
    var nobody = own
    (nobody.certificate, nobody.privateKey) = ("", "")
    #expect(try failure(nobody, "node1") == "remote error: tls: certificate required")
  }

  @Test(
    "a server without TLS is recognized by its first bytes",
    arguments: ["HTTP/1.1 400 Bad Request\r\n", "220 mail\r\n"])
  func plainServer(words: String) throws {
    let client = try TLSSession(
      TLSContext(role: .client(verifies: true), credentials: TLSTests.authority.client), peer: "node1")
    Array(words.utf8).withUnsafeBytes { client.receiveEncryptedBytes($0) }
    #expect(
      client.failure?.reason
        == (words.hasPrefix("HTTP")
          ? "http: server gave HTTP response to HTTPS client" : "tls: first record does not look like a TLS handshake"))
  }

  @Test("mismatched credentials are rejected before anything is sent") func credentials() {
    func reason(_ change: (inout DockerTLSCredentials) -> Void) -> String? {
      var credentials = TLSTests.authority.client
      change(&credentials)
      do throws(TLSError) {
        _ = try TLSContext(role: .client(verifies: true), credentials: credentials)
        return nil
      } catch { return error.reason }
    }
    let prefix = "failed to retrieve context tls info: "
    #expect(reason { $0.authority = "junk" } == prefix + "ca.pem seems invalid")
    #expect(
      reason { $0.certificate = "junk" } == prefix + "tls: failed to find any PEM data in certificate input")
    #expect(reason { $0.privateKey = "junk" } == "no valid private key found")
    #expect(
      reason { $0.privateKey = TLSTests.server.privateKey } == prefix + "tls: private key does not match public key")
  }

  @Test("a machine without OpenSSL says what to install") func noLibrary() {
    #expect(throws: TLSError.noLibrary) { try OpenSSL(firstExistingOf: ["libssl.so.none"]) }
  }

  @Test("requests, large responses and hijacked connections work over TLS as they do without it") func endpoint()
    throws
  {
    let endpoint = try SmallEndpoint()
    let client = try endpoint.client()
    #expect(try client.send(EngineRequest("GET", "/_ping")).text == "OK")
    let body = [UInt8](repeating: 7, count: 3_000_000)
    #expect(try client.send(EngineRequest("POST", "/echo", body: body)).body == body)
    #expect(try client.send(EngineRequest("GET", "/big=20000000")).body.count == 20_000_000)
    let headers = [HTTPHeader("Connection", "Upgrade"), HTTPHeader("Upgrade", "tcp")]
    let stream = try client.open(EngineRequest("POST", "/exec/echo/start", headers: headers))
    stream.write(Array("one".utf8))
    stream.closeWriting()
    var heard: [UInt8] = []
    while let more = stream.read() { heard += more }
    #expect(heard == [1, 0, 0, 0, 0, 0, 0, 3] + Array("one".utf8) + [1, 0, 0, 0, 0, 0, 0, 4] + Array("bye\n".utf8))
  }

  @Test("a client without a certificate, or one that sends plain HTTP, gets an error that says so")
  func unauthenticatedClients() throws {
    let endpoint = try SmallEndpoint()
    var nobody = SmallEndpoint.authority.client
    (nobody.certificate, nobody.privateKey) = ("", "")
    let client = try endpoint.client(nobody)
    #expect(throws: EngineUnreachableError(reason: "remote error: tls: certificate required")) {
      try client.send(EngineRequest("GET", "/_ping"))
    }
    let answer = try endpoint.client(nil).send(EngineRequest("GET", "/_ping"))
    #expect(answer.status == 400 && answer.text == "Client sent an HTTP request to an HTTPS server.\n")
  }

  @Test("an endpoint that cannot set up TLS logs it once, and tells every client") func failedSetup() throws {
    let log = Notes()
    let broken = DockerTLSCredentials(authority: "junk", certificate: "", privateKey: "")
    let endpoint = try SmallEndpoint(credentials: broken) { log.add($0) }
    for _ in 0..<2 {
      let answer = try endpoint.client(nil).send(EngineRequest("GET", "/_ping"))
      #expect(answer.status == 501 && answer.text == "failed to retrieve context tls info: ca.pem seems invalid\n")
    }
    #expect(throws: EngineUnreachableError(reason: "http: server gave HTTP response to HTTPS client")) {
      try endpoint.client().send(EngineRequest("GET", "/_ping"))
    }
    #expect(log.lines == ["port 2376 is not available: failed to retrieve context tls info: ca.pem seems invalid"])
  }
}

/// Log lines that the endpoint's thread writes and the test's thread reads.
private final class Notes: Sendable {
  private let kept = Mutex<[String]>([])
  var lines: [String] { kept.withLock { $0 } }
  func add(_ line: String) { kept.withLock { $0.append(line) } }
}
