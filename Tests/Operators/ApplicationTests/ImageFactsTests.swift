import EngineTypes
import Personas
import SimBase
import Testing

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios

@Suite struct ImageFactsTests {
  private static let stack: String = "services:\n  app: {image: example/app:1, ports: ['80:3000']}"
  private static let lock: String = """
    {"kind": "swarmlab-image-lock", "format": 1, "images": [{"image": "example/app:1", "from": "registry",
     "volumes": ["/data", "/var/log"], "healthCheck": {"test": ["CMD-SHELL", "[hidden] || exit 1"]}}]}
    """

  private func experiment(_ stack: String) throws -> TestExperiment {
    try TestExperiment(
      stack, ["--image-lock", "lock.json", "--fault", "kill-task s_app.1"], files: ["lock.json": Self.lock])
  }

  @Test("a locked VOLUME without a mount loses its data with the task") func lockedVolumeActs() throws {
    let locked = try experiment(Self.stack)
    #expect(locked.plan.application["s_app"].paths == ["/data"])
    #expect(locked.plan.application["s_app"].evidence[.state]?.kind == .image)
    #expect(try locked.run().causes.contains { $0.finding.evidence.includes("without its data") })
  }

  @Test("a lock that lacks the stack's tag is reported as stale") func reportsStaleLock() throws {
    #expect(try experiment(Self.stack).plan.staleLockMessage == nil)
    let moved = try experiment(Self.stack.replacing("app:1", with: "app:2"))
    #expect(moved.plan.gaps.first?.includes("it lacks example/app:2, and has example/app:1") == true)
  }

  @Test("a lock need not hold the other stacks of a captured swarm") func ignoresOtherStacksOfCapture() throws {
    func staleLockMessage(running image: String) throws -> String? {
      var capture = TestCapture()
      capture.addService("other", tasks: ["1 a"])
      capture.addService("app", tasks: ["1 b"], template: ["ContainerSpec": ["Image": .string(image)]])
      return try capture.experiment("image-lock: lock.json", files: ["lock.json": Self.lock]).plan.staleLockMessage
    }
    #expect(try staleLockMessage(running: "example/app:1") == nil)
    #expect(try staleLockMessage(running: "example/app:2")?.includes("it lacks example/app:2") == true)
  }

  @Test("a stack's images are found although its secrets and variable files are missing") func findsImages() throws {
    var input = RecordedExperimentInput()
    input.files["/stack.yml"] = Array(
      """
      services:
        app: {image: "example/app:${TAG}", env_file: prod.env, secrets: [key]}
        job: {image: alpine, deploy: {mode: replicated-job}}
      secrets: {key: {file: key.pem}}
      """.utf8)
    let stack = try StackImages(files: ["stack.yml"], variables: ["TAG": "3"], reading: ExperimentInputReader(input))
    #expect(stack.uses.map(\.reference.familiar) == ["alpine:latest", "example/app:3"])
  }

  @Test("an entry from a Dockerfile is stale once that declares something else") func findsEditedDockerfile() throws {
    let lock = try ImageLock(text: Self.lock.replacing("registry", with: "dockerfile"))
    func differences(volumes: String) throws -> [String] {
      var input = RecordedExperimentInput()
      input.files["/stack.yml"] = Array("services:\n  app: {image: example/app:1, build: .}".utf8)
      input.files["/Dockerfile"] = Array("FROM scratch\nHEALTHCHECK CMD check || exit 1\nVOLUME \(volumes)".utf8)
      return try StackImages(files: ["stack.yml"], reading: ExperimentInputReader(input)).differences(from: lock)
    }
    #expect(try differences(volumes: "/var/log /data") == [])
    #expect(try differences(volumes: "/data") == ["the Dockerfile of example/app:1 has changed"])
  }

  @Test("what a Dockerfile inherits from an unread image is not called read") func labelsInheritedFacts() throws {
    func notes(from base: String) throws -> [String] {
      let built = try TestExperiment(
        "services:\n  app: {image: example/app:1, build: ., ports: ['80:3000']}", [],
        files: ["Dockerfile": "FROM \(base)\nEXPOSE 3000"])
      return built.plan.application.facts["s_app"]?.imageNotes ?? []
    }
    let read = "read from the image: EXPOSE 3000/tcp, as its Dockerfile builds it"
    let known = try notes(from: "nginx:1.27")
    #expect(known.first == read)
    #expect(known.last?.hasPrefix("catalogued: no HEALTHCHECK, EXPOSE 80/tcp, STOPSIGNAL SIGQUIT, from its") == true)
    let unknown = "unknown: what its base image example/base:1 declares; `swarmlab images lock` reads that"
    #expect(try notes(from: "example/base:1") == [read, unknown])
    #expect(try notes(from: "scratch") == [read.replacing("EXPOSE", with: "no HEALTHCHECK, EXPOSE")])
  }

  @Test("the HEALTHCHECK of the Dockerfile's target stage delays a new task") func dockerfileHealthCheckActs() throws {
    let dockerfile = """
      FROM node:22-alpine AS base
      HEALTHCHECK --interval=60s CMD node check.js
      FROM base AS app
      FROM base
      HEALTHCHECK NONE
      """
    let built = try TestExperiment(
      "services:\n  app: {image: example/app:1, build: {context: app, target: app}, ports: ['80:3000']}",
      ["--fault", "kill-task s_app.1"], files: ["app/Dockerfile": dockerfile])
    let outage = try #require(try built.run().outage(of: "s_app:80"))
    #expect((60...80).contains(outage))
  }
}
