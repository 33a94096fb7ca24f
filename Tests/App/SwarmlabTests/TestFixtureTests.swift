import Foundation
import Testing

/// What a user's own test suite needs of a lab.
@Suite struct TestFixtureTests {
  @Test func upPrintsOnlyJSONWhenALabIsMadeAndWhenItGrows() throws {
    let lines = try Command().script("swarmlab up --json --workers 0 --seed 5; swarmlab up --json --workers 1").lines
    let labs = try lines.map { try #require(JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any]) }
    let nodes = try #require(labs.last?["nodes"] as? [[String: String]])
    #expect(labs.map { $0["seed"] as? String } == ["5", "5"])
    #expect(nodes.map { $0["name"] } == ["manager1", "worker1"])
    #expect(nodes[1]["dockerHost"]?.hasSuffix("/worker1.sock") == true)
  }

  @Test func aLongNodeNameFitsAlthoughTheTemporaryFolderIsAsLongAsAMacs() throws {
    let node = "ip-10-0-12-134.eu-west-1.compute.internal"
    let result = try Command().script(
      """
      unset XDG_RUNTIME_DIR; export TMPDIR=$HOME/\(String(repeating: "t", count: 48)); mkdir "$TMPDIR"
      swarmlab up --bare --node \(node) >&2; swarmlab exec \(node) hostname </dev/null; swarmlab down >&2
      """)
    #expect(result.lines == [node])
  }
}
