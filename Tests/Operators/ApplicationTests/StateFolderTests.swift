import SimBase
import Testing

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios

@Suite struct StateFolderTests {
  @Test(
    "the folder of an image's state is the one that its version uses",
    arguments: [
      ("image: postgres", "/var/lib/postgresql"),
      ("image: 'postgres:18-alpine'", "/var/lib/postgresql"),
      ("image: 'pgvector/pgvector:pg18'", "/var/lib/postgresql"),
      ("image: 'postgres:17.2'", "/var/lib/postgresql/data"),
      ("image: 'postgis/postgis:16-3.4'", "/var/lib/postgresql/data"),
      ("image: caddy, volumes: ['/srv/caddy:/data']", "/data"),
    ])
  func stateFolderFollowsTheVersion(service: String, folder: String) throws {
    let application = try TestExperiment("services:\n  x: {\(service)}").plan.application
    #expect(application["s_x"].paths == [folder])
  }
}
