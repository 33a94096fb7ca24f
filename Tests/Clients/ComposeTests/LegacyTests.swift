import EngineTypes
import Testing

@testable import Compose

@Suite struct LegacyTests {
  private let tutorial = """
    version: '3'
    services:
      web:
        image: 127.0.0.1:5000/stackdemo
        build: .
        ports: ["8000:8000"]
      redis:
        image: redis:alpine
    """

  @Test("docker-compose prints what the tutorials show: up, ps, push, down")
  func tutorials() throws {
    let host = TestHost(tutorial, folder: "/home/me/stackdemo")
    host.files["/home/me/stackdemo/Dockerfile"] = "FROM busybox\n"
    try #require(host.engine).isInSwarm = true
    let up = host.standalone("up -d").errors
    #expect(
      up == """
        The Docker Engine you're using is running in swarm mode.

        Compose does not use swarm mode to deploy services to multiple nodes in a swarm. All containers will be scheduled on the current node.

        To deploy your application across the swarm, use `docker stack deploy`.

        Creating network "stackdemo_default" with the default driver
        Building web
        Image for service web was built because it did not already exist. To rebuild this image you must use `docker-compose build` or `docker-compose up --build`.
        Creating stackdemo_redis_1 ... \r
        Creating stackdemo_web_1   ... \r
        Creating stackdemo_redis_1 ... done\r
        Creating stackdemo_web_1   ... done\r

        """)
    #expect(
      host.standalone("ps").output == """
              Name          Command   State           Ports         
        ------------------------------------------------------------
        stackdemo_redis_1             Up                            
        stackdemo_web_1               Up      0.0.0.0:8000->8000/tcp

        """)
    #expect(host.standalone("push").errors == "Pushing web (127.0.0.1:5000/stackdemo:latest)...\n")
    #expect(
      host.standalone("down --volumes").errors == """
        Stopping stackdemo_redis_1 ... \r
        Stopping stackdemo_web_1   ... \r
        Stopping stackdemo_redis_1 ... done\r
        Stopping stackdemo_web_1   ... done\r
        Removing stackdemo_redis_1 ... \r
        Removing stackdemo_web_1   ... \r
        Removing stackdemo_redis_1 ... done\r
        Removing stackdemo_web_1   ... done\r
        Removing network stackdemo_default

        """)
  }

  @Test("docker finds compose as a plugin, and lists it with a star")
  func plugin() {
    let host = TestHost("services:\n  a:\n    image: b\n")
    #expect(host.docker("compose version").output == "Docker Compose version v2.40.3\n")
    #expect(host.docker("--help").output.contains("\n  compose*    Docker Compose\n"))
    #expect(host.docker("compose config --images").output == "b\n")
    let unknown = host.docker("compose bogus")
    #expect(unknown.errors == "unknown docker command: \"compose bogus\"\n")
    #expect(unknown.output.hasPrefix("Usage:  docker compose [OPTIONS] COMMAND\n"))
    #expect(host.docker("compose up --bogus").errors == "unknown flag: --bogus\n")
    #expect(host.docker("compose exec a").errors == "requires at least 2 arg(s), only received 1\n")
  }
}
