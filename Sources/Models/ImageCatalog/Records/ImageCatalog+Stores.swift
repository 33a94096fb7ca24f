import SimBase

// Databases, caches, queues, and stores of objects and search indexes.

extension ImageCatalog {
  static let bitnami: String = "bitnami/containers"

  /// A read-only replica copies its content from a primary.
  private static let replica: ImageFact = .when(
    ["*REPLICATION_MODE=slave", "*REPLICATION_MODE=replica", "*--replicaof*", "*--slaveof*"], .noApplication,
    .role(.database), .cache(), .manyWriters, .optional)

  private static let postgresConfig: ImageFact = .all(
    .latest("18"), .ports(5432), .stopSignal("SIGINT"), .dataVolumes("/var/lib/postgresql"),
    .movesData(by: "PGDATA", usually: "/var/lib/postgresql/*/docker"),
    .before([18], .dataVolumes("/var/lib/postgresql/data"), .movesData(by: "PGDATA")))
  private static let initScripts: ImageFact = .emptyFolder("/docker-entrypoint-initdb.d")
  private static let patroni: ImageFact = .cluster(.one, when: "PATRONI_*")

  /// The model of an official database image.
  private static func server(_ program: String, on port: UInt16, _ kind: ImageModel.Server = .opaque) -> ImageFact {
    .all(
      .entrypoint("docker-entrypoint.sh"), .command(program), .program(program), .serves(kind, on: port),
      .starts(after: .milliseconds(1_500), logging: "ready to accept connections"),
      .stops(with: 0, after: .milliseconds(300)))
  }

  static let stores: [Record] = databases + coordinators + caches + queues + objectStores

