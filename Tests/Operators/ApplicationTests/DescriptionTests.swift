import ImageCatalog
import ServiceReading
import SimBase
import Testing

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios

@Suite struct DescriptionTests {
  private func describe(_ services: String, files: [String: String] = [:]) throws -> ApplicationDescription {
    try TestExperiment("services:\n" + services, files: files).plan.application
  }

  @Test(
    "a URL, a host variable or depends_on makes a store a need",
    arguments: [
      "environment: {DATABASE_URL: 'postgres://cache:pw@main:5432/cache'}", "environment: {DB_HOST: main}",
      "environment: {DSN: 'host=main port=5432'}", "environment: {X: 'u:p@tcp(main:3306)/cache'}",
      "environment: {JDBC: 'jdbc:postgresql://s_main/app'}", "depends_on: [main]",
    ])
  func needs(setting: String) throws {
    let found = try describe(
      "  web: {image: me/web, \(setting)}\n  main: {image: postgres}\n  cache: {image: memcached}")
    #expect(found["s_web"].needs == ["s_main"])
    #expect(found["s_web"].dependencies.first?.evidence.includes("own network") == false)
  }

  @Test("a variable that merely equals a service's name is no call, and a command's argument is no need")
  func weakSignals() throws {
    let found = try describe(
      """
        web: {image: me/web, environment: {MYSQL_DATABASE: api}, command: 'serve --stats http://stats:80'}
        api: {image: me/api}
        stats: {image: me/stats}
      """)
    #expect(found["s_web"].dependencies.map(\.service) == ["s_stats"] && found["s_web"].needs.isEmpty)
  }

  @Test("a database that nothing names is needed by the app on its private network") func privateNetwork() throws {
    let found = try describe(
      """
        web: {image: me/web, networks: [front]}
        api: {image: me/api, networks: [front, back]}
        store: {image: mariadb, networks: [back]}
      networks: {front: {}, back: {}}
      """)
    #expect(found["s_api"].needs == ["s_store"] && found["s_web"].needs.isEmpty)
  }

  @Test("services that name each other do not both wait for the other") func cycle() throws {
    let found = try describe(
      "  a: {image: me/a, depends_on: [b]}\n  b: {image: me/b, ports: ['80:80'], environment: {A_URL: 'http://a'}}")
    #expect(found["s_b"].needs == ["s_a"] && found["s_a"].needs.isEmpty)
  }

  @Test("users do not depend on exporters, backups and workers") func background() throws {
    let found = try describe(
      """
        web: {image: me/web}
        worker: {image: me/web}
        db: {image: postgres}
        backups: {image: postgres, command: sleep infinity}
        metrics: {image: prom/node-exporter}
      """)
    #expect(found.services.filter { $0.value.isCritical }.map(\.key) == ["s_db", "s_web"])
  }

  @Test(
    "the description tells data from a cache, and where it lies",
    arguments: [
      ("image: postgres", "data task"), ("image: postgres, volumes: ['/srv/pg:/var/lib/postgresql/data']", "data node"),
      ("image: mysql, volumes: ['/mnt/nfs/db:/var/lib/mysql']", "data shared"), ("image: redis", "cache task"),
      ("image: redis, command: redis-server --appendonly yes", "data task"), ("image: wordpress", "none task"),
      ("image: me/app, volumes: ['/srv/logs:/var/log']", "none task"),
      ("image: me/app, volumes: ['/srv/uploads:/app/uploads']", "data node"),
    ])
  func state(settings: String, expected: String) throws {
    let found = try describe("  x: {\(settings)}")["s_x"]
    #expect("\(found.state.rawValue) \(found.storage.rawValue)" == expected)
  }

  @Test(
    "a Traefik that obtains certificates is a single writer",
    arguments: ["command: --certificatesresolvers.le.acme.tlschallenge", "volumes: ['/srv/a:/etc/traefik/acme']"])
  func certificates(setting: String) throws {
    #expect(try describe("  x: {image: 'traefik:v3.1', \(setting)}")["s_x"].isSingleWriter)
    #expect(try !describe("  x: {image: 'traefik:v3.1'}")["s_x"].isSingleWriter)
  }

