import SimBase
import SimServers

// Server images, which run until they are stopped. Sizes and settings: Docker Hub, 2025.

extension ImagePersonaLibrary {
  static let servers: [Persona] = databases + otherServers

  private static let otherServers: [Persona] = [
    makeNginxPersona(
      tags: ["alpine", "stable-alpine", "mainline-alpine"], layers: [.alpine, .init("nginx alpine", size: 44_200_000)]),
    makeNginxPersona(tags: [], layers: [.debian, .init("nginx", size: 113_500_000)]),
    makeHttpdPersona(tags: ["alpine", "2.4-alpine"], layers: [.alpine, .init("httpd alpine", size: 54_600_000)]),
    makeHttpdPersona(tags: [], layers: [.debian, .init("httpd 2.4", size: 69_300_000)]),
    makeRedisPersona(tags: ["alpine", "7-alpine"], layers: [.alpine, .init("redis alpine", size: 33_100_000)]),
    makeRedisPersona(
      tags: ["3.0.6", "3.0.7"], layers: [.init("debian 8", size: 125_000_000), .init("redis 3.0", size: 26_000_000)]),
    makeRedisPersona(tags: [], layers: [.debian, .init("redis", size: 58_200_000)]),
    makeServerPersona(
      named: "hashicorp/http-echo", layers: [.init("http-echo", size: 7_840_000)], port: 5678,
      entrypoint: ["/http-echo"], command: nil, startupSteps: [.writeError("[INFO] server is listening on :5678")],
      tools: Persona.StandardToolSet.none),
    makeServerPersona(
      named: "registry", layers: [.alpine, .init("registry", size: 17_100_000)], port: 5000,
      entrypoint: ["/entrypoint.sh"],
      command: ["/etc/docker/registry/config.yml"],
      startupSteps: [.writeError("level=info msg=\"listening on [::]:5000\"")],
      stopReaction: .exits(2, after: .milliseconds(5)), binary: "config.yml", volumes: ["/var/lib/registry"],
      tools: .busybox),
    makeServerPersona(
      named: "traefik/whoami", layers: [.init("whoami", size: 6_380_000)], port: 80, entrypoint: ["/whoami"],
      command: nil,
      startupSteps: [.writeError("Starting up on port 80")], stopReaction: .exits(2, after: .zero),
      tools: Persona.StandardToolSet.none),
    makeServerPersona(
      named: "portainer/portainer-ce", layers: [.init("portainer", size: 268_000_000)], port: 9000,
      entrypoint: ["/portainer"],
      command: nil,
      startupSteps: [.pause(.milliseconds(600)), .writeError("starting HTTP server | bind_address=:9000")],
      extraPorts: [8000, 9443],
      volumes: ["/data"], tools: Persona.StandardToolSet.none),
    makeServerPersona(
      named: "dockersamples/visualizer", layers: [.alpine, .init("visualizer", size: 180_000_000)], port: 8080,
      entrypoint: ["/sbin/tini", "--"], command: ["node", "server.js"], startupSteps: [.pause(.milliseconds(700))],
      binary: "node",
      tools: .busybox),
    makeServerPersona(
      named: "traefik", layers: [.alpine, .init("traefik 3", size: 215_000_000)], port: 80,
      entrypoint: ["/entrypoint.sh"],
      command: ["traefik"], startupSteps: [], binary: "traefik", tools: .busybox),
  ]

  /// Source of ports, volumes and stop signals: the Dockerfiles in docker-library/postgres, mysql, mongo, rabbitmq and
  /// memcached, and in MariaDB/mariadb-docker.
  private static let databases: [Persona] = [
    makeDatabasePersona(
      named: "postgres", layers: [.debian, .init("postgres 18", size: 360_000_000)], port: 5432, binary: "postgres",
      volumes: ["/var/lib/postgresql"], stopSignal: "SIGINT"),
    makeDatabasePersona(
      named: "mysql", layers: [.init("oracle linux 9", size: 118_000_000), .init("mysql 9", size: 680_000_000)],
      port: 3306, extraPorts: [33060], binary: "mysqld", volumes: ["/var/lib/mysql"]),
    makeDatabasePersona(
      named: "mariadb", layers: [.init("ubuntu 24.04", size: 78_100_000), .init("mariadb", size: 252_000_000)],
      port: 3306, binary: "mariadbd", volumes: ["/var/lib/mysql"]),
    makeDatabasePersona(
      named: "mongo", layers: [.init("ubuntu 24.04", size: 78_100_000), .init("mongo 8", size: 790_000_000)],
      port: 27017, binary: "mongod", volumes: ["/data/configdb", "/data/db"]),
    makeDatabasePersona(
      named: "rabbitmq", layers: [.init("ubuntu 24.04", size: 78_100_000), .init("rabbitmq", size: 150_000_000)],
      port: 5672, extraPorts: [4369, 5671, 15691, 15692, 25672], binary: "rabbitmq-server",
      volumes: ["/var/lib/rabbitmq"]),
    makeDatabasePersona(
      named: "memcached", layers: [.debian, .init("memcached", size: 6_300_000)], port: 11211, binary: "memcached",
      volumes: []),
  ]