  private static let databases: [Record] = [
    Record(
      "postgres", dockerfile: "docker-library/postgres", postgresConfig, .role(.database),
      patroni, .layers(on: .debian, ["postgres 18": 360_000_000]), .releases(upTo: 19),
      server("postgres", on: 5432, .rows), .implies("postgres"), .startChecks(.postgres), initScripts,
      .account("postgres", 999, home: "/var/lib/postgresql"),
      .ownTools(
        """
        clusterdb createdb createuser dropdb dropuser gosu initdb pg_basebackup pg_config pg_controldata pg_ctl pg_dump
        pg_dumpall pg_isready pg_receivewal pg_resetwal pg_restore pg_rewind pg_upgrade pgbench psql reindexdb vacuumdb
        """)),
    Record("postgis/postgis", dockerfile: "postgis/docker-postgis", .latest("17"), .from("postgres"), .amd64Only),
    Record("pgvector/pgvector", dockerfile: "pgvector/pgvector", .version(after: "pg"), .from("postgres")),
    Record(
      "timescale/timescaledb", dockerfile: "timescale/timescaledb-docker", .version(after: "pg"), .from("postgres")),
    Record(
      "bitnami/postgresql", dockerfile: bitnami, .fork(of: "postgres"), .ports(5432),
      .dataVolumes("/bitnami/postgresql"), .volumes("/docker-entrypoint-initdb.d", "/docker-entrypoint-preinitdb.d"),
      replica),
    Record(
      "pgautoupgrade/pgautoupgrade", dockerfile: "pgautoupgrade/docker-pgautoupgrade", .fork(of: "postgres"),
      postgresConfig, .healthCheck("CMD-SHELL", "/usr/local/bin/pgautoupgrade-healthcheck.sh")),
    Record(
      "tensorchord/pgvecto-rs citusdata/citus", .fork(of: "postgres"), .ports(5432), .stopSignal("SIGINT"),
      .data("/var/lib/postgresql/data", "/var/lib/postgresql")),
    Record(
      "timescale/timescaledb-ha", dockerfile: "timescale/timescaledb-docker-ha", .fork(of: "postgres"),
      .ports(5432, 8008, 8081), .stopSignal("SIGINT"), .data("/home/postgres/pgdata")),
    Record(
      "spilo* */patroni patroni-* *-patroni", .role(.database), .startup(10), .hosts("etcd", "consul", "zookeeper"),
      .data("/home/postgres/pgdata", "/var/lib/postgresql", "/var/lib/postgresql/data", "/data"),
      .cluster(.one, when: "PATRONI_*", "*patroni*", "SCOPE=*", "ETCD_HOST*", "ETCD3_HOST*")),
    Record(
      "bitnami/postgresql-repmgr", dockerfile: bitnami, .ports(5432), .role(.database), .data("/bitnami/postgresql"),
      .assumedPaths, .startup(10),
      .cluster(.one, when: "REPMGR_PARTNER_NODES=*")),
    Record(
      "mysql", dockerfile: "docker-library/mysql", .ports(3306, 33060), .dataVolumes("/var/lib/mysql"),
      .before([8, 0, 29], .amd64Only), .role(.database), .startup(8), .movesData(by: "--datadir"),
      .cluster(.majority, when: "*gcomm://*", "--*group*replication*group*seeds*"), replica,
      .layers(on: .otherLinux, ["oracle linux 9": 118_000_000, "mysql 9": 680_000_000]), .releases(upTo: 10),
      server("mysqld", on: 3306), .implies("mysqld"), .startChecks(.mysql), initScripts,
      .account("mysql", 999, home: "/var/lib/mysql"),
      .ownTools("gosu my_print_defaults mysql mysql_config mysql_tzinfo_to_sql mysqladmin mysqldump mysqlpump mysqlsh")),
    Record(
      "mariadb", dockerfile: "MariaDB/mariadb-docker", .like("mysql"), .ports(3306), .dataVolumes("/var/lib/mysql"),
      replica, .layers(on: .otherLinux, ["ubuntu 24.04": 78_100_000, "mariadb": 252_000_000]), .releases(upTo: 13),
      server("mariadbd", on: 3306), .program("mariadbd", "mysqld"), .implies("mariadbd"), .startChecks(.mariadb),
      initScripts,
      .ownTools(
        """
        gosu healthcheck.sh mariabackup mariadb mariadb-admin mariadb-backup mariadb-binlog mariadb-check mariadb-dump
        mariadb-import mariadb-install-db mariadb-show mariadb-upgrade mysql mysql_upgrade mysqladmin mysqlcheck
        mysqldump
        """)),
    Record(
      "bitnami/mysql bitnami/mariadb", dockerfile: bitnami, .fork(of: "mysql"), .ports(3306),
      .data("/bitnami/mysql", "/bitnami/mariadb"), .assumedPaths, replica),
    Record(
      "mysql/mysql-server", dockerfile: "mysql/mysql-docker", .fork(of: "mysql"), .ports(3306, 33060, 33061),
      .healthCheck("CMD-SHELL", "/healthcheck.sh")),
    Record(
      "percona/percona-server", dockerfile: "percona/percona-docker", .fork(of: "mysql"), .ports(3306, 33060),
      .dataVolumes("/var/lib/mysql"), .volumes("/var/log/mysql"), replica),
    Record("percona", dockerfile: "percona/percona-docker", .from("percona/percona-server"), .amd64Only),
    Record(
      "linuxserver/mariadb", dockerfile: "linuxserver/docker-mariadb", .ports(3306), .serves(.opaque, on: 3306),
      .dataVolumes("/config"),
      .role(.database), .startup(8)),
    Record(
      "percona/percona-xtradb-cluster", dockerfile: "percona/percona-docker", .like("bitnami/mariadb-galera"),
      .ports(3306, 4567, 4568, 33060), .dataVolumes("/var/lib/mysql"), .volumes("/var/log/mysql")),
    Record(
      "bitnami/mariadb-galera *galera*", dockerfile: bitnami, .ports(3306, 4444, 4567, 4568), .role(.database),
      .startup(20), .data("/var/lib/mysql", "/bitnami/mariadb"), .assumedPaths,
      .cluster(.majority, when: "*gcomm://*", "CLUSTER_JOIN=*", "CLUSTER_NAME=*", "MARIADB_GALERA_CLUSTER_*"),
      .note(
        "After all its members have stopped, a Galera cluster may not start until one of them is bootstrapped again.")),
    Record(
      "mssql/server", .ports(1433), .role(.database), .data("/var/opt/mssql"), .startup(15), .startChecks(.sqlServer),
      .amd64Only),
    Record("microsoft/mssql-server-linux */azure-sql-edge", .like("mssql/server"), .ports(1433)),
    Record(
      "gvenzl/oracle-free", dockerfile: "gvenzl/oci-oracle-free", .role(.database), .data("/opt/oracle/oradata"),
      .startup(30), .healthCheck("CMD-SHELL", "\"${ORACLE_BASE}\"/healthcheck.sh >/dev/null || exit 1")),
    Record("gvenzl/oracle-xe", dockerfile: "gvenzl/oci-oracle-xe", .from("gvenzl/oracle-free")),
    Record(
      "cockroachdb/cockroach", dockerfile: "cockroachdb/cockroach", .ports(8080, 26257), .role(.database), .startup(5),
      .data("/cockroach/cockroach-data"), .assumedPaths, .cluster(.majority, when: "--join", "--join=*")),
    Record(
      "rqlite/rqlite", dockerfile: "rqlite/rqlite", .ports(4001, 4002), .dataVolumes("/rqlite/file"), .role(.database),
      .cluster(.majority, when: "-join*", "-bootstrap-expect*")),
    Record(
      "clickhouse clickhouse/clickhouse-server", dockerfile: "ClickHouse/ClickHouse", .ports(8123, 9000, 9009),
      .dataVolumes("/var/lib/clickhouse"), .role(.database), .startup(5)),
    Record(
      "mongo", dockerfile: "docker-library/mongo", .ports(27017), .dataVolumes("/data/db", "/data/configdb"),
      .role(.database), .cluster(.majority, when: "--replSet*", "* --replSet*", "MONGODB_REPLICA_SET_MODE=*"),
      .layers(on: .otherLinux, ["ubuntu 24.04": 78_100_000, "mongo 8": 790_000_000]), .releases(upTo: 9),
      server("mongod", on: 27017), .implies("mongod"), .startChecks(.mongo), initScripts, .movesData(by: "--dbpath"),
      .ownTools("bsondump gosu mongo mongodump mongoexport mongofiles mongoimport mongorestore mongos mongosh"),
      .ownTools("mongostat mongotop")),
    Record("mongodb/mongodb-community-server", .fork(of: "mongo"), .ports(27017)),
    Record(
      "percona/percona-server-mongodb", dockerfile: "percona/percona-docker", .fork(of: "mongo"), .ports(27017),
      .dataVolumes("/data/db")),
    Record(
      "bitnami/mongodb", dockerfile: bitnami, .fork(of: "mongo"), .ports(27017), .data("/bitnami/mongodb"),
      .assumedPaths),
    Record(
      "couchdb apache/couchdb", dockerfile: "apache/couchdb-docker", .ports(4369, 5984, 9100),
      .dataVolumes("/opt/couchdb/data"), .role(.database), .startup(5), .startChecks(.couchdb)),
    Record(
      "cassandra", dockerfile: "docker-library/cassandra", .ports(7000, 7001, 7199, 9042, 9160),
      .dataVolumes("/var/lib/cassandra"), .role(.database), .startup(45),
      .cluster(.majority, when: "CASSANDRA_SEEDS=*", "--seeds*"), .ownTools("cqlsh nodetool")),
    Record(
      "scylladb/scylla", dockerfile: "scylladb/scylladb", .like("cassandra"),
      .ports(22, 7000, 7001, 9042, 9160, 9180, 10000), .dataVolumes("/var/lib/scylla")),
    Record(
      "couchbase couchbase/server", dockerfile: "couchbase/docker", .dataVolumes("/opt/couchbase/var"),
      .ports(
        8091, 8092, 8093, 8094, 8095, 8096, 8097, 9123, 11207, 11210, 11280, 18091, 18092, 18093, 18094, 18095, 18096,
        18097), .role(.database), .startup(20)),
    Record(
      "neo4j", dockerfile: "neo4j/docker-neo4j", .ports(7473, 7474, 7687), .dataVolumes("/data"), .volumes("/logs"),
      .role(.database), .startup(15), .ownTools("cypher-shell neo4j-admin")),
    Record(
      "arangodb", dockerfile: "arangodb/arangodb-docker", .ports(8529), .dataVolumes("/var/lib/arangodb3"),
      .volumes("/var/lib/arangodb3-apps"), .role(.database)),
    Record(
      "rethinkdb", dockerfile: "rethinkdb/rethinkdb-dockerfiles", .ports(8080, 28015, 29015), .dataVolumes("/data"),
      .role(.database)),
    Record(
      "osixia/openldap", dockerfile: "osixia/docker-openldap", .ports(389, 636), .role(.database), .optional,
      .data("/var/lib/ldap", "/etc/ldap/slapd.d")),
  ]

