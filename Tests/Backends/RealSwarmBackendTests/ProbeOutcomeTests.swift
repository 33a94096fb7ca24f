import SimBase
import Testing

@testable import Applications
@testable import ExperimentPlanning
@testable import Scenarios

@Suite struct ProbeOutcomeTests {
  private func trial(port: UInt16, loss: RequestOutcome?) -> ProbePreflightResult {
    ProbePreflightResult(
      probe: AvailabilityProbe(port: port, rate: 10, timeout: .seconds(1), service: "web"), loss: loss)
  }

  @Test(
    "a service's unused second port is left out, on simulated and on real engines",
    arguments: [RequestOutcome.refused, .noConnection])
  func unusedPort(loss: RequestOutcome) throws {
    let selection = try UsableProbes(from: [trial(port: 80, loss: nil), trial(port: 443, loss: loss)])
    #expect(selection.probes.map(\.port) == [80])
    #expect(selection.gaps == ["web:443 is not probed: \(loss)"])
  }

  @Test("a service whose only port is closed has no steady state", arguments: [RequestOutcome.refused, .noConnection])
  func onlyPortClosed(loss: RequestOutcome) {
    #expect(throws: ExperimentError.self) { _ = try UsableProbes(from: [trial(port: 80, loss: loss)]) }
  }

  @Test("the outcomes that load prints are parsed, and reported with the same text")
  func parsing() {
    let outcomes: [(String, RequestOutcome)] = [
      ("502 Bad Gateway", .response(status: 502, phrase: "Bad Gateway")), ("connection refused", .refused),
      ("timed out", .timedOut), ("no HTTP", .notHTTP), ("SSH-2.0", .other("SSH-2.0")),
    ]
    for (text, outcome) in outcomes {
      #expect(RequestOutcome(parsing: text) == outcome)
      #expect(outcome.description == text)
    }
  }
}
