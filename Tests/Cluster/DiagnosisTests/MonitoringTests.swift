import Causes
import Diagnosis
import EngineTypes
import SimBase
import Testing

@testable import Explain

/// What `explain` calls a problem, and what it calls a cure.
@Suite struct MonitoringTests {
  private static let database = "--mount src=data,dst=/var/lib/postgresql/data -e POSTGRES_PASSWORD=example postgres:16"

  @Test(arguments: [
    ("web --restart-delay 10m alpine true\npass 25m", 0), ("web --restart-delay 10m alpine false\npass 25m", 1),
    ("web --restart-condition none alpine date; sleep 20; docker service update -d --force web", 0),
    ("web --restart-condition none postgres:16 sh -c true", 0),
    ("web alpine sleep 100\npass 6m", 0), ("web alpine true", 1),
    ("web --mode global --constraint node.platform.os==windows example/agent", 0),
    ("web --restart-condition on-failure \(database)\npass 5m\ndocker stop $(docker ps -q)", 1),
  ])
  func workThatIsMeantToEndIsNoProblem(script: String, problemCount: Int) throws {
    let explanation = try BrokenLab(workers: 0, script: script).explain("")
    #expect(explanation.json["problems"].int == Int64(problemCount), "\(explanation.findings.text)")
  }

  @Test(arguments: [1, 3]) func aNodeThatKeepsLosingItsTasksIsAProblem(cutCount: Int) throws {
    let cuts = String(repeating: "\npass 2m\nchaos cut worker1 --for 25s", count: cutCount)
    let lab = try BrokenLab(workers: 1, script: "web --constraint node.role==worker nginx\(cuts)\npass 2m")
    #expect(try lab.explain("worker1").kinds == (cutCount == 3 ? [.taskReplaced] : []))
  }

  @Test(arguments: [
    ("Default='Host=db;Database=shop'", true), ("DSN='user:pw@tcp(db:6379)/x'", true), ("DATABASE=db:6379", true),
    ("CORS_ORIGIN=http://db", false), ("ALLOWED_HOSTS=db", false), ("NAME=db", false),
  ])
  func aVariableNamesAServiceHoweverItIsSpelt(variable: String, isCall: Bool) throws {
    let lab = try BrokenLab(workers: 0, script: "create db redis; web -e \(variable) nginx")
    #expect(Explanation.causes(of: "web", in: lab.simulation).map(\.kind) == (isCall ? [.noSharedNetwork] : []))
  }

  @Test(arguments: [
    "[emerg] unknown directive", "TypeError [ERR_INVALID_ARG_TYPE]: it must be a string", "Segmentation fault",
  ])
  func onlyTheLastErrorCanBeACause(line: String) throws {
    let lab = try BrokenLab(
      workers: 0, script: "web alpine sh -c 'echo info: can not write, read-only file system; echo \"\(line)\"; exit 1'"
    )
    #expect(try lab.explain("web").findings.text.includes("Its last log lines should say why."))
  }

  @Test func aRemedyThatStopsAnotherServiceIsNoCure() throws {
    let script = """
      docker node update --label-add role=db worker1
      create db --constraint node.labels.role==db redis; web --constraint node.labels.role==web nginx
      """
    #expect(try BrokenLab(script: script).explain("web").cureText.includes("--constraint-rm"))
  }

  @Test func aDatabaseIsBroughtBackToItsDataOrThePriceIsStated() throws {
    var lab = try BrokenLab(
      script: """
        docker node update --label-add db=1 worker2; web --constraint node.labels.db==1 \(Self.database)
        pass 10m
        docker node update --label-rm db worker2
        """)
    #expect(try lab.explain("web").cureText.hasSuffix("--label-add db=1 worker2"))
    try lab.run("docker node update --availability pause worker2")
    let explanation = try lab.explain("web")
    #expect(explanation.cureText == "")
    #expect(explanation.treatment.outlook.includes("without its data"))
  }

  @Test func aServiceWithTwoFindingsIsNotLeftToRecoverByItself() throws {
    let script =
      "web --restart-max-attempts 1 nginx\npass 20s\nchaos kill-task web\npass 20s\nchaos power-cut all --for 10s\npass 2m"
    #expect(try BrokenLab(workers: 0, script: script).explain("").cureText.includes("--force web"))
  }
}
