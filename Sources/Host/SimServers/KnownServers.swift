import SimBase
import SimSockets

/// What well-known images serve, by their names.
public enum KnownServers {
  /// One of an image's servers.
  public struct Known: Hashable, Sendable {
    /// Its usual port; nil for a program without one.
    public var port: UInt16?
    /// What answers there.
    public var server: ServerDescription

    /// A server on a port.
    public init(_ port: UInt16?, _ server: ServerDescription) {
      self.port = port
      self.server = server
    }
  }

  /// What an image serves, by its name without a tag; empty where nobody knows it.
  ///
  /// Tutorials copy images to registries of their own, so the last part of the name decides: `me/get-started` is `get-started`.
  /// Only `lab/whoami` is another than `traefik/whoami`.
  public static func servers(of image: String) -> [Known] {
    let parts = image.split(separator: "/")
    guard let last = parts.last else { return [] }
    let isLab = parts.count == 2 && parts[0] == "lab"
    return all[isLab ? image : String(last)] ?? []
  }

  /// The names that are known, in order.
  public static var names: [String] { all.keys }

  private static let all: Table<String, [Known]> = {
    var all: Table<String, [Known]> = [
      "nginx": [Known(80, .site(nginx))], "httpd": [Known(80, .site(httpd))],
      "traefik": [Known(80, proxy(.traefik(major: 3)))],
      "whoami": [Known(80, .requestBack)], "lab/whoami": [Known(80, .site(labWhoami))],
      "http-echo": [Known(5678, .echoedText)], "redis": [Known(6379, .redis)], "registry": [Known(5000, .registry)],
      "postgres": [Known(5432, .rows())],
      "visualizer": [Known(8080, .site(titled("Visualizer", .express)))],
      "portainer-ce": [Known(8000, .opaque), Known(9000, .site(portainer)), Known(9443, .opaque)],
    ]
    for (port, names) in opaque { for name in names { all[name] = [Known(port, .opaque)] } }
    for (names, servers) in tutorials + votes { for name in names { all[name] = servers } }
    return all
  }()

  /// What serves in an image of a reverse proxy that the lab knows by its name alone; nil for other images.
  public static func proxy(of image: String) -> ServerDescription? {
    if image == "caddy" { return proxy(.caddy) }
    if image == "haproxy" || image.hasPrefix("haproxytech/haproxy") { return proxy(.haproxy) }
    let others = [
      "haproxy", "nginx-proxy", "nginx-proxy-manager", "caddy-docker-proxy", "docker-flow-proxy", "envoy", "openresty",
      "varnish", "caddy", "haproxy", "kong", "swag",
    ]
    return others.contains(String(image.split(separator: "/").last ?? "")) ? proxy(.other(name: image)) : nil
  }

  private static func proxy(_ kind: ProxyKind) -> ServerDescription {
    var site = WebSite(.go, log: .combined)
    site.proxyKind = kind
    return .site(site)
  }

  private static let opaque: [(UInt16, [String])] = [
    (3306, ["mysql", "mariadb"]), (27017, ["mongo"]), (5672, ["rabbitmq"]), (11211, ["memcached"]),
  ]

  /// nginx with the configuration of its image: files, and bodies of 1 MiB at most.
  public static let nginx: WebSite = {
    var site = WebSite(.nginx, folder: WebFolder("/usr/share/nginx/html"), log: .nginx)
    (site.bodyLimit, site.proxyKind) = (1 << 20, .nginx)
    return site
  }()

  /// httpd with the configuration of its image.
  public static let httpd = WebSite(
    .apache, folder: WebFolder("/usr/local/apache2/htdocs", date: Timestamp(year: 2007, month: 6, day: 11, hour: 18)),
    log: .common)

  /// A busybox `httpd` with one script, which says who answers and who asks.
  public static let labWhoami = WebSite(
    .busybox,
    routes: [WebRoute(nil, "/cgi-bin/who", WebReply(type: "text/plain", "{hostname} sees [::ffff:{remote-ip}]\n"))])

  private static let portainer: WebSite = {
    var site = titled("Portainer", .go)
    let status = WebReply.json("{\"Version\":\"2.33.3\",\"InstanceID\":\"299ab403-70a8-4c05-92f7-bf7a994d50df\"}\n")
    site.routes += ["/api/status", "/api/system/status"].map { WebRoute("GET", WebPath($0), status) }
    return site
  }()

  static func titled(_ title: String, _ style: WebStyle) -> WebSite {
    let page = "<!DOCTYPE html>\n<html><head><title>\(title)</title></head><body><h1>\(title)</h1></body></html>\n"
    return WebSite(style, routes: [WebRoute("GET", "/", .html(Template(page)))])
  }

  /// The page that nginx's image brings along, at `/usr/share/nginx/html/index.html`.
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
