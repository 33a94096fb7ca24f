import SimBase
import Testing

@testable import Engine

@Suite struct InspectionToolTests {
  @Test("every tool that the engine runs refuses an unknown option")
  func unknownOption() {
    for tool in InspectionTool.allCases {
      #expect(throws: ToolArgumentError.unknown("no-such-option")) { try tool.parse(["--no-such-option"]) }
    }
  }
}
