import Testing

@testable import LabFiles

@Suite struct OutputMaskTests {
  @Test func onlyTheNumberOfCurlsMillisecondsIsMasked() {
    let line = "It is gone, as after a restart. curl: (7) Failed to connect after 12 ms: Could not connect"
    #expect(NondeterministicOutputNormalizer.maskRandomValues(line) == line.replacing("12", with: "<n>"))
  }
}
