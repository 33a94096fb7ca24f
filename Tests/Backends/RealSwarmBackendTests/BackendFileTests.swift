import EngineTransport
import SimBase
import Testing
import World
import YAML

@testable import RealSwarmBackend

@Suite struct BackendFileTests {
  @Test("a node is reached by a host or a command, and its own fault definitions override the shared ones")
  func reads() throws {
    let file = try RealSwarmConfigFile(
      """
      nodes:
        a: unix:///run/a.sock
        b: {host: "ssh://me@b.example:2222", address: 10.0.0.2, faults: {kill: {inject: own, undo: back}}}
        c: {command: [relay, c]}
      faults:
        kill: {inject: "stop {node} ${HOME} {{.ID}}", undo: "start {address}"}
      """, path: "x.yml")
    #expect(file.nodes[0].engine.address == .unix("/run/a.sock"))
    guard case .command(let words) = file.nodes[1].engine.address else {
      throw YAMLFileError("x.yml", line: nil, "no ssh")
    }
    #expect(words.suffix(7) == ["-p", "2222", "--", "me@b.example", "docker", "system", "dial-stdio"])
    #expect(file.nodes[2].engine.address == .command(["relay", "c"]))
    #expect(file.nodes.map { $0.faults[.kill]?.undo } == ["start {address}", "back", "start {address}"])
    #expect(!file.allowsHostAccess)
  }

  @Test(
    "an error in the backend file is reported with its line number",
    arguments: [
      ("", "x.yml: it names no engine"), ("node:\n  a: b", "no such key; there are nodes"),
      ("nodes:\n  a: b.example", "x.yml:2: `nodes.a`: 'b.example' is not a Docker host"),
      ("nodes:\n  a;b: unix:///a", "a node's name has letters"), ("nodes:\n  a:\n", "give one of `host`"),
      ("nodes:\n  a: {host: 'unix:///a', context: b}", "give one of `host`"),
      ("nodes:\n  a: {host: 'unix:///a', tls: b}", "only a tcp:// host"),
      ("nodes:\n  a: {host: 'unix:///a', address: $(b)}", "write an IPv4 address"),
      ("faults:\n  kill: {inject: a}", "both `inject` and `undo`"), ("faults:\n  smash: {}", "there are block, "),
      ("faults:\n  kill: {inject: 'a {port}', undo: b}", "there is no {port} here"),
    ])
  func refuses(text: String, words: String) {
    let error = #expect(throws: YAMLFileError.self) { try RealSwarmConfigFile(text, path: "x.yml") }
    #expect(error?.description.includes(words) == true, "\(error?.description ?? "")")
  }
}
