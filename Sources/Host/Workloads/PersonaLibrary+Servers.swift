import SimBase
import SimServers

// Server images, which run until they are stopped. Sizes and settings: Docker Hub, 2025.

extension PersonaLibrary {
  static let servers: [Persona] = [
    makeNginxPersona(
      tags: ["alpine", "stable-alpine", "mainline-alpine"], [.alpine, .init("nginx alpine", size: 44_200_000)]),
    makeNginxPersona(tags: [], [.debian, .init("nginx", size: 113_500_000)]),
    makeHttpdPersona(tags: ["alpine", "2.4-alpine"], [.alpine, .init("httpd alpine", size: 54_600_000)]),
    makeHttpdPersona(tags: [], [.debian, .init("httpd 2.4", size: 69_300_000)]),
    makeRedisPersona(tags: ["alpine", "7-alpine"], [.alpine, .init("redis alpine", size: 33_100_000)]),
    makeRedisPersona(
      tags: ["3.0.6", "3.0.7"], [.init("debian 8", size: 125_000_000), .init("redis 3.0", size: 26_000_000)]),
    makeRedisPersona(tags: [], [.debian, .init("redis", size: 58_200_000)]),
    makeServerPersona(
      "hashicorp/http-echo", [.init("http-echo", size: 7_840_000)], port: 5678,
      entry: ["/http-echo"], command: nil, ready: [.writeError("[INFO] server is listening on :5678")],
      tools: Persona.Toolbox.none),
    makeServerPersona(
      "registry", [.alpine, .init("registry", size: 17_100_000)], port: 5000,
      entry: ["/entrypoint.sh"],
      command: ["/etc/docker/registry/config.yml"], ready: [.writeError("level=info msg=\"listening on [::]:5000\"")],
      stop: .exits(2, after: .milliseconds(5)), binary: "config.yml", volumes: ["/var/lib/registry"], tools: .busybox),
    makeServerPersona(
      "traefik/whoami", [.init("whoami", size: 6_380_000)], port: 80, entry: ["/whoami"],
      command: nil,
      ready: [.writeError("Starting up on port 80")], stop: .exits(2, after: .zero), tools: Persona.Toolbox.none),
    makeServerPersona(
      "portainer/portainer-ce", [.init("portainer", size: 268_000_000)], port: 9000, entry: ["/portainer"],
      command: nil,
      ready: [.pause(.milliseconds(600)), .writeError("starting HTTP server | bind_address=:9000")],
      more: [8000, 9443],
      volumes: ["/data"], tools: Persona.Toolbox.none),
    makeServerPersona(
      "dockersamples/visualizer", [.alpine, .init("visualizer", size: 180_000_000)], port: 8080,
      entry: ["/sbin/tini", "--"], command: ["node", "server.js"], ready: [.pause(.milliseconds(700))], binary: "node",
      tools: .busybox),
    makeDatabasePersona("postgres", [.debian, .init("postgres 18", size: 360_000_000)], 5432, "postgres", "SIGINT"),
    makeDatabasePersona(
      "mysql", [.init("oracle linux 9", size: 118_000_000), .init("mysql 9", size: 680_000_000)], 3306, "mysqld", nil),
    makeDatabasePersona(
      "mariadb", [.init("ubuntu 24.04", size: 78_100_000), .init("mariadb", size: 252_000_000)], 3306, "mariadbd", nil),
    makeDatabasePersona(
      "mongo", [.init("ubuntu 24.04", size: 78_100_000), .init("mongo 8", size: 790_000_000)], 27017, "mongod", nil),
    makeDatabasePersona(
      "rabbitmq", [.init("ubuntu 24.04", size: 78_100_000), .init("rabbitmq", size: 150_000_000)], 5672,
      "rabbitmq-server", nil),
    makeDatabasePersona("memcached", [.debian, .init("memcached", size: 6_300_000)], 11211, "memcached", nil),
    makeServerPersona(
      "traefik", [.alpine, .init("traefik 3", size: 215_000_000)], port: 80, entry: ["/entrypoint.sh"],
      command: ["traefik"], ready: [], binary: "traefik", tools: .busybox),
  ]

