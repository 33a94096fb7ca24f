import SimBase
import SimSockets

// Services that well-known tutorials build.

extension KnownServers {
  static let tutorials: [([String], [ImageServer])] = [
    (["stackdemo"], [ImageServer(8_000, .visitCounter(in: "redis"))]),
    (["get-started", "friendlyhello"], [ImageServer(80, .site(friendlyHello))]),
    (["accountservice"], [ImageServer(6_767, .site(accounts))]),
    (["quotes-service"], [ImageServer(8_080, .site(quotes))]),
    (["vipservice"], [ImageServer(6_868, .site(vips))]),
    (["eureka_server"], [ImageServer(8_761, .site(eureka))]),
    (["api-gateway"], [ImageServer(4_000, .site(makeSpringBootSite()))]),
    (["alarm-service"], [ImageServer(8_763, .site(makeSpringBootSite()))]),
    (["board-service"], [ImageServer(3_000, .site(titleOnlySite(title: "Boards", flavor: .express)))]),
    (
      ["board-service-sidecar"],
      [ImageServer(5_678, .site(makeSpringBootSite())), ImageServer(8_766, .site(makeSpringBootSite()))]
    ),
  ]

  /// The `friendlyhello` app of Docker's first tutorial. Without Redis, the page says that the counter is disabled.
  static let friendlyHello: WebSite = {
    let count = ServiceCall.redisCall(
      named: "visits", command: "INCR counter", fallback: "<i>cannot connect to Redis, counter disabled</i>")
    let page: Template = "<h3>Hello {env:NAME|World}!</h3><b>Hostname:</b> {hostname}<br/><b>Visits:</b> {visits}"
    return WebSite(.flask, routes: [WebRoute("GET", "/", .html(page), calls: [count])], log: .python)
  }()

  /// The account service of the goblog tutorial. It serves accounts 10000 to 10099, each with a quote if
  /// `quotes-service` is running. A request for account 10000 also notifies `vipservice`.
  ///
  /// **Differs from Docker**: the real service notifies `vipservice` through RabbitMQ.
  ///
  /// Source: callistaenterprise/goblog.
  static let accounts: WebSite = {
    var quote = ServiceCall.httpCall(
      named: "quote", method: "GET", url: "http://quotes-service:8080/api/quote?strength=4", fallback: "")
    quote.resultTemplate = ",\"servedBy\":\"{address}\",\"quote\":{quote}"
    let health = WebRoute("GET", "/health", WebReply(type: "application/json", "{\"result\":\"OK\"}"))
    let routes = (0..<100).map { number in
      let account = "\"id\":\"\(10_000 + number)\",\"name\":\"Person_\(number)\""
      let notifyVIP = ServiceCall.httpCall(
        named: "vip", method: "POST", url: "http://vipservice:6868/messages", body: Template("{\(account)}"),
        fallback: "")
      return WebRoute(
        "GET", URLPathPattern("/accounts/\(10_000 + number)"), .json(Template("{\(account){quote}}")),
        calls: number == 0 ? [quote, notifyVIP] : [quote])
    }
    return WebSite(.go, routes: [health] + routes + [WebRoute("GET", "/accounts/{id}", WebReply(404, type: ""))])
  }()

  static let quotes: WebSite = {
    let quote: Template = """
      {"hardwareArchitecture":"x86_64","operatingSystem":"Linux","ipAddress":"{hostname}/{address}","quote":"To be or not to be","language":"en"}
      """
    var site = makeSpringBootSite()
    site.routes.insert(WebRoute("GET", "/api/quote", WebReply(type: "application/json;charset=UTF-8", quote)), at: 0)
    return site
  }()

  static let vips: WebSite = {
    var accepted = WebReply(202, type: "")
    accepted.line = "Received a message: {body}"
    let health = WebReply(type: "application/json", "{\"result\":\"OK\"}")
    return WebSite(.go, routes: [WebRoute("GET", "/health", health), WebRoute("POST", "/messages", accepted)])
  }()

  /// Returns a Spring Boot service that has only health endpoints.
  static func makeSpringBootSite() -> WebSite {
    let health = WebReply(type: "application/vnd.spring-boot.actuator.v1+json;charset=UTF-8", "{\"status\":\"UP\"}")
    return WebSite(
      .spring, routes: ["/health", "/actuator/health"].map { WebRoute("GET", URLPathPattern($0), health) })
  }

  /// A Eureka service registry that always lists no services, because the simulated tutorial services never register
  /// with it.
  static let eureka: WebSite = {
    var site = makeSpringBootSite()
    let apps: Template =
      "<applications>\n  <versions__delta>1</versions__delta>\n  <apps__hashcode></apps__hashcode>\n</applications>"
    site.routes += titleOnlySite(title: "Eureka", flavor: .spring).routes
    site.routes += ["/eureka/apps", "/eureka/apps/"].map {
      WebRoute("GET", URLPathPattern($0), WebReply(type: "application/xml", apps))
    }
    return site
  }()
}
