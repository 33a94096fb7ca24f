import InProcessBackend
import LabFiles
import Testing

@Suite struct LabPlayerTests {
  private func screen(typing lines: [String]) throws -> [String] {
    let document = try LabDocument(
      """
      First.
      ```console
      $ echo one
      not what it prints
      ```
      ```check set
      $ echo $A
      1
      else: Set A.
      ```
      ```solution set
      $ A=1
      ```
      Last.
      """)
    var (input, shown) = (lines[...], [String]())
    let runner = LabRunner(document, file: "a.lab.md", on: try InProcessBackend(document, seed: 1))
    var player = LineModeLabPlayer(try LabPlayback { runner }, show: { shown.append($0) }, listen: { input.popFirst() })
    try player.play()
    return shown.filter { !$0.hasPrefix("Your turn") }
  }

  @Test("without input, a lab plays automatically, including its solutions") func alone() throws {
    #expect(try screen(typing: []) == ["First.", "laptop$ echo one", "one", "laptop$ A=1", "set: done", "Last."])
  }

  @Test("an exercise reports its unmet goals until it is completed") func exercise() throws {
    #expect(try screen(typing: ["", "", "A=1", ""]).suffix(3) == ["set: Set A.", "set: done", "Last."])
  }

  @Test("a command typed by the user runs while the lab's next command waits, and quit exits") func improvising() throws
  {
    #expect(try screen(typing: ["echo own", "quit"]) == ["First.", "laptop$ echo one", "own", "laptop$ echo one"])
  }
}
