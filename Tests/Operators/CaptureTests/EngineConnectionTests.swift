import EngineTypes
import Foundation
import NIOHTTP1
import OSSupport
import SimBase
import Testing

@testable import EngineTransport

@Suite final class EngineConnectionTests {
  private let folder: String = NSTemporaryDirectory() + "/docker-" + UUID().uuidString
  private let server: RecordingServer

  init() throws {
    server = try RecordingServer()
    try Files.makeFolder(folder)
    let config = #"{"HttpHeaders": {"X-Key": "file"}, "auths": {"r.test": {"auth": "bWU6cHc="}}}"#
    try Files.write(Array(config.utf8), to: folder + "/config.json", flushesToDisk: false)
  }

  deinit { try? Files.remove(folder) }

  private func settings(_ variables: [String: String]) -> DockerClientSettings {
    DockerClientSettings { [folder] in $0 == "DOCKER_CONFIG" ? folder : variables[$0] }
  }

  private func connect(to host: String, tls: Bool = false, _ variables: [String: String] = [:]) throws
    -> EngineSocketConnector
  {
    try DockerEndpoint(host: host, tls: tls ? .init(folder: nil, verifiesServer: false) : nil)
      .makeConnector(settings: settings(variables))
  }

  private func send(_ method: String, _ target: String, on connector: EngineSocketConnector) throws {
    _ = try connector.send(EngineRequest(method, target), timeout: .seconds(300))
  }

  @Test(
    "when a reused connection breaks before the answer, only a read is sent again",
    arguments: [("GET", 2), ("POST", 1), ("PUT", 1), ("DELETE", 1)])
  func repeatsOnlyReads(method: String, count: Int) throws {
    let connector = try connect(to: "tcp://" + server.address)
    try send("GET", "/_ping", on: connector)
    let error = errorMessage { try self.send(method, "/drop", on: connector) }
    #expect(server.requests.filter { $0.uri == "/drop" }.count == count)
    #expect(error.isEmpty == (method == "GET"))
  }

  @Test("a gateway gets the address's path and the headers of config.json")
  func keepsPathAndHeaders() throws {
    try send("GET", "/info", on: connect(to: "tcp://\(server.address)/prod/a/"))
    #expect(server.requests.map(\.uri) == ["/prod/a/info"])
    #expect(server.requests.first?.headers["X-Key"] == ["file"])
  }

