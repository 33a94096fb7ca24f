import SimBase
import Testing

@testable import Applications
@testable import ExperimentPlanning
@testable import ExperimentReports

/// Baselines in which a rolling reboot's `not-rebalanced` is called `replicas-together`.
@Suite struct BaselineMigrationTests {
  private static let stack: String =
    "services: {web: {image: nginx, ports: ['80:80'], deploy: {replicas: 2, placement: {constraints: [node.role==worker]}}}}"
  private static let oldID: String = "s_web replicas-together"
  private static let newID: String = "s_web not-rebalanced"

  private let report: ExperimentReport

  init() throws { report = try TestExperiment(Self.stack, ["--workers", "2"]).run(only: "reboot each node in turn") }

  private func readWithOldKind(_ baseline: Baseline) throws -> Baseline {
    let text = baseline.yaml.replacing("not-rebalanced", with: "replicas-together")
      .replacing(#"reason: """#, with: "reason: at night")
    return try Baseline(file: "b.yml", reading: TestExperiment.reader(of: ["b.yml": text]))
  }

  private func keysOfRegressions(byEditsOf baseline: Baseline) -> [String?] {
    var result = GateResult()
    baseline.migrated(for: report).applyEdits(to: &result, of: report)
    return result.regressions.map(\.key)
  }

  @Test func theWeaknessKeepsItsReasonUnderItsNewKind() throws {
    let earlier = try readWithOldKind(Baseline(of: report, replacing: nil)).migrated(for: report)
    let written = try Baseline(of: report, replacing: earlier)
    #expect(written.weaknesses[Self.newID]?.reason == "at night")
    #expect(!written.weaknesses.contains(Self.oldID))
    #expect(earlier.reasons(missingIn: written) == [])
  }

  @Test func aDeletedWeaknessStillFails() throws {
    var baseline = try readWithOldKind(Baseline(of: report, replacing: nil))
    #expect(keysOfRegressions(byEditsOf: baseline) == [])
    baseline.weaknesses[Self.oldID] = nil
    #expect(keysOfRegressions(byEditsOf: baseline) == ["not-rebalanced:s_web"])
  }

  @Test func format1StillAcceptsItAfterAChange() throws {
    var baseline = try readWithOldKind(Baseline(of: report))
    baseline.services[existing: "s_web"].settings["deploy.replicas"] = "3"
    #expect(BaselineComparison(of: report, with: baseline).result.regressions.count == 1)
    #expect(BaselineComparison(of: report, with: baseline.migrated(for: report)).result.regressions.isEmpty)
  }

  @Test func anEntryThatAlsoHasAnotherEventStays() throws {
    var baseline = try readWithOldKind(Baseline(of: report, replacing: nil))
    baseline.weaknesses[existing: Self.oldID].outages[.partition] = .ends(after: .seconds(20))
    let migrated = baseline.migrated(for: report)
    #expect(migrated.weaknesses.contains(Self.oldID) && migrated.weaknesses.contains(Self.newID))
  }
}
