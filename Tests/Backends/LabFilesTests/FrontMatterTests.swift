import ClusterControl
import Engine
import OSSupport
import SimBase
import Testing

@testable import LabFiles

@Suite struct FrontMatterTests {
  private func parse(_ settings: String) throws -> LabDocument { try LabDocument("---\n\(settings)\n---\n") }

  @Test("real machines imply real containers, and contradictions are refused") func realMachines() throws {
    let lab = try parse("node-image: me/node:1\nreal: True")
    #expect(lab.hasRealContainers && lab.nodeImage == "me/node:1")
    #expect(try !parse("real: false").hasRealContainers)
    for settings in ["real: maybe", "node-image: me/node:1", "real: true\ncontainers: simulated"] {
      #expect(throws: LabFileError.self) { try parse(settings) }
    }
  }

  @Test("comments, flow collections, anchors and folded text are read as YAML") func readsYAML() throws {
    let lab = try parse(
      """
      title: >
        Three
        managers
      nodes: 2   # bare machines
      # nodes: 3
      seed: 42 #the seed
      images: "strict"   # a comment
      exercises: guided # a comment
      personas: ./images   # your own
      dockerd:   # flags
        node1: &flags --label disk=ssd

        node2: *flags
      prompts: {"(prod) $ ": laptop}
      """)
    #expect(lab.title == "Three managers")
    #expect(lab.nodes == .numberedNodes(2))
    #expect(lab.seed == 42)
    #expect(lab.hasStrictImages && lab.hasGuidedExercises)
    #expect(lab.personas == "./images")
    #expect(lab.daemons["node2"]?.arguments == lab.daemons["node1"]?.arguments && lab.daemons.count == 2)
  }

  @Test(
    "a title keeps what YAML would refuse or cut",
    arguments: [
      "Part 2: quorum", "Lesson #3", "Issue # 3", "#1 fan", "C# services", "[draft] Raft", "[draft]", "*Raft* & co",
      "\"Quorum\" explained", "`docker` at 100%", "!important thing", "- a dash", "007", "Ends with:",
    ])
  func keepsLiteralTitle(title: String) throws {
    #expect(try parse("title: \(title)\nseed: 1 # one").title == title)
    #expect(try parse("title: \(title)   # a comment").title == title)
  }

  @Test(arguments: [(#""Say \"hi\"" # why"#, #"Say "hi""#), (#""Say "hi" in C:\dir""#, #"Say "hi" in C:\dir"#)])
  func outerQuotesAreNoPartOfATitle(value: String, title: String) throws {
    #expect(try parse("title: " + value).title == title)
  }

  @Test(
    "settings that are not YAML are refused at their line",
    arguments: [
      "nodes:{managers: 3, workers: 2}", "nodes: {managers:3,workers:2}", "nodes:\n  managers:3\n  workers:2",
      "nodes: \"{managers: 3, workers: 2}\"", "dockerd:\n  node1:--debug", "seed:1", "some prose",
    ])
  func refusesOtherSpellings(settings: String) {
    let error = #expect(throws: LabFileError.self) { try parse(settings) }
    #expect(error?.line == 2)
  }

  @Test("front matter may be empty", arguments: ["", "# nothing yet"]) func allowsNothing(settings: String) throws {
    #expect(try parse(settings).title == "")
  }

  @Test("a prompt needs no quotes", arguments: ["%", "#", "/ #", "[prod]$", "me@vm:~$", ">>>", "vm>"])
  func readsUnquotedPrompt(prompt: String) throws {
    let lab = try LabDocument("---\nprompts:\n  \(prompt): node1\n---\n```console\n\(prompt) true\n```\n")
    #expect(lab.commands.map(\.machine) == [.node("node1")])
  }

  @Test("blanks after the dashes mean nothing") func allowsBlanks() throws {
    #expect(try LabDocument("--- \nseed: 42\n---\t\n").seed == 42)
  }

  @Test("a mistyped version outside front matter is an error") func refusesUnknownVersion() {
    #expect(throws: LabFileError.self) { try LabDocument("engine-version: whichever you have\n") }
  }
}
