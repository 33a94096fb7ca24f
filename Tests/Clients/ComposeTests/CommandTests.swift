import EngineTypes
import SimBase
import Testing

@testable import Compose

private let shop = """
  services:
    web:
      image: nginx:alpine
      ports: ["8080:80"]
      volumes: ["pages:/pages"]
      depends_on:
        migrate: {condition: service_completed_successfully}
        redis: {condition: service_healthy}
    migrate:
      image: job
      command: ["0"]
      depends_on: [redis]
    redis:
      image: redis:alpine
      healthcheck: {test: "true"}
  volumes: {pages: }
  """

@Suite struct CommandTests {
  @Test("up creates resources in dependency order, and waits for health checks and for jobs")
  func up() {
    let host = TestHost(shop)
    #expect(
      host.compose("up -d").screen == """
         Network shop_default  Creating
         Network shop_default  Created
         Volume shop_pages  Creating
         Volume shop_pages  Created
         Container shop-redis-1  Creating
         Container shop-redis-1  Created
         Container shop-migrate-1  Creating
         Container shop-migrate-1  Created
         Container shop-web-1  Creating
         Container shop-web-1  Created
         Container shop-redis-1  Starting
         Container shop-redis-1  Started
         Container shop-migrate-1  Starting
         Container shop-migrate-1  Started
         Container shop-migrate-1  Waiting
         Container shop-redis-1  Waiting
         Container shop-migrate-1  Exited
         Container shop-redis-1  Healthy
         Container shop-web-1  Starting
         Container shop-web-1  Started

        """)
    #expect(
      host.compose("up -d").screen == """
         Container shop-redis-1  Running
         Container shop-web-1  Running
         Container shop-migrate-1  Starting
         Container shop-migrate-1  Started
         Container shop-migrate-1  Waiting
         Container shop-redis-1  Waiting
         Container shop-redis-1  Healthy
         Container shop-migrate-1  Exited

        """)
    #expect(
      host.compose("ps").screen == """
        NAME           IMAGE          COMMAND   SERVICE   CREATED         STATUS         PORTS
        shop-redis-1   redis:alpine   "run"     redis     4 seconds ago   Up 3 seconds   
        shop-web-1     nginx:alpine   "run"     web       4 seconds ago   Up 3 seconds   0.0.0.0:8080->80/tcp

        """)
    #expect(
      host.compose("ls").screen == """
        NAME                STATUS              CONFIG FILES
        shop                running(2)          /home/me/shop/compose.yaml

        """)
    #expect(host.compose("port web 80").screen == "0.0.0.0:8080\n")
    let exec = host.compose("exec migrate ls")
    #expect(exec.screen == "service \"migrate\" is not running\n")
    #expect(exec.status == 1)
    #expect(
      host.compose("down --volumes").screen == """
         Container shop-web-1  Stopping
         Container shop-web-1  Stopped
         Container shop-web-1  Removing
         Container shop-web-1  Removed
         Container shop-migrate-1  Stopping
         Container shop-migrate-1  Stopped
         Container shop-migrate-1  Removing
         Container shop-migrate-1  Removed
         Container shop-redis-1  Stopping
         Container shop-redis-1  Stopped
         Container shop-redis-1  Removing
         Container shop-redis-1  Removed
         Network shop_default  Removing
         Network shop_default  Removed
         Volume shop_pages  Removing
         Volume shop_pages  Removed

        """)
    #expect(host.compose("down").screen == "")
  }

  @Test("an unhealthy dependency or a failed job makes up fail with that name")
  func failures() {
    let sick = TestHost(shop.replacing("test: \"true\"", with: "test: \"false\""))
    let outcome = sick.compose("up -d")
    #expect(outcome.screen.hasSuffix("dependency failed to start: container shop-redis-1 is unhealthy\n"))
    #expect(outcome.status == 1)
    let failing = TestHost(shop.replacing("[\"0\"]", with: "[\"3\"]"))
    #expect(failing.compose("up -d").screen.hasSuffix("service \"migrate\" didn't complete successfully: exit 3\n"))
  }

  @Test("inactive profiles exclude services, and scaling adds and removes the highest-numbered containers")
  func scale() {
    let host = TestHost(
      "services:\n  web:\n    image: nginx:alpine\n  debug:\n    image: redis:alpine\n    profiles: [tools]\n",
      folder: "/home/me/tools")
    _ = host.compose("up -d")
    #expect(host.compose("ps --services").screen == "web\n")
    #expect(
      host.compose("--profile tools up -d").screen == """
         Container tools-debug-1  Creating
         Container tools-debug-1  Created
         Container tools-web-1  Running
         Container tools-debug-1  Starting
         Container tools-debug-1  Started

        """)
    _ = host.compose("up -d --scale web=3")
    #expect(host.compose("ps -q web").screen.split(separator: "\n").count == 3)
    #expect(
      host.compose("scale web=1").screen == """
         Container tools-web-1  Running
         Container tools-web-2  Stopping
         Container tools-web-3  Stopping
         Container tools-web-2  Stopped
         Container tools-web-3  Stopped
         Container tools-web-2  Removing
         Container tools-web-3  Removing
         Container tools-web-2  Removed
         Container tools-web-3  Removed

        """)
    let unknown = host.compose("scale nosuch=2")
    #expect(unknown.screen == "no such service: nosuch\n")
    #expect(host.compose("down").screen.hasSuffix(" Network tools_default  Resource is still in use\n"))
  }

  @Test("only containers whose service has changed are recreated")
  func recreation() throws {
    let host = TestHost("services:\n  web:\n    image: nginx:alpine\n  db:\n    image: redis:alpine\n")
    _ = host.compose("up -d")
    let old = try #require(host.engine?.containers.map(\.id))
    host.files["/home/me/shop/compose.yaml"] =
      "services:\n  web:\n    image: nginx:alpine\n    environment: {A: 1}\n  db:\n    image: redis:alpine\n"
    #expect(
      host.compose("up -d").screen == """
         Container shop-db-1  Running
         Container shop-web-1  Recreate
         Container shop-web-1  Recreated
         Container shop-web-1  Starting
         Container shop-web-1  Started

        """)
    let new = try #require(host.engine?.containers)
    #expect(new.map(\.name).sorted() == ["shop-db-1", "shop-web-1"])
    #expect(new.count { old.contains($0.id) } == 1)
  }

  @Test("the container create request matches the one that the real compose plugin sends")
  func body() throws {
    let host = TestHost(
      """
      services:
        manager:
          image: docker:dind
          container_name: manager
          privileged: true
          tty: true
          ports: ["8000:80", "9000:9000"]
          networks: [docker-swarm]
          command: "--insecure-registry registry:5000"
          expose: [3375]
          volumes: ["./stack:/stack"]
      networks: {docker-swarm: }
      """)
    host.engine?.images["docker:dind"] = "sha256:ee"
    _ = host.compose("up -d")
    let container = try #require(host.engine?.containers.first)
    #expect(container.name == "manager")
    let body = container.body
    #expect(body["Cmd"].text == "[\"--insecure-registry\",\"registry:5000\"]")
    #expect(body["ExposedPorts"].text == "{\"3375\":{},\"80/tcp\":{},\"9000/tcp\":{}}")
    #expect(body["HostConfig"]["Binds"].text == "[\"/home/me/shop/stack:/stack:rw\"]")
    #expect(body["HostConfig"]["NetworkMode"].string == "shop_docker-swarm")
    #expect(body["HostConfig"]["PortBindings"]["80/tcp"].text == "[{\"HostIp\":\"\",\"HostPort\":\"8000\"}]")
    #expect(body["HostConfig"]["Privileged"].bool == true)
    #expect(
      body["NetworkingConfig"]["EndpointsConfig"]["shop_docker-swarm"]["Aliases"].text == "[\"manager\",\"manager\"]")
    #expect(body["Labels"]["com.docker.compose.image"].string == "sha256:ee")
    #expect(body["Labels"]["com.docker.compose.project.config_files"].string == "/home/me/shop/compose.yaml")
  }

  @Test("attached up prints the containers' output, and exits when the last one stops")
  func attached() {
    let host = TestHost(
      "services:\n  a:\n    image: job\n    command: [\"0\"]\n  long:\n    image: job\n    command: [\"3\"]\n")
    let outcome = host.compose("up")
    #expect(
      outcome.output == """
        Attaching to a-1, long-1
        a-1  | hello from a
        long-1  | hello from long
        \r\u{1B}[Ka-1 exited with code 0
        \r\u{1B}[Klong-1 exited with code 3

        """)
    #expect(outcome.status == 0)
    #expect(host.compose("up --exit-code-from long").status == 3)
    #expect(host.compose("logs a").output == "a-1  | hello from a\na-1  | hello from a\n")
  }

  @Test("^C on an attached up stops the containers, and is no error")
  func interrupted() throws {
    let host = TestHost("services:\n  web:\n    image: nginx:alpine\n")
    let engine = try #require(host.engine)
    let start = engine.now
    host.interrupted = { engine.now - start > .seconds(2) }
    let outcome = host.compose("up")
    #expect(outcome.output.contains("Gracefully Stopping... press Ctrl+C again to force\n"))
    #expect(outcome.errors.hasSuffix(" Container shop-web-1  Stopping\n Container shop-web-1  Stopped\n"))
    #expect(outcome.status == 0)
  }

  @Test("compose run creates a separate container without the service's ports")
  func run() throws {
    let host = TestHost(shop)
    let outcome = host.compose("run -d migrate 0")
    #expect(outcome.status == 0)
    let made = try #require(host.engine?.containers.last)
    #expect(made.name.hasPrefix("shop-migrate-run-"))
    #expect(outcome.output == made.id + "\n")
    #expect(made.body["Labels"]["com.docker.compose.oneoff"].string == "True")
    #expect(made.body["Labels"]["com.docker.compose.container-number"].isNull)
    #expect(made.body["Cmd"].text == "[\"0\"]")
  }

  @Test("a missing image is pulled, and an image that does not exist fails the command")
  func pulls() {
    let host = TestHost("services:\n  a:\n    image: busybox\n")
    #expect(host.compose("up -d").screen.hasPrefix(" a Pulling \n a Pulled \n Network shop_default  Creating\n"))
    let lost = TestHost("services:\n  a:\n    image: nosuch\n").compose("up -d")
    #expect(
      lost.screen == """
         a Pulling 
         a Error manifest for nosuch:latest not found: manifest unknown
        Error response from daemon: manifest for nosuch:latest not found: manifest unknown

        """)
  }

  @Test("-p alone finds a project by its labels")
  func byName() {
    let host = TestHost(shop)
    _ = host.compose("up -d")
    host.files = [:]
    #expect(host.compose("-p shop stop").screen.hasPrefix(" Container shop-web-1  Stopping\n"))
    #expect(host.compose("-p shop start redis").screen.hasPrefix(" Container shop-redis-1  Starting\n"))
    #expect(host.compose("-p shop down").status == 0)
    #expect(host.engine?.containers.isEmpty == true && host.engine?.networks.isEmpty == true)
  }

  @Test("a container no longer in the compose file is reported as an orphan, and removed on request")
  func orphans() throws {
    let host = TestHost("services:\n  old:\n    image: redis:alpine\n")
    _ = host.compose("up -d")
    host.files["/home/me/shop/compose.yaml"] = "services:\n  new:\n    image: redis:alpine\n"
    #expect(
      host.compose("up -d").errors.contains(
        "level=warning msg=\"Found orphan containers ([shop-old-1]) for this project."))
    #expect(host.compose("up -d --remove-orphans").screen.hasPrefix(" Container shop-old-1  Stopping\n"))
    #expect(host.engine?.containers.map(\.name) == ["shop-new-1"])
  }

  @Test("a secret from a variable is written into the container before it starts; one from a file is mounted")
  func secrets() throws {
    let host = TestHost(
      """
      services:
        a: {image: redis:alpine, secrets: [token, key], configs: [c]}
      secrets: {token: {environment: TOKEN}, key: {file: ./key}}
      configs: {c: {content: hello}}
      """)
    host.variables["TOKEN"] = "x"
    #expect(host.compose("up -d").status == 0)
    let engine = try #require(host.engine)
    let container = try #require(engine.containers.first)
    #expect(engine.requests.count { $0 == "PUT /containers/\(container.id)/archive" } == 2)
    let mount = container.body["HostConfig"]["Mounts"][0]
    #expect(mount["Source"].string == "/home/me/shop/key" && mount["Target"].string == "/run/secrets/key")
    host.variables["TOKEN"] = nil
    #expect(
      host.compose("up -d --force-recreate").errors.hasSuffix(
        "environment variable \"TOKEN\" required by secret \"shop_token\" is not set\n"))
  }

  @Test("on a terminal, progress is drawn as a block of lines that stays on screen")
  func terminal() {
    let host = TestHost("services:\n  a:\n    image: redis:alpine\n")
    host.terminalSize = (70, 24)
    let last = host.compose("up -d").errors.split(separator: "\u{1B}[?25l").last.map(String.init) ?? ""
    let plain = last.replacing("\u{1B}[32m", with: "").replacing("\u{1B}[34m", with: "").replacing(
      "\u{1B}[0m", with: "")
    #expect(
      plain == """
        [+] Running 2/2
         ✔ Network shop_default  Created                                 0.0s 
         ✔ Container shop-a-1    Started                                 0.0s 
        \u{1B}[?25h
        """)
  }

  @Test("up --wait succeeds when everything is healthy, and fails when it times out")
  func waiting() {
    let host = TestHost("services:\n  a:\n    image: redis:alpine\n    healthcheck: {test: \"true\"}\n")
    #expect(host.compose("up --wait").screen.hasSuffix(" Container shop-a-1  Waiting\n Container shop-a-1  Healthy\n"))
    host.engine?.containers[0].started = host.engine.map { $0.now + .seconds(60) }
    #expect(host.compose("up --wait --wait-timeout 5").errors.hasSuffix("application not healthy after 5s\n"))
  }

  @Test("COMPOSE_FILE and COMPOSE_PROFILES stand for -f and --profile")
  func environment() {
    let host = TestHost("services:\n  a:\n    image: b\n")
    host.files["/home/me/shop/other.yml"] = "services:\n  c:\n    image: d\n    profiles: [x]\n"
    host.variables["COMPOSE_FILE"] = "compose.yaml:other.yml"
    #expect(host.compose("config --images").output == "b\n")
    host.variables["COMPOSE_PROFILES"] = "x"
    #expect(host.compose("config --images").output == "b\nd\n")
  }
}