  private static let coordinators: [Record] = [
    Record(
      "coreos/etcd etcd-development/etcd", dockerfile: "etcd-io/etcd", .ports(2379, 2380), .role(.database),
      .data("/etcd-data", "/var/lib/etcd"), .assumedPaths,
      .cluster(
        .majority, when: "ETCD_INITIAL_CLUSTER=*", "ETCD_DISCOVERY*", "--initial-cluster*", "-initial-cluster*",
        "--discovery*")),
    Record(
      "hashicorp/consul consul", dockerfile: "hashicorp/consul", .ports(8300, 8301, 8302, 8500, 8600),
      .udpPorts(8301, 8302, 8600), .dataVolumes("/consul/data"), .role(.database),
      .cluster(.majority, when: "*-bootstrap-expect*", "*bootstrap_expect*", "CONSUL_BOOTSTRAP_EXPECT=*")),
    Record(
      "zookeeper", dockerfile: "31z4/zookeeper-docker", .ports(2181, 2888, 3888, 8080),
      .dataVolumes("/data", "/datalog"),
      .volumes("/logs"), .role(.database), .startup(5),
      .cluster(.majority, when: "ZOO_SERVERS=*", "ZOOKEEPER_SERVERS=*")),
    Record(
      "confluentinc/cp-zookeeper", dockerfile: "confluentinc/kafka-images", .like("zookeeper"),
      .ports(2181, 2888, 3888), .dataVolumes("/var/lib/zookeeper/data", "/var/lib/zookeeper/log"),
      .volumes("/etc/zookeeper/secrets")),
    Record(
      "hashicorp/vault vault", dockerfile: "hashicorp/vault", .ports(8200), .dataVolumes("/vault/file"),
      .volumes("/vault/logs"), .role(.database), .optional,
      .note("After a restart it is sealed, and serves no secrets until it is unsealed, unless auto-unseal is set up.")),
    Record("openbao/openbao", dockerfile: "openbao/openbao", .like("vault"), .ports(8200), .data("/openbao/file")),
  ]

