import Foundation
import Testing

@Suite struct TroubleshootingTests {
  /// Splits a quoted message at its elisions and at the name of a lab, and returns the text between them.
  private func fixedParts(of message: Substring) -> [String] {
    let marked = message.replacing("lab lab ", with: "lab … ").replacing("called x", with: "called …")
    return marked.split(separator: "…").map { $0.trimmingCharacters(in: .whitespaces) }.filter { !$0.isEmpty }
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
    // A symptom that begins with code quotes messages.
    let symptoms = page.matches(of: /(?m)^\| (`[^|]*)\|/).map(\.1)
    let messages = symptoms.flatMap { $0.matches(of: /`([^`]*)`/).map(\.1) }
    try #require(messages.count > 10)

    let sources = Data(try linesWithLiterals().joined(separator: "\n").utf8)
    for message in messages {
      for part in fixedParts(of: message) {
        let isInSources = sources.range(of: Data(part.utf8)) != nil
        #expect(isInSources, "'\(part)' is not in Sources. Correct the page.")
      }
    }
  }
}
