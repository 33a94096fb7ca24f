import Foundation
import Testing

@Suite struct TroubleshootingTests {
  /// The parts of the quoted messages that vary: the program name, elisions and example values.
  private static let variableParts = [
    "swarmlab: ", "unix:///.../swarmlab/lab/manager1.sock.", "unix:///...", "...", " (process 8761).", "NAME: ",
    "8080/tcp", "127.0.0.1:43963: ", "5 nodes)", "s_web", "0 of 3", "(Couldn't connect to server)", "jump ahead",
    "--privileged",
  ]

  /// Splits a quoted message at its variable parts, and returns the text between them.
  private func fixedParts(of message: String) -> [String] {
    // "lab lab" and "called x" end in the name of a lab.
    var marked = message.replacing("lab lab ", with: "lab \n ").replacing("called x", with: "called \n")
    for part in Self.variableParts { marked = marked.replacing(part, with: "\n") }
    // A message and the reason that it embeds come from different literals.
    for separator in [": ", " (", "  "] { marked = marked.replacing(separator, with: "\n") }
    marked = marked.replacing("of the lab answers", with: "of the lab\nanswers")
    return marked.split(separator: "\n").map { $0.trimmingCharacters(in: .whitespaces) }.filter { !$0.isEmpty }
  }

  /// Returns the lines of Sources that contain a string literal and are not comments.
  private func linesWithLiterals() throws -> [Substring] {
    let folder = Command.repository + "/Sources/"
    return try FileManager.default.subpathsOfDirectory(atPath: folder).filter { $0.hasSuffix(".swift") }
      .flatMap { try String(contentsOfFile: folder + $0, encoding: .utf8).split(separator: "\n") }
      .filter { $0.utf8.contains(UInt8(ascii: "\"")) && !$0.drop { $0 == " " }.hasPrefix("//") }
  }

  @Test func `the fixed text of every message on the troubleshooting page occurs in Sources`() throws {
    let page = try String(contentsOfFile: Command.repository + "/docs/troubleshooting.md", encoding: .utf8)
    let blocks = page.components(separatedBy: "```text\n").dropFirst().map { $0.components(separatedBy: "```")[0] }
    // The block about `lab run` quotes the user's own lab file.
    var messages = blocks.filter { !$0.hasPrefix("scale.lab.md:") }.flatMap { $0.components(separatedBy: "\n") }
    messages += page.components(separatedBy: "\n").filter { $0.hasPrefix("### `") && $0.hasSuffix("`") }
      .map { String($0.dropFirst(5).dropLast()) }
    try #require(messages.count > 10)

    let sources = Data(try linesWithLiterals().joined(separator: "\n").utf8)
    for message in messages {
      for part in fixedParts(of: message) {
        let isInSources = sources.range(of: Data(part.utf8)) != nil
        #expect(
          isInSources, "'\(part)' is not in Sources. Correct the page, or add a new example value to variableParts.")
      }
    }
  }
}
