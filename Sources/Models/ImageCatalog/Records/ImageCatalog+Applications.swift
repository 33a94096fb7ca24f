// Applications that serve users.

extension ImageCatalog {
  /// A PHP site that the entrypoint copies into a volume.
  private static let phpSite: ImageFact = .all(phpServer, .dataVolumes("/var/www/html"), .manyWriters)
  /// An image of LinuxServer.io, which keeps everything in one volume.
  private static let linuxServer: ImageFact = .all(.dataVolumes("/config"), .startup(10))

  static let applications: [Record] = [
    Record(
      "keycloak/keycloak", dockerfile: "keycloak/keycloak", .ports(8080, 8443), .since([25], .ports(8080, 8443, 9000)),
      .startup(20)),
    Record(
      "goauthentik/server", dockerfile: "goauthentik/authentik", .startup(20),
      .healthCheck("CMD", "ak", "healthcheck", interval: 30, timeout: 30, startPeriod: 60, retries: 3)),
    Record(
      "authelia/authelia", dockerfile: "authelia/authelia", .ports(9091), .role(.app),
      .healthCheck("CMD-SHELL", "/app/healthcheck.sh", interval: 30, timeout: 3, startPeriod: 60)),
    Record("thomseddon/traefik-forward-auth", dockerfile: "thomseddon/traefik-forward-auth", .role(.app)),
    Record("dexidp/dex", dockerfile: "dexidp/dex", .role(.app)),
    Record("zitadel/zitadel", .role(.app)),
    Record(
      "wordpress", dockerfile: "docker-library/wordpress", phpSite, .tags("cli*", .ports(), .stopSignal(nil)),
      .shows(.wordpress(defaultUser: nil)), .before([5, 7], .shows(.wordpress(defaultUser: "root"))),
      .tags("cli* *fpm*", .noPage)),
    Record(
      "bitnami/wordpress bitnami/wordpress-nginx", dockerfile: bitnami, .ports(8080, 8443), .data("/bitnami/wordpress"),
      .assumedPaths,
      .manyWriters, .hosts("mariadb"), .startup(15)),
    Record("joomla", dockerfile: "joomla-docker/docker-joomla", phpSite),
    Record("matomo", dockerfile: "matomo-org/docker", phpSite),
    Record("nextcloud", dockerfile: "nextcloud/docker", phpSite, .startup(8)),
    Record(
      "drupal", dockerfile: "docker-library/drupal", phpServer, .data("/var/www/html/sites", "/opt/drupal/web/sites"),
      .manyWriters, .tags(except: "*fpm*", .shows(.drupal))),
    Record(
      "mediawiki", dockerfile: "wikimedia/mediawiki-docker", phpServer, .data("/var/www/html/images", "/var/www/data"),
      .manyWriters),
    Record("prestashop/prestashop", dockerfile: "PrestaShop/docker", phpServer, .data("/var/www/html"), .manyWriters),
    Record(
      "owncloud/server", dockerfile: "owncloud-docker/server", .ports(8080), .dataVolumes("/mnt/data"), .manyWriters,
      .startup(8)),
    Record(
      "ghost", dockerfile: "docker-library/ghost", .ports(2368), .dataVolumes("/var/lib/ghost/content"), .startup(8),
      .shows(.ghost)),
    Record("directus/directus", .ports(8055), .data("/directus/uploads"), .manyWriters, .startup(8)),
    Record(
      "odoo", dockerfile: "odoo/docker", .ports(8069, 8071, 8072), .dataVolumes("/var/lib/odoo"),
      .volumes("/mnt/extra-addons"), .manyWriters, .hosts("db"), .startup(8)),
    Record("linuxserver/nextcloud", dockerfile: "linuxserver/docker-nextcloud", .ports(80, 443), linuxServer),
    Record("linuxserver/bookstack", dockerfile: "linuxserver/docker-bookstack", .ports(80, 443), linuxServer),
    Record("linuxserver/heimdall", dockerfile: "linuxserver/docker-heimdall", .ports(80, 443), linuxServer),
    Record("linuxserver/jellyfin", dockerfile: "linuxserver/docker-jellyfin", .ports(8096, 8920), linuxServer),
    Record("linuxserver/sonarr", dockerfile: "linuxserver/docker-sonarr", .ports(8989), linuxServer),
    Record("linuxserver/radarr", dockerfile: "linuxserver/docker-radarr", .ports(7878), linuxServer),
    Record(
      "linuxserver/plex", dockerfile: "linuxserver/docker-plex", .ports(8324, 32400, 32469),
      .udpPorts(1900, 5353, 32410, 32412, 32413, 32414), linuxServer),
    Record(
      "jellyfin/jellyfin", dockerfile: "jellyfin/jellyfin-packaging", .ports(8096), .dataVolumes("/config"),
      .volumes("/cache"), .startup(10),
      .healthCheck(
        "CMD-SHELL", "curl --noproxy 'localhost' -Lk -fsS \"${HEALTHCHECK_URL}\" || exit 1", interval: 30, timeout: 30,
        startPeriod: 10, retries: 3)),
    Record("linuxserver/lidarr", dockerfile: "linuxserver/docker-lidarr", .ports(8686), linuxServer),
    Record("linuxserver/prowlarr", dockerfile: "linuxserver/docker-prowlarr", .ports(9696), linuxServer),
    Record(
      "plexinc/pms-docker", dockerfile: "plexinc/pms-docker", .ports(8324, 32400, 32469),
      .udpPorts(1900, 32410, 32412, 32413, 32414), .dataVolumes("/config"), .volumes("/transcode"), .startup(10),
      .healthCheck("CMD-SHELL", "/healthcheck.sh || exit 1", interval: 5, timeout: 2, retries: 20)),
    Record("home-assistant/home-assistant", .data("/config"), .startup(10)),
    Record(
      "vaultwarden/server bitwardenrs/server", dockerfile: "dani-garcia/vaultwarden", .ports(80), .dataVolumes("/data"),
      .healthCheck("CMD", "/healthcheck.sh", interval: 60, timeout: 10)),
    Record(
      "paperless-ngx/paperless-ngx", dockerfile: "paperless-ngx/paperless-ngx", .ports(8000), .startup(20),
      .dataVolumes("/usr/src/paperless/data", "/usr/src/paperless/media"),
      .volumes("/usr/src/paperless/consume", "/usr/src/paperless/export"),
      .healthCheck(
        "CMD", "curl", "-fs", "-S", "-L", "--max-time", "2", "http://localhost:8000", interval: 30, timeout: 10,
        retries: 5)),
    Record(
      "mattermost/mattermost-team-edition mattermost/mattermost-enterprise-edition",
      dockerfile: "mattermost/mattermost",
      .ports(8065, 8067, 8074, 8075), .dataVolumes("/mattermost/data", "/mattermost/config"),
      .volumes("/mattermost/logs", "/mattermost/plugins", "/mattermost/client/plugins"), .startup(10),
      .healthCheck("CMD", "/mattermost/bin/mmctl", "system", "status", "--local", interval: 30, timeout: 10)),
    Record(
      "matrixdotorg/synapse element-hq/synapse", dockerfile: "element-hq/synapse", .ports(8008, 8448, 19090),
      .data("/data"), .startup(8),
      .healthCheck(
        "CMD-SHELL", "curl -fSs http://localhost:8008/health || exit 1", interval: 15, timeout: 5, startPeriod: 5)),
    Record(
      "redmine", dockerfile: "docker-library/redmine", .ports(3000), .dataVolumes("/usr/src/redmine/files"),
      .manyWriters, .startup(15)),
    Record(
      "rocket.chat", dockerfile: "RocketChat/Docker.Official.Image", .ports(3000), .volumes("/app/uploads"),
      .startup(25)),
    Record("metabase/metabase apache/superset chatwoot/chatwoot mastodon/mastodon", .startup(25)),
    Record(
      "requarks/wiki", dockerfile: "requarks/wiki", .ports(3000, 3443), .volumes("/wiki/data/content"), .startup(8)),
    Record("umami-software/umami", dockerfile: "umami-software/umami", .ports(3000), .startup(8)),
    Record("outlinewiki/outline plausible/analytics hasura/graphql-engine", .startup(8)),
    Record(
      "gitea/gitea", dockerfile: "go-gitea/gitea", .ports(22, 3000), .dataVolumes("/data"), .startup(5),
      .tags("*rootless*", .ports(2222, 3000), .dataVolumes("/var/lib/gitea"), .volumes("/etc/gitea"))),
    Record("forgejo/forgejo", .from("gitea/gitea")),
    Record(
      "gogs/gogs", dockerfile: "gogs/gogs", .ports(22, 3000), .dataVolumes("/data"), .volumes("/backup"), .startup(5),
      .healthCheck(
        "CMD-SHELL", "(curl --noproxy localhost -o /dev/null -sS http://localhost:3000/healthcheck) || exit 1")),
    Record(
      "gitlab/gitlab-ce gitlab/gitlab-ee", dockerfile: "gitlabhq/omnibus-gitlab", .ports(22, 80, 443),
      .dataVolumes("/var/opt/gitlab", "/etc/gitlab"), .volumes("/var/log/gitlab"), .startup(180),
      .healthCheck(
        "CMD-SHELL", "/opt/gitlab/bin/gitlab-healthcheck --fail --max-time 10", interval: 60, timeout: 30, retries: 5)),
    Record(
      "jenkins/jenkins", dockerfile: "jenkinsci/docker", .ports(8080, 50000), .dataVolumes("/var/jenkins_home"),
      .startup(30), .shows(.jenkins)),
    Record("jenkins jenkinsci/blueocean", .from("jenkins/jenkins")),
    Record(
      "sonarqube", dockerfile: "SonarSource/docker-sonarqube", .ports(9000), .stopSignal("SIGINT"),
      .volumes("/opt/sonarqube/data", "/opt/sonarqube/extensions", "/opt/sonarqube/logs", "/opt/sonarqube/temp"),
      .cache("/opt/sonarqube/data"), .oneWriter, .startup(60)),
    Record(
      "sonatype/nexus3", dockerfile: "sonatype/docker-nexus3", .ports(8081), .dataVolumes("/nexus-data"), .startup(60)),
    Record("n8nio/n8n", dockerfile: "n8n-io/n8n", .ports(5678), .data("/home/node/.n8n"), .startup(10)),
    Record(
      "nodered/node-red", dockerfile: "node-red/node-red-docker", .ports(1880), .data("/data"), .startup(5),
      .healthCheck("CMD-SHELL", "node /healthcheck.js")),
  ]
}
