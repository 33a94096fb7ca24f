import Foundation
import Testing

@Suite struct ExplainTests {
  struct Stuck: CustomTestStringConvertible {
    var testDescription: String { cause }
    let script: String
    var subject = "web"
    let cause: String
    let remedy: String
    var managers = 1
  }

  static let ways: [Stuck] = [
    Stuck(
      script: "docker node update --availability drain manager1; web --reserve-memory 900G nginx",
      cause: "2 nodes lack 921600 MiB of memory: worker1 and worker2.", remedy: "--reserve-memory"),
    Stuck(script: "web --reserve-cpu 64 nginx", cause: "3 nodes lack 64.0 CPUs", remedy: "--reserve-cpu"),
    Stuck(script: "web --generic-resource gpu=1 nginx", cause: "lack a free gpu", remedy: "--generic-resource-rm gpu"),
    Stuck(
      script: "web --constraint node.labels.disk==ssd nginx", subject: "web.1",
      cause: "3 nodes fail the constraint node.labels.disk==ssd", remedy: "--label-add disk=ssd worker1"),
    Stuck(
      script: "web --mode global --constraint 'node.hostname == db' nginx", cause: "the constraint node.hostname == db",
      remedy: "--constraint-rm 'node.hostname == db'"),
    Stuck(
      script: "docker node update --availability drain worker1; web --constraint node.hostname==worker1 nginx",
      cause: "1 node is drained: worker1", remedy: "--availability active worker1"),
    Stuck(
      script: "web --constraint node.labels.a==2 nginx; pass 5s; docker service update -d web; "
        + "for value in 1 2; do pass 5s; docker node update --label-add a=$value worker1; done",
      cause: "Swarm stops retrying such a task", remedy: "--force web"),
    Stuck(
      script: "web --replicas 5 --replicas-max-per-node 1 nginx", cause: "reached the limit of 1 per node",
      remedy: "--replicas-max-per-node 2"),
    Stuck(
      script: "web --replicas 4 -p mode=host,published=28430,target=80 nginx",
      cause: "3 nodes have the host port in use",
      remedy: "web=3"),
    Stuck(script: "web --log-driver loki nginx", cause: "lack a driver", remedy: "--log-driver json-file"),
    Stuck(
      script: "web --mount type=bind,src=/srv/data,dst=/d nginx", cause: "bind source path does not exist",
      remedy: "mkdir -p /srv/data"),
    Stuck(
      script: "swarmlab chaos registry-down; web --no-resolve-image nginx", cause: "No such image",
      remedy: "chaos heal f1"),
    Stuck(
      script: "web --health-cmd false --health-interval 2s nginx", cause: "unhealthy container",
      remedy: "--no-healthcheck"),
    Stuck(
      script: "web alpine sleep 1d; pass 20s; docker service update -d --args false web", cause: "Its update is paused",
      remedy: "service rollback"),
    Stuck(
      script: "web --replicas 3 --update-delay 1h nginx; pass 20s; docker service update -d --env-add A=1 web",
      cause: "Its update waits 1h", remedy: "--update-delay 0s"),
    Stuck(
      script: "web --restart-condition none nginx; pass 20s; swarmlab chaos kill-task web.1",
      cause: "Its restart policy (none) makes no new task", remedy: "--force"),
    Stuck(
      script: "docker network create -d overlay --subnet 10.9.0.0/28 n; web --network n --replicas 20 nginx",
      cause: "for an address", remedy: "service scale"),
    Stuck(
      script: "web --constraint node.labels.a==b --reserve-cpu 64 nginx", cause: "64.0 CPUs",
      remedy: "web && swarmlab exec manager1 docker node update --label-add a=b"),
    Stuck(
      script: "web nginx; pass 20s; swarmlab chaos kill manager2 manager3", cause: "a quorum is 2 of 3 managers",
      remedy: "chaos restart manager2 manager3", managers: 3),
    Stuck(
      script:
        "web --constraint node.role==worker nginx; pass 20s; swarmlab chaos wipe manager2 manager3; swarmlab chaos restart all",
      cause: "and 1 runs", remedy: "--force-new-cluster", managers: 3),
    Stuck(script: "swarmlab chaos cut worker1", subject: "worker1", cause: "`cut worker1`", remedy: "chaos heal f1"),
    Stuck(
      script: "swarmlab chaos block-port manager1 2377; swarmlab chaos kill worker1; swarmlab chaos restart worker1",
      subject: "worker1", cause: "`block-port manager1 2377`", remedy: "chaos heal"),
    Stuck(
      script: "swarmlab exec worker1 systemctl stop docker", subject: "worker1", cause: "engine of worker1 is stopped",
      remedy: "systemctl start docker"),
    Stuck(
      script: "swarmlab exec worker1 docker swarm leave", subject: "worker1", cause: "not part of a swarm",
      remedy: "docker swarm join"),
  ]

  private static func prelude(managers: Int = 1) -> String {
    """
    swarmlab up --seed 7 --speed 20 --managers \(managers) --workers 2 >&2; eval "$(swarmlab env manager1)"
    web() { docker service create -d --name web "$@"; }
    pass() { swarmlab clock advance "$1" >&2; }

    """
  }

  @Test("explain names the cause of a problem, and its suggested command fixes it", arguments: ways)
  func recovers(way: Stuck) throws {
    let found = try Command().script(
      Self.prelude(managers: way.managers) + """
        { \(way.script); } >&2; pass 40s
        swarmlab explain \(way.subject) | tee explained; echo ---
        sed '1,/^This helps/d' explained >remedy; test -s remedy; bash -e remedy >&2; pass 3m
        sed -z 's/\\n */ \\&\\& /g' remedy; echo ---
        if [ \(way.subject) = worker1 ]; then docker node ls --format '{{.Hostname}} {{.Status}}' | grep -c 'worker1 Ready'
        else docker service ls --format '{{.Replicas}}' | grep -cE '^([1-9][0-9]*)/\\1( |$)'; fi
        swarmlab explain \(way.subject) --json
        """
    ).out.components(separatedBy: "---\n")
    #expect(found[0].contains(way.cause), "\(found[0])")
    #expect(found[1].contains(way.remedy), "\(found[0])")
    #expect(found[2].hasPrefix("1\n") && found[2].contains(#""healthy":true"#), "\(found[2])")
  }

  @Test("explain suggests only fixes that worked in a trial, and leaves the lab unchanged") func honest() throws {
    let found = try Command().script(
      Self.prelude() + """
        web alpine false >&2; docker service create -d --name ok nginx >&2; pass 40s
        swarmlab clock pause >&2; before=$(swarmlab trace)
        swarmlab explain web | tail -1; swarmlab explain web --json | grep -o '"command":.*'; swarmlab explain ok
        test "$before" = "$(swarmlab trace)"
        swarmlab chaos kill-task ok.1 >&2; swarmlab clock advance 1s >&2; swarmlab explain ok | tail -1 | cut -d: -f1
        swarmlab explain nothing 2>&1 || echo $?
        """
    ).lines
    #expect(
      found == [
        "In a copy of the lab, neither waiting 180 s nor a known command has helped.", #""command":null}"#,
        "Service ok has 1 of 1 tasks running.", "Nothing needs doing.", "It needs no help",
        "swarmlab: 'nothing' is not a service, task or node of this lab. Services: ok and web; nodes: manager1, worker1 and worker2.",
        "1",
      ])
  }
}
