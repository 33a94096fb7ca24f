// The first pages of the applications that tutorials end on. The texts are model-written, and copy nothing from them.

extension ImageFirstPage {
  /// Source: docker-library/wordpress `wp-config-docker.php` and `docker-entrypoint.sh`; WordPress `dead_db`.
  static func wordpress(defaultUser: String?) -> Self {
    Self(
      title: "WordPress", port: 80,
      text: "WordPress is ready to be installed. The real page asks for a language, a title and an administrator.",
      database: Database(
        hostVariable: "WORDPRESS_DB_HOST", defaultHost: "mysql", defaultPort: 3306, configuredBy: "WORDPRESS_",
        ownSettingsFile: "/var/www/html/wp-config.php",
        failure: .page(title: "Error establishing a database connection"),
        login: Login(
          userVariable: "WORDPRESS_DB_USER", passwordVariable: "WORDPRESS_DB_PASSWORD", defaultUser: defaultUser)))
  }

  static let drupal: Self = Self(
    title: "Drupal", port: 80,
    text: "Drupal is ready to be installed. The real page asks for a language, and later for a database.")

  /// Source: TryGhost/docker-library-ghost, issues 299 and 367.
  static let ghost: Self = Self(
    title: "Ghost", port: 2368,
    text:
      "The real page is a blog with one sample post. From 5.9 on, the real Ghost starts only if it is given a database.",
    database: Database(
      hostVariable: "database__connection__host", portVariable: "database__connection__port", defaultPort: 3306,
      configuredBy: "database__connection__host",
      failure: .exitAtStart(code: 2, message: "ERROR Unknown database error")))

  static let adminer: Self = Self(
    title: "Adminer", port: 8080,
    text: "The real page asks for a database server, a user and a password. It connects only when you log in.")

  static let phpMyAdmin: Self = Self(
    title: "phpMyAdmin", port: 80,
    text: "The real page asks for a user and a password. It connects to its database only when you log in.")

  /// Source: docker-library/tomcat commit 807a2b4f, which moves `webapps` to `webapps.dist`.
  static let emptyTomcat: Self = Self(
    title: "Apache Tomcat: 404 Not Found", port: 8080, status: 404,
    text:
      "Tomcat is running. Its image has no application in /usr/local/tomcat/webapps, so the real one answers 404 too.",
    replacingFolder: "/usr/local/tomcat/webapps")

  static let tomcat: Self = Self(
    title: "Apache Tomcat", port: 8080,
    text: "Tomcat is running. The real page is its welcome page.",
    replacingFolder: "/usr/local/tomcat/webapps")

  static let jenkins: Self = Self(
    title: "Jenkins", port: 8080,
    text: "The real page asks you to unlock Jenkins with the password that it has written to its log.")

  static let grafana: Self = Self(
    title: "Grafana", port: 3000, text: "The real page asks for a user and a password.",
    otherAnswers: ["/api/health": #"{"database": "ok"}"#])

  /// Source: prometheus/prometheus `web/web.go`.
  static let prometheus: Self = Self(
    title: "Prometheus", port: 9090,
    text: "The real page has a field for a query. This model collects no metrics.",
    otherAnswers: ["/-/healthy": "Prometheus Server is Healthy.\n", "/-/ready": "Prometheus Server is Ready.\n"])

  private static let portainerStatus: String =
    #"{"Version":"2.33.3","InstanceID":"299ab403-70a8-4c05-92f7-bf7a994d50df"}"# + "\n"

  public static let portainer: Self = Self(
    title: "Portainer", port: 9000,
    text: "Portainer's own pages are not modelled. To see the swarm's nodes and tasks, use the lab's dashboard.",
    otherAnswers: ["/api/status": portainerStatus, "/api/system/status": portainerStatus])

  // MARK: Images that greet

  /// Returns the page of an image that only shows which container has answered.
  static func greeting(_ title: String, port: UInt16, answering answer: String? = nil) -> Self {
    Self(
      title: title, port: port, text: "This image greets you, and shows which container has answered.",
      plainAnswer: answer)
  }

  /// Source: nginxinc/NGINX-Demos `nginx-hello/hello-plain-text.conf`.
  static let plainNginxHello: Self = greeting(
    "Hello from nginx", port: 80,
    answering: "Server address: {address}:80\nServer name: {hostname}\nDate: {time}\nURI: {target}\nRequest ID: {id}\n")

  /// Source: GoogleCloudPlatform/kubernetes-engine-samples `quickstarts/hello-app/main.go`.
  static func helloApp(version: String) -> Self {
    greeting("Hello, world!", port: 8080, answering: "Hello, world!\nVersion: \(version)\nHostname: {hostname}\n")
  }
}
