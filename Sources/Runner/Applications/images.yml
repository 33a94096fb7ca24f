# What is known of common container images. It is model-written and assumed, except for the paths that a `source` names.
# The FIRST entry that matches wins, so specific patterns come before general ones. In a pattern, * is a wildcard.
#
# images         Patterns. One without a slash matches the last path component of the image's name; one with a slash
#                matches the name's end (bitnami/postgresql). One with a colon matches the last component and the tag.
# names          Patterns for a service's short name. They apply when the image is unknown or is an app, so that a
#                worker built from the app's image is a worker.
# any-image      true if `names` apply whatever the image is, as for a backup that runs in the database's image.
# when           Patterns, matched like durable-when, of which one must match for the entry to apply.
# role           database, cache, queue, storage (object or search store), proxy, app (serves users), tool (admin UI;
#                the application's users do not depend on it), worker (queue consumer), exporter, agent (monitoring,
#                logs, Docker socket helpers), backup, scheduler (cron; must run once), or setup (migrations).
# state          none (default), cache (may lose its content) or data (must not).
# durable-when   Patterns that turn state cache into data. They are matched against each argument of the command and
#                each NAME=value of the environment.
# paths          The folders in the container where it keeps that state, in any variant of the image.
# source         Required with paths: the GitHub repositories whose Dockerfile (or the file named) gives them, or
#                `assumed`. Bitnami's paths, and those of an image whose repository is not listed, are assumed too.
# writers        one if a second replica or start-first would split or corrupt its state or do its work twice (the
#                default for state data); many if replicas may share those folders.
# needed         always (default) if a service that names it cannot answer without it; sometimes if most requests do
#                not need it.
# hosts          Host names that the image calls when it is not configured.
# needs-nothing  true if its own pages answer whatever becomes of the services that it calls.
# manager        true if it reads the swarm through the Docker socket, and so works only on a manager.
# startup        An estimate of the time until it listens, given only where that is well over 2 s.
# cluster        when: patterns, matched like durable-when, that show the service to be a member of a cluster.
#                quorum: majority (serves with more than half of its members) or one (with any member, by failover).
# route-keys     For a proxy: patterns for the labels or variables of OTHER services whose value is the host name or
#                path that it routes to them.
# note           One sentence for the report, only for a real trap on a swarm.

# Read-only replicas, which copy their content from a primary

- images: [postgresql, mysql, mariadb, redis, valkey]
  when: ["*REPLICATION_MODE=slave", "*REPLICATION_MODE=replica", "*--replicaof*", "*--slaveof*"]
  role: database
  state: cache
  writers: many
  needed: sometimes

# One-off tasks

- names: [init, "*-init", "*_init", "init-*", "*migrat*", setup, "*-setup", "*_setup", seed, "*-seed", "*_seed"]
  any-image: true
  role: setup
  writers: one
  needed: sometimes

# Exporters

- images: ["*-exporter", "*_exporter", "*-exporter-*", cadvisor]
  role: exporter
  needed: sometimes
  needs-nothing: true

# Backups

- images: ["*-backup*", "*_backup*", "backup*", pgbackups3, pgbackrest, barman, wal-g, "*xtrabackup", automysqlbackup,
           restic, resticker, borgmatic, duplicity, volumerize, mgob]
  names: ["*backup*"]
  any-image: true
  role: backup
  writers: one
  needed: sometimes
- images: [duplicati, kopia]
  role: backup
  state: data
  paths: [/config, /data, /app/config]
  source: assumed
  needed: sometimes

# Schedulers and workers

- images: [swarm-cronjob, containrrr/shepherd, mazzolino/shepherd, shizunge/gantry]
  role: scheduler
  writers: one
  needed: sometimes
  manager: true
- images: [ofelia]
  role: scheduler
  writers: one
  needed: sometimes
  note: Ofelia runs jobs only in the containers of its own node, unless a job is of the type job-service-run.
- images: [certbot, "certbot/dns-*", acme.sh, "*certs-dumper"]
  names: [cron, "cron-*", "cron_*", "cronjob*", "*-cron", "*_cron", "*scheduler", beat, "*-beat", "*_beat", celerybeat]
  role: scheduler
  writers: one
  needed: sometimes
