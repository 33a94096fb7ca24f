import ArgumentParser
import DockerCLI
import OSSupport

extension ChaosStormOptions {
  /// Runs `swarmlab chaos storm` from a lab's simulated shell. The faults are injected into separate swarms, and the
  /// lab's clock does not advance.
  package static func runStormCommand(_ arguments: [String], in host: any CLIHost) throws(LabError) -> Int {
    do {
      let command = try parse(arguments)
      if command.count > 10 {
        throw ValidationError("at a lab's prompt, 10 storms at most; type it in your own terminal.")
      }
      return Int(
        try command.runStorms(printLine: { host.write(Array(($0 + "\n").utf8), to: .output) }, saveReport: { _ in }))
    } catch { throw .malformed(message(for: error)) }
  }
}
