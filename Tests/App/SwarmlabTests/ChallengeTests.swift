import Foundation
import Testing

/// Tests what a running lab withholds during a challenge, and the debrief.
@Suite struct ChallengeTests {
  /// Starts a small challenge. `state` prints whether the lab explains itself, and `page` serves the lesson page.
  private static let prelude: String = """
    cat >c.lab.md <<'END'
    ---
    nodes: {managers: 1, workers: 1}
    causes: [node-unavailable]
    ---
    ```setup
    $ swarmlab chaos slow worker1 1ms; swarmlab chaos heal all; swarmlab chaos slow worker1 2ms
    [root@manager1 ~]# docker node update --availability drain worker1
    $ swarmlab clock advance 30s
    ```
    ## Repair it
    ```check active
    [root@manager1 ~]# docker node inspect --format '{{.Spec.Availability}}' worker1
    active
    else: A node takes no tasks.
    ```
    ```solution active
    [root@manager1 ~]# docker node update --availability=active worker1
    ```
    Somebody drained it.
    END
    swarmlab up --lab c.lab.md >&2
    state() { if swarmlab explain manager1 >/dev/null 2>&1; then echo shown; else echo withheld; fi; }
    page() { (cd "$SWARMLAB_HOME/lab" && swarmlab desk); }

    """

  @Test("an open challenge refuses what no operator could do, and says how to give up") func refusals() throws {
    let commands = [
      "explain", "chaos ls", "chaos heal all", "report r.html", "clock rewind --to 5s", "fork early --at 5s",
      "lab debrief",
    ]
    let lines = try Command().script(
      Self.prelude + commands.map { "swarmlab \($0) 2>&1 || true" }.joined(separator: "\n")
    ).lines
    #expect(lines.count { $0.contains("is withheld until") && $0.contains("--give-up") } == commands.count, "\(lines)")
  }

  @Test func usersListAndHealTheirOwnFaultsAndNoOthers() throws {
    let lines = try Command().script(
      Self.prelude + """
        faults() { echo "$1:" $(swarmlab chaos ls | awk 'NR > 1 { print $2 }'); }
        swarmlab chaos cut worker1; faults injected
        swarmlab stop >&2; swarmlab up >&2; faults resumed
        swarmlab chaos heal worker1; faults healed
        swarmlab chaos heal f2 || echo refused
        swarmlab lab debrief --give-up >&2; faults ended
        """
    ).lines
    #expect(lines == ["injected: cut", "resumed: cut", "healed:", "refused", "ended: slow"])
  }

  @Test("the feed and the page have neither the state nor the answers", .enabled(if: Command.has("curl")))
  func feedAndPage() throws {
    let text = try Command().script(
      Self.prelude + """
        url=$(swarmlab dashboard)
        curl -sN --noproxy '*' "${url}events" >feed &
        eventually 'grep -q "^event: clock" feed'
        cat feed
        for route in history history/protocol next; do curl -s --noproxy '*' "$url$route"; done
        page </dev/null
        """
    ).out
    #expect(text.contains(#""withheld":true"#))
    #expect(text.contains(#""isWithheld":true"#))
    for secret in ["drain", "availability=active", "node-unavailable"] { #expect(!text.contains(secret)) }
  }

  @Test("a challenge stays open, and later stays given up, across a stop, a kill, a rewind, a fork and a save")
  func survival() throws {
    let lines = try Command().script(
      Self.prelude + """
        . '\(Command.repository)/Tests/Support/walk-functions.sh'
        export SWARMLAB_LAB=lab
        tour() {
          { swarmlab stop; swarmlab up; } >&2; state
          { kill_server; swarmlab up; } >&2; state
          { swarmlab clock advance 20s; swarmlab clock rewind 10s; } >&2; state
          swarmlab fork fork$1 >&2; SWARMLAB_LAB=fork$1 state
          { swarmlab save $1.swarmlab; swarmlab up --name saved$1 --from $1.swarmlab; } >&2; SWARMLAB_LAB=saved$1 state
        }
        tour 1 | xargs
        swarmlab lab debrief --give-up >&2
        tour 2 | xargs
        SWARMLAB_LAB=fork1 state
        """
    ).lines
    #expect(lines == ["withheld withheld withheld withheld withheld", "shown shown shown shown shown", "withheld"])
  }

  @Test("a passed check ends it, and the debrief and the timeline have the student's commands") func solved() throws {
    let text = try Command().script(
      Self.prelude + """
        swarmlab exec manager1 docker node update --availability active worker1
        swarmlab lab check
        swarmlab lab debrief
        swarmlab clock advance 1s; swarmlab report --json
        """
    ).out
    #expect(text.contains("Solved after"))
    #expect(text.contains("Somebody drained it."))
    #expect(text.contains("manager1: docker node update --availability active worker1"))
    #expect(text.contains("On manager1, the student ran: docker node update"))
  }

  @Test(
    "each way to the solution gives up",
    arguments: [#"page <<<'{"do":"solution","exercise":"active"}'"#, "swarmlab lab goto end"])
  func givingUp(way: String) throws {
    let lines = try Command().script(Self.prelude + "\(way) >&2; swarmlab lab debrief").lines
    #expect(lines.first?.hasPrefix("Given up after") == true)
  }
}
