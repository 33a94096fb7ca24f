import Foundation
import Testing

/// Tests a lesson's hidden set-up and its questions in a running lab.
@Suite struct LessonSetupTests {
  /// Writes a lesson whose set-up appends a line to a file, and defines `runs`, which prints that file.
  private static let prelude: String = """
    cat >a.lab.md <<'END'
    nodes: {managers: 1, workers: 0}
    ## One
    ```setup
    [root@manager1 ~]# echo ran >>/srv/hidden
    ```
    ```predict guess
    Which?
    - [ ] This
    - [x] That
    ```
    ```console
    $ docker volume create one
    ```
    ## Two
    END
    runs() { swarmlab exec manager1 cat /srv/hidden | xargs; }
    page() { (cd "$SWARMLAB_HOME/lab" && swarmlab desk); }

    """

  @Test(
    "the set-up runs once and is not shown, however the lesson is begun",
    arguments: [
      "swarmlab up --lab a.lab.md; swarmlab stop; swarmlab up --lab a.lab.md",
      "swarmlab up --workers 0; swarmlab dashboard a.lab.md & swarmlab lab goto a.lab.md 1; wait",
      "swarmlab up --workers 0; swarmlab dashboard a.lab.md",
      "swarmlab lab goto --fresh a.lab.md 1",
    ])
  func runsOnce(beginning: String) throws {
    let result = try Command().script(
      Self.prelude + """
        \(beginning)
        first=$(runs)
        swarmlab dashboard a.lab.md; page </dev/null; swarmlab lab goto 2
        echo "$first, $(runs)"
        """)
    #expect(result.lines.last == "ran, ran")
    #expect(!(result.out + result.error).contains("hidden"))
  }

  @Test("going back to the first step keeps the set-up") func goingBack() throws {
    let result = try Command().script(
      Self.prelude + """
        swarmlab up --lab a.lab.md; swarmlab lab goto 2; swarmlab lab goto 1
        echo "$(runs), volumes: $(swarmlab exec manager1 docker volume ls -q)."
        """)
    #expect(result.lines.last == "ran, volumes: .")
  }

  @Test("a failed set-up is reported by the command and in the page") func failure() throws {
    let result = try Command().script(
      Self.prelude + """
        sed 's/echo ran/docker service rm absent/' a.lab.md >b.lab.md
        swarmlab up --lab b.lab.md || echo "status $?"
        page </dev/null
        """)
    #expect(result.lines.contains("status 1"))
    #expect(result.error.contains("line 4: "))
    #expect(result.out.contains(#""problem":"The lesson's set-up failed"#))
  }

  @Test("requests that do not fit the lesson are refused, and only the first answer counts") func badRequests() throws {
    let result = try Command().script(
      Self.prelude + """
        swarmlab up --lab a.lab.md
        page <<'END'
        {"do":"answer","question":"other","choices":[0]}
        {"do":"answer","question":"guess","choices":[2]}
        {"do":"answer","question":"guess","choices":[0,1]}
        {"do":"answer","question":"guess"}
        {"do":"hint","exercise":"other"}
        {"do":"goto","section":3}
        {"do":"goto","section":-9223372036854775808}
        {"do":"language","language":"fr"}
        {"do":"answer","question":"guess","choices":[0]}
        {"do":"answer","question":"guess","choices":[1]}
        END
        """)
    #expect(result.lines.count { $0.contains(#""is":"trouble""#) } == 8)
    #expect(result.lines.last?.contains(#""choices":[0],"text":"","outcome":null"#) == true)
  }
}
