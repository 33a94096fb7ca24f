import SimBase
import Testing

@testable import Applications
@testable import ExperimentPlanning
@testable import ExperimentReports

/// The experiment's own assumptions neither break a sound stack nor hide a need.
@Suite struct SoundStackTests {
  private static let login: String =
    "  login: {image: authelia/authelia, deploy: {placement: {constraints: [node.hostname == worker1]}}}"
  private static let wiki: String =
    "  wiki: {image: traefik/whoami, deploy: {placement: {constraints: [node.role == manager]}"

  private func outage(of probe: String, in stack: String, files: [String: String] = [:]) throws -> Double? {
    let arguments = ["--managers", "1", "--workers", "1", "--fault", "power-cut worker1", "--for", "40s"]
    let report = try TestExperiment(stack, arguments, files: files).run()
    return report.sections[0].ports.first { $0.name.includes(probe) }?.outage.max
  }

  @Test("a route is down while its sign-in service is, unless that is outside the stack", arguments: [true, false])
  func traefikNeedsItsSignInService(isInside: Bool) throws {
    let stack = """
      services:
      \(Self.login)
      \(Self.wiki), labels: [
          "traefik.http.routers.wiki.rule=Host(`wiki.test`)", traefik.http.routers.wiki.middlewares=all@swarm,
          traefik.http.middlewares.all.chain.middlewares=login, traefik.http.services.wiki.loadbalancer.server.port=80,
          "traefik.http.middlewares.login.forwardAuth.address=http://\(isInside ? "login" : "sso"):9091/verify"]}}
      """
    #expect((try #require(try outage(of: "wiki", in: stack)) > 30) == isInside)
  }

  @Test(
    "nginx and Caddy need their sign-in service too",
    arguments: [
      (
        "nginx", "/etc/nginx/conf.d/default.conf",
        "server { location = /auth { internal; proxy_pass http://login:9091; } "
          + "location / { auth_request /auth; proxy_pass http://wiki; } }"
      ),
      ("caddy", "/etc/caddy/Caddyfile", ":80 {\n forward_auth login:9091 {\n uri /verify\n }\n reverse_proxy wiki\n}"),
    ])
  func proxyNeedsItsSignInService(image: String, path: String, configuration: String) throws {
    let stack = """
      services:
      \(Self.login)
      \(Self.wiki)}}
        proxy: {image: \(image), ports: ["80:80"], configs: [{source: c, target: \(path)}],
          deploy: {placement: {constraints: [node.role == manager]}}}
      configs: {c: {file: proxy.conf}}
      """
    #expect(try #require(try outage(of: ":80", in: stack, files: ["proxy.conf": configuration])) > 30)
  }

  @Test("a sign-in proxy does not need the sites that it guards") func signInProxyNeedsNoSite() throws {
    let plan = try TestExperiment(
      """
      services:
        login: {image: oauth2-proxy/oauth2-proxy, environment: {OAUTH2_PROXY_REDIRECT_URL: "http://wiki/callback"}}
      \(Self.wiki), labels: [
          "traefik.http.routers.wiki.rule=Host(`wiki.test`)", traefik.http.routers.wiki.middlewares=login,
          "traefik.http.middlewares.login.forwardauth.address=http://login:4180"]}}
      """
    ).plan
    #expect(plan.application["s_login"].needs == [])
    #expect(plan.probes.contains { plan.requiredServices(of: $0).contains("s_login") })
  }

  @Test("a health check that looks for a word passes on a stand-in") func standInPassesCheckWithGrep() throws {
    let stack = """
      services:
        api: {image: example/api:1, ports: ["80:8080"], deploy: {placement: {constraints: [node.role == manager]}},
          healthcheck: {test: "curl -fs http://localhost:8080/health | grep -q UP", interval: 5s}}
      """
    #expect(try outage(of: "api", in: stack) == 0)
  }

  @Test(
    "a global service's label is guessed onto one node if it must run only once",
    arguments: [("postgres:17", 1), ("example/agent", 6), ("mongo, command: [--replSet, a]", 6)])
  func globalDatabaseIsPinned(image: String, nodeCount: Int) throws {
    let plan = try TestExperiment(
      """
      services:
        main: {image: \(image), deploy: {mode: global, placement: {constraints: [node.labels.a == b]}}}
        web: {image: nginx, deploy: {replicas: 2, placement: {constraints: [node.labels.a == b]}}}
      """
    ).plan
    #expect(plan.cluster.nodes.count { $0.labels["a"] == "b" } == nodeCount)
  }
}
