import Testing

/// `up -f`. `DindRigTests` has the files whose scripts start the engines.
@Suite struct ComposeLabTests {
  @Test func portsAndVolumesLastThroughAKillARestartACopyAndARewind() throws {
    let lines = try Command().script(
      """
      mkdir stack; echo hello >stack/note; export SWARMLAB_LAB=lab
      look() {
        swarmlab clock advance 10s >&2
        echo "$1:" $(swarmlab exec lab-manager-1 sh -c 'cat /stack/note; hostname -i') $(swarmlab docker port manager 80 | head -n 1)
      }
      swarmlab up -f docker-compose.lab.yml --speed 20 >&2; look new
      swarmlab docker rm -f manager >&2; swarmlab clock rewind >&2; look rewound
      swarmlab fork forked >&2; SWARMLAB_LAB=forked look forked
      swarmlab save saved >&2; swarmlab up --name opened --from saved >&2; SWARMLAB_LAB=opened look opened
      kill -9 $(swarmlab status --json | sed 's/.*"pid":\\([0-9]*\\).*/\\1/'); eventually 'swarmlab up >&2'; look killed
      swarmlab stop >&2; swarmlab up -f docker-compose.lab.yml >&2; look resumed
      """
    ).lines
    let steps = ["new", "rewound", "forked", "opened", "killed", "resumed"]
    #expect(lines == steps.map { "\($0): hello 192.168.99.100 0.0.0.0:8000" })
  }

  @Test func aServicesNameMeansItsNodeWhateverElseTheFileHolds() throws {
    let lines = try Command().script(
      """
      cat >rig.yml <<'END'
      services:
        a: {image: "docker:dind", hostname: first}
        worker: {image: "docker:dind", privileged: true, deploy: {replicas: 2}}
        fixed: {image: "docker:dind", privileged: true, networks: {own: {ipv4_address: 10.5.0.9}}}
        client: {image: "docker:cli", command: [sh, -c, "sleep 86400"], volumes: ["data:/data"]}
      networks: {own: {ipam: {config: [{subnet: 10.5.0.0/24}]}}}
      volumes: {data: {external: true}}
      END
      swarmlab up -f rig.yml --speed 20 | head -n 1 | cut -d, -f1
      swarmlab exec a hostname; swarmlab exec a docker info -f '{{.Name}}'
      swarmlab exec fixed docker swarm init | grep -o '[0-9.]*:2377'
      swarmlab exec worker true; swarmlab chaos kill worker; swarmlab exec lab-worker-1 true || echo killed
      """
    ).lines
    #expect(lines == ["Lab lab is up: 4 bare nodes", "first", "first", "10.5.0.9:2377", "killed"])
  }
}
