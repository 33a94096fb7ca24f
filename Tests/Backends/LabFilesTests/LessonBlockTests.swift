import InProcessBackend
import OSSupport
import SimBase
import Testing

@testable import LabFiles

@Suite struct LessonBlockTests {
  private static let lesson = """
    ```setup
    $ echo hidden; A=1
    $ false
    [exit 1]
    ```
    ```predict value
    What is A?
    - [ ] Empty
    - [X] One,
      of course
    ```
    ```console
    $ echo $A
    1
    $ true
    ```
    **Predict:** and
    then?

    ```quiz
    Which are odd?
    - [x] 1
    - [x] 3

    Both are.
    ```
    ```check two
    $ echo $A
    2
    else: Set A.
    ```
    ```hint two
    Assign it.
    ```
    ```solution two
    $ A=2
    ```
    """

  private func makeRunner(_ text: String) throws -> LabRunner {
    let document = try LabDocument(text)
    return LabRunner(document, file: "a.lab.md", on: try InProcessBackend(document, seed: 1))
  }

  private func bless(_ text: String) throws -> String {
    let runner = try makeRunner(text)
    return runner.document.sourceReplacingExpectedOutput(with: runner.runToEnd().steps).text
  }

  private func test(_ text: String) throws -> LabTestResult {
    let document = try LabDocument(text)
    return try LabTestResult.testLab(document, file: "a.lab.md", seeds: [1]) {
      try InProcessBackend(document, seed: $0)
    }
  }

  @Test("questions and hints are parsed, and are not prose", arguments: ["\n", "\r\n"])
  func parsing(lineEnd: String) throws {
    let document = try LabDocument(Self.lesson.replacing("\n", with: lineEnd))
    #expect(document.questions.map(\.name) == ["value", "question-2", "question-3"])
    #expect(document.questions.map(\.text) == ["What is A?", "and\nthen?", "Which are odd?"])
    #expect(document.questions[0].options.last == LabQuestion.Option(text: "One, of course", isCorrect: true))
    #expect(document.hints.map(\.text) == ["Assign it."])
    #expect(document.prose == [19])
  }

  @Test(
    "an invalid block is an error, which gives the reason",
    arguments: [
      ("quiz\nWhy?\n- [x] a", "needs 2 to 26 options"), ("quiz\n- [x] a\n- [ ] b", "no question"),
      ("quiz\nWhy?\n- [ ] a\n- [ ] b", "no option is marked"), ("predict\nWhy?\n- [x] a\n- [x] b", "one right option"),
      ("quiz\nWhy?\n- [x] a\nHow?\n- [ ] b", "keep the options together"),
      ("predict a\nWhy?\n```\n```predict a\nHow?", "two questions named a"),
      ("hint a\nLook.", "a check named a, and there is none"),
      ("hint\nInstall Docker.", "needs the name of its check"), ("quiz\nInstall Docker.", "needs options"),
      ("setup\nInstall Docker.", "needs commands"),
      ("setup\ndocker ps\n$ true", "begins with a prompt"),
      ("console\n$ true\n```\n```setup\n$ true", "must come before"),
    ])
  func invalidBlock(block: String, reason: String) {
    let error = #expect(throws: LabFileError.self) { try LabDocument("```\(block)\n```\n") }
    #expect(error?.message.includes(reason) == true)
  }

  @Test("the set-up runs, and is neither counted nor blessed") func setup() throws {
    #expect(try test(Self.lesson).text.hasPrefix("2 passed, 0 failed; 0 faults"))
    #expect(try bless(Self.lesson) == Self.lesson)
  }

  @Test("a failing set-up ends a run, a test and a presentation") func failingSetup() throws {
    let text = Self.lesson.replacing("[exit 1]\n", with: "")
    let report = try makeRunner(text).runToEnd()
    #expect(!report.isPassed && report.steps.count == 2)
    let error = #expect(throws: LabError.self) { try test(text) }
    #expect(error?.description.hasPrefix("a.lab.md:3: the set-up failed") == true)
    #expect(throws: LabError.self) { try LabPlayback { try makeRunner(text) } }
  }

