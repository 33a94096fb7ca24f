import DockerCLI
import Testing

struct CompletionTests {
  private func after(_ line: String, wantsFlag: Bool = false) -> DockerShellCompletion {
    DockerShellCompletion(after: line.split(separator: " ").map(String.init), wantsFlag: wantsFlag, plugins: [])
  }

  @Test(
    "shell completion infers the kind of name from the command's usage line and flags",
    arguments: [
      ("service scale web=1", "SERVICE"), ("node update --availability drain", "NODE"), ("node inspect", "NODE"),
      ("-H x exec -it", "CONTAINER"), ("service update --secret-add", "SECRET"), ("stack deploy -c", "FILE"),
      ("network connect back", "CONTAINER"), ("run --rm", "IMAGE"), ("tag", "IMAGE"),
    ])
  func names(line: String, kind: String) { #expect(after(line) == .names(of: kind)) }

  @Test("shell completion offers no docker flags inside a container's own command line") func words() {
    #expect(after("swarm leave", wantsFlag: true) == .words(["--force", "--help"]))
    #expect(after("swarm join-token") == .words(["worker", "manager"]))
    #expect(after("exec web ls", wantsFlag: true) == .words([]))
  }
}
