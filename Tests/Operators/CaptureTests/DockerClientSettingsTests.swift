import Crypto
import EngineTransport
import EngineTypes
import Foundation
import OSSupport
import SimBase
import Testing

@Suite final class DockerClientSettingsTests {
  private let folder: String = NSTemporaryDirectory() + "/docker-" + UUID().uuidString

  init() throws {
    try write(#"{"currentContext": "far", "auths": {"https://r.test/v1/": {"auth": "bWU6cHc="}}}"#, to: "config.json")
    for (name, endpoint) in [("far", #""tcp://far.test", "SkipTLSVerify": true"#), ("box", #""ssh://me@box.test""#)] {
      try write(
        #"{"Endpoints": {"docker": {"Host": \#(endpoint)}}}"#, to: "contexts/meta/\(SHA256.hexDigest(name))/meta.json")
    }
  }

  deinit { try? Files.remove(folder) }

  private func write(_ text: String, to name: String) throws {
    try Files.makeFolder(Files.parentFolder(of: "\(folder)/\(name)"))
    try Files.write(Array(text.utf8), to: "\(folder)/\(name)", flushesToDisk: false)
  }

  private func settings(_ variables: [String: String] = [:]) -> DockerClientSettings {
    DockerClientSettings { [folder] in $0 == "DOCKER_CONFIG" ? folder : variables[$0] }
  }

  @Test("a named context comes before DOCKER_HOST, DOCKER_CONTEXT and the current context") func order() throws {
    let both = settings(["DOCKER_HOST": "unix:///a.sock", "DOCKER_CONTEXT": "box"])
    #expect(try both.endpoint(ofContext: "far").host == "tcp://far.test:2375")
    #expect(try both.endpoint().host == "unix:///a.sock")
    #expect(try both.endpoint(ofContext: "default").host == "unix:///a.sock")
    #expect(try settings(["DOCKER_HOST": "", "DOCKER_CONTEXT": "box"]).endpoint().host == "ssh://me@box.test")
    #expect(try settings().endpoint().host == "tcp://far.test:2375")
    try write("{", to: "config.json")
    #expect(errorMessage { try self.settings().endpoint() }.includes("config.json"))
  }

  @Test("a context brings its own TLS settings, and an address takes those of the environment") func tls() throws {
    let verifying = settings(["DOCKER_TLS_VERIFY": "1", "DOCKER_CERT_PATH": "/certs"])
    #expect(try verifying.endpoint(named: "far").tls == .init(folder: nil, verifiesServer: false))
    #expect(try verifying.endpoint(named: "tcp://a.test").tls == .init(folder: "/certs", verifiesServer: true))
    #expect(try verifying.endpoint(named: "default").host == "tcp://localhost:2376")
    #expect(try settings().endpoint(named: "tcp://a.test").tls == nil)
  }

  @Test("a login is given only for its own registry") func logins() throws {
    let header = try #require(settings().loginHeaders(forImage: "r.test/app").first)
    #expect(try JSON.parse(Base64.decode(header.value) ?? [])["password"] == "pw")
    #expect(settings().loginHeaders(forImage: "other.test/r.test").isEmpty)
  }

  @Test(
    "requests get the newest API version that both sides know",
    arguments: [
      ("1.41", "/info", "/v1.41/info"), ("1.55", "/info", "/v1.51/info"), ("1.41", "/v1.51/info", "/v1.41/info"),
    ])
  func versions(maximum: String, target: String, expected: String) {
    let ping = EngineResponse(status: 200, headers: [HTTPHeader("API-Version", maximum)])
    #expect(
      NegotiatedAPIVersion(pingResponse: ping, settings: settings()).apply(to: .init("GET", target)).target == expected)
  }

  @Test(
    "a read-only connection refuses writes and the swarm's keys before it connects",
    arguments: [
      ("POST", "/services/create"), ("DELETE", "/nodes/a"), ("GET", "/swarm"), ("GET", "/swarm/unlockkey"),
      ("GET", "/nodes/%2e%2e/swarm/unlockkey"),
    ])
  func readOnly(method: String, target: String) throws {
    let engine = try ReadOnlyEngine(host: "unix://\(folder)/none.sock", settings: settings())
    #expect(errorMessage { try engine.send(EngineRequest(method, target)) }.includes("read-only"))
  }
}
