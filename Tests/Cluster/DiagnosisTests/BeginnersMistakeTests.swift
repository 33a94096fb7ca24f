import SimBase
import Simulation
import Testing

@testable import Explain

/// Ten common mistakes, each in five forms beside its correct twin.
@Suite struct BeginnersMistakeTests {
  /// Its scripts have the service's name in `$s`, and a port of its own in `$p`.
  struct Mistake: Sendable, CustomTestStringConvertible {
    let testDescription: String
    var setup: String = ""
    /// The arguments of `docker service create`.
    let forms: [(wrong: String, right: String)]
    /// What then happens to each service, on the manager.
    var change: String?
    /// Succeeds if the service works. It runs on the manager, or after a change on the worker.
    var check: String = "docker service ps $s | grep -q 'Running  *Running'"
  }

  private static let onManager: String = "--constraint node.role==manager"
  private static let onWorker: String = "--constraint node.role==worker"
  private static let answers: String = "curl -fs -m 2 127.0.0.1:$p"
  private static let container: String = "$(docker ps -q -f name=$s)"
  private static let postgres: String = "-e POSTGRES_PASSWORD=x postgres:17"
  private static let mysql: String = "-e MYSQL_ROOT_PASSWORD=x"

  private static let builtNames: [String] = ["tea", "mint:1", "ana/sage", "ana/chai:2", "registry.example.com/mate:1"]
  private static let unpushed: Mistake = Mistake(
    testDescription: "an image that was built and never pushed",
    setup: "mkdir /b; printf 'FROM nginx\\nLABEL a=b\\n' >/b/Dockerfile; docker build -q /b"
      + builtNames.map { " -t " + $0 }.joined(),
    forms: builtNames.map { ("\(onWorker) \($0)", "\(onManager) \($0)") })

  private static let misspeltName: Mistake = Mistake(
    testDescription: "a misspelt image",
    forms: [
      ("ngnix:alpine", "nginx:alpine"), ("mongodb:7", "mongo:7"), ("grafana", "grafana/grafana"),
      ("mosquitto", "eclipse-mosquitto"), ("library/fedorra sleep 1d", "library/fedora sleep 1d"),
    ])

  private static let misspeltTag: Mistake = Mistake(
    testDescription: "a misspelt tag",
    forms: [
      ("nginx:alpnie", "nginx:alpine"), ("nginx:1.72", "nginx:1.27"), ("redis:v7", "redis:12"),
      ("grafana/grafana:lastest", "grafana/grafana:latest"), ("caddy:2-apline", "caddy:2-alpine"),
    ])

  private static let missingSource: Mistake = Mistake(
    testDescription: "a bind source that only the manager has", setup: "mkdir -p /site/css; touch /site/a.conf",
    forms: ["/site,dst=/www", "/site/,dst=/www", "/site/css,dst=/css", "/site,dst=/www,ro", "/site/a.conf,dst=/a.conf"]
      .map {
        ("\(onWorker) --mount type=bind,src=\($0) nginx", "\(onManager) --mount type=bind,src=\($0) nginx")
      })

  private static let share: String = "volume-opt=type=nfs,volume-opt=o=addr=192.168.99.100,volume-opt=device=:/pool/$s"
  private static let localVolume: Mistake = Mistake(
    testDescription: "a local volume after a move",
    setup:
      "mkdir -p /pool/right0 /pool/right1 /pool/right2 /pool/right3 /pool/right4; echo '/pool *(rw)' >/etc/exports",
    forms: ["nginx", "redis", "httpd", "busybox sleep 1d", "ana/shop"].map { image in
      let options: String = "--stop-grace-period 1s -e D=/data \(onManager) --mount src=$s,dst=/data"
      return ("\(options) \(image)", "\(options),\(share) \(image)")
    },
    change: "docker service update -d --constraint-rm node.role==manager --constraint-add node.role==worker $s",
    check: "docker exec \(container) sh -c 'cat $D/note'")

  private static let wrongPath: Mistake = Mistake(
    testDescription: "a volume at a wrong path",
    forms: [
      ("/var/lib/postgresql", "/var/lib/postgresql/data", postgres), ("/data", "/var/lib/postgresql/data", postgres),
      ("/data", "/data/db", "mongo:7"), ("/var/lib", "/var/lib/mysql", mysql + " mysql:8"),
      ("/var/lib/redis", "/data", "redis:7"),
    ].map { wrong, right, image in
      let options: String = "-e D=\(right) \(onWorker) --mount src=$s,dst="
      return ("\(options)\(wrong) \(image)", "\(options)\(right) \(image)")
    },
    change: "docker service update -d --force $s", check: localVolume.check)

