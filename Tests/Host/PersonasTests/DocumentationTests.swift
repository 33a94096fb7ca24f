import Foundation
import Personas
import Testing

@Suite struct DocumentationTests {
  @Test("the manual's example personas are valid") func manual() throws {
    let root = URL(fileURLWithPath: #filePath).appendingPathComponent("../../../..").standardized
    let text = try String(contentsOf: root.appendingPathComponent("docs/reference/personas.md"), encoding: .utf8)
    let examples = text.replacingOccurrences(of: #" title="shop.yml""#, with: "").components(separatedBy: "```yaml\n")
      .dropFirst().map { $0.components(separatedBy: "```")[0] }
    #expect(examples.count > 1)
    for example in examples {
      #expect(try !ImagePersonaFile(name: "PERSONAS.md", text: example).parseImageDefinitions().isEmpty)
    }
  }
}
