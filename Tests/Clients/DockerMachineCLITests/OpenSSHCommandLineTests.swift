import DockerMachineCLI
import Testing

@Suite struct OpenSSHCommandLineTests {
  @Test(
    "only an answer from port 22 counts as a reachable node",
    arguments: [
      ("nc: connect to n1 port 22 (tcp) failed: Connection refused", nil),
      ("Connection to n1 22 port [tcp/ssh] succeeded!", nil), ("n1 (10.0.0.1:22) open", nil),
      ("nc: connect to n1 port 22 (tcp) timed out: Operation now in progress", "Connection timed out"),
      ("nc: connect to n1 port 22 (tcp) failed: No route to host", "No route to host"), ("", "No route to host"),
    ] as [(String, String?)])
  func probe(messages: String, reason: String?) {
    let failure = OpenSSHCommandLine.connectionFailure(to: "n1", probeMessages: messages)
    #expect(failure == reason.map { "connect to host n1 port 22: \($0)" })
  }
}