  private static let caches: [Record] = [
    // The lab's Redis is 8.2. The Dockerfile of 8.0 has the volume, and that of 8.6 has none.
    Record(
      "redis", dockerfile: "redis/docker-library-redis", .latest("8.2"), .ports(6379), .volumes("/data"),
      .since([8, 6], .volumes()), .role(.cache), .cache("/data"), .oneWriter, .movesData(by: "--dir"),
      .durable(when: "*--appendonly yes*", "REDIS_AOF_ENABLED=yes", "VALKEY_AOF_ENABLED=yes"),
      .cluster(
        .majority, when: "--sentinel", "* --sentinel*", "*redis-sentinel", "--cluster-enabled*", "REDIS_NODES=*",
        "VALKEY_NODES=*"),
      replica, .layers(on: .debian, ["redis": 58_200_000]), .releases(upTo: 9),
      .tags("alpine 7-alpine", .layers(on: .alpine, ["redis alpine": 33_100_000])),
      .tags("3.0.6 3.0.7", .layers(on: .otherLinux, ["debian 8": 125_000_000, "redis 3.0": 26_000_000])),
      .entrypoint("docker-entrypoint.sh"), .command("redis-server"), .program("redis-server"),
      .implies("redis-server", before: [".conf"]), .workingDirectory("/data"), .account("redis", 999, home: "/data"),
      .starts(printing: "Ready to accept connections"), .serves(.redis, on: 6379), .extraTools("redis-cli"),
      .ownTools("redis-benchmark redis-check-aof redis-check-rdb redis-sentinel")),
    Record(
      "bitnami/redis", dockerfile: bitnami, .from("redis"), .volumes(), .cache("/bitnami/redis/data"),
      .assumedPaths, replica),
    Record(
      "valkey/valkey", dockerfile: "valkey-io/valkey-container", .fork(of: "redis"), .extraTools("valkey-cli"),
      .ports(6379), .volumes("/data"),
      .cache("/data"), replica),
    Record("redis/redis-stack", dockerfile: "redis-stack/redis-stack", .fork(of: "redis"), .ports(6379, 8001)),
    Record("redis/redis-stack-server", dockerfile: "redis-stack/redis-stack", .fork(of: "redis"), .ports(6379)),
    Record(
      "eqalpha/keydb", dockerfile: "Snapchat/KeyDB", .fork(of: "redis"), .extraTools("keydb-cli"), .ports(6379),
      .volumes("/data")),
    Record(
      "dragonflydb/dragonfly", dockerfile: "dragonflydb/dragonfly", .fork(of: "redis"), .ports(6379), .volumes("/data"),
      .healthCheck("CMD-SHELL", "/usr/local/bin/healthcheck.sh")),
    Record("bitnami/redis-cluster", dockerfile: bitnami, .fork(of: "bitnami/redis"), .ports(6379)),
    Record(
      "bitnami/valkey", dockerfile: bitnami, .fork(of: "valkey/valkey"), .ports(6379), .cache("/bitnami/valkey/data"),
      .assumedPaths, replica),
    Record("bitnami/valkey-cluster", .from("bitnami/valkey")),
    Record(
      "bitnami/redis-sentinel bitnami/valkey-sentinel", dockerfile: bitnami, .ports(26379), .role(.cache),
      .cluster(.majority, when: "REDIS_MASTER_*", "REDIS_SENTINEL_*", "VALKEY_PRIMARY_*", "VALKEY_SENTINEL_*")),
    Record(
      "memcached", dockerfile: "docker-library/memcached", .ports(11211), .role(.cache), .cache(), .oneWriter,
      .optional,
      .layers(on: .debian, ["memcached": 6_300_000]), .releases(upTo: 1, 6), server("memcached", on: 11211),
      .implies("memcached")),
    Record(
      "hazelcast/hazelcast", dockerfile: "hazelcast/hazelcast-docker", .ports(5701),
      .healthCheck("CMD", "hz-healthcheck"), .role(.cache), .cache(), .startup(10)),
  ]