- images: [examplevotingapp_worker]
  role: worker
  needed: sometimes
  hosts: [redis, db]
- images: [celery]
  names: ["*worker*", "*sidekiq*", "*consumer*", celery, horizon]
  role: worker
  needed: sometimes

# Agents

- images: ["*docker-socket-proxy", socket-proxy]
  role: agent
  note: A socket proxy answers questions about services and tasks only if it runs on a manager.
- images: [docker-flow-swarm-listener]
  role: agent
  needed: sometimes
  manager: true
- images: [watchtower, autoheal]
  role: agent
  needed: sometimes
  note: It acts on the containers of its own node, and knows nothing of the swarm's services.
- images: [acme-companion, letsencrypt-nginx-proxy-companion, docker-gen]
  role: agent
  needed: sometimes
  note: It sees only the containers of its own node.
- images: [portainer/agent, swarmpit/agent, datadog/agent, grafana/agent, grafana/alloy, promtail, telegraf, vmagent,
           vmalert, fluentd, fluent-bit, "logspout*", timberio/vector, filebeat, metricbeat, packetbeat, netdata,
           "zabbix-agent*", "opentelemetry-collector*", jaeger-agent, jaeger-collector, newrelic/infrastructure,
           beszel-agent, diun, docker-gc, gitlab-runner, act_runner, "drone-runner-*", woodpecker-agent]
  role: agent
  needed: sometimes
  needs-nothing: true
- images: [logstash, logstash-oss, apm-server]
  role: agent
  needed: sometimes
  startup: 30s

# Admin tools

- images: [portainer, portainer-ce, portainer-ee]
  role: tool
  state: data
  paths: [/data]
  source: [portainer/portainer]
  needed: sometimes
  needs-nothing: true
- images: [dockersamples/visualizer, manomarks/visualizer, swarm-dashboard]
  role: tool
  needed: sometimes
  needs-nothing: true
  manager: true
- images: [swarmpit/swarmpit]
  role: tool
  needed: sometimes
  manager: true
  startup: 20s
- images: [adminer, phpmyadmin, pgweb, redis-commander, redisinsight, dozzle, docker-registry-ui, swagger-ui, unsee,
           swarmprom-unsee, prymitive/karma, cerebro]
  role: tool
  needed: sometimes
  needs-nothing: true
- images: [pgadmin4]
  role: tool
  state: data
  paths: [/var/lib/pgadmin]
  source: assumed
  needed: sometimes
  needs-nothing: true
  startup: 15s
- images: [mongo-express]
  role: tool
  needed: sometimes
  hosts: [mongo]
- images: [kibana, kibana-oss]
  role: tool
  needed: sometimes
  hosts: [elasticsearch]
  startup: 30s
- images: [opensearch-dashboards, kafka-ui, kafdrop, akhq, kafka-manager]
  role: tool
  needed: sometimes
  startup: 15s
- images: [flower, redpandadata/console, temporalio/ui, jaeger-query]
  role: tool
  needed: sometimes
- images: [mailhog, mailpit, maildev, mailcatcher, jaegertracing/all-in-one, zipkin]
  role: tool
  state: cache
  writers: one
  needed: sometimes
  needs-nothing: true

# Monitoring

- images: [grafana, grafana-oss, grafana-enterprise, swarmprom-grafana]
  role: app
  state: data
  paths: [/var/lib/grafana, /opt/bitnami/grafana/data]
  source: [grafana/grafana]
  needed: sometimes
  needs-nothing: true
  startup: 5s
- images: [prometheus, swarmprom-prometheus, docker-flow-monitor]
  role: database
  state: data
  paths: [/prometheus, /opt/bitnami/prometheus/data]
  source: [prometheus/prometheus]
  needed: sometimes
  needs-nothing: true
- images: [alertmanager, swarmprom-alertmanager]
  role: tool
  state: cache
  paths: [/alertmanager]
  source: [prometheus/alertmanager]
  writers: one
  needed: sometimes
  needs-nothing: true
  cluster: {when: ["--cluster.peer", "--cluster.peer=*"], quorum: one}
