import Foundation
import Testing

@Suite struct RealContainerTests {
  @Test(
    "a lab is not created if real containers are unavailable, and the error says why",
    arguments: [
      ("--containers real", "real"), ("--containers real --speed 2", "real time"),
      ("--share /srv", "add --real"), ("--images per-node", "add --real"),
      ("--real --containers simulated", "leave out --real"), ("--real-image redis:7", "without a tag"),
      ("--containers real --context no-such-context", "not an engine that a lab can use"),
      ("--containers real --engine far", "--context far"),
    ])
  func refusals(words: String, reason: String) throws {
    let command = try Command()
    let result = try command.run(
      ["up"] + words.split(separator: " ").map(String.init), environment: ["DOCKER_HOST": "unix://\(command.home)/none"]
    )
    #expect(result.code != 0)
    #expect(result.error.contains(reason))
    #expect(!FileManager.default.fileExists(atPath: command.home + "/labs/lab"))
  }

  @Test("without an engine, a lab stays simulated, and a file that needs one never passes")
  func withoutEngine() throws {
    let command = try Command()
    let environment = ["DOCKER_HOST": "unix://\(command.home)/none"]
    try command.run(["up", "--workers", "0"])
    for words in ["up --containers real", "lab run 118", "lab test 118", "lab play 118", "lab goto --fresh 118 1"] {
      let result = try command.run(words.components(separatedBy: " "), environment: environment)
      #expect(result.code != 0 && result.error.contains("Install one"), "\(words): \(result.error)")
    }
    #expect(try command.run(["lab", "check", "118"]).code == 2)
    #expect(try command.run(["clock", "advance", "1s"]).code == 0)
    #expect(try command.run(["class", "up", "--lab", "118"]).error.contains("no sandbox"))
  }

  @Test("simulated containers keep the contract that real ones are held to", .enabled(if: Command.has("python3")))
  func contract() throws {
    let script = Command.repository + "/Tests/Integration/contract.py"
    _ = try Command().script("python3 -B \(script) \(Command.binary) simulated socket shell ssh labfile")
  }

  @Test("simulated containers meet each fault as real ones must", .enabled(if: Command.has("python3")))
  func faultContract() throws {
    let script = Command.repository + "/Tests/Integration/fault_contract.py"
    _ = try Command().script("python3 -B \(script) \(Command.binary) simulated")
  }
}
