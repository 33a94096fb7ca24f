import Foundation
import Testing

@testable import LabFiles

@Suite struct TranslationTests {
  private static let folder = #filePath.components(separatedBy: "/Tests/")[0] + "/labs/"
  private static let names = ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? [])
    .filter { $0.hasSuffix(".lab.md") && !$0.hasSuffix(".ko.lab.md") }.sorted()

  /// Returns a lab's commands and expected output, without its prose.
  private func substance(of name: String) throws -> [String] {
    let lab = try LabDocument(String(contentsOfFile: Self.folder + name, encoding: .utf8))
    func text(_ command: LabCommand) -> String { "\(command.machine) \(command.script) \(command.expected)" }
    return ["\(lab.nodes) \(lab.seed ?? 0) \(lab.daemons) \(lab.hasStrictImages)"]
      + lab.items.flatMap { item in
        switch item {
        case .command(let command): [text(command)]
        case .file(let file): ["\(file.machine) \(file.path) \(file.text)"]
        case .check(let check): [check.name] + (check.goals.map(\.command) + check.trials.flatMap(\.commands)).map(text)
        case .solution(let script), .wrong(let script):
          [script.name] + ([script] + script.alternatives).flatMap { $0.commands.map(text) + ["or"] }
        }
      }
  }

  @Test("every lab has a Korean version with the same machines, commands and outputs") func korean() throws {
    #expect(Self.names.count > 10)
    for name in Self.names {
      let korean = try substance(of: name.replacingOccurrences(of: ".lab.md", with: ".ko.lab.md"))
      #expect(Array(korean.difference(from: try substance(of: name))) == [], "\(name)")
    }
  }

  /// Returns what a student's stored answers and hint counts refer to, which must not depend on the language.
  private func questionsAndHints(of name: String) throws -> [String] {
    let lab = try LabDocument(String(contentsOfFile: Self.folder + name, encoding: .utf8))
    let questions = lab.questions.map { "\($0.name) \($0.kind) \($0.options.map(\.isCorrect))" }
    return questions + lab.hints.map(\.exercise)
  }

  @Test("both languages have the same questions, right options and number of hints", arguments: names)
  func questionsAndHintsMatch(name: String) throws {
    let koreanName = name.replacingOccurrences(of: ".lab.md", with: ".ko.lab.md")
    #expect(try questionsAndHints(of: koreanName) == questionsAndHints(of: name))
  }
}