- images: [pushgateway]
  role: cache
  state: cache
  durable-when: ["--persistence.file*"]
  paths: [/pushgateway]
  source: [prometheus/pushgateway]
  writers: one
  needed: sometimes
- images: [loki, grafana/tempo, victoria-metrics, victoria-logs]
  role: database
  state: data
  paths: [/loki, /var/tempo, /victoria-metrics-data, /victoria-logs-data]
  source: [grafana/loki]
  needed: sometimes
- images: [influxdb]
  role: database
  state: data
  paths: [/var/lib/influxdb, /var/lib/influxdb2, /var/lib/influxdb3, /bitnami/influxdb]
  source: [influxdata/influxdata-docker]
  needed: sometimes
- images: [graphite-statsd]
  role: database
  state: data
  paths: [/opt/graphite/storage]
  source: assumed
  needed: sometimes
- images: [uptime-kuma]
  role: app
  state: data
  paths: [/app/data]
  source: [louislam/uptime-kuma README.md]
  needed: sometimes
  needs-nothing: true
  startup: 8s
- images: [graylog]
  role: app
  state: data
  paths: [/usr/share/graylog/data]
  source: [Graylog2/graylog-docker]
  needed: sometimes
  startup: 30s

# Proxies

# Two Traefiks that obtain certificates answer each other's challenges wrongly, and overwrite one file.
- images: [traefik]
  when: ["*.acme*", "--acme*", "TRAEFIK_*_ACME_*"]
  role: proxy
  writers: one
  route-keys: [traefik.frontend.rule, "traefik.*.frontend.rule"]
- images: [traefik]
  role: proxy
  paths: [/etc/traefik/acme]
  source: assumed
  route-keys: [traefik.frontend.rule, "traefik.*.frontend.rule"]
- images: [nginx-proxy]
  role: proxy
  route-keys: [VIRTUAL_HOST]
  note: nginx-proxy sees only the containers of its own node, so tasks on other nodes get no requests.
- images: [caddy-docker-proxy]
  role: proxy
  route-keys: [caddy, caddy_0, caddy_1, caddy_2, caddy_3, caddy.address]
- images: [docker-flow-proxy]
  role: proxy
  route-keys: [com.df.serviceDomain, "com.df.serviceDomain.*", com.df.servicePath, "com.df.servicePath.*"]
- images: [dockercloud/haproxy]
  role: proxy
  manager: true
  route-keys: [VIRTUAL_HOST]
- images: [nginx-proxy-manager]
  role: proxy
  state: data
  paths: [/data, /etc/letsencrypt]
  source: [NginxProxyManager/nginx-proxy-manager for /data]
  startup: 8s
- images: [caddy]
  role: proxy
  paths: [/data]
  source: [caddyserver/caddy-docker]
- images: [nginx, nginx-unprivileged, openresty, swarmprom-caddy, haproxy, "haproxytech/haproxy-*", envoy,
           envoy-alpine, varnish, linuxserver/swag, https-portal, kong, kong-gateway, apisix, krakend, cloudflared,
           oauth2-proxy]
  role: proxy
- images: [pgbouncer, pgpool, pgcat, proxysql, maxscale, mysql-router, twemproxy]
  role: proxy

# SQL databases

- images: ["spilo*", patroni, "patroni-*", "*-patroni"]
  role: database
  state: data
  paths: [/home/postgres/pgdata, /var/lib/postgresql, /var/lib/postgresql/data, /data]
  source: assumed
  startup: 10s
  hosts: [etcd, consul, zookeeper]
  cluster: {when: ["PATRONI_*", "*patroni*", "SCOPE=*", "ETCD_HOST*", "ETCD3_HOST*"], quorum: one}
- images: [postgresql-repmgr]
  role: database
  state: data
  paths: [/bitnami/postgresql]
  source: assumed
  startup: 10s
  cluster: {when: ["REPMGR_PARTNER_NODES=*"], quorum: one}