  @Test("a proxy's routes are read from the configuration that its Dockerfile copies in") func dockerfile() throws {
    let files = [
      "front/Dockerfile": "FROM node AS build\r\nFROM nginx:1.27-alpine\r\nCOPY *.conf /etc/nginx/conf.d\r\n",
      "front/default.conf":
        "server { listen 443 ssl; server_name shop.test; location /api/ { proxy_pass http://api:81; } }\n",
    ]
    let stack = "services:\n  front: {image: me/front, build: front, ports: ['443:443']}\n  api: {image: me/api}"
    let experiment = try TestExperiment(stack, ["--fault", "kill-task s_api.1", "--for", "12s"], files: files)
    #expect(experiment.plan.probes.first?.routedTo == "s_api")
    #expect(try experiment.run().outage(of: "s_front:443/api/") ?? 0 > 5)
  }

  @Test("the printed description is an experiment file that means the same, and an edit takes effect") func roundTrip()
    throws
  {
    let stack = "services:\n  web: {image: me/web, ports: ['80:80'], depends_on: [db]}\n  db: {image: mysql}"
    let text = try TestExperiment(stack).plan.applicationDescriptionYAML(seed: 1, simulate: TestExperiment.simulate)
    #expect(text.includes("      - s_db  # guessed: depends_on\n"))
    func values(_ text: String) -> [String] {
      text.split(separator: "\n").map { String($0.prefix { $0 != "#" }).trimmed() }
    }
    let again = try TestExperiment(stack, ["x.yml"], files: ["x.yml": text]).plan
    #expect(values(try again.applicationDescriptionYAML(seed: 1, simulate: TestExperiment.simulate)) == values(text))
    let edited = text.replacing("    needs:\n      - s_db", with: "    needs: []\n    calls:\n      - db")
    #expect(try TestExperiment(stack, ["x.yml"], files: ["x.yml": edited]).plan.application["s_web"].needs.isEmpty)
  }

  @Test(
    "a wrong correction is refused with its line",
    arguments: [
      ("web: {needs: [nobody]}", "x.yml:2: there is no long-running service nobody"),
      ("web: {state: disk}", "x.yml:2"), ("web: {quorum: 2}", "the members have 1 task"),
      ("web: {needs: [db]}", "share no network"),
    ])
  func wrongCorrection(entry: String, message: String) throws {
    let stack = "services:\n  web: {image: me/web}\n  db: {image: mysql, networks: [own]}\nnetworks: {own: {}}"
    let error = #expect(throws: ExperimentError.self) {
      try TestExperiment(stack, ["x.yml"], files: ["x.yml": "application:\n  \(entry)\n"])
    }
    #expect(error?.reason.includes(message) == true, "\(error?.reason ?? "")")
  }

  @Test("a guessed label is put where its service works, and one value is no zone") func labels() throws {
    let cluster = try TestExperiment(
      """
      services:
        proxy:
          image: traefik:v3.1
          volumes: ["/var/run/docker.sock:/var/run/docker.sock"]
          deploy: {placement: {constraints: [node.labels.edge == true], preferences: [{spread: node.labels.edge}]}}
        a: {image: me/a, deploy: {placement: {constraints: [node.labels.a == true]}}}
        b: {image: me/b, deploy: {placement: {constraints: [node.labels.b == true]}}}
      """
    ).plan.cluster
    #expect(cluster.nodes.filter { !$0.labels.isEmpty }.map(\.name) == ["manager3", "worker2", "worker3"])
    #expect(cluster.nodes[2].labels.keys == ["edge"] && cluster.zoneKeys.isEmpty)
  }

  @Test("a namesake's role is a guess, and no evidence that it can run twice") func namesakeIsGuessed() throws {
    let found = try describe("  a: {image: me/postgres}\n  b: {image: me/whoami}\n  c: {image: traefik/whoami}")
    #expect(found["s_a"].role == .database)
    #expect(found["s_a"].evidence[.role]?.kind == .guessed)
    #expect(found["s_b"].writers == .unknown)
    #expect(found["s_c"].writers == .many)
  }

  @Test("a description names the source of what an image declares") func declarationsHaveSources() throws {
    let found = try describe("  a: {image: vaultwarden/server}\n  b: {image: me/shop}")
    let known = "catalogued: HEALTHCHECK every 1m0s, VOLUME /data, EXPOSE 80/tcp"
    #expect(found.facts["s_a"]?.imageNotes == [known + " (checked against github.com/dani-garcia/vaultwarden)"])
    #expect(found.facts["s_b"]?.imageNotes.first?.hasPrefix("unknown") == true)
  }
}
