import Foundation
import Testing

@Suite struct PausedClockTests {
  private static let notice: String =
    "swarmlab: the clock of lab b is paused, and anything that takes time waits for it. `swarmlab clock resume --name b` resumes it."

  /// Runs a script beside the running lab `b`. `resume` runs the command that the notice in the file `said` names.
  private func run(_ script: String) throws -> Command.Result {
    try Command().script(
      """
      swarmlab up --name b --seed 7 --workers 0 --speed 20 >/dev/null 2>&1
      pause() { swarmlab clock pause --name b >/dev/null; }
      resume() { eventually 'grep -qs paused said'; $(cut -d'`' -f2 said) >/dev/null; }
      \(script)
      """)
  }

  @Test(
    "a command blocked by a paused clock prints one notice, and finishes after the suggested command is run",
    arguments: [
      "swarmlab exec --name b manager1 cat /etc/hostname", "swarmlab docker --name b service create -d nginx",
      "swarmlab load --name b http://manager1:1/ --for 1s",
      #"eval "$(swarmlab env --name b manager1)"; docker pull nginx"#,
    ])
  func waitingCommand(line: String) throws {
    let result = try run("pause; { \(line); } >/dev/null 2>said & resume; wait $!; cat said")
    #expect(result.lines == [Self.notice])
  }

  @Test("a command that is already waiting prints a notice when the clock is paused")
  func pausedMeanwhile() throws {
    let result = try run(
      """
      swarmlab docker --name b service create --name web --constraint node.role==worker nginx >progress 2>said &
      eventually 'grep -qs overall progress'; pause; resume
      cat said
      """)
    #expect(result.lines == [Self.notice])
  }

  @Test("a lesson that is played on a lab says so when a command waits for the clock")
  func lesson() throws {
    let result = try run(
      """
      printf '%s\\n' 'nodes: {managers: 1, workers: 0}' '```console' '$ swarmlab clock pause' '$ sleep 1' '```' >a.lab.md
      printf '\\n\\n\\n' | swarmlab lab play --name b a.lab.md >/dev/null 2>errors &
      eventually 'grep -s paused errors >said'; resume; wait $!; grep paused errors
      """)
    #expect(result.lines == [Self.notice])
  }

  @Test("commands that do not need the clock print nothing extra")
  func silentCommands() throws {
    let result = try run(
      """
      pause; swarmlab docker --name b node ls; swarmlab clock advance --name b 2h
      swarmlab chaos cut manager1 --name b; swarmlab status --name b
      """)
    #expect(result.error == "")
  }

  @Test("on a paused lab, wait and adding nodes are rejected and shell warns, each showing the resume command")
  func refusals() throws {
    let result = try run(
      """
      pause; swarmlab wait --name b 1s || echo $?; swarmlab up --name b --workers 1 || echo $?; swarmlab shell --name b
      """)
    #expect(result.lines == ["1", "1"])
    #expect(result.error.components(separatedBy: "`swarmlab clock resume --name b`").count == 4, "\(result.error)")
  }
}
