import EngineTypes
import SimBase

// Web servers and proxies.

extension ImageCatalog {
  /// A proxy whose configuration the lab does not read.
  private static let otherProxy: ImageFact = .all(.role(.proxy), .serves(.otherProxy, on: 80))

  static let servers: [Record] = [
    Record(
      "nginx", dockerfile: "nginx/docker-nginx", .ports(80), .stopSignal("SIGQUIT"), .role(.proxy),
      .layers(on: .debian, ["nginx": 113_500_000]), .releases(upTo: 1, 31),
      .tags("alpine stable-alpine mainline-alpine", .layers(on: .alpine, ["nginx alpine": 44_200_000])),
      .entrypoint("/docker-entrypoint.sh"), .command("nginx", "-g", "daemon off;"), .program("nginx"),
      .starts(printing: "/docker-entrypoint.sh: Configuration complete; ready for start up"), .serves(.nginx, on: 80),
      .extraTools("curl"), .ownTools("envsubst nginx-debug"), .account("nginx", 101, home: "/var/cache/nginx"),
      .emptyFolder("/docker-entrypoint.d")),
    Record(
      "httpd", dockerfile: "docker-library/httpd", .ports(80), .stopSignal("SIGWINCH"),
      .layers(on: .debian, ["httpd 2.4": 69_300_000]), .releases(upTo: 2, 4),
      .tags("alpine 2.4-alpine", .layers(on: .alpine, ["httpd alpine": 54_600_000])),
      .command("httpd-foreground"), .program("httpd-foreground", "httpd"), .workingDirectory("/usr/local/apache2"),
      .starts(
        logging: "AH00558: httpd: Could not reliably determine the server's fully qualified domain name, "
          + "using {hostname}"),
      .serves(.httpd, on: 80), .ownTools("ab apachectl apxs htdigest htpasswd rotatelogs")),
    Record(
      "traefik", dockerfile: "traefik/traefik-library-image", .ports(80), .role(.proxy), .readsTraefikLabels,
      .folders("/etc/traefik/acme"), .assumedPaths, .routeKeys("traefik.frontend.rule", "traefik.*.frontend.rule"),
      // Two Traefiks that obtain certificates answer each other's challenges wrongly, and overwrite one file.
      .when(["*.acme*", "--acme*", "TRAEFIK_*_ACME_*"], .oneWriter, .folders()),
      .legacyClient { LegacyDockerClient(traefikTag: $0) }, .layers(on: .alpine, ["traefik 3": 215_000_000]),
      .releases(upTo: 4), .codeNames, .entrypoint("/entrypoint.sh"), .command("traefik"), .program("traefik"),
      .implies("traefik", before: ["healthcheck", "version"]), .serves(.traefik, on: 80)),
    Record(
      "caddy", dockerfile: "caddyserver/caddy-docker", .ports(80, 443, 2019), .udpPorts(443), .role(.proxy),
      .folders("/data"), .serves(.caddy, on: 80)),
    Record(
      "haproxy", dockerfile: "docker-library/haproxy", .stopSignal("SIGUSR1"), .role(.proxy), .serves(.haproxy, on: 80)),
    Record("haproxytech/haproxy-alpine", dockerfile: "haproxytech/haproxy-docker-alpine", .from("haproxy")),
    Record("haproxytech/haproxy-debian", dockerfile: "haproxytech/haproxy-docker-debian", .from("haproxy")),
    Record("haproxytech/haproxy-ubuntu", dockerfile: "haproxytech/haproxy-docker-ubuntu", .from("haproxy")),
    Record("dockercloud/haproxy", otherProxy, .needsManager, .routeKeys("VIRTUAL_HOST"), .amd64Only),
    Record(
      "nginxinc/nginx-unprivileged nginx/nginx-unprivileged", dockerfile: "nginx/docker-nginx-unprivileged",
      .ports(8080), .stopSignal("SIGQUIT"), .role(.proxy)),
    Record(
      "nginxproxy/nginx-proxy jwilder/nginx-proxy", dockerfile: "nginx-proxy/nginx-proxy", .ports(80),
      .stopSignal("SIGQUIT"), otherProxy, .routeKeys("VIRTUAL_HOST"),
      .note("nginx-proxy sees only the containers of its own node, so tasks on other nodes get no requests.")),
    Record(
      "jc21/nginx-proxy-manager", dockerfile: "NginxProxyManager/nginx-proxy-manager", .ports(80, 81, 443),
      .volumes("/data"), otherProxy, .data("/data", "/etc/letsencrypt"), .startup(8)),
    Record(
      "lucaslorentz/caddy-docker-proxy", dockerfile: "lucaslorentz/caddy-docker-proxy", .ports(80, 443, 2019),
      otherProxy, .routeKeys("caddy", "caddy_0", "caddy_1", "caddy_2", "caddy_3", "caddy.address")),
    Record(
      "dockerflow/docker-flow-proxy vfarcic/docker-flow-proxy", dockerfile: "docker-flow/docker-flow-proxy",
      .ports(80, 443, 8080), .stopSignal("SIGUSR1"),
      .healthCheck("CMD-SHELL", "check.sh", interval: 5, timeout: 10, startPeriod: 3), otherProxy,
      .routeKeys("com.df.serviceDomain", "com.df.serviceDomain.*", "com.df.servicePath", "com.df.servicePath.*")),
    Record("openresty/openresty", dockerfile: "openresty/docker-openresty", .stopSignal("SIGQUIT"), otherProxy),
    Record("varnish", dockerfile: "varnish/docker-varnish", .ports(80, 8443), otherProxy),
    Record(
      "kong", dockerfile: "Kong/docker-kong", .ports(8000, 8001, 8443, 8444), .stopSignal("SIGQUIT"),
      .healthCheck("CMD-SHELL", "kong health", interval: 10, timeout: 10, retries: 10), otherProxy),
    Record("oauth2-proxy/oauth2-proxy", dockerfile: "oauth2-proxy/oauth2-proxy", .role(.proxy)),
    Record("envoyproxy/envoy", dockerfile: "envoyproxy/envoy", .ports(10000), otherProxy),
    Record("linuxserver/swag", dockerfile: "linuxserver/docker-swag", .ports(80, 443), .volumes("/config"), otherProxy),
    Record("bitnami/nginx", dockerfile: bitnami, .ports(8080, 8443), .stopSignal("SIGQUIT"), .role(.proxy)),
    Record("edoburu/pgbouncer", dockerfile: "edoburu/docker-pgbouncer", .ports(5432), .role(.proxy)),
    Record(
      """
      envoyproxy/envoy-alpine stefanprodan/swarmprom-caddy steveltn/https-portal kong/kong-gateway apache/apisix krakend
      cloudflare/cloudflared bitnami/pgbouncer bitnami/pgpool postgresml/pgcat proxysql/proxysql
      mariadb/maxscale mysql/mysql-router */twemproxy
      """, .role(.proxy)),
    Record(
      "hashicorp/http-echo", dockerfile: "hashicorp/http-echo", .ports(5678), .needsNothing,
      .layers(on: .scratch, ["http-echo": 7_840_000]), .entrypoint("/http-echo"), .program("http-echo"),
      .starts(logging: "[INFO] server is listening on :5678"), .serves(.httpEcho, on: 5678)),
    Record(
      "traefik/whoami containous/whoami emilevauge/whoami", dockerfile: "traefik/whoami", .ports(80), .needsNothing,
      .layers(on: .scratch, ["whoami": 6_380_000]), .entrypoint("/whoami"), .program("whoami"),
      .starts(logging: "Starting up on port 80"), .stops(with: 2, after: .zero), .serves(.whoami, on: 80)),
    Record(
      "jwilder/whoami", dockerfile: "jwilder/whoami", .ports(8000), .needsNothing,
      .shows(.greeting("whoami", port: 8000, answering: "I'm {hostname}\n"))),
    Record("mccutchen/go-httpbin", dockerfile: "mccutchen/go-httpbin", .ports(8080), .needsNothing),
    Record("kennethreitz/httpbin", dockerfile: "postmanlabs/httpbin", .ports(80), .needsNothing),
    Record(
      "nginxdemos/hello", dockerfile: "nginxinc/NGINX-Demos", .ports(80), .stopSignal("SIGQUIT"), .needsNothing,
      .shows(.greeting("Hello from nginx", port: 80)), .tags("*plain-text", .shows(.plainNginxHello))),
    Record("tutum/hello-world", .amd64Only, .shows(.greeting("Hello world!", port: 80))),
    Record("dockercloud/hello-world", .shows(.greeting("Hello world!", port: 80))),
    Record("crccheck/hello-world", .shows(.greeting("Hello World", port: 8000))),
    Record(
      "google-samples/hello-app", .shows(.helloApp(version: "1.0.0")), .tags("2.*", .shows(.helloApp(version: "2.0.0")))
    ),
    Record(
      "katacoda/docker-http-server",
      .shows(.greeting("Hello", port: 80, answering: "<h1>This request was processed by host: {hostname}</h1>\n"))),
  ]
}
