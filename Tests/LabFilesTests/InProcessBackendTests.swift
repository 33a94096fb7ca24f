import ClusterControl
import FoundationEssentials
import InProcessBackend
import SimBase
import Testing

@testable import LabFiles

/// Runs recorded transcripts and the bundled labs in process, and checks that the output matches a real swarm's.
@Suite struct InProcessBackendTests {
  private static let root = "/" + #filePath.split(separator: "/").dropLast(3).joined(separator: "/")

  static let transcripts = files("Tests/Transcripts")
  static let walkthroughs = files("Tests/Walkthroughs")

  private static func files(_ folder: String) -> [String] {
    ((try? FileManager.default.contentsOfDirectory(atPath: "\(root)/\(folder)")) ?? [])
      .filter { $0.hasSuffix(".md") }.sorted()
  }

  @Test("transcript files are found") func some() { #expect(Self.transcripts.count >= 10) }

  private static func run(_ path: String, seed: UInt64) throws -> LabRunReport {
    let document = try LabDocument(String(contentsOfFile: "\(root)/\(path)", encoding: .utf8))
    return LabRunner(document, file: path, on: try InProcessBackend(document, seed: seed)).runToEnd()
  }

  @Test("every command of a real swarm's transcript prints what it printed there", arguments: transcripts)
  func agrees(name: String) throws {
    let report = try InProcessBackendTests.run("Tests/Transcripts/\(name)", seed: 7)
    #expect(report.steps.count > 10)
    #expect(report.isPassed, "\(report.text)")
  }

  @Test("end-to-end user scenarios give the expected results", arguments: walkthroughs)
  func goesWell(name: String) throws {
    let report = try InProcessBackendTests.run("Tests/Walkthroughs/\(name)", seed: 7)
    #expect(report.steps.count > 10)
    #expect(report.isPassed, "\(report.text)")
  }

  @Test("a reverse proxy answers as the real program did", arguments: files("Tests/Proxies"))
  func proxies(name: String) throws {
    let report = try InProcessBackendTests.run("Tests/Proxies/\(name)", seed: 7)
    #expect(report.steps.count > 10)
    #expect(report.isPassed, "\(report.text)")
  }

  @Test("the first lab passes with its own seed, command for command") func firstLab() throws {
    let report = try InProcessBackendTests.run("labs/001-a-swarm-in-your-laptop.lab.md", seed: 1)
    #expect(report.steps.count > 20)
    #expect(report.isPassed, "\(report.text)")
  }

  @Test("the same seed gives the same history, and another seed a different one") func seeds() throws {
    let path = "Tests/Transcripts/\(Self.transcripts[0])"
    let hashes = try [7, 7, 8].map { try InProcessBackendTests.run(path, seed: $0) }
    #expect(hashes[0].summary.traceHash == hashes[1].summary.traceHash)
    #expect(hashes[0].summary.traceHash != hashes[2].summary.traceHash)
  }

  @Test("a quiet CA rotation prints nothing, and replaces the root certificate") func quietRotation() throws {
    let document = try LabDocument(
      """
      nodes: {managers: 1, workers: 0}
      ```console
      $ old=$(docker swarm ca); docker swarm ca --rotate --quiet; test "$old" != "$(docker swarm ca)"
      ```
      """)
    let report = LabRunner(document, file: "ca.lab.md", on: try InProcessBackend(document, seed: 7)).runToEnd()
    #expect(report.steps.map(\.actual) == [[]])
  }
}
