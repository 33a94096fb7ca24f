import EngineTypes
import Foundation
import ImageLocking
import OSSupport
import Personas
import SimBase
import Testing
import Workloads

@Suite struct ImageLockFileTests {
  private let sample: String

  init() throws {
    let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    sample = try String(contentsOf: folder.appendingPathComponent("Fixtures/format-1.json"), encoding: .utf8)
  }

  private func parse(_ text: String) throws -> ImageLock { try ImageLock(text: String(fileContents: Array(text.utf8))) }

  @Test("a lock of format 1 opens whole, also as Windows saves it") func opensFormat1() throws {
    let lock = try parse(sample)
    #expect(lock.images[0].config.healthCheck?.interval == .seconds(45))
    #expect(lock.images[0].architectures.count == 2)
    #expect(lock.text == sample)
    #expect(try parse("\u{FEFF}" + sample.replacing("\n", with: "\r\n")) == lock)
  }

  @Test("a lock stays one in UTF-16, with keys in another letter case, and with sorted keys") func opensEditedLock()
    throws
  {
    let lock = try parse(sample)
    let wide = try String(fileContents: [0xFF, 0xFE] + sample.utf8.flatMap { [$0, 0] })
    #expect(try ImageLock(text: wide) == lock)
    #expect(try parse(sample.replacing("healthCheck", with: "Healthcheck")) == lock)
    #expect(ImageLock.isLock(wide))
    #expect(ImageLock.isLock(#"{"format": 1, "images": [], "kind": "swarmlab-image-lock"}"#))
    #expect(!ImageLock.isLock(#"{"name": "package.json"}"#))
  }

  @Test(
    "a wrong value or a later format is refused",
    arguments: [
      ("\"format\": 1", "\"format\": 2"), ("45s", "-1s"), ("3000/tcp", "x"), ("sha256:0", "md5:"), ("{", "<"),
      ("volumes", "volume"), ("retries", "tries"),
    ])
  func refusesWrongValues(old: String, new: String) {
    #expect(throws: ImageLock.FormatError.self) { try parse(sample.replacing(old, with: new)) }
  }

  @Test("a lock is stale for another tag or digest") func findsDifferences() throws {
    let lock = try parse(sample)
    func differences(_ suffix: String) throws -> [String] {
      lock.differences(from: [try ImageReference("registry.example.com/shop/api" + suffix)])
    }
    #expect(try differences(":1") == [])
    #expect(try differences(":2").count == 1)
    #expect(try differences(":1@sha256:" + String(repeating: "f", count: 64)).count == 1)
  }

  @Test("neither a credential nor its digest reaches a lock") func hidesCredentials() throws {
    let config: JSON = [
      "Env": ["DB_PASSWORD=hunter2", "URL=postgres://app:hunter2@db/x", "PORT=3000"], "Labels": ["key": "hunter2"],
      "Cmd": ["server", "--token", "hunter2"], "Entrypoint": ["sh", "-c", "login -phunter2"],
      "Healthcheck": ["Test": ["CMD-SHELL", "curl -u app:hunter2 localhost"]],
    ]
    let facts = ImageFacts(try ImageReference("app"), origin: .registry, config: ImageConfig(inspected: config))
    let hidden = facts.hidingCredentials(serviceNames: ["db"])
    let text = ImageLock(stackFiles: [], images: [hidden]).text
    #expect(!text.includes("hunter2"))
    #expect(!text.includes("[hidden-"))
    #expect(hidden.config.env == ["DB_PASSWORD=[hidden]", "URL=postgres://db [hidden]", "PORT=3000"])
  }
}
