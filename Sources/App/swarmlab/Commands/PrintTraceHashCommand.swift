import ArgumentParser
import ClusterControl
import EngineTypes
import LabClient

/// Prints a hash of all events that a lab has simulated. Two runs can be compared by their hashes.
struct PrintTraceHashCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "trace", abstract: "Print the hash of a lab's history.",
    discussion: "The same seed and the same inputs give the same hash.\n\nExample:\n  swarmlab trace --hash")

  @OptionGroup var lab: LabNameOption
  @Flag(help: "Print only the hash.") var hash = false
  @Flag(help: "Print JSON.") var json = false

  func run() throws {
    let trace = try lab.makeControlClient().get("/trace")
    if json {
      CommandLineIO.printLine(trace.text)
    } else if hash {
      CommandLineIO.printLine(trace["hash"].string ?? "")
    } else {
      CommandLineIO.printWithReadableVirtualTimes(
        "trace \(trace["hash"].string ?? "") seed \(trace["seed"].string ?? "") at \(trace["now"].string ?? "") s\n")
    }
  }
}
