import ClusterControl
import InProcessBackend
import SimBase
import Testing

@testable import LabFiles

@Suite struct ExerciseTrialTests {
  private static let lab = """
    ---
    nodes: {managers: 1, workers: 1}
    ---
    ```console
    [root@manager1 ~]# name=web
    [root@manager1 ~]# docker service create --quiet --name web --constraint node.role==worker nginx:alpine >/dev/null
    ```
    ```check survives
    [root@manager1 ~]# docker service ls --format '{{.Name}}'
    web
    else: The services are: {output}.
    try: Two minutes after worker1 was lost,
    [root@manager1 ~]# docker service update --detach --label-add tried=yes $name
    $ swarmlab chaos kill worker1
    $ swarmlab clock advance 2m
    [root@manager1 ~]# docker ps --quiet | wc -l
    1
    else: {output} tasks ran.
    try: On another copy,
    [root@worker1 ~]# docker info --format '{{.Name}}'
    worker1
    else: worker1 was lost too.
    ```
    ```solution survives
    [root@manager1 ~]# docker service update --constraint-rm node.role==worker web
    or: on the manager
    [root@manager1 ~]# docker service update --constraint-rm node.role==worker --constraint-add node.role==manager web
    ```
    ```wrong survives
    [root@manager1 ~]# docker service update --force web
    or:
    [root@manager1 ~]# docker service update --label-add safe=yes web
    ```
    """

  private func makeRunner(_ text: String = lab) throws -> LabRunner {
    let document = try LabDocument(text)
    let runner = LabRunner(document, file: "x", on: try InProcessBackend(document, seed: 1))
    runner.runRemainingItems(beforeIndex: document.items.count)
    return runner
  }

  private func test(_ text: String) throws -> LabTestResult {
    let document = try LabDocument(text)
    return try LabTestResult.testLab(document, file: "x", seeds: [1]) { try InProcessBackend(document, seed: $0) }
  }

  @Test func failureSaysWhatWasTriedAndSeen() throws {
    let runner = try makeRunner()
    let result = runner.evaluateCheck(runner.document.checks[0])
    #expect(result.text == "survives: Two minutes after worker1 was lost, 0 tasks ran.")
    #expect(result.goals == 3)
    #expect(result.unmetCount == 2)
  }

  @Test func trialLeavesTheLabAsItWas() throws {
    let runner = try makeRunner()
    var check = runner.document.checks[0]
    check.goals = []
    let before = runner.backend.summary.traceHash
    let start = runner.backend.now
    #expect(runner.evaluateCheck(check).failures.count == 1)
    #expect(runner.backend.summary.traceHash == before)
    #expect(runner.backend.now == start)
  }

  @Test func failedActionFailsTheCheck() throws {
    let runner = try makeRunner(Self.lab.replacing("yes $name", with: "yes none"))
    let text = runner.evaluateCheck(runner.document.checks[0]).text
    #expect(text.contains("tried=yes none` → "))
    #expect(text.hasSuffix("not found [exit 1]"))
  }

  @Test func checkIsSkippedWithoutCopies() throws {
    let document = try LabDocument(Self.lab)
    let backend = ScriptedBackend(nodes: ["manager1", "worker1"]) { _, call in call.print("web\n") }
    let result = LabRunner(document, file: "x", on: backend).evaluateCheck(document.checks[0])
    #expect(!result.isPassed)
    #expect(result.text == "survives: skipped: it acts on a copy of the lab, and only a simulated lab can be copied")
  }

  @Test func everyAnswerIsTested() throws {
    #expect(try test(Self.lab).problems == [])
    let badSolution = try test(Self.lab.replacing("--constraint-add node.role==manager", with: "--replicas 0"))
    #expect(badSolution.problems.count == 1)
    #expect(badSolution.text.contains("fails after the solution of line 26"))
    let goodMistake = try test(Self.lab.replacing("--label-add safe=yes", with: "--constraint-rm node.role==worker"))
    #expect(goodMistake.problems == ["x:8: check survives passes after the wrong solution of line 31 (seed 1)"])
  }

  @Test func labelsInOutputAndHereDocumentsAreText() throws {
    let document = try LabDocument(
      "```check a\n$ cat a.py\ntry: x\nelse: No.\n```\n```solution a\n$ cat <<END\nor: x\nEND\n```")
    #expect(document.checks[0].trials == [])
    #expect(document.solutions(of: document.checks[0]).count == 1)
  }

  @Test(arguments: [
    ("try:\n$ a\nelse: No.", 2), ("try: One,\ntry: Two,\n$ a\nelse: No.", 3), ("$ a\nelse: No.\ntry: One,", 5),
    ("try: One,\n$ a", 3), ("try: One,\n$ a\ntry: Two,\n$ b\nelse: No.", 4),
  ])
  func incompleteTrialIsRefused(body: String, line: Int) {
    let error = #expect(throws: LabFileError.self) { try LabDocument("```check a\n\(body)\n```") }
    #expect(error?.line == line)
  }
}
