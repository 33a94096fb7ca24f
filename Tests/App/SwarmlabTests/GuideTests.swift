import Foundation
import Testing

/// Runs the `console` blocks of each page of the manual in one shell, and compares the output with what the guide shows.
@Suite struct GuideTests {
  private static let folder = Command.repository + "/docs/"

  private static func text(of name: String) throws -> String {
    try String(contentsOfFile: folder + name, encoding: .utf8)
  }

  /// The pages that have a `console` block, except those that call curl on a machine without it.
  static func runnableGuides() -> [String] {
    let names: [String] = (try? FileManager.default.subpathsOfDirectory(atPath: folder)) ?? []
    return names.sorted().filter { name in
      let markdown: String = (try? text(of: name)) ?? ""
      return markdown.contains("```console") && (Command.has("curl") || !markdown.contains("\n$ curl "))
    }
  }

  @Test("the guides are found")
  func discovery() {
    #expect(GuideTests.runnableGuides().contains("guides/everyday-commands.md"))
  }

  @Test("a guide's commands print what the guide shows", arguments: GuideTests.runnableGuides())
  func guide(name: String) throws {
    let guide = Guide(try GuideTests.text(of: name))
    try #require(guide.hasCommands)
    for failure in try guide.run() { Issue.record("\(name): \(failure.description)") }
  }

  @Test("a missing line, a wrong order and an unexpected exit status are mismatches")
  func comparison() {
    #expect(Guide.mismatch(shown: ["... web  3/3", "", "done"], output: "x1 web 3/3\nmore\ndone\n") == nil)
    #expect(Guide.mismatch(shown: ["web 3/3"], output: "web 3/30\n") == "web 3/3")
    #expect(Guide.mismatch(shown: ["a", "b"], output: "b\na\n") == "b")
    #expect(Guide.mismatch(shown: ["a"], output: "a\n[exit 1]\n") == "[exit 1]")
    #expect(Guide.mismatch(shown: ["[exit 1]"], output: "a\n") == "[exit 1]")
  }
}
