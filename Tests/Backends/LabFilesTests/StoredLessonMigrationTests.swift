import ClusterControl
import Engine
import SimBase
import Testing

@testable import LabFiles

@Suite struct StoredLessonMigrationTests {
  private let setup = "```setup\n$ echo prepare\n```\n```console\n$ echo one\n```\n"

  private func scripts(_ text: String) -> [String]? {
    StoredLessonMigration.document(from: text)?.commands.map(\.script)
  }

  @Test func aSetUpThatAMistakenBlockHadDisabledStaysText() {
    #expect(scripts(setup + "```hint nothing\nLook.\n```\n") == ["echo one"])
    #expect(scripts(setup + "```quiz\nWhy?\n- [ ] a\n- [ ] b\n```\n") == ["echo one"])
  }

  @Test func aSetUpThatHasRunStays() {
    #expect(scripts(setup + "```hint\nOnly a label.\n```\n") == ["echo prepare", "echo one"])
    #expect(scripts(setup + "```hint nothing\nLook.\n```\n```predict\nWhy?\n```\n") == ["echo prepare", "echo one"])
  }

  @Test func theMigratedTextIsAValidLessonWithAllItsWords() throws {
    let migrated = try #require(StoredLessonMigration.document(from: "````hint nothing\nLook.\n````\n"))
    #expect(migrated.source.text == "````text\nLook.\n````\n")
  }

  @Test(
    arguments: [
      "nodes:{managers: 3, workers: 2}", "nodes: {managers:3,workers:2}", "nodes:\n  managers:3\n  workers:2",
      "nodes:\n  managers: 3\n    workers: 2", "nodes: \"{managers: 3, workers: 2}\"",
      "title: a\n  nodes: {managers: 3, workers: 2}",
    ])
  func settingsThatAreNotYAMLKeepTheirMeaning(settings: String) {
    #expect(StoredLessonMigration.document(from: "---\n\(settings)\n---\n")?.nodes == .formed(managers: 3, workers: 2))
  }

  @Test(arguments: ["--- \n# Title\nnodes: 2\nText.\n", "engine-version: whichever you have\nnodes:2\n"])
  func proseThatResemblesSettingsStaysProse(text: String) {
    #expect(StoredLessonMigration.document(from: text)?.nodes == .numberedNodes(2))
  }

  @Test func aValueThatYAMLRefusesIsQuoted() {
    let text = "---\nnodes: 1\ndockerd:\n  node1: --label \"note=a: b\"\n---\n"
    #expect(StoredLessonMigration.document(from: text)?.daemons["node1"]?.arguments.contains("note=a: b") == true)
  }

  @Test func whatWasInvalidStaysInvalid() { #expect(scripts("```check\n```\n") == nil) }
}
