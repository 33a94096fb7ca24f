import Testing

/// A lab stands in for the real swarm.
@Suite struct CaptureCommandTests {
  @Test("a capture is private, replaces only a capture, and is not written after a failure") func files() throws {
    let result = try Command().script(
      """
      swarmlab up --workers 1 >&2; trap 'swarmlab down >&2' EXIT; eval "$(swarmlab env manager1)"
      docker service create -d --name web --network host -e TOKEN=CANARY nginx >&2
      try() { swarmlab capture "$@" 2>&1 | grep -oE '2 nodes, 1 service|left as it is|is a worker|cannot connect' || true; }
      try swarm.json; chmod 644 swarm.json; try swarm.json
      ls -l swarm.json | cut -c1-10; grep -c CANARY swarm.json || true
      echo mine > notes; try notes; cat notes
      try --context "$(swarmlab context worker1)" other.json
      DOCKER_HOST=unix://$HOME/none.sock try other.json
      ls *.json
      """)
    #expect(
      result.lines == [
        "2 nodes, 1 service", "2 nodes, 1 service", "-rw-------", "0", "left as it is", "mine", "is a worker",
        "cannot connect", "swarm.json",
      ])
  }
}
