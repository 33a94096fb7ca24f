import SimBase

/// The fallback server for images that are not simulated in detail, and the ports that such images expose.
public enum FallbackImageServer {
  /// A server that responds on every path with one line that contains the container's host name.
  public static let page = SimulatedServerDefinition.singlePageServer(
    "hello from {hostname}\n", contentType: "text/plain; charset=utf-8")

  /// Returns the ports that an image exposes, given its name without a tag; empty for an unknown image.
  ///
  /// Source: the `EXPOSE` lines of these images on Docker Hub, 2025.
  public static func exposedPorts(ofImage image: String) -> [UInt16] {
    image.split(separator: "/").last.flatMap { known[String($0)] } ?? []
  }

  private static let known: SortedMap<String, [UInt16]> = {
    let groups: [([UInt16], String)] = [
      ([80], "drupal httpbin joomla matomo nextcloud phpmyadmin wordpress"), ([80, 443], "pgadmin4"),
      ([1_025, 8_025], "mailhog mailpit"), ([1_883], "eclipse-mosquitto"),
      ([2_181], "zookeeper"), ([2_368], "ghost"), ([2_379, 2_380], "etcd"), ([3_000], "gitea grafana"),
      ([3_001], "uptime-kuma"), ([3_100], "loki"), ([4_222, 6_222, 8_222], "nats"), ([5_601], "kibana"),
      ([5_678], "n8n"), ([5_984], "couchdb"), ([7_474, 7_687], "neo4j"),
      ([8_080], "adminer cadvisor dozzle go-httpbin jetty keycloak swarmpit tomcat"), ([8_080, 50_000], "jenkins"),
      ([8_081], "mongo-express nexus3 redis-commander"), ([8_086], "influxdb"), ([8_200], "vault"), ([8_500], "consul"),
      ([9_000], "sonarqube"), ([9_000, 9_001], "minio"), ([9_042], "cassandra"), ([9_090], "prometheus"),
      ([9_091], "pushgateway"), ([9_092], "kafka"), ([9_093], "alertmanager"), ([9_100], "node-exporter"),
      ([9_115], "blackbox-exporter"), ([9_200, 9_300], "elasticsearch opensearch"), ([9_411], "zipkin"),
      ([16_686], "all-in-one jaeger"),
    ]
    var known: SortedMap<String, [UInt16]> = [:]
    for (ports, names) in groups { for name in names.split(separator: " ") { known[String(name)] = ports } }
    return known
  }()
}
