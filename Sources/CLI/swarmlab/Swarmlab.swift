import ArgumentParser
import Dockerd
import OSSupport
import RealContainers

/// The command `swarmlab`: it only lists its verbs; each has a file of its own.
@main
struct Swarmlab: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "swarmlab",
    abstract: "A Docker Swarm on your laptop, without Docker.",
    discussion: """
      `swarmlab up` makes a lab: virtual nodes that the docker CLI talks to as to real ones. \
      `swarmlab env NODE` points your docker at one of them. `swarmlab lab ls` lists the lessons.
      """,
    version: Build.version + (QuickBuild.isThisBuild ? "\nquick build; `make build` makes the optimised one" : ""),
    subcommands: [Serve.self, DeskVerb.self, Manual.self],
    groupedSubcommands: [
      CommandGroup(
        name: "Labs", subcommands: [Up.self, Down.self, Stop.self, List.self, Status.self, Ports.self]),
      CommandGroup(
        name: "Nodes", subcommands: [ShellVerb.self, Env.self, ContextVerb.self, Exec.self, Docker.self, Dockerd.self]),
      CommandGroup(name: "Pages", subcommands: [Dashboard.self, Report.self]),
      CommandGroup(name: "Labs as files", subcommands: [LabVerb.self]),
      CommandGroup(
        name: "Time and faults",
        subcommands: [Wait.self, Clock.self, Chaos.self, Load.self, Trace.self, ReplayVerb.self]),
    ])

  /// The verbs that people use.
  private static var verbs: [String] { configuration.groupedSubcommands.flatMap(\.subcommands).map { $0._commandName } }

  /// The verbs of verbs, where those take a lab.
  private static var innerVerbs: [String: [String]] {
    let outer: [any ParsableCommand.Type] = [Clock.self, Chaos.self]
    return Dictionary(
      uniqueKeysWithValues: outer.map { verb in
        (verb._commandName, verb.configuration.subcommands.map { $0._commandName })
      })
  }

  /// Runs the command line. Errors of ours are a line each, with what to try; those of the command line exit with 64.
  static func main() {
    do {
      let words = Array(CommandLine.arguments.dropFirst())
      if let program = Program(calledAs: CommandLine.arguments.first) {
        throw try program.run(words, calledAs: CommandLine.arguments[0])
      }
      if CommandLine.arguments.first == PlugProgram.path { PlugProgram.run() }
      if CommandLine.arguments.first == DaemonWorld.programName { try DaemonWorld.run() }
      // Its words are dockerd's to read, `--help` and `--version` too.
      if words.first == Dockerd._commandName { throw ExitCode(DaemonProcess.run(Array(words.dropFirst()))) }
      if let docker = Docker.words(CommandLine.arguments) {
        throw BuiltInDocker.run(docker.arguments, at: try Docker.host(of: docker.lab, for: docker.arguments))
      }
      try checkVerbs(words)
      var command = try parseAsRoot(LabOption.moved(words, behind: innerVerbs))
      try command.run()
    } catch let code as ExitCode {
      exit(withError: code)
    } catch let error as LabError {
      Terminal.complain("swarmlab: \(error)")
      exit(withError: ExitCode(error.exitCode))
    } catch {
      exit(withError: error)
    }
  }

  /// Refuses a verb that there is not, by the names of those that there are: the parser would call it an argument.
  private static func checkVerbs(_ words: [String]) throws {
    let spoken = words.first == "help" ? Array(words.dropFirst()) : words
    guard let verb = spoken.first, !verb.hasPrefix("-") else { return }
    if !(verbs + ["serve", "desk", "manual", "help"]).contains(verb) {
      throw LabError.malformed(
        "there is no verb '\(verb)'. There are \(verbs.joined(separator: ", ")): `swarmlab --help` tells of them.")
    }
    // What is no verb of `chaos` is a fault, and only a lab can tell which nodes it means.
    let inner = innerVerbs[verb] ?? (verb == LabVerb._commandName ? LabVerb.innerVerbs : [])
    if verb == Chaos._commandName || inner.isEmpty { return }
    guard let second = LabOption.moved(spoken, behind: innerVerbs).dropFirst().first, !second.hasPrefix("-"),
      !(inner + ["help"]).contains(second)
    else { return }
    throw LabError.malformed(
      "\(verb) has no verb '\(second)'. It has \(inner.joined(separator: ", ")): `swarmlab \(verb) --help` tells of them."
    )
  }
}
