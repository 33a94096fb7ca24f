import EngineTypes
import SimBase
import Testing

@testable import DockerCLI

@Suite struct TLSOptionTests {
  private static let files = ["ca.pem", "cert.pem", "key.pem"]

  private static func host(_ folder: String? = nil) -> FakeHost {
    let host = FakeHost()
    let engine = FakeEngine(now: Timestamp(unixNanoseconds: 0), answers: [:])
    engine.script = { _ in EngineResponse(status: 200, body: Array("{}".utf8)) }
    host.engine = engine
    if let folder { for name in files { host.files["\(folder)/\(name)"] = Array(name.utf8) } }
    return host
  }

  /// Returns the command's error output.
  private static func complaint(_ words: [String], _ host: FakeHost) -> String {
    _ = DockerCommandLine.run(words, in: host)
    return host.errorText
  }

  private static func missing(_ path: String) -> String {
    "Failed to initialize: unable to resolve docker endpoint: open \(path): no such file or directory\n"
  }

  @Test("TLS flags from docker-machine config are accepted with their literal quotes") func quotes() throws {
    let host = TLSOptionTests.host("/m")
    let words = [
      "--tlsverify", "--tlscacert=\"/m/ca.pem\"", "--tlscert='/m/cert.pem'", "--tlskey=\"/m/key.pem\"",
      "-H=tcp://192.168.99.100:2376", "version", "--format", "x",
    ]
    #expect(TLSOptionTests.complaint(words, host) == "")
    #expect(
      host.shown == DockerTLSCredentials(authority: "ca.pem", certificate: "cert.pem", privateKey: "key.pem"))
    #expect(host.shownTo == "tcp://192.168.99.100:2376")
    #expect(TLSOptions.unquoted("\"\"a\"\"") == "\"a\"" && TLSOptions.unquoted("\"a'") == "\"a'")
  }

  @Test("environment variables enable TLS and set the certificate directory") func environment() {
    let host = TLSOptionTests.host("/certs/client")
    host.variables["DOCKER_TLS_VERIFY"] = "1"
    #expect(TLSOptionTests.complaint(["ps"], host) == TLSOptionTests.missing("/root/.docker/ca.pem"))
    host.errors = []
    host.variables["DOCKER_CERT_PATH"] = "/certs/client"
    #expect(TLSOptionTests.complaint(["version", "--format", "x"], host) == "")
    #expect(host.shown?.certificate == "cert.pem" && host.shownTo == "tcp://localhost:2376")
  }

  @Test("a client certificate may be missing unless its path was given explicitly") func ownCertificate() {
    let host = TLSOptionTests.host()
    host.files["/root/.docker/ca.pem"] = [65]
    #expect(TLSOptionTests.complaint(["--tlsverify", "version", "--format", "x"], host) == "")
    #expect(host.shown == DockerTLSCredentials(authority: "A", certificate: "", privateKey: ""))
    #expect(
      TLSOptionTests.complaint(["--tlsverify", "--tlscert", "no.pem", "ps"], host) == TLSOptionTests.missing("no.pem"))
  }
}