  /// Gives each database the one port and the one volume, `/var/lib/NAME`, that it had in labs of format 1. Anonymous
  /// volumes draw random names, so the history of such a lab replays to the same IDs only with these.
  public mutating func useDatabasesOfFormat1() {
    for var persona in Self.builtIn where Self.databases.contains(where: { $0.name == persona.name }) {
      if userPersonas.contains(where: { $0.name == persona.name }) { continue }
      persona.config.exposedPorts = persona.services.compactMap(\.port)
      persona.config.volumes = ["/var/lib/\(persona.name)"]
      userPersonas.append(persona)
    }
  }

  private static func makeNginxPersona(tags: [String], layers: [Persona.Layer]) -> Persona {
    var persona = makeServerPersona(
      named: "nginx", layers: layers, port: 80, entrypoint: ["/docker-entrypoint.sh"],
      command: ["nginx", "-g", "daemon off;"],
      startupSteps: [.print("/docker-entrypoint.sh: Configuration complete; ready for start up")], binary: "nginx",
      tools: layers.first == .alpine ? .busybox : .debian)
    persona.tags = tags
    persona.extraTools = ["curl"]
    persona.files = [.init("/usr/share/nginx/html/index.html", WellKnownImageServers.nginxPage)]
    persona.config.stopSignal = "SIGQUIT"
    return persona
  }

  private static func makeHttpdPersona(tags: [String], layers: [Persona.Layer]) -> Persona {
    let page = "<html><body><h1>It works!</h1></body></html>\n"
    var persona = makeServerPersona(
      named: "httpd", layers: layers, port: 80,
      entrypoint: nil, command: ["httpd-foreground"],
      startupSteps: [
        .writeError(
          "AH00558: httpd: Could not reliably determine the server's fully qualified domain name, using {hostname}")
      ],
      binary: "httpd-foreground", tools: layers.first == .alpine ? .busybox : .debian)
    persona.tags = tags
    persona.files = [.init("/usr/local/apache2/htdocs/index.html", page)]
    persona.config.stopSignal = "SIGWINCH"
    persona.config.workingDirectory = "/usr/local/apache2"
    return persona
  }

  private static func makeRedisPersona(tags: [String], layers: [Persona.Layer]) -> Persona {
    var persona = makeServerPersona(
      named: "redis", layers: layers, port: 6379, entrypoint: ["docker-entrypoint.sh"], command: ["redis-server"],
      startupSteps: [.print("Ready to accept connections")], binary: "redis-server", volumes: ["/data"],
      tools: layers.first == .alpine ? .busybox : .debian)
    persona.tags = tags
    persona.extraTools = ["redis-cli"]
    persona.config.workingDirectory = "/data"
    return persona
  }

  private static func makeDatabasePersona(
    named name: String, layers: [Persona.Layer], port: UInt16, extraPorts: [UInt16] = [], binary: String,
    volumes: [String], stopSignal: String? = nil
  ) -> Persona {
    var persona = makeServerPersona(
      named: name, layers: layers, port: port, entrypoint: ["docker-entrypoint.sh"], command: [binary],
      startupSteps: [.pause(.milliseconds(1_500)), .writeError("ready to accept connections")],
      stopReaction: .exits(0, after: .milliseconds(300)), binary: binary, extraPorts: extraPorts, volumes: volumes,
      tools: .debian)
    persona.config.stopSignal = stopSignal
    return persona
  }

  /// The alternative command names of each image's main program, keyed by image name.
  private static let otherNames: SortedMap<String, [String]> = [
    "config.yml": ["registry"], "httpd-foreground": ["httpd"], "mariadbd": ["mysqld"],
  ]

  static func makeServerPersona(
    named name: String, layers: [Persona.Layer], port: UInt16, entrypoint: [String]?,
    command: [String]?, startupSteps: [SimulatedProgramStep],
    stopReaction: SimulatedProgram.StopReaction = .exits(0, after: .milliseconds(5)),
    binary: String? = nil, extraPorts: [UInt16] = [], volumes: [String] = [], tools: Persona.StandardToolSet
  ) -> Persona {
    var persona = Persona(name, layers: layers)
    persona.config.env = [Persona.usualPath]
    persona.config.entrypoint = entrypoint
    persona.config.command = command
    persona.config.exposedPorts = ([port] + extraPorts).sorted().map { ContainerPort($0) }
    persona.config.volumes = volumes
    // Unless `binary` is given, the main program is the last element of the entrypoint, or else the command.
    let main = binary ?? String((entrypoint?.last ?? command?.first ?? name).split(separator: "/").last ?? "")
    persona.wrappers = Array((entrypoint ?? []).prefix { !$0.hasSuffix("/" + main) && $0 != main })
    persona.binaries = [Persona.Binary(main, program: SimulatedProgram(prologue: startupSteps, onStop: stopReaction))]
    persona.binaries[0].names += otherNames[main] ?? []
    persona.toolbox = tools
    let known = WellKnownImageServers.servers(ofImage: name).map { ContainerServiceDefinition($0.port, $0.server) }
    persona.services = known.isEmpty ? ([port] + extraPorts).map { ContainerServiceDefinition($0, .opaque) } : known
    return persona
  }
}