# From version 18 on, the entrypoint refuses a mount at /var/lib/postgresql/data.
- images: ["postgres:18*", "postgres:19*", "postgres:latest", "postgres:alpine*", "postgres:bookworm",
           "postgres:trixie", "postgis:18*", "postgis:19*", "pgvector:*pg18*", "pgvector:*pg19*",
           "timescaledb:*pg18*", "timescaledb:*pg19*"]
  role: database
  state: data
  paths: [/var/lib/postgresql]
  source: [docker-library/postgres, postgis/docker-postgis, pgvector/pgvector, timescale/timescaledb-docker]
  cluster: {when: ["PATRONI_*"], quorum: one}
- images: ["postgres:*", postgresql, postgis, pgvector, pgvecto-rs, timescaledb, timescaledb-ha, pgautoupgrade, citus]
  role: database
  state: data
  paths: [/var/lib/postgresql/data, /var/lib/postgresql, /bitnami/postgresql, /home/postgres/pgdata]
  source: [docker-library/postgres, postgis/docker-postgis, pgvector/pgvector, timescale/timescaledb-docker]
  cluster: {when: ["PATRONI_*"], quorum: one}
- images: ["*galera*", percona-xtradb-cluster]
  role: database
  state: data
  paths: [/var/lib/mysql, /bitnami/mariadb]
  source: assumed
  startup: 20s
  cluster: {when: ["*gcomm://*", "CLUSTER_JOIN=*", "CLUSTER_NAME=*", "MARIADB_GALERA_CLUSTER_*"], quorum: majority}
  note: After all its members have stopped, a Galera cluster may not start until one of them is bootstrapped again.
- images: [linuxserver/mariadb]
  role: database
  state: data
  paths: [/config]
  source: assumed
  startup: 8s
- images: [mysql, mysql-server, mariadb, percona, percona-server]
  role: database
  state: data
  paths: [/var/lib/mysql, /bitnami/mysql, /bitnami/mariadb]
  source: [docker-library/mysql, MariaDB/mariadb-docker]
  startup: 8s
  cluster: {when: ["*gcomm://*", "--*group*replication*group*seeds*"], quorum: majority}
- images: [mssql/server, mssql-server-linux, azure-sql-edge]
  role: database
  state: data
  paths: [/var/opt/mssql]
  source: assumed
  startup: 15s
- images: [oracle-xe, oracle-free]
  role: database
  state: data
  paths: [/opt/oracle/oradata]
  source: assumed
  startup: 30s
- images: [cockroach]
  role: database
  state: data
  paths: [/cockroach/cockroach-data]
  source: assumed
  startup: 5s
  cluster: {when: ["--join", "--join=*"], quorum: majority}
- images: [rqlite]
  role: database
  state: data
  paths: [/rqlite/file]
  source: assumed
  cluster: {when: ["-join*", "-bootstrap-expect*"], quorum: majority}
- images: [clickhouse, clickhouse-server]
  role: database
  state: data
  paths: [/var/lib/clickhouse, /bitnami/clickhouse]
  source: assumed
  startup: 5s

# Other databases

- images: [mongo, mongodb, mongodb-community-server, percona-server-mongodb]
  role: database
  state: data
  paths: [/data/db, /data/configdb, /bitnami/mongodb]
  source: [docker-library/mongo]
  cluster: {when: ["--replSet*", "* --replSet*", "MONGODB_REPLICA_SET_MODE=*"], quorum: majority}
- images: [couchdb]
  role: database
  state: data
  paths: [/opt/couchdb/data, /bitnami/couchdb]
  source: [apache/couchdb-docker]
  startup: 5s
- images: [cassandra, scylla]
  role: database
  state: data
  paths: [/var/lib/cassandra, /var/lib/scylla, /bitnami/cassandra]
  source: [docker-library/cassandra]
  startup: 45s
  cluster: {when: ["CASSANDRA_SEEDS=*", "--seeds*"], quorum: majority}
- images: [couchbase, couchbase/server]
  role: database
  state: data
  paths: [/opt/couchbase/var]
  source: assumed
  startup: 20s
- images: [neo4j]
  role: database
  state: data
  paths: [/data, /bitnami/neo4j]
  source: [neo4j/docker-neo4j]
  startup: 15s
