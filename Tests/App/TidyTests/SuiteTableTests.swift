import Foundation
import Testing

/// A mistake in `Tests/suites.ini` could keep a suite from running, or let an outdated pass stand.
@Suite struct SuiteTableTests {
  /// The words of each key, by suite.
  private static let suites: [String: [String: [String]]] = {
    var suites: [String: [String: [String]]] = [:]
    var suite = ""
    var key = ""
    for line in (Repository.text("Tests/suites.ini") ?? "").split(separator: "\n") where !line.hasPrefix("#") {
      var words = line.split(separator: " ").map(String.init)
      if line.hasPrefix("[") {
        suite = String(line.dropFirst().dropLast())
        continue
      }
      if !line.hasPrefix(" ") {
        key = words[0]
        words = Array(words.dropFirst(2))
      }
      suites[suite, default: [:]][key, default: []] += words
    }
    return suites
  }()

  private static func suites(where key: String, has word: String) -> Set<String> {
    Set(suites.filter { $0.value[key, default: []].contains(word) }.keys)
  }

  @Test("every suite has a command, a known stage and lane, and needs only builds")
  func rows() {
    #expect(Self.suites.count > 50)
    for (name, suite) in Self.suites {
      #expect(
        Set(suite.keys).isSubset(of: ["groups", "needs", "tools", "inputs", "stage", "lane", "command"]), "\(name)")
      #expect([["build"], ["test"], ["integrate"]].contains(suite["stage"]), "\(name)")
      #expect([["main"], ["side"]].contains(suite["lane"]), "\(name)")
      #expect(suite["command"] != nil, "\(name)")
      for need in suite["needs"] ?? [] {
        #expect(Self.suites[need]?["stage"] == ["build"] && suite["stage"] != ["build"], "\(name) needs \(need)")
      }
    }
  }

  @Test("a remembered suite that needs a build has the program's sources among its inputs")
  func sources() {
    for (name, suite) in Self.suites where suite["needs"] != nil {
      guard let inputs = suite["inputs"] else { continue }
      #expect(inputs.contains("program") || inputs.contains("Sources"), "\(name)")
    }
  }

  @Test("no suite of a release is remembered")
  func release() {
    let suites = Self.suites(where: "groups", has: "test-release")
    #expect(suites.count > 10)
    #expect(suites.filter { Self.suites[$0]?["inputs"] != nil } == [])
  }

  @Test("every test target's folder is an input of a suite of `make test`")
  func testTargets() throws {
    let inputs = ["module-tests", "program-tests"].flatMap { Self.suites[$0]?["inputs"] ?? [] }
    let manifest = try #require(Repository.text("Package.swift"))
    for target in manifest.matches(of: /tests\("(\w+)", "(\w+)"/) where target.2 != "TidyTests" {
      #expect(inputs.contains("Tests/\(target.1)") || inputs.contains("Tests/\(target.1)/\(target.2)"), "\(target.2)")
    }
  }

  @Test("the Swift tests that read the manual are those that the suite `guides` runs")
  func readersOfTheManual() {
    let readers = Repository.files(["Tests"], [".swift"]).filter { file in
      let lines = file.lines.filter { $0.contains("docs/") && !$0.trimmed.hasPrefix("//") }
      return lines.contains { $0.contains(".md\"") || $0.contains("repository + \"/docs/") }
    }
    let outsideTidy = readers.filter { !$0.path.contains("/TidyTests/") }
    let names = Set(outsideTidy.map { ($0.path as NSString).lastPathComponent })
    #expect(names == ["DocumentationTests.swift", "GuideTests.swift", "TroubleshootingTests.swift"])
  }
}