  private static let queue: ImageFact = .all(.role(.queue), .optional)

  private static let queues: [Record] = [
    Record(
      "rabbitmq", dockerfile: "docker-library/rabbitmq", .ports(4369, 5671, 5672, 15691, 15692, 25672),
      .tags("*management*", .ports(4369, 5671, 5672, 15671, 15672, 15691, 15692, 25672)),
      .dataVolumes("/var/lib/rabbitmq"), queue, .startup(10),
      .cluster(.majority, when: "RABBITMQ_CLUSTER_NODE_NAME=*", "*cluster_formation*", "*cluster_nodes*"),
      .note("RabbitMQ files its data under its host name, so without a fixed hostname a new task starts empty."),
      .layers(on: .otherLinux, ["ubuntu 24.04": 78_100_000, "rabbitmq": 150_000_000]), .releases(upTo: 5),
      server("rabbitmq-server", on: 5672), .startChecks(.rabbitmq),
      .account("rabbitmq", 999, home: "/var/lib/rabbitmq"),
      .ownTools("erl rabbitmq-diagnostics rabbitmq-plugins rabbitmq-queues rabbitmq-upgrade rabbitmqctl")),
    Record(
      "bitnami/rabbitmq", dockerfile: bitnami, .fork(of: "rabbitmq"),
      .ports(4369, 5551, 5552, 5671, 5672, 15671, 15672, 25672), .data("/bitnami/rabbitmq/mnesia"), .assumedPaths),
    Record(
      "apache/kafka", dockerfile: "apache/kafka", .ports(9092), .dataVolumes("/var/lib/kafka/data"),
      .volumes("/etc/kafka/secrets", "/mnt/shared/config"), queue, .startup(10),
      .cluster(.majority, when: "KAFKA_CONTROLLER_QUORUM_VOTERS=*,*", "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=*,*")),
    Record(
      "confluentinc/cp-kafka confluentinc/cp-server", dockerfile: "confluentinc/kafka-images", .like("apache/kafka"),
      .ports(9092), .dataVolumes("/var/lib/kafka/data"), .volumes("/etc/kafka/secrets")),
    Record(
      "bitnami/kafka", dockerfile: bitnami, .like("apache/kafka"), .ports(9092), .data("/bitnami/kafka"), .assumedPaths),
    Record("redpandadata/redpanda", queue, .data("/var/lib/redpanda/data"), .cluster(.majority, when: "--seeds*")),
    Record(
      "nats", dockerfile: "nats-io/nats-docker", .ports(4222, 6222, 8222), queue, .oneWriter,
      .cache("/data", "/tmp/nats/jetstream"), .assumedPaths,
      .durable(when: "-js", "--js", "--jetstream", "-sd", "--store_dir*"), .cluster(.one, when: "--routes*", "-routes*")
    ),
    Record("nats-streaming", dockerfile: "nats-io/nats-streaming-docker", .like("nats"), .ports(4222, 8222)),
    Record(
      "eclipse-mosquitto", dockerfile: "eclipse-mosquitto/mosquitto", .ports(1883),
      .volumes("/mosquitto/data", "/mosquitto/log"), queue, .cache("/mosquitto/data"), .oneWriter),
    Record(
      "emqx emqx/emqx", dockerfile: "emqx/emqx-docker", .ports(1883, 4370, 5369, 8083, 8084, 8883, 18083),
      .dataVolumes("/opt/emqx/data"), .volumes("/opt/emqx/log"), queue, .startup(10),
      .cluster(.one, when: "EMQX_CLUSTER__DISCOVERY*")),
    Record(
      "apache/activemq-classic apache/activemq-artemis */activemq", queue, .startup(10),
      .data("/opt/activemq/data", "/opt/apache-activemq/data", "/var/lib/artemis-instance")),
    Record("boky/postfix namshi/smtp ixdotai/smtp */postfix-relay", queue),
  ]

