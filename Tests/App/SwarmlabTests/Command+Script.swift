import Deadlines
import Foundation
import Testing

extension Command {
  static let repository = URL(fileURLWithPath: #filePath + "/../../../..").standardized.path
  static let path = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/bin:/bin"

  /// The variables by which `swift` and `clang` find their toolchain, when swiftly or Xcode has installed them.
  static let toolchainSettings: [String: String] = ProcessInfo.processInfo.environment.filter {
    $0.key.hasPrefix("SWIFTLY_") || ["DEVELOPER_DIR", "TOOLCHAINS"].contains($0.key)
  }

  /// Set by the suite `clients`, which installs the outside programs that some tests need. None may be skipped then.
  static let requiresClients = ProcessInfo.processInfo.environment["SWARMLAB_REQUIRE_CLIENTS"] != nil

  static func has(_ program: String) -> Bool {
    requiresClients
      || path.split(separator: ":").contains { FileManager.default.isExecutableFile(atPath: "\($0)/\(program)") }
  }

  /// `eventually 'CONDITION'` polls until the condition succeeds. It gives up before the script's own deadline.
  /// Background jobs end with the script, as `Process` would wait for them. They inherit a blocked SIGTERM.
  private static let scriptPrelude: String = """
    cd; trap 'echo "failed: $BASH_COMMAND" >&2' ERR
    trap 'for job in $(jobs -rp); do kill -KILL $job || true; done 2>/dev/null' EXIT
    eventually() {
      local deadline=$((SECONDS + \(Deadline.seconds / 2)))
      until eval "$1"; do
        [ $SECONDS -lt $deadline ] || { echo "waited in vain until: $1" >&2; exit 1; }
        sleep 0.05
      done
    }

    """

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
      ["-ec", Command.scriptPrelude + text],
      environment: own.merging(environment) { $1 },
      program: "/bin/bash")
    try #require(result.code == 0, "\(result.out)\(result.error)", sourceLocation: sourceLocation)
    return result
  }
}
