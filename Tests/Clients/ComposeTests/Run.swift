import Compose
import DockerCLI
import EngineTypes
import SimBase

/// The result of running a command line.
struct Outcome {
  var status: Int32
  /// Standard output and standard error, interleaved as on a terminal.
  var screen: String
  var output: String
  var errors: String
}

extension TestHost {
  /// A host with an engine and a compose file in its folder.
  convenience init(_ compose: String, folder: String = "/home/me/shop") {
    self.init()
    engine = MemoryEngine()
    workingDirectory = folder
    files[folder + "/compose.yaml"] = compose
  }

  /// Runs `docker compose …`.
  func compose(_ line: String) -> Outcome { run(line) { ComposeCommandLine.run($0, as: .plugin, in: self) } }

  /// Runs `docker-compose …`.
  func standalone(_ line: String) -> Outcome { run(line) { ComposeCommandLine.run($0, as: .standalone, in: self) } }

  /// Runs `docker …` with compose as its plugin.
  func docker(_ line: String) -> Outcome {
    run(line) { DockerCommandLine.run($0, in: self, plugins: [ComposeCommandLine.plugin]) }
  }

  private func run(_ line: String, _ body: ([String]) -> Int32) -> Outcome {
    (output, errors, screen) = ([], [], [])
    let status = body(line.split(separator: " ").map(String.init))
    func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }
    return Outcome(status: status, screen: text(screen), output: text(output), errors: text(errors))
  }
}