  @Test("DOCKER_CUSTOM_HEADERS replaces the headers of config.json, and an error does not quote it")
  func prefersHeadersOfEnvironment() throws {
    let host = "tcp://" + server.address
    try send("GET", "/info", on: connect(to: host, ["DOCKER_CUSTOM_HEADERS": #"a=0,"A=1,2""#]))
    #expect(server.requests.first?.headers["A"] == ["1,2"])
    #expect(server.requests.first?.headers["X-Key"] == [])
    let error = errorMessage { try self.connect(to: host, ["DOCKER_CUSTOM_HEADERS": "CANARY"]) }
    #expect(error.includes("DOCKER_CUSTOM_HEADERS") && !error.includes("CANARY"))
  }

  @Test("a plain request goes to HTTP_PROXY with the engine's whole URL")
  func sendsPlainRequestsToProxy() throws {
    try send("GET", "/info", on: connect(to: "tcp://[2001:db8::1]", ["http_proxy": "me:p%77@" + server.address]))
    let request = try #require(server.requests.first)
    #expect(request.uri == "http://[2001:db8::1]:2375/info")
    #expect(request.headers["Host"] == ["[2001:db8::1]:2375"])
    #expect(request.headers["Proxy-Authorization"] == ["Basic bWU6cHc="])
  }

  @Test("with TLS, HTTPS_PROXY is asked for a tunnel and sees none of the engine's headers")
  func asksProxyForTunnel() throws {
    let connector = try connect(to: "tcp://engine.test:2376", tls: true, ["HTTPS_PROXY": "http://" + server.address])
    #expect(errorMessage { try self.send("GET", "/info", on: connector) }.includes("answered 403 Forbidden"))
    #expect(server.requests.map(\.uri) == ["engine.test:2376"])
    #expect(server.requests.first?.headers["X-Key"] == [])
  }

  @Test("a SOCKS proxy gets the login, then the engine's name, and answers in pieces")
  func negotiatesWithSOCKSProxy() throws {
    let proxy = try #require(HTTPProxy(url: "socks5h://me:p%3Aw@proxy.test"))
    var handshake = proxy.makeHandshake(host: "a.test", port: 2_375)
    #expect(proxy.port == 1_080 && proxy.isTunnel(forTLS: false))
    #expect(handshake.firstMessage == [5, 2, 0, 2])
    #expect(handshake.read(answer: [5, 2]) == .send(Array("\u{1}\u{2}me\u{3}p:w".utf8)))
    #expect(handshake.read(answer: [1, 0]) == .send([5, 1, 0, 3, 6] + Array("a.test".utf8) + [9, 71]))
    #expect(handshake.read(answer: [5, 0, 0, 1, 0, 0, 0, 0]) == .wait)
    #expect(handshake.read(answer: [5, 0, 0, 1, 0, 0, 0, 0, 0, 0]) == .open)
    #expect(handshake.read(answer: [5, 5]) == .fail("answered: connection refused"))
  }

  @Test("a proxy with https:// gets no request in plain text")
  func encryptsRequestsToProxy() throws {
    let connector = try connect(to: "tcp://engine.test", ["HTTP_PROXY": "https://" + server.address])
    #expect(!errorMessage { _ = try connector.send(EngineRequest("GET", "/info"), timeout: .seconds(1)) }.isEmpty)
    #expect(server.requests.isEmpty)
  }

  @Test(
    "NO_PROXY lists domains, addresses and networks, and this machine needs no proxy",
    arguments: [
      ("localhost", "", true), ("127.9.0.1", "", true), ("::1", "", true), ("a.test", "", false), ("a.test", "*", true),
      ("b.a.test", "x, A.test", true), ("ba.test", "a.test", false), ("a.test", ".a.test", false),
      ("b.a.test", "*.a.test", true), ("a.test", "a.test:2375", true), ("a.test", "a.test:80", false),
      ("10.1.2.3", "10.0.0.0/8", true), ("11.1.2.3", "10.0.0.0/8", false), ("fd00::1", "fd00::/8", true),
      ("fd00::1", "[fd00:0::1]:2375", true), ("10.1.2.3", "10.0.0.0/99", false),
      ("a.test", "*.a.test", false), ("b.a.test", "*a.test", false), ("10.1.2.3", ".2.3", false),
    ])
  func bypassesProxy(host: String, exceptions: String, isBypassed: Bool) {
    #expect(HTTPProxy.isBypassed(forHost: host, port: 2_375, exceptions: exceptions) == isBypassed)
  }

  @Test(
    "the scheme's variable names the proxy, upper case first, and ALL_PROXY has no effect",
    arguments: [
      (["HTTPS_PROXY": "a.test:1", "https_proxy": "b.test"], "http://a.test:1"),
      (["https_proxy": "socks5://me:p@w@[fd00::1]"], "socks5h://me:p%40w@[fd00::1]:1080"),
      (["HTTP_PROXY": "a.test", "ALL_PROXY": "a.test"], "direct"),
      (["HTTPS_PROXY": "a.test", "no_proxy": "*.corp.test:443"], "direct"),
      (["HTTPS_PROXY": "a.test", "NO_PROXY": "r.corp.test:80", "no_proxy": "*"], "http://a.test:80"),
    ] as [([String: String], String)])
  func choosesProxy(variables: [String: String], url: String) {
    let chosen: String = settings(variables).proxy(forHost: "r.corp.test", port: 443, usesTLS: true)?.url ?? "direct"
    #expect(chosen == url)
  }

  @Test("a build gets the proxies that config.json has for its engine, or else the default ones")
  func findsProxiesOfBuilds() throws {
    func arguments(_ host: String) -> String { settings([:]).proxyBuildArguments(forEngine: host).text }
    #expect(arguments("tcp://a.test:2375") == "{}")
    let config = """
      {"proxies": {"default": {"noProxy": "n", "ftpProxy": ""}, "tcp://a.test:2375": {"HttpsProxy": "s"}}}
      """
    try Files.write(Array(config.utf8), to: folder + "/config.json", flushesToDisk: false)
    #expect(arguments("tcp://a.test:2375") == #"{"HTTPS_PROXY":"s","https_proxy":"s"}"#)
    #expect(arguments("tcp://b.test:2375") == #"{"NO_PROXY":"n","no_proxy":"n"}"#)
  }

  @Test("an ssh address is percent-decoded, and its path is quoted for the remote shell")
  func decodesSSHAddress() throws {
    guard case .command(let words) = try EngineAddress("ssh://ops%40corp@box.test/run/a%20b;c") else {
      throw EngineUnreachableError(reason: "not a command")
    }
    #expect(words.suffix(6).prefix(4) == ["ops@corp@box.test", "docker", "--host", "'unix:///run/a b;c'"])
  }

  @Test(
    "a valid DOCKER_AUTH_CONFIG comes before config.json, for the registries that it names",
    arguments: [
      (#"{"auths": {"r.test": {"auth": "bWU6ZW52"}}}"#, "env"), (#"{"auths": {"s.test": {"auth": "bWU6ZW52"}}}"#, "pw"),
      (#"{"auths": {"r.test": {"auth": "bWU6ZW52", "email": ""}}}"#, "pw"), ("{", "pw"),
    ])
  func readsLoginOfEnvironment(config: String, password: String) {
    #expect(settings(["DOCKER_AUTH_CONFIG": config]).login(forImage: "r.test/app")?["password"].string == password)
  }

  @Test("a gateway's error page is reduced to its title")
  func showsTitleOfErrorPage() {
    let page = "<!DOCTYPE html>\n<html><head><title>403\n Forbidden</title></head></html>"
    #expect(EngineResponse(status: 403, body: Array(page.utf8)).errorText == "403 Forbidden")
  }
}
