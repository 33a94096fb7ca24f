import ClusterControl
import InProcessBackend
import LabFiles
import Personas
import Testing

@Suite struct FullSubnetTests {
  @Test("an address that passes from a node to a waiting task in one write is not reported as used twice")
  func handOver() throws {
    let lab = try LabDocument(
      """
      ---
      nodes: {managers: 1, workers: 3}
      ---
      ```console
      $ docker network create -d overlay --subnet 10.40.0.0/29 small >/dev/null
      $ docker service create -d --name a --network small --constraint node.hostname==worker1 nginx >/dev/null
      $ swarmlab wait 20s
      $ docker service create -d --name b --network small --replicas 4 --constraint node.hostname==absent nginx >/dev/null
      $ swarmlab wait 20s
      $ docker service scale -d a=0 >/dev/null
      $ swarmlab wait 30s
      ```
      """)
    let report = LabRunner(lab, file: "x", on: try InProcessBackend(lab, seed: 7, catalog: ImagePersonaCatalog()))
      .runToEnd()
    #expect(report.failed == 0, "\(report.text)")
    #expect(report.summary.violations == [])
  }
}
