import EngineTypes
import SimBase
import Testing

@testable import Compose

@Suite struct FileTests {
  @Test("a service, a network and a volume have the hashes that compose 2.40 gives them")
  func hashes() {
    let host = TestHost("services:\n  a:\n    image: busybox\n")
    #expect(
      host.compose("config --hash *").output
        == "a 2afd7866203dca40993313263173003833e9de9c3ad83f2f59484e32a5605234\n")
    #expect(
      NetworkAndVolumeProvisioner.networkHash(["name": "shop_default", "ipam": .object([])])
        == "cf68f29b281a26ea487d2f198485cc165808337181dfb0f69a28e1186000dcfa")
    #expect(
      NetworkAndVolumeProvisioner.volumeHash(["name": "shop_pages"])
        == "bf15788aa39680a18b0d6a7b872d98f72c3c6b8b943e7cdbc81fd442e762ab18")
  }

  @Test("compose config prints the long forms, with defaults, in compose's order")
  func config() {
    let host = TestHost(
      """
      services:
        web:
          image: nginx:alpine
          depends_on: [redis]
          environment: {A: 1}
          ports: ["127.0.0.1:8080:80"]
          volumes: ["./conf:/etc/conf:ro"]
        redis:
          image: redis:alpine
          command: sh -c 'a; b'
          networks: {default: }
          healthcheck: {test: "true", interval: 60s}
          volumes: ["data:/data"]
      volumes: {data: }
      """, folder: "/home/me/tools")
    #expect(
      host.compose("config").screen == """
        name: tools
        services:
          redis:
            command:
              - sh
              - -c
              - a; b
            healthcheck:
              test:
                - CMD-SHELL
                - "true"
              interval: 1m0s
            image: redis:alpine
            networks:
              default: null
            volumes:
              - type: volume
                source: data
                target: /data
                volume: {}
          web:
            depends_on:
              redis:
                condition: service_started
                required: true
            environment:
              A: "1"
            image: nginx:alpine
            networks:
              default: null
            ports:
              - mode: ingress
                host_ip: 127.0.0.1
                target: 80
                published: "8080"
                protocol: tcp
            volumes:
              - type: bind
                source: /home/me/tools/conf
                target: /etc/conf
                read_only: true
                bind:
                  create_host_path: true
        networks:
          default:
            name: tools_default
        volumes:
          data:
            name: tools_data

        """)
    #expect(host.compose("config --services").output == "redis\nweb\n")
  }

  @Test("compose config sends no request to an engine")
  func asksNobody() throws {
    let host = TestHost("services:\n  a:\n    image: busybox\n")
    #expect(host.compose("config -q").status == 0)
    #expect(try #require(host.engine).requests.isEmpty)
    host.engine = nil
    #expect(host.compose("config -q").status == 0)
  }

  @Test(
    "an invalid compose file is rejected with compose's error message",
    arguments: [
      (
        "services:\n  a:\n    image: b\n    prots: []\n",
        "validating F: services.a additional properties 'prots' not allowed"
      ),
      ("servces: {}\n", "validating F:  additional properties 'servces' not allowed"),
      (
        "services:\n  a:\n    image: b\n    depends_on: {b: {condition: x}}\n",
        "validating F: services.a.depends_on.b.condition value must be one of 'service_started', 'service_healthy',"
          + " 'service_completed_successfully'"
      ),
      (
        "services:\n  a:\n    image: b\n    container_name: x\n",
        "validating F: services.a.container_name 'x' does not match pattern '[a-zA-Z0-9][a-zA-Z0-9_.-]+'"
      ),
      (
        "services:\n  a:\n    image: b\n  a:\n    image: c\n",
        "failed to parse F: line 4: mapping key \"a\" already defined at line 2"
      ),
      ("services:\n\ta:\n", "yaml: line 2: found character that cannot start any token"),
      ("services:\n  a:\n    image: b\n    ports: [\"abc:80\"]\n", "Invalid hostPort: abc"),
      (
        "services:\n  a:\n    image: b:${TAG:?set TAG}\n",
        "error while interpolating services.a.image: required variable TAG is missing a value: set TAG"
      ),
      ("", "empty compose file"),
      (
        "services:\n  a:\n    image: b\n    depends_on: [c]\n",
        "service \"a\" depends on undefined service \"c\": invalid compose project"
      ),
      (
        "services:\n  a:\n    image: b\n    depends_on: [c]\n  c:\n    image: b\n    depends_on: [a]\n",
        "dependency cycle detected: a -> c -> a"
      ),
      (
        "services:\n  a:\n    image: b\n    networks: [front]\n",
        "service \"a\" refers to undefined network front: invalid compose project"
      ),
      (
        "services:\n  a: {}\n",
        "service \"a\" has neither an image nor a build context specified: invalid compose project"
      ),
      (
        "services:\n  a:\n    image: b\n    container_name: xy\n    deploy: {replicas: 2}\n",
        "services.deploy.replicas: can't set container_name and a as container name must be unique: invalid compose project"
      ),
    ])
  func refusals(file: String, words: String) {
    let outcome = TestHost(file).compose("config -q")
    #expect(outcome.screen == words.replacing(" F:", with: " /home/me/shop/compose.yaml:") + "\n")
    #expect(outcome.status == 1)
  }

  @Test("later compose files override scalars, append to lists, and merge named entries")
  func merging() {
    let host = TestHost(
      """
      services:
        web:
          image: nginx
          command: one
          environment: {A: 1, B: 2}
          ports: ["80:80"]
          volumes: ["old:/data"]
      volumes: {old: , new: }
      """)
    host.files["/home/me/shop/compose.override.yaml"] = """
      services:
        web:
          command: two
          environment: ["B=3"]
          ports: ["81:81"]
          volumes: ["new:/data"]
      """
    let text = host.compose("config --format json").output
    let web = (try? JSON.parse(Array(text.utf8)))?["services"]["web"] ?? .null
    #expect(web["command"].text == "[\"two\"]")
    #expect(web["environment"].text == "{\"A\":\"1\",\"B\":\"3\"}")
    #expect(web["ports"].array?.count == 2)
    #expect(web["volumes"].array?.compactMap { $0["source"].string } == ["new"])
  }

  @Test("!reset removes a value from an earlier file, and !override replaces it")
  func resets() {
    let host = TestHost("services:\n  a:\n    image: b\n    ports: [\"80:80\"]\n    dns: [1.1.1.1]\n")
    host.files["/home/me/shop/compose.override.yaml"] =
      "services:\n  a:\n    ports: !reset []\n    dns: !override [2.2.2.2]\n"
    #expect(
      host.compose("config").output.hasPrefix(
        "name: shop\nservices:\n  a:\n    dns:\n      - 2.2.2.2\n    image: b\n    networks:"))
  }

  @Test("variables come from the environment, then from .env; env_file supplies those that a service does not set")
  func variables() {
    let host = TestHost(
      "services:\n  a:\n    image: b:${TAG}-${X:-${Y}}\n    env_file: a.env\n    environment: {K: mine, PATH_X: }\n")
    host.files["/home/me/shop/.env"] = "# comment\nTAG=1\nexport Y='two words' # end\nPATH_X=\"$TAG/x\"\n"
    host.files["/home/me/shop/a.env"] = "K=theirs\nL=$TAG\n"
    host.variables["TAG"] = "9"
    let output = host.compose("config").output
    #expect(output.contains("image: b:9-two words"))
    #expect(output.contains("environment:\n      K: mine\n      L: \"9\"\n      PATH_X: 9/x\n"))
  }

  @Test("an unset variable gives a warning and expands to an empty string")
  func unset() {
    let outcome = TestHost("services:\n  a:\n    image: b${TAG}\n").compose("config --images")
    #expect(
      outcome.errors
        == "time=\"2026-12-18T00:00:00Z\" level=warning msg=\"The \\\"TAG\\\" variable is not set. Defaulting to a blank string.\"\n"
    )
    #expect(outcome.output == "b\n")
  }

  @Test("a service extends another one, of this file or another, and a file includes others")
  func extending() {
    let host = TestHost(
      """
      include: [sub/more.yaml]
      services:
        a:
          extends: {file: sub/base.yaml, service: base}
          environment: {B: 2}
        b:
          extends: a
          image: own
      """)
    host.files["/home/me/shop/sub/base.yaml"] =
      "services:\n  base:\n    image: base\n    environment: {A: 1}\n    volumes: [\"./x:/x\"]\n"
    host.files["/home/me/shop/sub/more.yaml"] = "services:\n  c:\n    build: .\n"
    let text = host.compose("config --format json").output
    let services = (try? JSON.parse(Array(text.utf8)))?["services"] ?? .null
    #expect(services["a"]["image"].string == "base")
    #expect(services["b"]["image"].string == "own")
    #expect(services["b"]["environment"].text == "{\"A\":\"1\",\"B\":\"2\"}")
    #expect(services["a"]["volumes"][0]["source"].string == "/home/me/shop/sub/x")
    #expect(services["c"]["build"]["context"].string == "/home/me/shop/sub")
  }

  @Test("the project name comes from -p, the environment, the compose file or its directory")
  func names() {
    let host = TestHost("services:\n  a:\n    image: b\n", folder: "/home/me/My App_2.x")
    func name(_ line: String) -> String {
      host.compose("\(line) config").output.split(separator: "\n").first.map(String.init) ?? ""
    }
    #expect(name("") == "name: myapp_2x")
    host.files["/home/me/My App_2.x/compose.yaml"]?.append("name: own\n")
    #expect(name("") == "name: own")
    host.variables["COMPOSE_PROJECT_NAME"] = "env"
    #expect(name("") == "name: env")
    #expect(name("-p flag") == "name: flag")
    #expect(host.compose("-p A config").errors.hasPrefix("invalid project name \"A\": must consist only of"))
  }

  @Test("finding no compose file and naming a missing one give different errors")
  func missing() {
    let host = TestHost()
    #expect(host.compose("config").screen == "no configuration file provided: not found\n")
    #expect(host.compose("-f no.yml config").screen == "open /home/me/shop/no.yml: no such file or directory\n")
  }

  @Test("env files and label files saved on Windows are read correctly")
  func savedOnWindows() {
    let host = TestHost("\u{FEFF}services:\r\n  a: {image: $I, label_file: l, labels: {b: own}}\r\n")
    host.files["/home/me/shop/.env"] = "\u{FEFF}I=nginx\r\n"
    host.files["/home/me/shop/l"] = "\u{FEFF}a=one\r\nb=two\r\n"
    #expect(host.compose("config").output.includes("image: nginx\n    labels:\n      a: one\n      b: own\n"))
  }
}
