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
      swarmlab lab debrief --give-up
      """
    ).lines
    #expect(lines.contains { $0.hasPrefix("Customers lost") })
    #expect(lines.contains { $0.contains("다음 명령으로 확인할 수 있었습니다.") })
  }
}
