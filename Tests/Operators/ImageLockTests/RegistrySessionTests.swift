import Crypto
import EngineTypes
import RegistryClient
import SimBase
import Testing

/// A registry in memory, with one image for two platforms and a token server.
private final class MockRegistry {
  var login: JSON = ["username": "ann", "password": "secret"]
  var realm: String = "https://auth.test/token"
  var isInsecure: Bool = false
  /// The start of the URLs to which no connection can be made.
  var unreachable: String?
  /// Answers a request in place of the registry, unless it returns nil.
  var intercept: (RegistryHTTPRequest) -> EngineResponse? = { _ in nil }
  private(set) var requests: [RegistryHTTPRequest] = []
  private(set) var waited: SimBase.Duration = .zero
  private var documents: [String: [UInt8]] = [:]

  init() {
    func store(_ json: JSON) -> JSON {
      let digest = "sha256:" + SHA256.hexDigest(json.text)
      documents[digest] = Array(json.text.utf8)
      return .string(digest)
    }
    func entry(_ os: JSON, _ architecture: JSON) -> JSON {
      let config = store(["config": ["User": architecture]])
      let manifest = store(["config": ["mediaType": "application/vnd.oci.image.config.v1+json", "digest": config]])
      return ["digest": manifest, "platform": ["os": os, "architecture": architecture]]
    }
    let index: JSON = ["manifests": [entry("linux", "arm64"), entry("linux", "amd64"), entry("unknown", "unknown")]]
    documents["1"] = Array(index.text.utf8)
  }

