import Testing

/// The ways in which people's test rigs start `docker:dind` and form a swarm.
@Suite struct DindRigTests {
  private static let rig = """
    services:
      manager:
        image: docker:29-dind
        privileged: true
        command: [sh, -ec, "echo preparing; exec dockerd -H tcp://0.0.0.0:2375 --label role=first"]
        healthcheck: {test: "docker -H localhost:2375 info", interval: 1s}
      founder:
        image: docker:29-cli
        environment: {DOCKER_HOST: "tcp://manager:2375"}
        depends_on: {manager: {condition: service_healthy}}
        command: docker swarm init
      worker:
        image: docker:dind
        privileged: true
        deploy: {replicas: 2}
        command:
          - sh
          - -c
          - |
            until docker swarm join --token "$$(docker -H manager swarm join-token -q worker)" manager:2377
            do sleep 1; done &
            dockerd >/var/log/dockerd.log
    """

  @Test func theScriptsOfAComposeFileFormTheSwarmWhichSurvivesARestartACopyAndARewind() throws {
    let result = try Command().script(
      """
      cat >rig.yml <<'END'
      \(Self.rig)
      END
      nodes() { swarmlab clock advance 30s >&2; swarmlab exec lab-manager-1 docker node ls --format '{{.Status}}' </dev/null; }
      ready() { nodes | grep -c Ready; }
      swarmlab up -f rig.yml >&2; nodes
      swarmlab exec lab-manager-1 docker info --format '{{.Labels}}' </dev/null
      (eval "$(swarmlab env --shell bash)"; swarmlab docker logs lab-manager-1 2>&1 | grep -o 'listen on \\[.*[0-9]')
      swarmlab fork forked >&2; SWARMLAB_LAB=forked ready
      swarmlab save rig.swarmlab >&2; swarmlab up --name opened --from rig.swarmlab >&2; SWARMLAB_LAB=opened ready
      (eval "$(swarmlab env --shell bash)"; swarmlab docker rm -f lab-worker-1 >&2); swarmlab clock rewind >&2; ready
      swarmlab stop >&2; swarmlab up >&2; nodes | wc -l | tr -d ' '
      """)
    #expect(result.lines == ["Ready", "Ready", "Ready", "[role=first]", "listen on [::]:2375", "3", "3", "3", "3"])
  }

  @Test func upAndStatusCountTheMachinesThatComposeHasMade() throws {
    let result = try Command().script(
      """
      cat >rig.yml <<'END'
      \(Self.rig)
      END
      swarmlab up -f rig.yml --seed 1; swarmlab status
      """)
    #expect(result.out.contains("Lab lab is up: the laptop and 3 machines, seed 1.\nNODE"))
    #expect(result.out.contains("Lab lab is running: the laptop and 3 machines, seed 1."))
  }

  @Test func curlAndWgetInAContainerReachThePlainAPIPort() throws {
    let result = try Command().script(
      """
      swarmlab up --empty >&2; eval "$(swarmlab env --shell bash)"; d() { swarmlab docker "$@"; }
      d network create rig >&2
      d run -d --privileged --network rig --name plain -h plain -e DOCKER_TLS_CERTDIR= \\
        --health-cmd 'wget -qO- localhost:2375/_ping' --health-interval 1s docker:dind >&2
      d run -d --privileged --network rig --name client docker:dind >&2
      api() { path=$1; shift; d exec client curl -sS -m 3 "$@" "http://plain:2375$path"; }
      api /_ping; echo
      api /swarm/init -H 'Content-Type: application/json' -d '{"ListenAddr":"0.0.0.0"}' -o /dev/null -w '%{http_code}\\n'
      api /nodes | grep -o '"Hostname":"[a-z]*"'
      api /services/absent -i | head -n 1 | tr -d '\\r'
      api /volumes/create -H 'Content-Type: application/json' -d '{}' >&2
      api '/events?since=1' | grep -c '"Type":"volume","Action":"create"' || true
      d exec client sh -c '{ echo nonsense; echo; } | nc plain 2375' | head -n 1 | tr -d '\\r'
      swarmlab clock advance 5s >&2; d inspect -f '{{.State.Health.Status}}' plain
      d logs plain 2>&1 | grep -o -e 'listen on \\[.*[0-9]' -e /certs
      swarmlab chaos cut plain >&2; api /_ping || echo "status $?"
      """)
    #expect(
      result.lines == [
        "OK", "200", #""Hostname":"plain""#, "HTTP/1.1 404 Not Found", "1", "HTTP/1.1 400 Bad Request", "healthy",
        "listen on [::]:2375", "status 28",
      ], "\(result.error)")
  }

  @Test(.enabled(if: Command.has("curl"))) func theProxyDoesNotLeadToThePlainAPIPort() throws {
    let result = try Command().script(
      """
      swarmlab up --empty >&2; eval "$(swarmlab env --shell bash)"
      swarmlab docker run -d --privileged --name plain -e DOCKER_TLS_CERTDIR= docker:dind >&2
      eval "$(swarmlab env plain --shell bash --proxy)"; curl -s -o /dev/null -w '%{http_code}' http://plain:2375/info
      """)
    #expect(result.lines == ["403"])
  }

  @Test func onlyAnEngineWithoutTLSAnswersOnPort2375AndAFaultCutsItOff() throws {
    let result = try Command().script(
      """
      swarmlab up --empty >&2; eval "$(swarmlab env --shell bash)"; d() { swarmlab docker "$@"; }
      d network create rig >&2
      start() { name=$1; shift; d run -d --privileged --network rig --name $name -h $name -p 2375 "$@" >&2; }
      start plain -e DOCKER_TLS_CERTDIR= docker:dind; start old docker:18.09-dind; start secure docker:dind
      ask() { "$@" info --format '{{.Name}}' | grep . || echo unreachable; }
      for name in plain old secure; do ask d exec old docker -H tcp://$name:2375; done
      swarmlab ports >&2
      for name in plain secure; do ask d -H "tcp://127.0.0.1:$(d port $name 2375 | sed 's/.*://;q')"; done
      swarmlab chaos cut plain >&2; ask d exec old docker -H tcp://plain:2375
      """)
    #expect(result.lines == ["plain", "old", "unreachable", "plain", "unreachable", "unreachable"])
  }

  @Test func aDaemonThatTheLabCannotSeeIsReported() throws {
    let status = try Command().script(
      """
      swarmlab up --empty >&2; eval "$(swarmlab env --shell bash)"
      swarmlab docker run -d --privileged --name late docker:dind sleep 1000 >&2; swarmlab status
      """)
    #expect(status.out.contains("late: it is no machine"))
  }
}
