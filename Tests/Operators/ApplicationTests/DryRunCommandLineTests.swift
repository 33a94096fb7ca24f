import ArgumentParser
import Testing

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios

@Suite struct DryRunCommandLineTests {
  private func parse(_ text: String) throws -> DryRunCommandLine {
    try DryRunCommandLine(text.split(separator: " ").map(String.init))
  }

  @Test(
    "an option belongs to plan wherever it stands, unless the command has one of that name",
    arguments: [
      ("--from f stack deploy -c a.yml s --json", "--from f --json", "stack deploy --detach --compose-file=a.yml s"),
      ("docker --context prod node --seeds=2 rm n", "--context prod --seeds=2", "node rm n"),
      (
        "--name x service create --name y nginx --json", "--name x --json",
        "service create --detach --name=unnamed --name=y nginx"
      ),
      ("-- service create alpine tool --json", "", "service create --detach --name=unnamed alpine tool --json"),
      ("service update --args --json --detach=false web", "", "service update --detach --args=--json web"),
      ("service create -qeA=b nginx", "", "service create --detach --name=unnamed --quiet --env=A=b nginx"),
      ("--for 1m chaos --name x cut n --for 5s", "--for 1m --name x", "cut n --for 5s"),
    ])
  func division(text: String, own: String, planned: String) throws {
    let line = try parse(text)
    #expect(line.ownArguments.joined(separator: " ") == own)
    #expect(line.arguments.joined(separator: " ") == planned)
  }

  @Test("the command line knows every option that the help lists")
  func ownOptions() {
    let listed = DryRunOptions.helpMessage().matches(of: /\n  (--[a-z-]+)/).map { String($0.1) }
    #expect(listed.contains("--max-outage"))
    #expect(Set(listed).isSubset(of: DryRunCommandLine.ownOptions.union(DryRunCommandLine.ownFlags)))
  }

  @Test(
    "another engine, a command with effects outside the swarm and an ambiguous option are refused",
    arguments: [
      "-H unix:///tmp/none.sock service rm web", "service rm --host=unix:///tmp/none.sock web",
      "-- docker --context prod service rm web", "save -o x nginx", "context use prod", "service logs -f web",
      "service create alpine tool --from f", "service scale web=2 --jsno", "chaos storm", "stack",
    ])
  func refusal(text: String) {
    #expect(throws: ExperimentError.self) { try parse(text) }
  }

  @Test("the command is shown without the values that may be secret")
  func shownText() throws {
    let line = try parse("service create -eA=x1 --label=b=x2 --health-cmd x3 --mount dst=/d,volume-opt=o=x4 redis x5")
    #expect(
      line.text
        == "docker service create -e A=(hidden) --label b=(hidden) --health-cmd (hidden) --mount (hidden) redis (hidden)"
    )
  }
}
