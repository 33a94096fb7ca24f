import Foundation
import Testing

/// `up --from` and `experiment --from`, with a capture of another lab.
@Suite(.timeLimit(.minutes(10))) struct CapturedLabTests {
  private static let stack: String = """
    services:
      web:
        image: nginx:1.27
        ports: ["8080:80"]
        environment: {API_TOKEN: "${TOKEN:-first-token}", empty: ""}
        command: [sh, -c, "exec nginx -g 'daemon off;' # hunter2"]
        healthcheck: {test: "true hunter2", interval: 2s}
        secrets: [key]
        configs: [site]
        deploy: {replicas: 2, labels: {password: hunter2}}
    secrets: {key: {file: key}}
    configs: {site: {file: site}}

    """

  @Test("an unchanged stack file replaces no restored task, also after a kill, a rewind, a fork, a save and a restart")
  func lifecycle() throws {
    let command = try Command()
    try Self.stack.write(toFile: command.home + "/shop.yml", atomically: true, encoding: .utf8)
    let result = try command.script(
      """
      exec 3>&1 >&2
      echo hunter2 | tee key site
      use() { export SWARMLAB_LAB=$1; eval "$(swarmlab env manager1)"; }
      deploy() { docker stack deploy -d -c shop.yml shop; swarmlab clock advance 40s; }
      tasks() { docker service ps -f desired-state=running --format "$1" shop_web | sort; }
      check() {
        local before=$(tasks '{{.ID}}')
        deploy
        [ "$before" = "$(tasks '{{.ID}}')" ] && echo "$1: kept" >&3 || echo "$1: replaced" >&3
      }
      swarmlab up --workers 2 --seed 1 --speed 20; use lab
      swarmlab chaos power-cut worker2; deploy
      real=$(tasks '{{.Name}} {{.Node}} {{.Image}}')
      swarmlab capture swarm.json; swarmlab down

      swarmlab experiment --from swarm.json -c shop.yml --fault 'drain worker1' --seeds 1 --rate 2 --format table >report
      grep -o 'shop.yml updates the captured stack shop' report >&3
      swarmlab up --from swarm.json --seed 2 --speed 20 >notes; use lab; rm swarm.json
      grep -o '^Restored from the capture of manager1' notes >&3
      [ "$real" = "$(tasks '{{.Name}} {{.Node}} {{.Image}}')" ]
      check new
      TOKEN=second-token check changed
      swarmlab clock rewind; swarmlab clock resume
      check rewound
      kill -KILL $(swarmlab status --json | sed -n 's/.*"pid": *\\([0-9]*\\).*/\\1/p')
      eventually 'swarmlab up'; swarmlab clock advance 1m
      check killed
      swarmlab fork copy; swarmlab down; use copy
      swarmlab save saved; swarmlab down; swarmlab up --from saved --name lab; use lab
      swarmlab stop; swarmlab up; swarmlab clock resume; swarmlab clock advance 1m
      check restarted
      docker node inspect -f '{{.Status.State}}' worker2 >&3
      """)
    #expect(
      result.out.split(separator: "\n") == [
        "shop.yml updates the captured stack shop", "Restored from the capture of manager1", "new: kept",
        "changed: replaced", "rewound: kept", "killed: kept", "restarted: kept", "down",
      ])
  }
}
