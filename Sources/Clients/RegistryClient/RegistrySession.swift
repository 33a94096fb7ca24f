import EngineTypes
import OSSupport
import SimBase

/// Sends GET and HEAD requests to one registry. It logs in when asked to, follows redirects, and waits when told to.
///
/// Source: opencontainers/distribution-spec `spec.md`; distribution/distribution `docs/content/spec/auth/token.md`.
package final class RegistrySession {
  /// What a session needs from the machine.
  package struct Host {
    package var send: (RegistryHTTPRequest) throws(RegistryError) -> EngineResponse
    /// Returns the user's login in the shape of `X-Registry-Auth`; null if there is none.
    package var login: () -> JSON
    package var wait: (Duration) -> Void
    package var now: () -> Duration

    package init(
      send: @escaping (RegistryHTTPRequest) throws(RegistryError) -> EngineResponse, login: @escaping () -> JSON,
      wait: @escaping (Duration) -> Void, now: @escaping () -> Duration
    ) {
      self.send = send
      self.login = login
      self.wait = wait
      self.now = now
    }
  }

  private let domain: String
  private let tls: RegistryTLSSettings
  private let timeout: Duration
  private let host: Host
  private var scheme: String = "https"
  /// Whether the registry has answered with `scheme`, which then stays.
  private var hasAnswered: Bool = false
  private var authorization: String?
  private var deadline: Duration = .zero
  /// A credential helper may prompt the user, so it is asked once, and only when the registry wants a login.
  private var storedLogin: JSON?

  private static let redirectLimit: Int = 10
  private static let retryLimit: Int = 3

  /// `timeout` bounds all the requests for one image. A registry whose certificate is not verified is asked with
  /// plain HTTP if HTTPS gets no answer. Source: moby/moby `daemon/pkg/registry/service_v2.go`.
  package init(domain: String, tls: RegistryTLSSettings, timeout: Duration, host: Host) {
    self.domain = domain
    self.tls = tls
    self.timeout = timeout
    self.host = host
  }

  /// Starts the time limit anew. A token is valid for one repository, so it is dropped.
  func beginImage() {
    deadline = host.now() + timeout
    if authorization?.hasPrefix("Bearer") == true { authorization = nil }
  }

  /// Gets `manifests/…` or `blobs/…` of a repository. Any status but 200 is thrown.
  func get(_ path: String, of repository: String, accepting types: [String], byteLimit: Int, isHead: Bool = false)
    throws(RegistryError)
    -> EngineResponse
  {
    let server = domain == "docker.io" ? "registry-1.docker.io" : domain
    guard let url = RegistryURL("\(scheme)://\(server)/v2/\(repository)/\(path)") else {
      throw .invalid("\(domain) is not the address of a registry")
    }
    func attempt(at url: RegistryURL, with authorization: String?) throws(RegistryError) -> (
      response: EngineResponse, url: RegistryURL
    ) {
      var request = RegistryHTTPRequest(url: url, isHead: isHead, byteLimit: byteLimit)
      request.headers = [HTTPHeader("Accept", types.joined(separator: ", "))]
      if let authorization { request.headers.append(HTTPHeader("Authorization", authorization)) }
      return try sendFollowingRedirects(request, isVerifiedByDigest: path.contains(":"))
    }
    var answer: (response: EngineResponse, url: RegistryURL)
    do { answer = try attempt(at: url, with: authorization) } catch {
      guard case .unreachable = error, url.isSecure, !tls.verifiesServer, !hasAnswered else { throw error }
      scheme = "http"
      return try get(path, of: repository, accepting: types, byteLimit: byteLimit, isHead: isHead)
    }
    if answer.response.status == 401, answer.url.hasSameOrigin(as: url) {
      let scope = "repository:\(repository):pull"
      authorization = try authorize(after: answer.response, scope: scope, login: login())
      if authorization != nil { answer = try attempt(at: url, with: authorization) }
    }
    // Only the registry itself gets the login. A server to which it redirects may give out a token without one.
    if answer.response.status == 401, !answer.url.hasSameOrigin(as: url) {
      let path = answer.url.text.firstMatch(of: /\/v2\/(.+)\/(?:manifests|blobs)\//)?.1 ?? repository[...]
      let anonymous = try authorize(after: answer.response, scope: "repository:\(path):pull", login: .null)
      if anonymous != nil { answer = try attempt(at: answer.url, with: anonymous) }
    }
    if answer.response.status != 200 { throw refusal(answer.response, from: answer.url) }
    return answer.response
  }

  // MARK: Logging in

  private func login() -> JSON {
    if let storedLogin { return storedLogin }
    let start = host.now()
    let found = host.login()
    deadline += host.now() - start
    storedLogin = found
    return found
  }

  private func basicAuthorization(of login: JSON) -> String? {
    guard let user = login["username"].string, let password = login["password"].string, !password.isEmpty else {
      return nil
    }
    return "Basic " + Base64.encode(Array("\(user):\(password)".utf8))
  }

  private func authorize(after response: EngineResponse, scope: String, login: JSON)
    throws(RegistryError) -> String?
  {
    let challenges = response.headers.filter { $0.name.lowercased() == "www-authenticate" }.map(\.value)
    guard let bearer = challenges.lazy.compactMap({ $0.firstMatch(of: /(?i)(?:^|, *)bearer +(.*)/)?.1 }).first else {
      return challenges.contains { $0.lowercased().hasPrefix("basic") } ? basicAuthorization(of: login) : nil
    }
    var parameters: [String: String] = [:]
    for match in bearer.matches(of: /(\w+) *= *(?:"([^"]*)"|([^,\s]+))/).reversed() {
      parameters[match.1.lowercased()] = String(match.2 ?? match.3 ?? "")
    }
    let token: String =
      if let given = login["registrytoken"].string, !given.isEmpty { given } else {
        try fetchToken(parameters, scope: scope, login: login)
      }
    guard !token.isEmpty, token.utf8.allSatisfy({ (0x20...0x7E).contains($0) }) else {
      throw .invalid("the token server of \(domain) sent no usable token")
    }
    return "Bearer " + token
  }

  private func fetchToken(_ challenge: [String: String], scope: String, login: JSON)
    throws(RegistryError) -> String
  {
    guard let realm = RegistryURL(challenge["realm"] ?? "") else {
      throw .invalid("\(domain) asks for a token, but names no valid token server")
    }
    guard realm.isSecure || !tls.verifiesServer else {
      throw .refused("its token server \(realm.host) has no TLS. To use it all the same, add --insecure-registry")
    }
    var fields = [("service", challenge["service"] ?? ""), ("scope", scope)]
    func encodeFields() -> String {
      fields.filter { !$0.1.isEmpty }.map { "\($0.0)=\(PercentEncoding.encode($0.1))" }.joined(separator: "&")
    }
    var request = RegistryHTTPRequest(url: realm, byteLimit: 1 << 20)
    if let refreshToken = login["identitytoken"].string, !refreshToken.isEmpty {
      fields += [("client_id", "swarmlab"), ("grant_type", "refresh_token"), ("refresh_token", refreshToken)]
      request.form = encodeFields()
    } else {
      if let basicAuthorization = basicAuthorization(of: login) {
        fields.append(("account", login["username"].string ?? ""))
        request.headers = [HTTPHeader("Authorization", basicAuthorization)]
      }
      request.url = RegistryURL(realm.text + (realm.text.contains("?") ? "&" : "?") + encodeFields()) ?? realm
    }
    let (response, url) = try sendFollowingRedirects(request, isVerifiedByDigest: false)
    if response.status != 200 { throw refusal(response, from: url) }
    let answer = (try? JSON.parse(response.body)) ?? .null
    return ["token", "access_token"].compactMap { answer[$0].string }.first { !$0.isEmpty } ?? ""
  }

  // MARK: Redirects and retries

  private func sendFollowingRedirects(_ first: RegistryHTTPRequest, isVerifiedByDigest: Bool) throws(RegistryError)
    -> (response: EngineResponse, url: RegistryURL)
  {
    var request = first
    for _ in 0...Self.redirectLimit {
      let response = try sendWithRetries(request)
      guard [301, 302, 303, 307, 308].contains(response.status) else { return (response, request.url) }
      guard let target = RegistryURL(response.header("Location") ?? "") else {
        throw .invalid("\(request.url.host) redirects to something that is not a plain HTTP or HTTPS address")
      }
      if request.url.isSecure, !target.isSecure, !isVerifiedByDigest, tls.verifiesServer {
        throw .invalid("\(request.url.host) redirects from HTTPS to HTTP. To follow it, add --insecure-registry")
      }
      if !target.hasSameOrigin(as: first.url) {
        request.headers.removeAll { $0.name == "Authorization" }
        request.form = nil
      }
      request.url = target
    }
    throw .invalid("\(first.url.host) redirects more than \(Self.redirectLimit) times")
  }

  private func sendWithRetries(_ original: RegistryHTTPRequest) throws(RegistryError) -> EngineResponse {
    var request = original
    request.tls = tls
    request.headers.append(HTTPHeader("User-Agent", "swarmlab"))
    var retries = 0
    while true {
      request.timeout = deadline - host.now()
      if request.timeout <= .zero { throw .unreachable("\(domain) did not answer in \(timeout). Raise --timeout") }
      let response = try host.send(request)
      hasAnswered = true
      guard [429, 502, 503, 504].contains(response.status), retries < Self.retryLimit else { return response }
      let delay = Self.retryDelay(of: response) ?? .seconds(1 << retries)
      if host.now() + delay >= deadline { return response }
      host.wait(delay)
      retries += 1
    }
  }

  /// Returns `Retry-After` if it is given in seconds.
  private static func retryDelay(of response: EngineResponse) -> Duration? {
    response.header("Retry-After").flatMap { UInt32($0) }.map { .seconds(Int64($0)) }
  }

  private func refusal(_ response: EngineResponse, from url: RegistryURL) -> RegistryError {
    let message = (try? JSON.parse(response.body))?["errors"][0]["message"].string
    let answer = "\(url.host) answered \(response.status)" + (message.map { " (\($0.prefix(200)))" } ?? "")
    let logIn = "`docker login\(domain == "docker.io" ? "" : " " + domain)`"
    switch response.status {
    case 401, 403:
      let cause = (storedLogin ?? .null).isNull ? "it needs a login" : "your login may not read it"
      return .refused("\(answer): the image does not exist, or \(cause). Check its name, or run \(logIn)")
    case 404: return .refused("\(answer): it has no such image. Check the name and tag, or push the image")
    case 429:
      let when = Self.retryDelay(of: response).map { "in \($0)" } ?? "later"
      return .unreachable("\(answer): its rate limit is reached. Try again \(when), or run \(logIn)")
    case 500...: return .invalid("\(answer). Try again later")
    default: return .invalid("\(answer). Check that it is a registry, and that it has TLS")
    }
  }
}
