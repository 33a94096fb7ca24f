import Foundation
import Testing

@Suite struct MachineOptionTests {
  private let command: Command

  init() throws { command = try Command() }

  @Test("a node's tools, its engine and the scheduler agree on its machine, also after a restart") func machines()
    throws
  {
    let found = try command.script(
      """
      swarmlab up --speed 20 --workers 1 --cpus worker1:8 --cpus 4 --memory 1G --arch 'worker*:arm64' --engine-version 29 --label worker1:zone=a >&2
      swarmlab stop >&2
      swarmlab up --workers 2 --engine-version worker2:28 --label worker2:zone=b >&2
      swarmlab clock advance 30s >&2; eval "$(swarmlab env manager1)"
      swarmlab status | sed -n 's/^machines *//p'
      swarmlab exec worker1 sh -c 'uname -m; nproc; docker info -f "{{.Architecture}} {{.NCPU}} {{.MemTotal}}"' | xargs
      docker node inspect -f '{{.Spec.Labels.zone}}' worker1 worker2 | xargs
      docker service create -d --name arm --mode global --constraint node.platform.arch==aarch64 nginx >&2
      docker service create -d --name old --mode global -e MYSQL_ROOT_PASSWORD=x mysql:5.7 >&2
      swarmlab clock advance 30s >&2
      for name in arm old; do docker service ps $name --format '{{.Node}} {{.CurrentState}}' | awk '/Running/ { print $1 }' | sort | xargs; done
      """)
    #expect(
      found.lines == [
        "Docker 28.5.2, amd64, 4 CPUs, 1GiB: worker2", "Docker 29.7.2, amd64, 4 CPUs, 1GiB: manager1",
        "Docker 29.7.2, arm64, 8 CPUs, 1GiB: worker1", "aarch64 8 aarch64 8 1073741824", "a b", "worker1",
        "manager1 worker2",
      ])
  }

  @Test("a dind tag chooses the version, and the nearest one stands in with a notice") func tags() throws {
    let found = try command.script(
      """
      echo 'services: {old: {image: "docker:24-dind"}, new: {image: "docker:29-dind", environment: [DOCKER_MIN_API_VERSION=1.30]}}' >nodes.yml
      swarmlab up --speed 20 -f nodes.yml 2>&1 | grep -c 'Docker 24 is not simulated'; eval "$(swarmlab env)"
      docker run -d --privileged --name late --hostname late docker:29.1-dind >&2; swarmlab clock advance 5s >&2
      for name in old new late; do docker exec $name docker version -f '{{.Server.Version}} {{.Server.MinAPIVersion}}'; done
      swarmlab status | grep -c '^not modelled  late: Docker 29.1 is not simulated'
      """)
    #expect(found.lines == ["1", "28.5.2 1.24", "29.7.2 1.30", "29.7.2 1.40", "1"])
  }

  @Test(
    "a machine option that cannot have its effect is refused",
    arguments: [
      ("--engine-version latest", "such as 28.5 or 29"),
      ("--arch worker1,worker9:arm64", "no node is called 'worker9'"),
      ("--cpus -1", "from 1 to 1024"), ("--bare --node a --label a:b=c", "only the nodes of a swarm"),
      ("--lab 115 --engine-version 29", "Leave out --engine-version"),
    ])
  func refusal(options: String, message: String) throws {
    let result = try command.run(["up"] + options.components(separatedBy: " "))
    #expect(result.code != 0)
    #expect(result.error.contains(message))
  }
}
