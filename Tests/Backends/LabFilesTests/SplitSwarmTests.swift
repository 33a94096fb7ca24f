import ClusterControl
import InProcessBackend
import LabFiles
import Personas
import Testing

@Suite struct SplitSwarmTests {
  @Test("splitting a swarm in two with --force-new-cluster is not reported as an invariant violation")
  func forcedBesideAMajority() throws {
    let lab = try LabDocument(
      """
      ---
      nodes: {managers: 3, workers: 0}
      ---
      ```console
      $ swarmlab chaos cut manager1
      $ swarmlab wait 40s
      [root@manager1 ~]# docker swarm init --force-new-cluster >/dev/null && docker network create -d overlay a >/dev/null
      [root@manager2 ~]# docker network create -d overlay b >/dev/null
      $ swarmlab wait 40s
      ```
      """)
    let report = LabRunner(lab, file: "x", on: try InProcessBackend(lab, seed: 1, catalog: ImagePersonaCatalog()))
      .runToEnd()
    #expect(report.failed == 0, "\(report.text)")
    #expect(report.summary.violations == [])
  }
}
