import SimBase
import SimSockets

/// The simulated servers of well-known images, by image name.
public enum WellKnownImageServers {
  /// One server of an image, with its default port.
  public struct ServerWithDefaultPort: Hashable, Sendable {
    /// The default port; nil for a program that does not listen.
    public var port: UInt16?
    /// The server that listens on the port.
    public var server: SimulatedServerDefinition

    public init(_ port: UInt16?, _ server: SimulatedServerDefinition) {
      self.port = port
      self.server = server
    }
  }

  /// Returns the servers of an image, given its name without a tag; empty for an unknown image.
  ///
  /// Tutorials copy images to their own registries, so only the last path component counts: `me/get-started` is
  /// `get-started`. The exception is `lab/whoami`, which differs from `traefik/whoami`.
  public static func servers(ofImage image: String) -> [ServerWithDefaultPort] {
    let parts = image.split(separator: "/")
    guard let last = parts.last else { return [] }
    let isLab = parts.count == 2 && parts[0] == "lab"
    return all[isLab ? image : String(last)] ?? []
  }

  /// The known image names, sorted.
  public static var names: [String] { all.keys }

  private static let all: SortedMap<String, [ServerWithDefaultPort]> = {
    var all: SortedMap<String, [ServerWithDefaultPort]> = [
      "nginx": [ServerWithDefaultPort(80, .site(nginx))], "httpd": [ServerWithDefaultPort(80, .site(httpd))],
      "traefik": [ServerWithDefaultPort(80, makeProxyServer(.traefik(major: 3)))],
      "whoami": [ServerWithDefaultPort(80, .whoami)], "lab/whoami": [ServerWithDefaultPort(80, .site(labWhoami))],
      "http-echo": [ServerWithDefaultPort(5678, .httpEcho)], "redis": [ServerWithDefaultPort(6379, .redis)],
      "registry": [ServerWithDefaultPort(5000, .registry)],
      "postgres": [ServerWithDefaultPort(5432, .rows())],
      "visualizer": [ServerWithDefaultPort(8080, .site(SwarmVisualizer.site))],
      "portainer-ce": [
        ServerWithDefaultPort(8000, .opaque), ServerWithDefaultPort(9000, .site(portainer)),
        ServerWithDefaultPort(9443, .opaque),
      ],
    ]
    for (port, names) in opaque { for name in names { all[name] = [ServerWithDefaultPort(port, .opaque)] } }
    for (names, servers) in tutorials + votes { for name in names { all[name] = servers } }
    return all
  }()

  /// Returns the simulated server for an image that is recognized as a reverse proxy by its name alone. Returns nil for
  /// any other image.
  public static func reverseProxyServer(forImage image: String) -> SimulatedServerDefinition? {
    if image == "caddy" { return makeProxyServer(.caddy) }
    if image == "haproxy" || image.hasPrefix("haproxytech/haproxy") { return makeProxyServer(.haproxy) }
    let others = [
      "haproxy", "nginx-proxy", "nginx-proxy-manager", "caddy-docker-proxy", "docker-flow-proxy", "envoy", "openresty",
      "varnish", "caddy", "haproxy", "kong", "swag",
    ]
    return others.contains(String(image.split(separator: "/").last ?? "")) ? makeProxyServer(.other(name: image)) : nil
  }

  private static func makeProxyServer(_ kind: ReverseProxyKind) -> SimulatedServerDefinition {
    var site = WebServerDefinition(.go, log: .combined)
    site.proxyKind = kind
    return .site(site)
  }

  private static let opaque: [(UInt16, [String])] = [
    (3306, ["mysql", "mariadb"]), (27017, ["mongo"]), (5672, ["rabbitmq"]), (11211, ["memcached"]),
  ]

  /// nginx with its image's default configuration: static files, and request bodies of at most 1 MiB.
  public static let nginx: WebServerDefinition = {
    var site = WebServerDefinition(.nginx, folder: StaticFileDirectory("/usr/share/nginx/html"), log: .nginx)
    site.bodyLimit = 1 << 20
    site.proxyKind = .nginx
    return site
  }()

  /// httpd with the configuration of its image.
  public static let httpd = WebServerDefinition(
    .apache,
    folder: StaticFileDirectory("/usr/local/apache2/htdocs", date: Timestamp(year: 2007, month: 6, day: 11, hour: 18)),
    log: .common)

  /// A busybox `httpd` with one CGI script, which prints the server's host name and the client's address.
  public static let labWhoami = WebServerDefinition(
    .busybox,
    routes: [
      HTTPServerRoute(
        nil, "/cgi-bin/who", HTTPResponseTemplate(type: "text/plain", "{hostname} sees [::ffff:{remote-ip}]\n"))
    ])

  private static let portainer: WebServerDefinition = {
    var site = placeholderSite(title: "Portainer", flavor: .go)
    let status = HTTPResponseTemplate.json(
      "{\"Version\":\"2.33.3\",\"InstanceID\":\"299ab403-70a8-4c05-92f7-bf7a994d50df\"}\n")
    site.routes += ["/api/status", "/api/system/status"].map { HTTPServerRoute("GET", URLPathPattern($0), status) }
    return site
  }()

  /// Returns a site whose only page says that the application is not modelled.
  static func placeholderSite(title: String, flavor: WebServerSoftware) -> WebServerDefinition {
    let page = """
      <!DOCTYPE html>
      <html lang="en"><head><title>\(title)</title></head>
      <body style="max-width: 36rem; margin: 4rem auto; padding: 0 1rem; font: 18px/1.5 system-ui, sans-serif">
      <h1>\(title)</h1>
      <p>This application's pages are not modelled by swarmlab. Your request did reach its container.</p>
      <p>To see the swarm's nodes and tasks, use the lab's dashboard.</p>
      </body></html>

      """
    var site = WebServerDefinition(flavor, routes: [HTTPServerRoute("GET", "/", .html(PlaceholderTemplate(page)))])
    site.placeholderTitle = title
    return site
  }

  /// The default page of the nginx image, at `/usr/share/nginx/html/index.html`.
  public static let nginxPage = """
    <!DOCTYPE html>
    <html>
    <head>
    <title>Welcome to nginx!</title>
    <style>
    html { color-scheme: light dark; }
    body { width: 35em; margin: 0 auto;
    font-family: Tahoma, Verdana, Arial, sans-serif; }
    </style>
    </head>
    <body>
    <h1>Welcome to nginx!</h1>
    <p>If you see this page, the nginx web server is successfully installed and
    working. Further configuration is required.</p>

    <p>For online documentation and support please refer to
    <a href="http://nginx.org/">nginx.org</a>.<br/>
    Commercial support is available at
    <a href="http://nginx.com/">nginx.com</a>.</p>

    <p><em>Thank you for using nginx.</em></p>
    </body>
    </html>

    """
}
