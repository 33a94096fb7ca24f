import Foundation
import Testing

/// Tests `lab incident`. `scripts/incidents` solves and explains the incidents of many seeds.
@Suite struct IncidentTests {
  private static let recipe: String = """
    - name: own
      cause: node-unavailable
      break: "[root@<manager> ~]# docker node update --availability pause <worker>"
      repair: "[root@<manager> ~]# docker node update --availability active <worker>"
      look: "[root@<manager> ~]# docker node ls"
      hint: {en: Look., ko: 보세요.}
      story: It was paused.
    """

  @Test("a seed gives the same commands in both languages, also from a recipe that Windows saved")
  func languages() throws {
    let lines = try Command().script(
      """
      printf '\\xef\\xbb\\xbf' >r.yml; sed 's/$/\\r/' >>r.yml <<'END'
      \(Self.recipe)
      END
      for file in a.lab.md a.ko.lab.md; do swarmlab lab incident --seed 3 --recipes r.yml --only own $file >&2; done
      diff <(grep -E '^(\\[root|\\$ )' a.lab.md) <(grep -E '^(\\[root|\\$ )' a.ko.lab.md)
      grep -hE '^(causes|Look|보세요)' a.lab.md a.ko.lab.md
      """
    ).lines
    #expect(lines == ["causes: [node-unavailable]", "Look.", "causes: [node-unavailable]", "보세요."])
  }

  @Test(
    "a bad recipe is refused with its reason, and no file is written",
    arguments: [
      ("s/<worker>/<wroker>/", "<wroker> has no value"), ("s/node-unavailable/paused/", "node-off"),
      ("/repair:/d", "`repair:` is missing"), ("s/look: \"[^#]*# /look: \"/", "begin each command with a prompt"),
    ])
  func badRecipe(edit: String, message: String) throws {
    let text = try Command().script(
      """
      sed '\(edit)' >r.yml <<'END'
      \(Self.recipe)
      END
      swarmlab lab incident --recipes r.yml a.lab.md 2>&1 || test ! -e a.lab.md
      """
    ).out
    #expect(text.contains(message))
  }

  @Test("an incident's name stands for the lab's own, which keeps its customers' count across a stop")
  func namedIncident() throws {
    let lines = try Command().script(
      """
      seed() { grep -o 'seed: [0-9]*' "$SWARMLAB_HOME/lab/book"; }
      sent() { swarmlab exec manager1 docker logs --tail 1 customers | cut -d' ' -f2; }
      { swarmlab up --lab incident-1; swarmlab clock advance 3m; } >&2
      first=$(seed); before=$(sent)
      { swarmlab stop; swarmlab up --lab incident-1.ko; swarmlab clock advance 30s; } >&2
      test "$first" = "$(seed)"; test "$(sent)" -gt "$before"
      echo 9 | swarmlab lab debrief --give-up --ask 2>&1 | tail -n 1
      echo 1 | swarmlab lab debrief --ask | grep -cE '^(Right|No, it was)'
      { swarmlab stop; swarmlab up; } >&2
      echo 2 | swarmlab lab debrief --ask
      """
    ).lines
    #expect(lines.prefix(2).map { $0.hasSuffix("Nothing was stored.") || $0 == "1" } == [true, true], "\(lines)")
    #expect(!lines.contains { $0.hasPrefix("Right") || $0.hasPrefix("No, it was") })
    #expect(lines.contains { $0.hasPrefix("Customers lost") })
    #expect(lines.contains { $0.contains("다음 명령으로 확인할 수 있습니다.") })
  }

  /// Plants a recipe, runs `repair` on the first manager, and returns what the check says.
  private func verdict(on recipe: String, after repair: String) throws -> String {
    try Command().script(
      """
      swarmlab lab incident --seed 1 --only \(recipe) a.lab.md >&2
      { sed '/^```solution/,$d' a.lab.md; cat; } >b.lab.md <<'END'
      ```solution repaired
      [root@manager1 ~]# \(repair)
      $ swarmlab clock advance 2m
      ```
      END
      swarmlab lab test --seeds 1 b.lab.md || true
      """
    ).out
  }

