import EngineTypes
import Testing

/// The command line. `DiagnosisTests` has the rules and the remedies.
@Suite struct ExplainTests {
  private static let prelude: String = """
    swarmlab up --seed 7 --speed 20 --managers 1 --workers 2 >&2; eval "$(swarmlab env manager1)"
    docker service create -d --name ok nginx >&2
    docker service create -d --name web --constraint node.labels.disk==ssd nginx >&2; swarmlab clock advance 40s >&2

    """

  @Test func explainLeavesTheLabUnchangedAndItsPrintedRemedyWorks() throws {
    let found = try Command().script(
      Self.prelude + """
        swarmlab clock pause >&2; before=$(swarmlab trace)
        swarmlab explain >&2; swarmlab explain --check >&2 || echo "swarm: $?"
        swarmlab explain ok --check | tail -1
        swarmlab explain web | sed '1,/^This helps/d' | tee remedy
        swarmlab explain web --json | grep -o '"command":.*'
        test "$before" = "$(swarmlab trace)"
        swarmlab clock resume >&2; bash -e remedy >&2; swarmlab clock advance 20s >&2; swarmlab explain --check | tail -1
        swarmlab explain nothing 2>&1 || echo $?
        """
    ).lines
    let remedy = "swarmlab exec manager1 docker node update --label-add disk=ssd worker1"
    #expect(
      found == [
        "swarm: 1", "Nothing needs doing.", "  " + remedy, #""command":"\#(remedy)"}"#, "Nothing is wrong.",
        "swarmlab: 'nothing' is not a service, task or node of this lab. Services: ok and web; nodes: manager1, worker1 and worker2.",
        "1",
      ])
  }

  @Test func aLostLabelIsTriedOnTheNodeThatHadIt() throws {
    let result = try Command().script(
      Self.prelude + """
        for change in add=disk=ssd rm=disk; do docker node update --label-$change worker2; swarmlab clock advance 5m; done >&2
        swarmlab explain --context "$(swarmlab context manager1)" --json
        """)
    #expect(
      try JSON.parse(result.out)["steps"][0]["words"] == [
        "docker", "node", "update", "--label-add", "disk=ssd", "worker2",
      ])
  }

  /// A lab stands in for the real swarm.
  @Test func aContextAndACaptureGetTheSameDiagnosisAndNoGuessedNode() throws {
    let lines = try Command().script(
      Self.prelude + """
        swarmlab capture swarm.json >&2
        swarmlab explain --context "$(swarmlab context manager1)" --json
        swarmlab explain --from swarm.json --json
        swarmlab explain --context "$(swarmlab context worker1)" 2>&1 | grep -o 'is a worker' || true
        docker node inspect --format '{{len .Spec.Labels}}' worker1
        """
    ).lines
    for (line, source) in zip(lines, ["manager", "capture"]) {
      let answer = try JSON.parse(line)
      #expect(answer["source"].string == source)
      #expect(answer["problems"] == 1)
      #expect(answer["findings"][0]["kind"] == "unsatisfied-constraints")
      #expect(
        answer["findings"][0]["remedies"][0]["steps"][0]["words"] == [
          "docker", "node", "update", "--label-add", "disk=ssd", "NODE",
        ])
    }
    #expect(lines.suffix(2) == ["is a worker", "0"])
  }
}