- images: [arangodb]
  role: database
  state: data
  paths: [/var/lib/arangodb3]
  source: assumed
- images: [rethinkdb]
  role: database
  state: data
  paths: [/data]
  source: assumed
- images: [openldap]
  role: database
  state: data
  paths: [/var/lib/ldap, /etc/ldap/slapd.d, /bitnami/openldap]
  source: assumed
  needed: sometimes

# Coordination stores

- images: [etcd]
  role: database
  state: data
  paths: [/etcd-data, /var/lib/etcd, /bitnami/etcd]
  source: assumed
  cluster:
    when: ["ETCD_INITIAL_CLUSTER=*", "ETCD_DISCOVERY*", "--initial-cluster*", "-initial-cluster*", "--discovery*"]
    quorum: majority
- images: [consul]
  role: database
  state: data
  paths: [/consul/data, /bitnami/consul]
  source: assumed
  cluster: {when: ["*-bootstrap-expect*", "*bootstrap_expect*", "CONSUL_BOOTSTRAP_EXPECT=*"], quorum: majority}
- images: [zookeeper, cp-zookeeper]
  role: database
  state: data
  paths: [/data, /datalog, /bitnami/zookeeper, /var/lib/zookeeper/data, /var/lib/zookeeper/log]
  source: [31z4/zookeeper-docker]
  startup: 5s
  cluster: {when: ["ZOO_SERVERS=*", "ZOOKEEPER_SERVERS=*"], quorum: majority}
- images: [vault, openbao]
  role: database
  state: data
  paths: [/vault/file, /vault/data, /openbao/file]
  source: assumed
  needed: sometimes
  note: After a restart it is sealed, and serves no secrets until it is unsealed, unless auto-unseal is set up.

# Caches

- images: [redis-sentinel, valkey-sentinel]
  role: cache
  cluster: {when: ["REDIS_MASTER_*", "REDIS_SENTINEL_*", "VALKEY_PRIMARY_*", "VALKEY_SENTINEL_*"], quorum: majority}
- images: [redis, redis-cluster, redis-stack, redis-stack-server, valkey, valkey-cluster, keydb, dragonfly]
  role: cache
  state: cache
  durable-when: ["--appendonly", "*--appendonly yes*", REDIS_AOF_ENABLED=yes, VALKEY_AOF_ENABLED=yes]
  paths: [/data, /bitnami/redis/data, /bitnami/valkey/data]
  source: [redis/docker-library-redis, valkey-io/valkey-container]
  writers: one
  cluster:
    when: ["--sentinel", "* --sentinel*", "*redis-sentinel", "--cluster-enabled*", "REDIS_NODES=*", "VALKEY_NODES=*"]
    quorum: majority
- images: [memcached]
  role: cache
  state: cache
  writers: one
  needed: sometimes
- images: [hazelcast]
  role: cache
  state: cache
  startup: 10s

# Queues

- images: [rabbitmq]
  role: queue
  state: data
  paths: [/var/lib/rabbitmq, /bitnami/rabbitmq/mnesia]
  source: [docker-library/rabbitmq]
  needed: sometimes
  startup: 10s
  cluster: {when: ["RABBITMQ_CLUSTER_NODE_NAME=*", "*cluster_formation*", "*cluster_nodes*"], quorum: majority}
  note: RabbitMQ files its data under its host name, so without a fixed hostname a new task starts empty.
- images: [kafka, cp-kafka, confluentinc/cp-server]
  role: queue
  state: data
  paths: [/var/lib/kafka/data, /bitnami/kafka, /kafka]
  source: [apache/kafka]
  needed: sometimes
  startup: 10s
  cluster: {when: ["KAFKA_CONTROLLER_QUORUM_VOTERS=*,*", "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=*,*"], quorum: majority}
- images: [redpanda]
  role: queue
  state: data
  paths: [/var/lib/redpanda/data]
  source: assumed
  needed: sometimes
  cluster: {when: ["--seeds*"], quorum: majority}
