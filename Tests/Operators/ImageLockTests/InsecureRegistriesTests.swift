import OSSupport
import Testing

@testable import ImageLocking

@Suite struct InsecureRegistriesTests {
  private static let addresses: [String: [String]] = [
    "r.test": ["fd00::5", "10.1.2.3"], "own.test": ["127.0.0.2"], "docker.io": ["127.0.0.1"],
  ]

  @Test(
    "a registry is insecure if it is named with its port, or has an address on loopback or in a named network",
    arguments: [
      ("r.test", "other.test", false), ("r.test", "r.test", true), ("r.test:5000", "r.test", false),
      ("r.test", "r.test:80", false), ("r.test:5000", "http://r.test:5000", true), ("r.test:5000", "10.0.0.0/8", true),
      ("r.test", "fd00::/8", true), ("r.test", "10.2.0.0/16", false), ("own.test:5000", "other.test", true),
      ("unknown.test", "0.0.0.0/0", false), ("docker.io", "0.0.0.0/0", false),
    ])
  func matchesAsDocker(domain: String, entry: String, isInsecure: Bool) throws {
    let isFound = try InsecureRegistries([entry]).contains(domain) { Self.addresses[$0] ?? [] }
    #expect(isFound == isInsecure)
  }

  @Test("this machine's registries are insecure unasked", arguments: ["localhost:5000", "127.0.0.9", "[::1]:5000"])
  func findsLoopback(domain: String) throws {
    #expect(try InsecureRegistries([]).contains(domain))
  }

  @Test(
    "an entry that is neither a host nor a network is refused",
    arguments: ["", "r.test/shop", "10.0.0.0/33", "r.test:99999", "ftp://r.test", "*.corp.test"])
  func refusesEntry(entry: String) {
    #expect(throws: LabError.self) { try InsecureRegistries([entry]) }
  }
}