  private static let storage: ImageFact = .all(.role(.storage), .optional)

  private static let objectStores: [Record] = [
    Record(
      "registry", dockerfile: "distribution/distribution-library-image", .ports(5000),
      .dataVolumes("/var/lib/registry"),
      storage, .manyWriters, .layers(on: .alpine, ["registry": 17_100_000]), .releases(upTo: 3),
      .entrypoint("/entrypoint.sh"), .command("/etc/docker/registry/config.yml"), .program("config.yml", "registry"),
      .implies("registry", before: ["garbage-collect", "help", "serve", ".yml", ".yaml"]),
      .starts(logging: "level=info msg=\"listening on [::]:5000\""), .stops(with: 2, after: .milliseconds(5)),
      .serves(.registry, on: 5000)),
    Record(
      "minio/minio", dockerfile: "minio/minio", .ports(9000), .dataVolumes("/data"), storage, .serves(.page, on: 9001),
      .cluster(.majority, when: "http://*", "https://*", "MINIO_VOLUMES=*http*", "MINIO_DISTRIBUTED_NODES=*")),
    Record(
      "chrislusf/seaweedfs", storage, .dataVolumes("/data"), .ports(8080, 8333, 8888, 9333, 18080, 18888, 19333),
      .cluster(.majority, when: "-peers*")),
    Record("dxflrs/garage", storage, .data("/var/lib/garage/meta", "/var/lib/garage/data")),
    Record(
      "elasticsearch elasticsearch/elasticsearch", dockerfile: "elastic/dockerfiles", .ports(9200, 9300), storage,
      .data("/usr/share/elasticsearch/data"), .before([7, 8], .amd64Only), .startup(25),
      .cluster(
        .majority, when: "*discovery.seed_hosts=*", "*discovery.zen.ping.unicast.hosts=*",
        "ELASTICSEARCH_CLUSTER_HOSTS=*")),
    Record("elasticsearch/elasticsearch-oss", .from("elasticsearch")),
    Record(
      "opensearchproject/opensearch", dockerfile: "opensearch-project/opensearch-build", .like("elasticsearch"),
      .ports(9200, 9300, 9600, 9650), .data("/usr/share/opensearch/data")),
    Record("solr", dockerfile: "apache/solr-docker", .ports(8983), .dataVolumes("/var/solr"), storage, .startup(10)),
    Record("getmeili/meilisearch", dockerfile: "meilisearch/meilisearch", .ports(7700), storage, .data("/meili_data")),
    Record("qdrant/qdrant", dockerfile: "qdrant/qdrant", .ports(6333, 6334), storage, .data("/qdrant/storage")),
    Record("typesense/typesense semitechnologies/weaviate", storage, .data("/data", "/var/lib/weaviate")),
  ]
}
