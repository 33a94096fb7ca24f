import Foundation
import Testing

/// Tests that skipped or failed work is reported.
@Suite struct UnreportedFailureTests {
  @Test("an experiment's report counts the faults of a storm that were skipped")
  func skippedFaults() throws {
    let result = try Command().script(
      """
      echo 'services: {web: {image: nginx}}' >stack.yml
      printf '%s\\n' 'stacks: stack.yml' 'scenarios: [{name: s, storm: {faults: 8, over: 2s, kinds: [kill]}}]' >e.yml
      swarmlab experiment e.yml --seeds 1 --managers 1 --workers 1 --format table
      """)
    #expect(result.out.contains("s: skipped 7 of 8 faults, first in seed 1: `kill one(all)"), "\(result.out)")
  }

  @Test("a lesson's progress that cannot be saved is reported")
  func lessonProgress() throws {
    let result = try Command().script(
      """
      printf '%s\\n' 'nodes: {managers: 1, workers: 0}' '```console' '$ echo a >a' '$ echo b >b' '```' >a.lab.md
      swarmlab up --lab a.lab.md; echo quit | swarmlab lab play --name lab a.lab.md
      mkdir "$SWARMLAB_HOME/lab/desk.new"; swarmlab lab goto end || echo "status $?"
      """)
    #expect(result.error.components(separatedBy: "are not stored").count == 2, "\(result.error)")
    #expect(result.lines.last == "status 1")
  }
}
