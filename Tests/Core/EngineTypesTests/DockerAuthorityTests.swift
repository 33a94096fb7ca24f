import Crypto
import EngineTypes
import SimBase
import Testing

@Suite struct DockerAuthorityTests {
  private static let authority = DockerCertificateAuthority(.seed(5))

  /// The pieces of a certificate: what is signed, the algorithm, the signature.
  private static func parts(_ pem: String) throws -> [DERValue] {
    let block = try #require(PEM.parseBlocks(in: pem).first)
    return try #require(DERValue(block.bytes)).parts
  }

  /// Returns the value of the certificate extension with this identifier.
  private static func content(_ name: [UInt8], of pem: String) throws -> DERValue? {
    let extensions = try parts(pem)[0].parts.last?.parts.first?.parts
    let found = extensions?.first { $0.parts.first.map { Array($0.encoding) } == name }
    return found?.parts.last.flatMap { DERValue(Array($0.content)) }
  }

  @Test("the same seed gives the same certificate files, and another seed or label gives different ones") func seeds() {
    let again = DockerCertificateAuthority(.seed(5))
    #expect(again == DockerAuthorityTests.authority && again.client == DockerAuthorityTests.authority.client)
    let all = [again, DockerCertificateAuthority(.seed(6)), DockerCertificateAuthority(.secret("5"))]
    #expect(Set(all.map(\.certificate)).count == 3 && Set(all.map(\.client.privateKey)).count == 3)
  }

  @Test("server and client certificates are signed by the CA and name it as their issuer") func signatures() throws {
    let authority = DockerAuthorityTests.authority
    let ca = try DockerAuthorityTests.parts(authority.certificate)[0].parts
    let key = try #require(ca[6].parts.last).content.dropFirst()
    let server = authority.serverCredentials(names: ["node1"], addresses: [])
    for pem in [authority.certificate, server.certificate, authority.client.certificate] {
      let parts = try DockerAuthorityTests.parts(pem)
      let signature = try #require(DERValue(Array(parts[2].content.dropFirst()))).parts
      func number(_ value: DERValue) -> [UInt8] { Array(value.content.drop { $0 == 0 }) }
      #expect(
        P256.isValidSignature(
          r: number(signature[0]), s: number(signature[1]), ofDigest: SHA256.digest(parts[0].encoding), by: Array(key)))
      #expect(Array(parts[0].parts[3].encoding) == Array(ca[5].encoding))
    }
  }

  @Test("a server is certified for its own names and addresses, localhost, docker and 127.0.0.1") func names() throws {
    let server = DockerAuthorityTests.authority.serverCredentials(
      names: ["node1", "localhost"], addresses: [IPv4Address(192, 168, 99, 100), IPv4Address(127, 99, 0, 1)])
    let names = try #require(try DockerAuthorityTests.content(DER.subjectAlternativeName, of: server.certificate)).parts
    let texts = names.filter { $0.tag == 0x82 }.map { String(decoding: $0.content, as: UTF8.self) }
    #expect(texts == ["docker", "localhost", "node1"])
    let addresses = names.filter { $0.tag == 0x87 }.map { Array($0.content) }
    #expect(addresses == [[127, 0, 0, 1], [127, 99, 0, 1], [192, 168, 99, 100]])
  }

  @Test("certificates are valid for the whole range of dates that a lab can have") func dates() throws {
    for pem in [DockerAuthorityTests.authority.certificate, DockerAuthorityTests.authority.client.certificate] {
      let dates = try DockerAuthorityTests.parts(pem)[0].parts[4].parts.compactMap(\.time)
      #expect(dates == [Timestamp(year: 2020, month: 1, day: 1), Timestamp(year: 2120, month: 1, day: 1)])
    }
  }

  @Test("each private key matches its certificate") func keys() throws {
    let client = DockerAuthorityTests.authority.client
    let block = try #require(PEM.parseBlocks(in: client.privateKey).first)
    let outer = try #require(DERValue(block.bytes)).parts
    let inner = try #require(DERValue(Array(outer[2].content))).parts
    let key = try #require(P256.PrivateKey(Array(inner[1].content)))
    let shown = try DockerAuthorityTests.parts(client.certificate)[0].parts[6].parts.last
    #expect(block.label == "PRIVATE KEY" && shown.map { Array($0.content.dropFirst()) } == key.publicKey)
  }

  @Test("docker:dind certificates are at the paths that its entrypoint script would use") func files() {
    let files = DockerAuthorityTests.authority.certificateFiles(
      names: ["3f2a"], addresses: [IPv4Address(172, 18, 0, 2)])
    #expect(
      files.map(\.path) == ["ca/key.pem", "ca/cert.pem"]
        + ["server", "client"].flatMap { role in
          ["key", "csr", "openssl", "cert", "ca"].map { "\(role)/\($0).\($0 == "openssl" ? "cnf" : "pem")" }
        })
    let names = "subjectAltName = DNS:3f2a,DNS:docker,DNS:localhost,IP:127.0.0.1,IP:172.18.0.2"
    #expect(files.first { $0.path == "server/openssl.cnf" }?.text == "[ x509_exts ]\n\(names)\n")
    #expect(files.filter { $0.mode == 0o600 }.map(\.path) == ["ca/key.pem", "server/key.pem"])
  }
}
