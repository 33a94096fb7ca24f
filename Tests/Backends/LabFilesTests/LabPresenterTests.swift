import SimBase
import Testing

@testable import LabFiles

@Suite struct LabPresenterTests {
  private static let lab = """
    ```console
    $ N=$((N + 1)); echo $N   # always
    1
    $ echo n=$N
    n=1
    ```
    ## Yours
    ```note
    Smile.
    ```
    ```check five
    $ echo $N
    5
    else: Make it five.
    ```
    ```solution five
    $ N=$((N + 4))
    ```
    """
  private let first = "laptop$ N=$((N + 1)); echo $N"
  private let left = "\u{1B}[D"
  private let right = "\u{1B}[6~"

  private struct Show {
    /// All output written before the scripted key presses ran out.
    var written = ""
    var notes: [String] = []
    var ending: LabPresenter.ExitReason?

    /// The screen lines below the legend.
    var screen: [String] {
      let bytes = TerminalEmulator.finalText(
        of: Array(written.replacing("\u{1B}[J", with: "\u{1B}[K").replacing("\n", with: "\r\n").utf8))
      let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map { $0.trimmed() }
      return Array(lines.drop { $0 != LabPresenter.legend.last }.dropFirst())
    }
  }

  /// Presents a lab with all keys pressed before it begins.
  private func show(
    _ keys: String, of text: String = lab, from step: String? = nil, columns: Int = 80, on live: LabRunner? = nil
  ) throws -> Show {
    let document = try LabDocument(text)
    let performance = try LabPlayback(live: live) {
      LabRunner(document, file: "a.lab.md", on: ScriptedBackend(nodes: ["node1"]))
    }
    var (show, input, isOver) = (Show(), Array(keys.utf8)[...], false)
    performance.showNotes = { show.notes += $0 }
    if let step { performance.skip(to: try document.findSection(matching: step)) }
    func read(waits: Bool) -> UInt8? {
      isOver = waits && input.isEmpty
      return input.popFirst()
    }
    let stage = PresenterTerminal(hasStyles: false, columns: { columns }, read: read) {
      if !isOver { show.written += $0 }
    }
    var presenter = LabPresenter(performance, on: stage)
    show.ending = try presenter.play()
    return show
  }

  @Test("in a presentation any key types the next character, Tab types the rest, and only Enter runs the command")
  func typing() throws {
    #expect(try show("q한x\u{7F}").screen == ["laptop$ N=$((N"])
    #expect(try show("\tasdf\t").screen == [first])
    for keys in ["a\n", right + right] { #expect(try show(keys).screen == [first, "1", "laptop$"]) }
  }

  @Test("an input line that wraps over several rows is erased completely") func wrapped() throws {
    #expect(try show("\t\u{7F}", columns: 10).written.includes("$N\u{1B}[2A\r\u{1B}[J"))
  }

  @Test("stepping back in a presentation undoes the last command") func back() throws {
    #expect(try show("\n\(left)\n").screen == [first, "1", "A step back.", first, "1", "laptop$"])
    #expect(try show(left).screen.first == "This is the first step.")
  }

  @Test("improvised commands are kept until they make the scripted ones fail") func recovery() throws {
    #expect(try show("!A=kept\n\n!echo $A\n").screen.contains("kept"))
    #expect(
      try show("\n!N=7\n\n").screen.suffix(4) == [
        "laptop$ echo n=$N", "Back on the rehearsed history: what was improvised is undone.", "n=1", "…",
      ])
  }

  @Test("an improvised command can choose its prompt, be recalled from history, and be discarded") func ownLine() throws
  {
    #expect(try show("!node1# echo $HOSTNAME\n!\u{1B}[A\n").screen.count { $0 == "node1" } == 2)
    for key in ["\u{3}", "\u{1B}"] { #expect(try show("!N=7\(key)\n").screen == [first, "1", "laptop$"]) }
    #expect(try show("\u{3}").ending == .interrupted)
  }

  @Test("an exercise can be completed by hand, or by its solution even after a wrong attempt") func exercise() throws {
    let byHand = try show("\n\nN=5\n\n\n", from: "yours")
    #expect(byHand.screen.suffix(3) == ["five: Make it five.", "!laptop$ N=5", "five: done"])
    #expect(byHand.ending == .finished)
    for keys in ["\t\n", "N=9\nsolve\n\n"] { #expect(try show(keys, from: "five").screen.contains("five: done")) }
  }

  @Test("the rehearsal reports in advance which outputs will differ") func rehearsal() throws {
    #expect(try show("").written.hasPrefix("Rehearsed: every step matches the file."))
    let stale = try show("", of: Self.lab.replacing("n=1", with: "n=2"))
    #expect(stale.written.hasPrefix("a.lab.md:4: laptop$ echo n=$N\n  - n=2\n  + n=1\nRehearsed: 1 of"))
  }

  @Test("speaker notes go to the prompter, and to the audience only on request") func notes() throws {
    let quiet = try show("\n\t\n\n", from: "1")
    #expect(quiet.notes == ["== 1/1 Yours", "Smile."])
    #expect(!quiet.written.includes("Smile."))
    #expect(try show("\u{E}", from: "1").screen.contains("Smile."))
  }

  @Test("no control character of a file reaches a terminal") func controls() throws {
    var text = Self.lab
    for word in ["Yours", "Smile", "five", "echo n="] { text.replace(word, with: word + "\u{1B}]\u{7}\u{9B}") }
    let show = try show("\n\n\n\u{E}\n\t\n\n", of: text)
    let all = show.written.replacing("\r\u{1B}[J", with: "") + show.notes.joined()
    #expect(show.ending == .finished)
    #expect(!all.unicodeScalars.contains { [0x1B, 0x7, 0x9B].contains($0.value) })
  }

  @Test("prose is wrapped to the screen width, without its Markdown markup") func prose() throws {
    let text =
      "**Predict:** is\n`a*b` [far](x.md), 2 * 3?\n- one two three four five\n\n| A | B |\n|---|---|\n| 한글 | c |"
    #expect(
      try show("\n", of: text, columns: 20).written.includes(
        "Predict: is a*b far,\n2 * 3?\n- one two three four\n  five\n\nA      B\n한글   c\n"))
  }

  @Test("the terminal shows reference links, underlined headings and entities, and numbers a quiz's answer")
  func rendersWholeTree() throws {
    let text = "Go &rarr; on\n---\n__See__ [it][a].\n\n[a]: https://a.example\n```quiz\nWhy?\n- [ ] A\n- [x] B\n```"
    let written = try show("\n\n\n", of: text).written
    #expect(written.includes("Go → on\n───────\nSee it.\n"))
    #expect(written.includes("Answer:\n2. B\n"))
  }

  @Test("presenting on a running lab runs each command once, and a failure suggests how to recover") func live() throws
  {
    let text = "```file a\nx\n```\n```console\n$ docker $(cat a)\ny\n```"
    let backend = ScriptedBackend(nodes: []) { _, _ in 1 }
    let live = LabRunner(try LabDocument(text), file: "a.lab.md", on: backend)
    let screen = try show("\n!docker own\n\n\(left)", of: text, on: live).screen
    #expect(backend.calls.map(\.words) == [["docker", "own"], ["docker", "x"]])
    #expect(screen.count { $0.includes("lab goto --fresh") || $0.includes("cannot go back") } == 2)
  }
}
