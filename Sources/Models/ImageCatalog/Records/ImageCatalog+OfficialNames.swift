import EngineTypes
import SimBase

// The names without an owner that Docker Hub has.

extension ImageCatalog {
  /// Docker's official images, with the retired ones, which can still be pulled.
  ///
  /// Source: the folders of docker-library/docs, at commit 26fb86c8 and in its history.
  private static let officialNames: [String] = """
    adminer adoptopenjdk aerospike almalinux alpine alt amazoncorretto amazonlinux api-firewall arangodb archlinux
    azul-zulu backdrop bash bonita buildpack-deps busybox caddy cassandra celery centos chronograf cirros clearlinux
    clefos clickhouse clojure composer consul convertigo couchbase couchdb crate crux dart debian django docker
    docker-dev drupal eclipse-mosquitto eclipse-temurin eggdrop elasticsearch elixir emqx erlang espocrm euleros
    express-gateway fedora flink fluentd friendica fsharp gazebo gcc geonetwork ghost glassfish golang gradle groovy
    haproxy haskell haxe hello-seattle hello-world hipache hitch hola-mundo httpd hylang ibm-semeru-runtimes ibmjava
    influxdb iojs irssi java jenkins jetty jobber joomla jruby julia kaazing-gateway kapacitor kibana known kong
    krakend lightstreamer liquibase logstash mageia mariadb matomo maven mediawiki memcached mongo mongo-express
    monica mono mysql nats nats-streaming neo4j neurodebian nextcloud nginx nim node notary nuxeo odoo open-liberty
    openjdk opensuse oraclelinux orientdb owncloud percona perl photon php php-zendserver phpmyadmin piwik plone
    postfixadmin postgres pypy python r-base rabbitmq rails rakudo-star rapidoid redis redmine registry rethinkdb
    rocket.chat rockylinux ros ruby rust sapmachine satosa sentry silverpeas sl solr sonarqube sourcemage spark
    spiped storm swarm swift swipl teamspeak telegraf thrift tomcat tomee traefik ubuntu ubuntu-debootstrap
    ubuntu-upstart unit varnish vault websphere-liberty wordpress xwiki yourls znc zookeeper
    """.words

  /// Returns whether a repository is an official image, or has a record of its own.
  public static func isListed(_ reference: ImageReference) -> Bool {
    officialNames.contains(reference.familiarName) || [.exact, .copy].contains(profile(for: reference)?.match)
  }

  /// Returns whether a name has no owner and is not listed, so that only a node's own image can have it.
  public static func isLocalOnly(_ reference: ImageReference) -> Bool {
    !reference.familiarName.contains("/") && !isListed(reference)
  }

  /// Returns the common official image from which a local name differs by one letter, or by two swapped ones.
  public static func officialName(misspeltAs reference: ImageReference) -> String? {
    let name: String = reference.familiarName
    guard name.count >= 4, name.last?.isNumber == false, isLocalOnly(reference) else { return nil }
    let common: [String] = officialNames.filter(byName.contains)
    // Short words differ by one letter too often, as `code` and `node` do.
    return closestMatch(to: name, among: common.filter { $0.count >= 5 }, within: 1)
      ?? closestMatch(to: name, among: common.filter { $0.sorted() == name.sorted() })
  }

  /// Returns the listed image that a local name may mean, as `mongodb` means `mongo`, and `grafana` lacks its owner.
  public static func suggestion(for reference: ImageReference) -> String? {
    let name: String = reference.familiarName
    let stem: String? = officialNames.first { stem in ["db", "js", "ql"].contains { name == stem + $0 } }
    let namesake: ImageProfile? = profile(for: reference)
    return officialName(misspeltAs: reference) ?? stem ?? (namesake?.match == .namesake ? namesake?.name : nil)
  }
}
