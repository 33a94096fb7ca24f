import Causes
import Diagnosis
import EngineTypes
import ImageCatalog
import SimBase
import Testing

@testable import Explain

@Suite struct HealthyServiceTests {
  private static let batchCount = 8

  /// Returns the command that starts an image as its documentation says, with its ports published.
  private func creation(of profile: ImageProfile, number: Int) -> String {
    let settings: [ImageModel.StartChecks?: String] = [
      .postgres: "-e POSTGRES_PASSWORD=example", .mysql: "-e MYSQL_ROOT_PASSWORD=example",
      .mariadb: "-e MARIADB_ROOT_PASSWORD=example", .couchdb: "-e COUCHDB_USER=admin -e COUCHDB_PASSWORD=example",
      .sqlServer: "-e ACCEPT_EULA=Y -e MSSQL_SA_PASSWORD=Example-1",
    ]
    let model = profile.model
    var words = ["create s\(number) --network back", settings[model.startChecks] ?? ""]
    // Caddy opens its other ports only for a site with a name.
    let ports = model.servers.first?.kind == .caddy ? [80] : profile.config.tcpPorts
    words += ports.map { "-p target=\($0)" }
    words += (profile.application?.paths ?? []).enumerated().map { "--mount src=s\(number)-\($0),dst=\($1)" }
    if profile.application?.needsManager == true || profile.application?.readsTraefikLabels == true {
      words.append("--mount type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock")
    }
    if model.servers.first?.kind == .haproxy {
      words.append("--config src=haproxy,target=/usr/local/etc/haproxy/haproxy.cfg")
    }
    let isLastWord: Bool = profile.name.contains("*") && !profile.name.contains("/")
    let image = (isLastWord ? "x/" : "") + profile.name.replacing("*", with: "x")
    if model.script == .helloWorld { return "create s\(number) --mode replicated-job \(image)" }
    if model.base != nil, model.servers.isEmpty { return "create s\(number) --entrypoint sleep \(image) 1d" }
    return (words + [image]).joined(separator: " ")
  }

  @Test(arguments: 0..<batchCount) func explainFindsNothingInAnyImageOfTheCatalogue(batch: Int) throws {
    let dependencies = """
      docker network create -d overlay back
      printf 'frontend f\\n  mode http\\n  bind :80\\n  http-request return status 200\\n' | docker config create haproxy -
      create redis --network back redis
      create db --network back -e POSTGRES_PASSWORD=example --mount src=db,dst=/var/lib/postgresql postgres
      """
    let numbers = stride(from: batch, to: ImageCatalog.profiles.count, by: Self.batchCount)
    let commands = numbers.map { creation(of: ImageCatalog.profiles[$0], number: $0) }
    let lab = try BrokenLab(workers: 0, script: ([dependencies] + commands + ["pass 10m"]).joined(separator: "\n"))
    let explanation = try lab.explain("")
    #expect(explanation.diagnosis.evidence.services.count == commands.count + 2)
    for finding in explanation.findings where finding.severity > .note {
      let command = commands.first { $0.hasPrefix("create \(finding.cause.subject.service) ") }
      Issue.record("\(finding.cause.evidence) \(command ?? "")")
    }
  }

  @Test(arguments: [("15672", []), ("5673", [Cause.Kind.wrongPort])])
  func aPortThatOnlyTheModelLacksIsNotWrong(port: String, kinds: [Cause.Kind]) throws {
    #expect(try BrokenLab(script: "web -p 80:\(port) rabbitmq:3-management\npass 2m").explain("web").kinds == kinds)
  }

  @Test func aDatabaseThatHangsIsStillFound() throws {
    let lab = try BrokenLab(script: "web -e MYSQL_ROOT_PASSWORD=example mysql:8\npass 3m\nchaos hang web.1")
    #expect(try lab.explain("web").kinds == [.hangUnnoticed])
  }

  @Test(arguments: [
    "web --update-failure-action rollback nginx; sleep 20; docker service update -d --entrypoint false web\npass 1m",
    "web nginx\npass 2m\nchaos kill-task web.1\npass 2m\nchaos kill-task web.1",
    "web alpine sh -c 'sleep 100; exit 1'\npass 5m",
  ])
  func aServiceWithAProblemIsNotHealthyAlthoughItRunsInFull(script: String) throws {
    let explanation = try BrokenLab(script: script).explain("web")
    #expect(explanation.json["problems"] == 1)
    #expect(explanation.json["healthy"] == false)
  }
}
