import ArgumentParser
import Capture
import DockerCLI
import EngineTypes
import ExperimentBackends
import InProcessBackend
import SimBase
import Testing

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios

/// What a plan says about a captured swarm, in which `s_db` runs once and `s_web` twice.
@Suite struct PlanReportTests {
  private static let serviceID: String = "x7k2m9q4w1e8r5t3y6u0i2o4p"

  private static var capture: TestCapture {
    var capture = TestCapture()
    let labels: JSON = ["com.docker.stack.namespace": "s"]
    capture.networks.append(["Id": "d", "Name": "s_default", "Driver": "overlay", "Labels": labels])
    let mounts: JSON = [
      ["Type": "volume", "Source": "s_data", "Target": "/data"], ["Type": "tmpfs", "Target": "/tmp"],
    ]
    capture.addService(
      "s_db", tasks: ["1 a"], template: ["ContainerSpec": ["Mounts": mounts]],
      ["ID": .string(serviceID), "Spec": ["Labels": labels]])
    capture.tasks[0][field: "ServiceID"] = .string(serviceID)
    let ports: JSON = [["Protocol": "tcp", "TargetPort": 80, "PublishedPort": 8080, "PublishMode": "ingress"]]
    capture.addService(
      "s_web", tasks: ["1 a", "2 b"], template: ["Networks": [["Target": "d"]]],
      ["Spec": ["Labels": labels, "EndpointSpec": ["Ports": ports]], "Endpoint": ["Ports": ports]])
    return capture
  }

  private func plan(_ command: String, stack: String = "", capture: TestCapture = capture) throws
    -> (report: ExperimentReport, exitCode: Int32)
  {
    var files = RecordedExperimentInput()
    var document = capture.document
    document[field: "capturedAt"] = "2026-12-28T07:10:00.1+09:00"
    files.files = ["/s.yml": Array(stack.utf8), "/swarm.json": Array(document.text.utf8)]
    let input = ExperimentInputReader(files)
    let line = try DryRunCommandLine(
      ("--seeds 1 --rate 1 --for 30s --assume image:* " + command).split(separator: " ").map(String.init))
    let host = ExperimentDockerCLIEnvironment(input, variables: [:])
    var dryRun = try DryRun(line, options: DryRunOptions.parse(line.ownArguments), in: host, reading: input) {
      try DryRunSource(file: "swarm.json", reading: input)
    }
    let report = try dryRun.run(
      formSwarm: { try InProcessBackend($0.plan, seed: $0.seed) }, simulate: TestExperiment.simulate)
    return (report, dryRun.exitCode(of: report))
  }

  @Test("a label replaces a task only because docker sorts its mounts, and every format says so")
  func sortedMounts() throws {
    let (report, exitCode) = try plan(
      "service update --label-add note=x --detailed-exitcode \(Self.serviceID.prefix(12))")
    let rows = try #require(report.dryRun).specListing.rows
    #expect(
      rows.map(\.text) == ["service s_db", "volumes: the order changes to /tmp, /data", "deploy.labels.note: (hidden)"])
    #expect(rows.map { $0.note == "forces replacement" && $0.reason.includes("sort") } == [false, true, false])
    for format in [report.summary(width: 80), report.text, report.markdown, report.html] {
      #expect(format.includes("volumes: the order changes to /tmp, /data"))
    }
    #expect(report.headline.includes("captured 2026-12-27 22:10 UTC"))
    #expect(exitCode == 3)
  }

  @Test(
    "a setting that only the real program can judge keeps a threshold from passing, until the user vouches for it",
    arguments: [("", Int32(2)), (" --assume setting:s_web:user", 0)])
  func unknownSetting(assumption: String, exitCode: Int32) throws {
    let plan = try plan("service update --user app --env-add A=CANARY --max-outage 20s s_web" + assumption)
    #expect(plan.exitCode == exitCode)
    #expect(plan.report.text.includes("This holds if the real s_web works with the change of environment.A."))
    #expect(plan.report.openingSentences[0].includes("s_web can start, and use its files, as app") == (exitCode == 2))
  }

  @Test("the doubts about one service share a paragraph, whose commands are code in Markdown")
  func groupedDoubts() throws {
    let report = try plan("service update --user app --read-only s_web").report
    #expect(report.openingSentences[0].hasPrefix("It is not known whether the real s_web works with 2 of its changes."))
    #expect(report.markdown.includes("`docker run --rm --entrypoint id --user app acme/app:1`"))
    #expect(report.markdown.includes("  - Then add: `--assume setting:s_web`"))
  }

  @Test("a clash of ports keeps its port and its service, and has no ID of the copy")
  func portClash() throws {
    let error = try plan("service update --publish-add 8080:80 s_db").report.dryRun?.commandError ?? ""
    #expect(error.hasSuffix("port '8080' is already in use by service 's_web' as an ingress port"))
  }

  @Test("what a stack file asks for in vain is listed, and so is a service that is left on one node")
  func ignoredSettings() throws {
    let stack = """
      services:
        web: {image: "acme/app:1", ports: ["127.0.0.1:8080:80"], privileged: true, restart: always}
      networks: {default: {driver_opts: {encrypted: ""}}}
      """
    let json = try plan("stack deploy -c s.yml s", stack: stack).report.json
    let expected = [
      "the address in the port 127.0.0.1:8080:80/tcp", "driver_opts.encrypted of network s_default",
      "privileged of s_web", "that the file lacks s_db",
    ]
    #expect(json["ignored"].array?.map { String(($0.string ?? "").split(separator: ": ")[0]) } == expected)
    #expect(json["faultTolerance"] == ["s_web runs on one node instead of 2, and stops with it"])
  }

  @Test("demoting one of three managers states the loss of tolerance")
  func demotion() throws {
    var capture = TestCapture()
    for name in ["m2", "m3"] {
      capture.addNode(name, ["Spec": ["Role": "manager"], "ManagerStatus": ["Reachability": "reachable"]])
    }
    let text = try plan("node demote m3", capture: capture).report.text
    #expect(text.includes("with 2 managers, the swarm can lose no manager and keep its quorum"))
  }

  @Test(
    "an error keeps what it quotes, unless that may be secret",
    arguments: [
      (
        "Error response from daemon: mode 'dnsrr' and \"ingress\" clash",
        "Error response from daemon: mode 'dnsrr' and \"ingress\" clash"
      ),
      (
        "Error response from daemon: function \"CANARY\" not defined",
        "Error response from daemon: function (hidden) not defined"
      ),
      ("Error response from daemon: bad \"A={{CANARY}} \\\"x\"", "Error response from daemon: bad (hidden)"),
      ("at <.CANARY>: can't evaluate field CANARY in type T", "at <(hidden)>: can't evaluate field (hidden) in type T"),
      ("yaml: did not find expected ',' or '}'", "yaml: did not find expected ',' or '}'"),
      ("error decoding 'memory': invalid size: '1 gig'", "error decoding 'memory': invalid size: '1 gig'"),
      ("variable 'CANARY' x' contains whitespaces", "variable (hidden) contains whitespaces"),
    ])
  func maskedError(message: String, shown: String) {
    var mask = SecretMask()
    mask.add("A={{CANARY}} \"x")
    mask.add("B={{.CANARY}}")
    #expect(mask.masking(dockerError: message) == shown)
  }
}
