import Causes
import SimBase
import Testing

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios

@Suite struct SecondTaskTests {
  private static let smallCluster = ["--managers", "1", "--workers", "2"]
  private static let killTask = ["--fault", "kill-task s_x.1", "--for", "15s"]

  private static func stack(_ settings: String) -> String { "services:\n  x: {\(settings)}\nvolumes: {site: {}}" }

  private func lines(of report: ExperimentReport) -> (applied: String, comments: String) {
    let lines = report.overrideFiles(checkedWith: TestExperiment.simulate)[0].text.split(separator: "\n")
    return (lines.filter { !$0.hasPrefix("#") }.joined(), lines.filter { $0.hasPrefix("#") }.joined())
  }

  @Test(
    "two tasks are safe only with evidence for it, and none against it",
    arguments: [
      ("image: nginx", "", true),
      ("image: nginx, volumes: ['/srv/html:/usr/share/nginx/html:ro']", "", true),
      ("image: traefik, volumes: ['/var/run/docker.sock:/var/run/docker.sock']", "", true),
      ("image: me/x, deploy: {replicas: 2}", "", true),
      ("image: me/x", "writers: many", true),
      ("image: wordpress, volumes: ['/mnt/nfs/site:/var/www/html']", "", true),
      ("image: wordpress, volumes: ['site:/var/www/html']", "storage: shared", true),
      ("image: me/x", "", false),
      ("image: nginx", "writers: unknown", false),
      ("image: nginx, volumes: ['./html:/usr/share/nginx/html']", "", false),
      ("image: me/x, volumes: ['site:/app/cache'], deploy: {replicas: 2}", "", false),
      ("image: wordpress", "", false),
      ("image: wordpress, volumes: ['site:/var/www/html']", "writers: many", false),
    ])
  func secondTaskNeedsEvidence(settings: String, correction: String, isSafe: Bool) throws {
    let files = ["x.yml": "application:\n  x: {\(correction)}\n"]
    let application = try TestExperiment(Self.stack(settings), ["x.yml"], files: files).plan.application
    #expect((application.riskOfSecondTask(of: "s_x") == nil) == isSafe)
  }

  @Test("a service's name and its base image are no evidence") func guessesAreNoEvidence() throws {
    let stack = "services:\n  worker: {image: me/w}\n  site: {image: me/site, build: site}"
    let application = try TestExperiment(stack, files: ["site/Dockerfile": "FROM nginx\n"]).plan.application
    #expect(application["s_worker"].writers == .unknown)
    #expect(application["s_site"].writers == .unknown)
  }

  @Test("the printed description does not turn an unknown into the user's word") func descriptionKeepsUnknown() throws {
    let plan = try TestExperiment(Self.stack("image: me/x"), Self.smallCluster).plan
    #expect(
      try plan.applicationDescriptionYAML(seed: 1, simulate: TestExperiment.simulate).includes("writers: unknown"))
  }

  @Test(
    "without evidence, a second replica is a comment, and both it and the advice state the condition",
    arguments: [
      ("image: example/shop-mariadb:11, environment: {MYSQL_ROOT_PASSWORD: x}", "if the program can run twice"),
      ("image: wordpress:6, volumes: ['site:/var/www/html']", "can share the volume s_site"),
    ])
  func doubtfulReplicaIsAComment(settings: String, condition: String) throws {
    let report = try TestExperiment(Self.stack(settings), Self.smallCluster + Self.killTask).run(tryingRemedies: true)
    let file = lines(of: report)
    #expect(!file.applied.includes("replicas"))
    #expect(file.comments.includes("replicas: 2"))
    #expect(file.comments.includes(condition))
    #expect(
      report.causes.first { $0.finding.kind == .singleReplica }?.finding.remedy.advice.includes(condition) == true)
  }

  @Test("a second replica of a stateless image is applied") func statelessReplicaIsApplied() throws {
    let report = try TestExperiment(Self.stack("image: nginx"), Self.smallCluster + Self.killTask)
      .run(tryingRemedies: true)
    #expect(lines(of: report).applied.includes("replicas: 2"))
  }

  @Test("start-first has the condition of a second replica") func startFirstNeedsEvidence() throws {
    let report = try TestExperiment(Self.stack("image: me/x"), Self.smallCluster).run(only: "rolling update")
    let finding = try #require(report.causes.first { $0.finding.kind == .updateStopsFirst }?.finding)
    #expect(finding.remedy.advice.includes("if the program can run twice"))
    #expect(finding.remedy.manualStep?.includes("if the program can run twice") == true)
  }
}
