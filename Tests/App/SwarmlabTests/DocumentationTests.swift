import Foundation
import Testing

@Suite struct DocumentationTests {
  private func text(_ path: String) throws -> String {
    try String(contentsOfFile: Command.repository + "/" + path, encoding: .utf8)
  }

  @Test("the README's commands succeed in order, and print what it shows", .enabled(if: Command.has("curl")))
  func readme() throws {
    let lines = try text("README.md").components(separatedBy: "```console\n").dropFirst()
      .flatMap { $0.components(separatedBy: "```")[0].split(separator: "\n") }
    let commands = lines.filter { $0.hasPrefix("$ ") && !$0.hasPrefix("$ make") }.map { $0.dropFirst(2) }
    try #require(commands.count > 10)
    // Tests run side by side, and lessons publish 8080 too.
    let result = try Command().script(commands.joined(separator: "\n").replacing("8080", with: "\(try freePort())"))
    for line in lines where !line.hasPrefix("$ ") { #expect(result.out.contains(line)) }
  }

  @Test("the command reference is what the parser generates")
  func reference() throws {
    let isCurrent = try Command().run("manual", "--markdown").out == text("docs/reference/commands.md")
    #expect(isCurrent, "run `make docs`")
  }
}
