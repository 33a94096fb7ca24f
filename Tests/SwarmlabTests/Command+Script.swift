import Foundation
import Testing

extension Command {
  static let repository = URL(fileURLWithPath: #filePath + "/../../..").standardized.path
  static let path = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/bin:/bin"

  /// Set by `make clients`, which installs the outside programs that some tests need: none of them may be skipped then.
  static let requiresClients = ProcessInfo.processInfo.environment["SWARMLAB_REQUIRE_CLIENTS"] != nil

  static func has(_ program: String) -> Bool {
    requiresClients
      || path.split(separator: ":").contains { FileManager.default.isExecutableFile(atPath: "\($0)/\(program)") }
  }

  /// Runs a bash script that must succeed, in the test's folder, with swarmlab and its built-in programs on the PATH.
  @discardableResult
  func script(
    _ text: String, environment: [String: String] = [:], sourceLocation: SourceLocation = #_sourceLocation
  ) throws -> Result {
    for name in ["swarmlab", "docker", "docker-machine"] {
      try? FileManager.default.createSymbolicLink(atPath: "\(home)/\(name)", withDestinationPath: Command.binary)
    }
    let own = ["HOME": home, "PATH": "\(home):\(Command.path)", "SHELL": "/bin/sh"]
    let result = try run(
      ["-ec", "cd; trap 'echo \"failed: $BASH_COMMAND\" >&2' ERR\n" + text],
      environment: own.merging(environment) { $1 },
      program: "/bin/bash")
    try #require(result.code == 0, "\(result.out)\(result.error)", sourceLocation: sourceLocation)
    return result
  }
}
