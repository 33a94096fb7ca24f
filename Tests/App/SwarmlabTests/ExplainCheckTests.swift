import Testing

@Suite struct ExplainCheckTests {
  @Test func anAcceptedFindingPassesUntilItAffectsAService() throws {
    let lines = try Command().script(
      """
      check() { swarmlab clock advance 1m >&2; swarmlab explain --check "$@" >&2 && echo passes || echo "fails with $?"; }
      swarmlab up --workers 1 >&2; swarmlab chaos kill worker1
      check; check --accept node-off:worker1; check --accept node-off:manager1; check --accept worker1
      swarmlab docker service create -d --name web --constraint node.role==worker nginx >&2
      check --accept node-off:worker1
      """
    ).lines
    #expect(lines == ["fails with 1", "passes", "fails with 1", "fails with 64", "fails with 1"])
  }

  @Test func aSwarmOnTheLaptopIsSeen() throws {
    let result = try Command().script(
      "swarmlab up --empty >&2; swarmlab docker swarm init >&2; swarmlab explain --check")
    #expect(result.out.contains("1 of 1 node ready"))
  }
}
