import Foundation
import Testing

@Suite struct RealContainerTests {
  private static func script(_ mode: String) throws -> Command.Result {
    let path = URL(fileURLWithPath: #filePath + "/../../Clients/real.py").standardized.path
    let command = try Command()
    return try command.run(
      ["python3", "-B", path, Command.binary, mode],
      environment: ["PATH": ProcessInfo.processInfo.environment["PATH"] ?? ""], program: "/usr/bin/env")
  }

  @Test(
    "real containers run, talk, outlive faults and leave nothing behind",
    .enabled("no Docker can run here: it takes root, python3, docker.io and busybox-static") {
      try script("probe").code == 0
    })
  func whole() throws {
    let result = try Self.script("test")
    #expect(result.code == 0, "\(result.out)\(result.error)")
  }

  @Test(
    "a lab that cannot have its real containers is not made, and says why",
    arguments: [
      ("--containers real", "real"), ("--containers real --speed 2", "real time"),
      ("--share /srv", "add --containers real"),
      ("--real-image redis:7", "without a tag"),
      ("--containers real --engine ssh://box", "no engine that a lab can use"),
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
}