- images: [nats, nats-streaming]
  role: queue
  state: cache
  durable-when: ["-js", "--js", "--jetstream", "-sd", "--store_dir*"]
  paths: [/data, /tmp/nats/jetstream]
  source: assumed
  writers: one
  needed: sometimes
  cluster: {when: ["--routes*", "-routes*"], quorum: one}
- images: [eclipse-mosquitto]
  role: queue
  state: cache
  paths: [/mosquitto/data]
  source: assumed
  writers: one
  needed: sometimes
- images: [emqx]
  role: queue
  state: data
  paths: [/opt/emqx/data]
  source: assumed
  needed: sometimes
  startup: 10s
  cluster: {when: ["EMQX_CLUSTER__DISCOVERY*"], quorum: one}
- images: [activemq, activemq-classic, activemq-artemis]
  role: queue
  state: data
  paths: [/opt/activemq/data, /opt/apache-activemq/data, /var/lib/artemis-instance]
  source: assumed
  needed: sometimes
  startup: 10s
- images: [boky/postfix, namshi/smtp, ixdotai/smtp, postfix-relay]
  role: queue
  needed: sometimes

# Object and search stores

- images: [minio]
  role: storage
  state: data
  paths: [/data, /data1, /data2, /data3, /data4, /export, /bitnami/minio/data]
  source: [minio/minio for /data]
  needed: sometimes
  cluster: {when: ["http://*", "https://*", "MINIO_VOLUMES=*http*", "MINIO_DISTRIBUTED_NODES=*"], quorum: majority}
- images: [seaweedfs]
  role: storage
  state: data
  paths: [/data]
  source: assumed
  needed: sometimes
  cluster: {when: ["-peers*"], quorum: majority}
- images: [dxflrs/garage]
  role: storage
  state: data
  paths: [/var/lib/garage/meta, /var/lib/garage/data]
  source: assumed
  needed: sometimes
- images: [registry]
  role: storage
  state: data
  paths: [/var/lib/registry]
  source: [distribution/distribution-library-image]
  writers: many
  needed: sometimes
- images: [elasticsearch, elasticsearch-oss, opensearch]
  role: storage
  state: data
  paths: [/usr/share/elasticsearch/data, /usr/share/opensearch/data, /bitnami/elasticsearch/data]
  source: assumed
  needed: sometimes
  startup: 25s
  cluster:
    when: ["*discovery.seed_hosts=*", "*discovery.zen.ping.unicast.hosts=*", "ELASTICSEARCH_CLUSTER_HOSTS=*"]
    quorum: majority
- images: [solr]
  role: storage
  state: data
  paths: [/var/solr, /bitnami/solr]
  source: [apache/solr-docker]
  needed: sometimes
  startup: 10s
- images: [meilisearch, typesense, qdrant, weaviate]
  role: storage
  state: data
  paths: [/meili_data, /data, /qdrant/storage, /var/lib/weaviate]
  source: assumed
  needed: sometimes

# Sign-in

- images: [keycloak]
  role: app
  startup: 20s
- images: [goauthentik/server]
  role: app
  startup: 20s
- images: [authelia, traefik-forward-auth, dexidp/dex, zitadel]
  role: app

# Sites and shops

- images: [bitnami/wordpress, bitnami/wordpress-nginx]
  role: app
  state: data
  paths: [/bitnami/wordpress]
  source: assumed
  writers: many
  hosts: [mariadb]
  startup: 15s
- images: [wordpress]
  role: app
  state: data
  paths: [/var/www/html, /var/www/html/wp-content]
  source: [docker-library/wordpress]
  writers: many
  hosts: [mysql]
- images: [joomla, drupal, prestashop, matomo, mediawiki]
  role: app
  state: data
  paths: [/var/www/html, /opt/drupal/web/sites, /bitnami/joomla, /bitnami/drupal, /bitnami/prestashop, /bitnami/matomo,
          /var/www/data, /bitnami/mediawiki]
  source: [joomla-docker/docker-joomla, docker-library/drupal, matomo-org/docker, wikimedia/mediawiki-docker]
  writers: many
- images: [ghost]
  role: app
  state: data
  paths: [/var/lib/ghost/content, /bitnami/ghost]
  source: [docker-library/ghost]
  startup: 8s
