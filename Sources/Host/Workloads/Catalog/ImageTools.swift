import SimBase

/// The programs that official images have in addition to their standard tools. Most are known by name only.
///
/// The lists are model-written from knowledge of the images' Dockerfiles.
enum ImageTools {
  /// Returns the tools of an image, given its persona's name.
  static func tools(ofImage name: String) -> [String] {
    let list: String? = languages[name] ?? servers[name]
    return list?.split(whereSeparator: \.isWhitespace).map(String.init) ?? []
  }

  static func isLanguageImage(_ name: String) -> Bool { languages.contains(name) }

  /// Tools of the distribution, which the scripts of the listed images often use.
  static let systemTools: [String] = ["gunzip", "openssl", "perl", "su", "zcat"]

  /// The tools of images and packages that the simulated shell implements, besides the standard ones.
  static let applets: Set<String> = ["column", "envsubst", "htpasswd", "jq", "sudo", "zsh"]

  /// Tools that run an application, unless their first argument is one of `finiteActions`.
  static let launchers: Set<String> = [
    "flask", "gunicorn", "nodemon", "npx", "pm2-runtime", "pnpm", "serve", "uvicorn", "yarn", "yarnpkg",
  ]

  /// Tools that install a language's packages.
  static let installers: Set<String> = ["corepack", "npm", "pip", "pip3", "pnpm", "yarn", "yarnpkg"]

  /// The first arguments with which a language's tool does one job and exits.
  static let finiteActions: Set<String> = [
    "--help", "--version", "-V", "-h", "-v", "-version", "add", "build", "ci", "config", "help", "i", "init", "install",
    "list", "ls", "test", "version",
  ]

  /// Further such arguments, by tool.
  static let finiteActionsByTool: SortedMap<String, Set<String>> = [
    "cargo": ["check", "clippy", "fetch", "fmt", "new"],
    "composer": ["create-project", "dump-autoload", "require", "update"],
    "go": ["env", "fmt", "generate", "get", "mod", "vet"],
    "gradle": ["assemble", "check", "jar"],
    "mvn": ["compile", "package", "verify"],
    "php": ["--ini", "-i", "-l", "-m"],
  ]

  /// Tools that never run an application.
  static let finiteTools: Set<String> = [
    "cpan", "cpanm", "erb", "gofmt", "jar", "javac", "keytool", "pear", "pecl", "phpize", "rustc", "rustdoc",
  ]

  private static let java: String = "jar java javac jshell keytool"

  private static let languages: SortedMap<String, String> = [
    "amazoncorretto": java,
    "composer": "composer git php",
    "eclipse-temurin": java,
    "elixir": "elixir erl iex mix",
    "golang": "go gofmt",
    "gradle": java + " gradle",
    "maven": java + " mvn",
    "node": "corepack nodejs npx yarn yarnpkg",
    "openjdk": java,
    "perl": "cpan cpanm perl",
    "php": "docker-php-ext-configure docker-php-ext-enable docker-php-ext-install pear pecl php phpize",
    "python": "idle idle3 pip pip3 pydoc pydoc3 python-config python3-config",
    "ruby": "bundle bundler erb gem irb rake ruby",
    "rust": "cargo rustc rustdoc rustup",
  ]

  private static let servers: SortedMap<String, String> = [
    "cassandra": "cqlsh nodetool",
    "httpd": "ab apachectl apxs htdigest htpasswd rotatelogs",
    "influxdb": "influx",
    "mariadb": """
    gosu healthcheck.sh mariabackup mariadb mariadb-admin mariadb-backup mariadb-binlog mariadb-check mariadb-dump
    mariadb-import mariadb-install-db mariadb-show mariadb-upgrade mysql mysql_upgrade mysqladmin mysqlcheck mysqldump
    """,
    "mongo": """
    bsondump gosu mongo mongodump mongoexport mongofiles mongoimport mongorestore mongos mongosh mongostat mongotop
    """,
    "mysql": "gosu my_print_defaults mysql mysql_config mysql_tzinfo_to_sql mysqladmin mysqldump mysqlpump mysqlsh",
    "neo4j": "cypher-shell neo4j-admin",
    "nginx": "envsubst nginx-debug",
    "postgres": """
    clusterdb createdb createuser dropdb dropuser gosu initdb pg_basebackup pg_config pg_controldata pg_ctl pg_dump
    pg_dumpall pg_isready pg_receivewal pg_resetwal pg_restore pg_rewind pg_upgrade pgbench psql reindexdb vacuumdb
    """,
    "rabbitmq": "erl rabbitmq-diagnostics rabbitmq-plugins rabbitmq-queues rabbitmq-upgrade rabbitmqctl",
    "redis": "redis-benchmark redis-check-aof redis-check-rdb redis-sentinel",
  ]
}