  /// Starts a registry with a login, which has the images `wrong` and `right`.
  static let privateRegistry: String = """
    docker run --rm --entrypoint htpasswd httpd:2 -Bbn -C 4 ana secret | docker secret create users -
    create registry -p 5000:5000 \(onManager) --secret users -e REGISTRY_AUTH=htpasswd \
    -e REGISTRY_AUTH_HTPASSWD_REALM=lab -e REGISTRY_AUTH_HTPASSWD_PATH=/run/secrets/users registry:2
    pass 15s
    docker login -u ana -p secret 127.0.0.1:5000; docker pull -q nginx
    for s in wrong right; do docker tag nginx 127.0.0.1:5000/$s; docker push -q 127.0.0.1:5000/$s; done
    """
  private static let noLogin: Mistake = Mistake(
    testDescription: "a private image without --with-registry-auth",
    setup: privateRegistry,
    forms: ["", "--replicas 2", "--mode global", "--no-resolve-image", "--restart-condition none"].map {
      ("\(onWorker) \($0) 127.0.0.1:5000/wrong", "\(onWorker) \($0) --with-registry-auth 127.0.0.1:5000/right")
    })

  private static let wrongPort: Mistake = Mistake(
    testDescription: "a wrong target port",
    forms: [
      ("-p $p:8080 nginx", "-p $p:80 nginx"), ("-p $p:80 grafana/grafana", "-p $p:3000 grafana/grafana"),
      ("-p $p:$p gitea/gitea", "-p $p:3000 gitea/gitea"), ("-p $p:80 n8nio/n8n", "-p $p:80 -e N8N_PORT=80 n8nio/n8n"),
      ("-p $p:3000 prom/prometheus", "-p $p:3000 prom/prometheus --web.listen-address=:3000"),
    ], check: answers)

  private static func wordpress(host: String = "db", network: String = "back", login: String = "ana:tea") -> String {
    let parts: [Substring] = login.split(separator: ":", omittingEmptySubsequences: false)
    let user: String = parts[0].isEmpty ? "" : "-e WORDPRESS_DB_USER=\(parts[0])"
    return
      "-p $p:80 --network \(network) -e WORDPRESS_DB_HOST=\(host) \(user) -e WORDPRESS_DB_PASSWORD=\(parts[1]) wordpress"
  }
  private static let noDatabase: Mistake = Mistake(
    testDescription: "a WordPress that misses its database",
    setup: """
      docker network create -d overlay back; docker network create -d overlay front
      create db --network back \(mysql) -e MYSQL_USER=ana -e MYSQL_PASSWORD=tea mysql:8
      """,
    forms: [
      (wordpress(host: "localhost"), wordpress()), (wordpress(host: "127.0.0.1"), wordpress(host: "db:3306")),
      (wordpress(network: "front"), wordpress(host: "tasks.db")),
      (wordpress(login: "ana:coffee"), wordpress(login: "root:x")),
      (wordpress(login: ":x"), wordpress(login: ":x") + ":4.9"),
    ], check: answers)

  private static let noCommand: Mistake = Mistake(
    testDescription: "an image without a lasting command",
    forms: ["ubuntu", "alpine", "node", "python", "debian"].map {
      ("--restart-condition none \($0)", "--restart-condition none \($0) sleep 1d")
    })

  @Test(
    "a mistake fails as on Docker, and its correct twin works",
    arguments: [
      unpushed, misspeltName, misspeltTag, missingSource, localVolume, wrongPath, noLogin, wrongPort, noDatabase,
      noCommand,
    ])
  func failsBesideItsTwin(mistake: Mistake) throws {
    let services: [(variables: String, arguments: String, isRight: Bool)] = mistake.forms.enumerated().flatMap {
      [("s=wrong\($0); p=810\($0); ", $1.wrong, false), ("s=right\($0); p=820\($0); ", $1.right, true)]
    }
    let creations: [String] = services.map { "\($0.variables)create $s --restart-delay 1m \($0.arguments)" }
    var lab: BrokenLab = try BrokenLab(workers: 1, script: ([mistake.setup] + creations).joined(separator: "\n"))
    if let change = mistake.change {
      let writing: String = "for c in $(docker ps -q); do docker exec $c sh -c 'echo kept >$D/note'; done"
      for line in [writing, "worker1# " + writing] + services.map({ $0.variables + change }) + ["pass 30s"] {
        try lab.run(line)
      }
    }
    for (variables, arguments, isRight) in services {
      let node: String = mistake.change == nil ? "manager1" : "worker1"
      let result = lab.simulation.execute(["sh", "-c", variables + mistake.check], on: node)
      #expect((result?.exitCode == 0) == isRight, "\(arguments): \(result?.lines ?? [])")
    }
  }
}