  private func answer(_ request: RegistryHTTPRequest) throws(RegistryError) -> EngineResponse {
    requests.append(request)
    if let unreachable, request.url.text.hasPrefix(unreachable) { throw .unreachable("no connection") }
    if let response = intercept(request) { return response }
    let url = request.url.text
    if url.hasPrefix(realm) { return EngineResponse(status: 200, body: Array(#"{"access_token":"t"}"#.utf8)) }
    if url.includes("registry.test"), request.headers.value(of: "Authorization") != "Bearer t" {
      let challenge = HTTPHeader("WWW-Authenticate", "Bearer realm=\"\(realm)\",service=\"reg\"")
      return EngineResponse(status: 401, headers: [challenge])
    }
    let body = documents[String(url.split(separator: "/").last ?? "")]
    return EngineResponse(status: body == nil ? 404 : 200, body: body ?? [])
  }

  func makeSession() -> RegistrySession {
    let host = RegistrySession.Host(
      send: answer, login: { self.login }, wait: { self.waited += $0 }, now: { self.waited })
    var tls = RegistryTLSSettings()
    tls.verifiesServer = !isInsecure
    return RegistrySession(domain: "registry.test", tls: tls, timeout: .seconds(60), host: host)
  }

  func read(tag: String = "1") throws -> RegistryImage {
    try RegistryImage(ImageReference("registry.test/app:" + tag), from: makeSession())
  }

  func failure(tag: String = "1") -> String {
    do { return "read \(try read(tag: tag).digest)" } catch { return (error as? RegistryError)?.reason ?? "" }
  }
}

@Suite struct RegistrySessionTests {
  private let mock: MockRegistry = MockRegistry()

  @Test("a login buys a token, with which the index's amd64 image is read") func readsWithToken() throws {
    let image = try mock.read()
    #expect(image.platforms == ["linux/amd64", "linux/arm64"])
    #expect(image.config["User"] == "amd64")
    #expect(mock.requests[1].url.text.hasSuffix("?service=reg&scope=repository%3Aapp%3Apull&account=ann"))
    #expect(mock.requests[1].headers.value(of: "Authorization") == "Basic YW5uOnNlY3JldA==")
    #expect(mock.requests.count == 5)
  }

  @Test("an identity token is posted as a refresh token") func postsIdentityToken() throws {
    mock.login = ["identitytoken": "r"]
    _ = try mock.read()
    #expect(mock.requests[1].form?.hasSuffix("grant_type=refresh_token&refresh_token=r") == true)
  }

  @Test("a token server without TLS gets no login") func refusesPlainTokenServer() {
    mock.realm = "http://auth.test/token"
    #expect(mock.failure().includes("has no TLS"))
    #expect(mock.requests.count == 1)
  }

  @Test("only an insecure registry is asked with HTTP when HTTPS cannot connect") func fallsBackToHTTP() throws {
    mock.unreachable = "https://registry.test"
    #expect(mock.failure() == "no connection")
    #expect(mock.requests.count == 1)
    mock.isInsecure = true
    _ = try mock.read()
    #expect(mock.requests.last?.url.text.hasPrefix("http://registry.test/v2/app/blobs/") == true)
  }

  @Test("a registry that has answered with HTTPS is never asked with HTTP") func keepsHTTPS() {
    mock.isInsecure = true
    mock.unreachable = "https://store.test"
    mock.intercept = { _ in EngineResponse(status: 307, headers: [HTTPHeader("Location", "https://store.test/")]) }
    #expect(mock.failure() == "no connection")
    #expect(mock.requests.map(\.url.host) == ["registry.test", "store.test"])
  }

  @Test("a redirect to another host drops the token") func dropsTokenOnRedirect() throws {
    mock.intercept = { request in
      guard request.url.text.includes("registry.test/v2/app/blobs") else { return nil }
      let target = request.url.text.replacing("registry.test", with: "store.test")
      return EngineResponse(status: 307, headers: [HTTPHeader("Location", target)])
    }
    _ = try mock.read()
    #expect(mock.requests.last?.url.text.includes("store.test") == true)
    #expect(mock.requests.last?.headers.value(of: "Authorization") == nil)
  }

  @Test func aRegistryBehindARedirectGetsAnAnonymousToken() throws {
    mock.intercept = { request in
      let url = request.url.text
      if url.includes("registry.test") {
        let target = url.replacing("registry.test/v2", with: "other.test/v2/mirror")
        return EngineResponse(status: 307, headers: [HTTPHeader("Location", target)])
      }
      guard url.includes("other.test"), request.headers.value(of: "Authorization") != "Bearer t" else { return nil }
      return EngineResponse(
        status: 401, headers: [HTTPHeader("WWW-Authenticate", #"Bearer realm="https://auth.test/token""#)])
    }
    _ = try mock.read()
    let asked = try #require(mock.requests.first { $0.url.text.includes("auth.test") })
    #expect(asked.url.text.includes("mirror") && asked.headers.value(of: "Authorization") == nil)
  }

  @Test func aDigestIsCheckedWithoutADownload() throws {
    mock.intercept = {
      $0.isHead ? EngineResponse(status: 200, headers: [HTTPHeader("Docker-Content-Digest", "sha256:1")]) : nil
    }
    #expect(
      try RegistryImage.currentDigest(of: ImageReference("registry.test/app:1"), from: mock.makeSession()) == "sha256:1"
    )
    #expect(mock.requests.count == 1)
  }

  @Test func aServerErrorConcernsOnlyItsImage() {
    mock.intercept = { _ in EngineResponse(status: 500) }
    #expect(throws: RegistryError.invalid("registry.test answered 500. Try again later")) { try mock.read() }
  }

  @Test("a loop of redirects ends") func boundsRedirects() {
    mock.intercept = { EngineResponse(status: 302, headers: [HTTPHeader("Location", $0.url.text)]) }
    #expect(mock.failure().includes("more than 10 times"))
  }

  @Test("a rate limit is waited out only within the time limit", arguments: [("5", 15), ("3600", 0)])
  func honoursRetryAfter(header: String, seconds: Int64) {
    mock.intercept = { _ in EngineResponse(status: 429, headers: [HTTPHeader("Retry-After", header)]) }
    #expect(mock.failure().includes("rate limit"))
    #expect(mock.waited == .seconds(seconds))
  }

  @Test("content that differs from its digest is refused") func verifiesDigests() {
    mock.intercept = { $0.url.text.includes("blobs") ? EngineResponse(status: 200, body: Array("{}".utf8)) : nil }
    #expect(mock.failure().includes("does not match its digest"))
  }

  @Test("a missing tag and a refused login are told apart") func explainsRefusals() {
    #expect(mock.failure(tag: "2").includes("no such image"))
    mock.intercept = { $0.url.text.includes("auth.test") ? EngineResponse(status: 401) : nil }
    #expect(mock.failure().includes("docker login registry.test"))
  }
}
