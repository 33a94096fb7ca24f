import Causes
import Diagnosis
import EngineTypes
import SimBase
import Testing

@Suite struct RecordedSwarmDiagnosisTests {
  private static let causes: [(subject: String, kind: Cause.Kind, phrase: String)] = [
    ("alder", .missingImage, "nginx:1.62 does not exist"), ("birch", .missingImage, "It runs only on node1"),
    ("cedar", .missingBindSource, "/srv/uploads does not exist"), ("cherry", .unhealthy, "--health-start-period"),
    ("elm", .killed, "killed at the memory limit of 32 MiB"), ("fir", .nonZeroExit, "the variable QUEUE_URL"),
    ("hazel", .startError, "the program gunicorn"), ("holly", .startError, "the user deploy"),
    ("juniper", .loggingDriver, "--log-opt max-size=10m"),
    ("laurel", .unsatisfiedConstraints, "None has the label zone"),
    ("linden", .insufficientResources, "524288 MiB"), ("maple", .hostPortInUse, "its own old task"),
    ("olive", .noAddress, "office (10.50.0.0/29) is full"), ("pine", .missingImage, "is paused"),
    ("poplar", .updateRolledBack, "exit code 64"), ("rowan", .programEnds, "exit code 0"),
    ("spruce", .nonZeroExit, "2 restart attempts are used up"), ("teak", .mountFailed, "lacks that file system"),
    ("walnut", .gossipBroken, "node3 is ready, but missing"), ("willow", .nodeDown, "only node4 meets its constraint"),
    ("node3", .gossipBroken, "7946"), ("node4", .nodeDown, "no heartbeat"),
  ]

  @Test func eachProblemOfARealSwarmHasOneRootCause() throws {
    let diagnosis = try RecordedSwarm().diagnose()
    for (subject, kind, phrase) in Self.causes {
      let findings = try diagnosis.findings(about: subject)
      #expect(findings.map(\.cause.kind) == [kind], "\(subject)")
      #expect(findings.text.includes(phrase), "\(findings.text)")
    }
    for healthy in ["aspen", "beech", "ginkgo", "larch", "yew", "node1", "node2"] {
      #expect(try diagnosis.findings(about: healthy).allSatisfy { $0.severity == .note }, "\(healthy)")
    }
    let all = try diagnosis.findings(about: "")
    #expect(all.count == 20)
    #expect(all.map(\.severity) == all.map(\.severity).sorted(by: >))
    #expect(!all.text.includes("CANARY"))
  }

  @Test func aPasswordInALogLineIsHidden() throws {
    let swarm = try RecordedSwarm().replacing("using postgres:", with: "cannot use postgres:")
    #expect(try swarm.diagnose().findings(about: "fir").text.includes("postgres://shop:(hidden)@db/shop"))
  }

  @Test func killsAreOverOnceTheTaskHasOutlivedThem() throws {
    let later = try RecordedSwarm().replacing(
      #""SystemTime":"2026-12-27T23:27"#, with: #""SystemTime":"2026-12-27T23:40"#)
    let findings = try later.diagnose().findings(about: "elm")
    #expect(findings.map(\.cause.kind) == [.taskReplaced])
    #expect(!findings[0].isProblem)
  }

  @Test func aRegistryThatAsksForALoginIsNotTakenToLackTheImage() throws {
    let swarm = try RecordedSwarm().replacing("manifest unknown: manifest unknown", with: "no basic auth credentials")
    let findings = try swarm.diagnose().findings(about: "alder")
    #expect(findings.map(\.cause.kind) == [.registryLogin])
    #expect(findings.text.includes("--with-registry-auth"))
  }

  @Test func aPeerWithAnotherAddressIsNotTakenForMissing() throws {
    let peer = #"{"Name":"a0930fdfdac2","IP":"10.99.41.12"}"#
    let swarm = try RecordedSwarm().replacing(peer, with: peer + #",{"Name":"behind-nat","IP":"172.16.0.3"}"#)
    #expect(try swarm.diagnose().findings(about: "node3").isEmpty)
  }

  @Test func aManagerWithoutALeaderStillGivesADiagnosis() throws {
    let swarm = try RecordedSwarm().replacing(#""Error":"""#, with: #""Error":"The swarm does not have a leader.""#)
      .replacing(#""RemoteManagers":["#, with: #""RemoteManagers":[{"Addr":"10.99.41.20:2377"},"#)
    let findings = try swarm.diagnose().findings(about: "aspen")
    #expect(findings.map(\.cause.kind) == [.lostQuorum])
    #expect(findings.text.includes("a quorum is 2 of 2 managers"))
    #expect(findings.text.includes("Bring the managers at 10.99.41.20 back"))
    #expect(findings.remedies.last?.manualStep != nil)
  }

  @Test func whatOneManagerCannotSeeComesWithATest() throws {
    let coverage = Coverage(of: try RecordedSwarm().diagnose().evidence, about: .service("aspen"))
    let tests = coverage.blindSpots.flatMap(\.tests).map { $0.words.joined(separator: " ") }
    #expect(tests.contains { $0.hasSuffix("udp port 4789") })
    #expect(coverage.checked.contains("gossip peers"))
  }
}