  private static func makeNginxPersona(tags: [String], _ layers: [Persona.Layer]) -> Persona {
    var persona = makeServerPersona(
      "nginx", layers, port: 80, entry: ["/docker-entrypoint.sh"],
      command: ["nginx", "-g", "daemon off;"],
      ready: [.print("/docker-entrypoint.sh: Configuration complete; ready for start up")], binary: "nginx",
      tools: layers.first == .alpine ? .busybox : .debian)
    persona.tags = tags
    persona.extraTools = ["curl"]
    persona.files = [.init("/usr/share/nginx/html/index.html", KnownServers.nginxPage)]
    persona.config.stopSignal = "SIGQUIT"
    return persona
  }

  private static func makeHttpdPersona(tags: [String], _ layers: [Persona.Layer]) -> Persona {
    let page = "<html><body><h1>It works!</h1></body></html>\n"
    var persona = makeServerPersona(
      "httpd", layers, port: 80,
      entry: nil, command: ["httpd-foreground"],
      ready: [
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

  private static func makeRedisPersona(tags: [String], _ layers: [Persona.Layer]) -> Persona {
    var persona = makeServerPersona(
      "redis", layers, port: 6379, entry: ["docker-entrypoint.sh"], command: ["redis-server"],
      ready: [.print("Ready to accept connections")], binary: "redis-server", volumes: ["/data"],
      tools: layers.first == .alpine ? .busybox : .debian)
    persona.tags = tags
    persona.extraTools = ["redis-cli"]
    persona.config.workingDirectory = "/data"
    return persona
  }

  private static func makeDatabasePersona(
    _ name: String, _ layers: [Persona.Layer], _ port: UInt16, _ binary: String, _ stopSignal: String?
  ) -> Persona {
    var persona = makeServerPersona(
      name, layers, port: port, entry: ["docker-entrypoint.sh"], command: [binary],
      ready: [.pause(.milliseconds(1_500)), .writeError("ready to accept connections")],
      stop: .exits(0, after: .milliseconds(300)), binary: binary, volumes: ["/var/lib/\(name)"], tools: .debian)
    persona.config.stopSignal = stopSignal
    return persona
  }

  /// Alternative command names for an image's main program.
  private static let otherNames: SortedMap<String, [String]> = [
    "config.yml": ["registry"], "httpd-foreground": ["httpd"], "mariadbd": ["mysqld"],
  ]

  static func makeServerPersona(
    _ name: String, _ layers: [Persona.Layer], port: UInt16, entry: [String]?,
    command: [String]?, ready: [ProgramStep], stop: SimulatedProgram.StopReaction = .exits(0, after: .milliseconds(5)),
    binary: String? = nil, more: [UInt16] = [], volumes: [String] = [], tools: Persona.Toolbox
  ) -> Persona {
    var persona = Persona(name, layers: layers)
    persona.config.env = [Persona.usualPath]
    persona.config.entrypoint = entry
    persona.config.command = command
    persona.config.exposedPorts = ([port] + more).sorted().map { ContainerPort($0) }
    persona.config.volumes = volumes
    // Unless `binary` is given, the main program is the last element of the entrypoint, or else the command.
    let main = binary ?? String((entry?.last ?? command?.first ?? name).split(separator: "/").last ?? "")
    persona.wrappers = Array((entry ?? []).prefix { !$0.hasSuffix("/" + main) && $0 != main })
    persona.binaries = [Persona.Binary(main, program: SimulatedProgram(prologue: ready, onStop: stop))]
    persona.binaries[0].names += otherNames[main] ?? []
    persona.toolbox = tools
    let known = KnownServers.servers(of: name).map { PersonaService($0.port, $0.server) }
    persona.services = known.isEmpty ? ([port] + more).map { PersonaService($0, .opaque) } : known
    return persona
  }
}