- images: [directus]
  role: app
  state: data
  paths: [/directus/uploads]
  source: assumed
  writers: many
  startup: 8s
- images: [odoo]
  role: app
  state: data
  paths: [/var/lib/odoo, /bitnami/odoo]
  source: [odoo/docker]
  writers: many
  hosts: [db]
  startup: 8s

# Files, media and teamwork

- images: [linuxserver/nextcloud, linuxserver/bookstack, jellyfin, plex, pms-docker, sonarr, radarr, lidarr, prowlarr,
           heimdall, home-assistant]
  role: app
  state: data
  paths: [/config]
  source: assumed
  startup: 10s
- images: [nextcloud, owncloud/server]
  role: app
  state: data
  paths: [/var/www/html, /var/www/html/data, /mnt/data]
  source: [nextcloud/docker]
  writers: many
  startup: 8s
- images: [vaultwarden/server, bitwardenrs/server]
  role: app
  state: data
  paths: [/data]
  source: [dani-garcia/vaultwarden]
- images: [paperless-ngx]
  role: app
  state: data
  paths: [/usr/src/paperless/data, /usr/src/paperless/media]
  source: assumed
  startup: 20s
- images: [mattermost-team-edition, mattermost-enterprise-edition]
  role: app
  state: data
  paths: [/mattermost/data, /mattermost/config]
  source: [mattermost/mattermost]
  startup: 10s
- images: [matrixdotorg/synapse, element-hq/synapse]
  role: app
  state: data
  paths: [/data]
  source: assumed
  startup: 8s
- images: [redmine]
  role: app
  state: data
  paths: [/usr/src/redmine/files, /bitnami/redmine]
  source: [docker-library/redmine]
  writers: many
  startup: 15s
- images: [rocket.chat, metabase, superset, chatwoot, mastodon]
  role: app
  startup: 25s
- images: [requarks/wiki, outlinewiki/outline, umami, plausible/analytics, hasura/graphql-engine]
  role: app
  startup: 8s

# Development and automation

- images: [gitea, forgejo, gogs]
  role: app
  state: data
  paths: [/data, /var/lib/gitea, /bitnami/gitea]
  source: [go-gitea/gitea for /data]
  startup: 5s
- images: [gitlab-ce, gitlab-ee]
  role: app
  state: data
  paths: [/var/opt/gitlab, /etc/gitlab]
  source: assumed
  startup: 180s
- images: [jenkins, jenkinsci/blueocean]
  role: app
  state: data
  paths: [/var/jenkins_home, /bitnami/jenkins]
  source: [jenkinsci/docker]
  startup: 30s
- images: [sonarqube]
  role: app
  state: cache
  paths: [/opt/sonarqube/data]
  source: [SonarSource/docker-sonarqube]
  writers: one
  startup: 60s
- images: [nexus3]
  role: app
  state: data
  paths: [/nexus-data]
  source: [sonatype/docker-nexus3]
  startup: 60s
- images: [n8n]
  role: app
  state: data
  paths: [/home/node/.n8n]
  source: [n8n-io/n8n]
  startup: 10s
- images: [node-red]
  role: app
  state: data
  paths: [/data]
  source: [node-red/node-red-docker entrypoint.sh]
  startup: 5s

# Docker's samples

- images: [examplevotingapp_vote]
  role: app
  hosts: [redis]
- images: [examplevotingapp_result]
  role: app
  hosts: [db]
- images: [whoami, nginxdemos/hello, http-echo, httpbin]
  role: app
  needs-nothing: true

# Unknown images, by the name of their service

- names: [db, database, "*-db", "*_db", "*-database", "postgres*", "mysql*", "mariadb*", "mongo", "mongodb*"]
  role: database
  state: data
- names: [redis, cache, "*-redis", "*_redis"]
  role: cache
  state: cache
  writers: one
- names: [proxy, "*-proxy", "*_proxy", nginx, "nginx-*", "nginx_*", "*-nginx", "*_nginx", haproxy, caddy, lb,
          loadbalancer, load-balancer]
  role: proxy
