import EngineTypes
import Foundation
import Testing

@testable import Timeline

@Suite struct EventMessageTests {
  @Test func everyKindHasAKoreanTranslationWithTheSameArguments() throws {
    let path = URL(fileURLWithPath: #filePath + "/../../../../Sources/Server/Dashboard/Files/korean-events.js")
    let lines = try String(contentsOf: path.standardized, encoding: .utf8).split(separator: "\n")
    for kind in EventMessage.Kind.allCases {
      let prefix = "  \(kind): "
      let line = try #require(lines.first { $0.utf8.starts(with: prefix.utf8) }, "\(kind) has no translation")
      let names = line.split(separator: "{").dropFirst().map { String($0.prefix { $0 != "}" }) }
      #expect(Set(names) == Set(kind.argumentNames), "\(kind)")
    }
  }

  @Test func aMessageGivesASentenceAndNamedArguments() {
    let message = EventMessage(.serviceChanged, "{web}", [EventMessage(.image, "nginx"), EventMessage(.ports)])
    #expect(message.english == "Service {web} is changed: image nginx and its ports.")
    let changes = #"[{"kind":"image","arguments":{"image":"nginx"}},{"kind":"ports","arguments":{}}]"#
    #expect(
      message.feedValue.text == #"{"kind":"serviceChanged","arguments":{"service":"{web}","changes":\#(changes)}}"#)
  }
}
