import Testing

@Suite(.timeLimit(.minutes(10))) struct TimedFaultTests {
  @Test func aNodeAnswersOnItsSocketAfterItsFaultHasExpired() throws {
    let lines = try Command().script(
      """
      swarmlab up --seed 7 --workers 1 >&2; eval "$(swarmlab env worker1)"
      for fault in power-cut kill; do
        swarmlab chaos $fault worker1 --for 5s >&2; swarmlab clock advance 30s >&2
        docker info --format '{{.Name}}'
      done
      """
    ).lines
    #expect(lines == ["worker1", "worker1"])
  }
}
