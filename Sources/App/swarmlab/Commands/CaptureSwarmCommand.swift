import ArgumentParser
import Capture
import EngineTransport
import OSSupport

/// Writes a description of a real swarm to a file.
struct CaptureSwarmCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "capture", abstract: "Copy the state of a real swarm into a file.",
    discussion: """
      It reads one manager, and changes nothing there. The file has the swarm's names, addresses and routes. Other \
      values of variables, arguments, labels and options are replaced by a short digest, with which a reader could \
      still confirm a guess of a weak password. `up`, `experiment` and `plan` take the file with --from.

      Example:
        swarmlab capture --context production swarm.json
      """)

  @Option(help: ArgumentHelp("The manager's Docker context. (default: the engine that docker uses)", valueName: "name"))
  var context: String?
  @Flag(help: "Include the content of configs, such as a proxy's routes, with any credentials in it.")
  var withConfigs: Bool = false
  @Argument(help: "The file to write. An earlier capture is replaced, but no other file.") var file: String

  func validate() throws {
    if file.isEmpty || file == "-" { throw ValidationError("name the file to write, such as swarm.json.") }
  }

  func run() throws {
    try checkDestination()
    let engine = try ReadOnlyEngine(context: context)
    let swarm = try SwarmReader(engine).read(includingConfigs: withConfigs)
    try checkDestination()
    try swarm.write(to: file)
    printSummary(of: swarm, host: engine.host)
  }

  private func checkDestination() throws(LabError) {
    let isEmpty = Files.isRegularFile(file) && Files.size(of: file) == 0 && !CommandOutputFile(path: file).isStream
    if Files.exists(file), !isEmpty, !CapturedSwarm.isCapture(at: file) {
      throw .refused("\(file) exists and is not a captured swarm, so it is left as it is. Name another file.")
    }
  }

  private func printSummary(of swarm: CapturedSwarm, host: String) {
    let lists = [("node", swarm.nodes), ("service", swarm.services), ("task", swarm.tasks)]
    let counts = lists.map { noun, objects in "\(objects.count) \(noun)\(objects.count == 1 ? "" : "s")" }
    CommandLineIO.printLine("Read \(swarm.managerName.printable) at \(host).")
    CommandLineIO.printLine("Wrote \(file): \(counts.joined(separator: ", ")).\n\nNot in the capture:")
    for line in swarm.blindSpots { CommandLineIO.printLine("  " + line) }
    CommandLineIO.printLine("\nCredentials are replaced by digests. Names, addresses and routes are readable.")
    if withConfigs, !swarm.configs.isEmpty {
      CommandLineIO.printLine("Configs are included in full: check them for credentials before you share the file.")
    }
    CommandLineIO.printLine("`swarmlab up --from FILE` makes a lab of it.")
  }
}
