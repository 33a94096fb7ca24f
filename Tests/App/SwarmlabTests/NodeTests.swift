import Foundation
import Testing

@Suite struct NodeTests {
  private let command: Command

  init() throws { command = try Command() }

  /// Runs a script beside a new lab, with `docker` at its manager and `on NODE SCRIPT` for a node's shell.
  private func lines(up options: String, _ script: String) throws -> [String] {
    try command.script(
      """
      swarmlab up --seed 7 --speed 20 \(options) >&2; eval "$(swarmlab env manager1)"
      on() { swarmlab exec "$1" sh -c "$2"; }
      pass() { swarmlab clock advance "$1" >&2; }
      laptop() { (eval "$(swarmlab env)"; docker "$@" >&2); }
      \(script)
      """
    ).lines
  }

  @Test func aNewHostnameAndADisabledEngineLastAndCanBeRewound() throws {
    let found = try lines(
      up: "--workers 2",
      """
      show() {
        swarmlab clock advance 90s --name $1 >&2
        swarmlab exec --name $1 manager1 docker node ls -f role=worker --format '{{.Hostname}} {{.Status}}' | xargs
      }
      on worker1 'hostnamectl set-hostname box'; on worker2 'systemctl disable --now docker'; show lab
      on worker1 'hostnamectl set-hostname undone'; swarmlab clock rewind >&2; show lab
      swarmlab fork copy >&2; show copy
      swarmlab save one.swarmlab >&2; swarmlab up --name saved --from one.swarmlab >&2; show saved
      swarmlab stop >&2; swarmlab up >&2; show lab
      """)
    #expect(found == Array(repeating: "box Ready worker2 Down", count: 5))
  }

  @Test("a node follows its container's networks, and keeps a new address when the lab starts again") func address()
    throws
  {
    let found = try lines(
      up: "--workers 1",
      """
      state() { pass 40s; docker node inspect worker1 -f '{{.Status.State}} {{.Status.Addr}}'; }
      laptop network disconnect lab worker1; state
      laptop network connect --ip 192.168.99.150 lab worker1; state
      swarmlab stop >&2; swarmlab up | grep -c '^worker1 *192.168.99.150'; state
      laptop network disconnect lab manager1; laptop network connect --ip 192.168.99.151 lab manager1; state
      docker swarm join-token worker | grep -o '192.168.*'
      laptop network disconnect lab manager1; laptop network connect --ip 192.168.99.100 lab manager1; state
      """)
    #expect(
      found == [
        "down 192.168.99.101", "ready 192.168.99.150", "1", "ready 192.168.99.150", "down 192.168.99.150",
        "192.168.99.100:2377", "ready 192.168.99.150",
      ])
  }

  @Test("a firewall and a failed engine outlive the lab's server") func lasting() throws {
    let found = try lines(
      up: "--workers 2",
      """
      on manager1 'ufw allow from 192.168.99.102; ufw enable' >&2; on worker2 'echo "{" >/etc/docker/daemon.json'
      swarmlab stop >&2; swarmlab up >&2; swarmlab status | grep -c '^worker2 *no engine'
      on worker2 'rm /etc/docker/daemon.json; systemctl start docker'; pass 60s
      docker node ls --format '{{.Status}}'; swarmlab chaos heal all >&2; on manager1 'ufw status'
      """)
    #expect(found == ["1", "Ready", "Down", "Ready", "Status: inactive"])
  }

  @Test("an external server exists only if declared, and keeps its files") func outsideServer() throws {
    let found = try lines(
      up: "--workers 1 --outside-server 10.0.0.9 --outside-server localhost:24224",
      """
      nfs() { echo "--mount src=v$1,dst=/v,volume-opt=type=nfs,volume-opt=device=:/x,volume-opt=o=addr=10.0.0.$1"; }
      docker run --rm $(nfs 9) --log-driver fluentd alpine sh -c 'echo kept >/v/f'
      docker run --rm $(nfs 8) alpine true || swarmlab status | grep -c '^not modelled  10.0.0.8:2049.*--outside-server'
      swarmlab stop >&2; swarmlab up >&2; swarmlab exec worker1 docker run --rm $(nfs 9) alpine cat /v/f
      swarmlab up --name other --outside-server 'a b' || echo $?
      """)
    #expect(found == ["1", "kept", "64"])
  }

  @Test("status lists settings that were accepted but have no effect, and none for a plain service") func unmodelled()
    throws
  {
    let found = try lines(
      up: "--workers 0 --dockerd '*=--label a=b --storage-driver overlay2'",
      """
      docker service create -d --name plain nginx >&2; docker run -d nginx >&2; pass 10s; swarmlab status --json | grep -o '"notModelled":.*'
      docker network create -d overlay -o encrypted net >&2
      docker service create -d --name db --limit-cpu 1 --network net redis redis-server --replicaof a 6379 >&2
      on manager1 'echo "{\\"mtu\\": 1400}" >/etc/docker/daemon.json; systemctl restart docker'; pass 40s
      swarmlab status | sed -n 's/^not modelled  //p'
      """)
    #expect(
      found == [
        #""notModelled":[]}"#, "db: CPU and I/O limits slow nothing down", "db: redis's `replicaof` has no effect",
        "manager1: dockerd's `mtu` has no effect", "network net: its option `encrypted` has no effect",
      ])
  }

  @Test("a misspelt engine flag is rejected, and the error for an unknown tool lists the lab's tools") func refusals()
    throws
  {
    let found = try lines(
      up: "--workers 0",
      """
      swarmlab up --name other --dockerd '*=--lable a=b' 2>&1 | grep -c 'unknown flag: --lable'
      swarmlab exec manager1 tc qdisc 2>&1 | grep -c 'chaos slow'
      """)
    #expect(found == ["1", "1"])
  }
}
