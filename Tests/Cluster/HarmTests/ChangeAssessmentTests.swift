import SimBase
import Testing

@testable import Harm

@Suite struct ChangeAssessmentTests {
  private static let losses = [
    Loss(.dataLost, of: "db"), Loss(.serviceDown, of: "api"), Loss(.updatePaused, of: "db"),
    Loss(call: .removed, from: "web", to: "api"), Loss(.replicasMissing, of: "web"),
  ]

  private func kinds(_ losses: [Loss]) -> [Loss.Kind] { losses.map(\.kind) }

  @Test func aCommandMustLeaveNothingBroken() {
    let assessment = ChangeAssessment(of: Self.losses, by: .command)
    #expect(kinds(assessment.certain) == [.dataLost, .serviceDown, .updatePaused])
    #expect(kinds(assessment.open) == [.callFails])
  }

  @Test(arguments: [true, false]) func aFaultFailsByWhatOutlastsItInACriticalService(isCritical: Bool) {
    var standing = ChangeAssessment.Standing()
    standing.isCritical = isCritical
    let assessment = ChangeAssessment(of: Self.losses, by: .fault) { _ in standing }
    #expect(kinds(assessment.certain) == (isCritical ? [.dataLost, .updatePaused] : []))
  }

  @Test func aDeploymentIsNotBlamedForWhatAnyUpdateLoses() {
    let evidence = ChangeAssessment.Evidence(startingServices: ["db", "api", "web"]) { _ in true }
    var assessment = ChangeAssessment(of: Self.losses, by: .deployment(evidence))
    assessment.excuse(routineHarm: { HarmRecord([Loss(.dataLost, of: "db")]) })
    #expect(kinds(assessment.certain) == [.serviceDown, .callFails])
    #expect(kinds(assessment.incidental) == [.updatePaused])
  }

  @Test(
    arguments: [
      (Loss(.tasksFail, of: "db"), [.dataLost, .serviceDown, .callFails, .replicasMissing]),
      (Loss(.dataLost, of: "db"), [.serviceDown, .callFails, .updatePaused, .replicasMissing]),
      (Loss(.quorumLost), [.dataLost]),
    ] as [(Loss, [Loss.Kind])])
  func aRemedyCostsWhatWouldNotBeLostWithoutIt(untreated: Loss, price: [Loss.Kind]) {
    #expect(kinds(ChangeAssessment(of: Self.losses, by: .remedy(untreated: HarmRecord([untreated]))).price) == price)
  }
}