  @Test(arguments: [
    ("scaled-to-zero", "docker service scale -d shop_booking=3", "the next deployment undid your repair"),
    (
      "database-unpinned", "docker service update --constraint-add node.labels.storage==ssd shop_db",
      "the next deployment undid your repair"
    ),
    ("staging-on-the-network", "docker service scale -d staging_db=0", "the cause was still there"),
    ("engine-stopped", "ssh worker1 systemctl start docker", "did not come back after a reboot: worker1"),
    (
      "volume-renamed", "curl -X PUT -d item=bicycle manager1:8088/orders/1001",
      "does not return order 1001 as it was stored"
    ),
    (
      "restart-condition-none", "docker service update -d --force shop_db",
      "shop_db no longer replaces a task that ends"
    ),
    (
      "cache-password",
      "sed -i.old '/^      DB_HOST:/i\\      CACHE_PASSWORD: '$(grep -o 'requirepass [a-z]*' stack.yml | cut -d' ' -f2) stack.yml; "
        + "sed -i.old 's/^    image: redis.*/&\\n    ports: [\"6379:6379\"]/' stack.yml; docker stack deploy -d -c stack.yml shop",
      "shop_cache publishes its port 6379"
    ),
  ])
  func aRepairThatLeavesTheCauseOrLosesDataIsToldSo(recipe: String, repair: String, message: String) throws {
    #expect(try verdict(on: recipe, after: repair).contains(message))
  }

  @Test func aTeachersRecipeThatARestartSolvesGetsAWarningAndNoPassForARestart() throws {
    let text = try Command().script(
      """
      sed 's/@<manager>.*pause <worker>/@<worker> ~]# systemctl stop docker/; s/@<manager>.*active <worker>/@<worker> ~]# systemctl start docker/' >r.yml <<'END'
      \(Self.recipe)
      END
      swarmlab lab incident --seed 1 --recipes r.yml --only own --start a.lab.md 2>&1
      { swarmlab stop; swarmlab up; swarmlab clock advance 2m; } >&2
      swarmlab lab check || true
      """
    ).out
    #expect(text.contains("was restarted, which undoes this incident without a repair") && text.contains("0 of 1 done"))
    #expect(text.contains("warning: restarting the lab solves own."))
    #expect(text.contains("Wrote a.lab.md"))
  }

  @Test("the managers are unlocked before a repair that needs them", arguments: [1, 43])
  func repairOrder(seed: Int) throws {
    let text = try Command().script(
      """
      swarmlab lab incident --seed \(seed) --level 2 --only locked-manager --only forgotten-drain a.lab.md >&2
      grep -A1 '^```solution' a.lab.md; grep '^causes' a.lab.md
      """
    ).out
    #expect(text.contains("docker swarm unlock") && text.contains("node-unavailable"), "\(text)")
  }

  @Test func aRecipeThatFailsOnTheShopIsRefusedWithItsName() throws {
    let recipes = Command.repository + "/Tests/Data/Incidents/recipes.yml"
    let text = try Command().script(
      """
      swarmlab lab incident --seed 1 --recipes '\(recipes)' --only api-recreated a.lab.md 2>&1 || test ! -e a.lab.md
      """
    ).out
    #expect(text.contains("correct the recipes:\n  api-recreated: "), "\(text)")
  }

  @Test func anInterruptedSetupIsMadeAgain() throws {
    let text = try Command().script(
      """
      swarmlab lab copy 201 a.lab.md >&2
      awk '1; /^```setup/ { print "$ for second in $(seq 30); do sleep 1; done" }' a.lab.md >slow; mv slow a.lab.md
      swarmlab up --lab a.lab.md >&2 &
      for _ in $(seq 6000); do grep -qs '"began"' "$SWARMLAB_HOME/lab/book" && break; sleep 0.01; done
      kill -9 $!; wait
      swarmlab lab check 2>&1 || true
      swarmlab up --lab a.lab.md 2>&1
      swarmlab lab goto end; swarmlab ls; swarmlab up --name lab-kept 2>&1
      """
    ).out
    #expect(text.contains("kept as lab-kept") && text.contains("\nlab-kept "), "\(text)")
    #expect(text.contains("resumes without that challenge") && !text.contains("lab-kept-kept"))
    #expect(text.contains("the lab's set-up was interrupted"))
    #expect(text.contains("so the lab is made again"))
  }
}