  @Test("play hides the set-up, answers a prediction after its block, and gives hints on request") func playing() throws
  {
    var input: ArraySlice<String> = ["", "", "hint", "hint", "quit"]
    var shown: [String] = []
    let playback = try LabPlayback { try makeRunner(Self.lesson) }
    var player = LineModeLabPlayer(playback, show: { shown.append($0) }, listen: { input.popFirst() })
    try player.play()
    let question = ["**Predict:** What is A?", "1. Empty", "2. One, of course"]
    #expect(
      shown.starts(with: question + ["laptop$ echo $A", "1", "laptop$ true", "**Answer:**", "2. One, of course"]))
    #expect(shown.contains("Both are."))
    #expect(shown.suffix(2) == ["Hint 1 of 1: Assign it.", "There are no more hints."])
  }

  @Test("only a guided lesson accepts a check without a solution, which must pass where it stands") func guided() throws
  {
    let body = "```console\n$ A=1\n```\n```check one\n$ echo $A\n1\nelse: Set A.\n```\n"
    let guided = "---\nexercises: guided\n---\n" + body
    #expect(try test(guided).isPassed)
    #expect(try !test(body).isPassed)
    #expect(try !test(guided.replacing("A=1", with: "A=2")).isPassed)
  }

  @Test("bless leaves out progress, keeps lines that resemble it, and writes a file that passes") func progress() throws
  {
    let scripts = [
      "docker service create --name web --replicas 2 nginx:alpine", "docker service scale web=3",
      "docker service update --image nginx:1.27-alpine web", "docker service rollback web",
      "docker service create --name each --mode global nginx:alpine",
      "docker service create --name job --mode replicated-job alpine true",
      "echo 'services: {a: {image: nginx}}' | docker stack deploy --detach=false -c - app", "docker pull redis",
      "printf '%s\\n' 'description: new' '> quoted' '```'",
    ]
    let block = CodeFence.enclose(scripts.map { "[root@manager1 ~]# " + $0 }, info: "console")
    let blessed = try bless("nodes: {managers: 1, workers: 1}\n" + block)
    let output = try LabDocument(blessed).commands.flatMap(\.expected)
    #expect(output.filter { OutputLineNormalizer.isProgressLine($0) && !$0.isEmpty } == ["description: new"])
    #expect(output.count { $0.hasSuffix(" converged") } == 6)
    #expect(try makeRunner(blessed).runToEnd().passed == scripts.count)
  }

  @Test("a picture is loaded only if it is one, and lies inside the lesson's folder") func pictures() throws {
    let large = "GIF89a" + String(repeating: "x", count: 2 << 20)
    let folder = try TemporaryLessonFolder([
      "a b.GIF": "GIF89a", "../out.gif": "GIF89a", "key.png": "text", "large.gif": large,
    ])
    try folder.link("link.gif", to: "../out.gif")
    #expect(try LabPicture(target: "./a%20b.GIF", inFolder: folder.path).dataURL == "data:image/gif;base64,R0lGODlh")
    let refusals: [String: LessonFileError] = [
      "%2e%2e/out.gif": .outsideFolder, "link.gif": .outsideFolder, "key.png": .notAPicture, ".": .notAFile,
      "large.gif": .tooLarge(maximumMiB: 2), "https://example.com/a.png": .remote,
    ]
    for (target, error) in refusals { #expect(throws: error) { try LabPicture(target: target, inFolder: folder.path) } }
  }

  @Test("missing pictures, dead links and HTML get a warning, except inside code and comments") func warnings() throws {
    let folder = try TemporaryLessonFolder(["a.gif": "GIF89a", "next.lab.md": "## There"])
    let document = try LabDocument(
      """
      ## Lose one!
      ![a](a.gif) [b](#lose-one) [c](next.lab.md#there) [d](https://example.com) <details> `<b>` <token> <!-- <b> -->
      ![a](gone.png)
      [b](#lose-two)
      [c](next.lab.md#here)
      [d](gone.lab.md)
      <table></table>
      ```html
      <table>
      ```
      ```predict
      What does ![this](gone.png) show?
      ```
      """)
    let warnings = MarkdownLinter(document, file: folder.path + "/a.lab.md") { _ in nil }.warnings
    #expect(warnings.map { $0.split(separator: ":")[1] } == ["3", "4", "5", "6", "7", "12"])
  }
}
