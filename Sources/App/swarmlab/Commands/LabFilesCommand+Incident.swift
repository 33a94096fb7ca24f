import Applications
import ArgumentParser
import Capture
import Causes
import ExperimentPlanning
import Incidents
import LabClient
import LabFiles
import Lessons
import OSSupport
import SimBase

extension LabFilesCommand {
  /// Writes a generated incident as a lab file.
  struct GenerateIncidentCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "incident", abstract: "Write a lab file with a swarm that is broken in a way of its own.",
      discussion: """
        The seed picks the causes. The file holds the answers, so start it without reading it.

        Examples:
          swarmlab lab incident --level 2 --start monday.lab.md
          swarmlab lab incident --seed 7 -c stack.yml drill.lab.md
        """)

    @Argument(help: "The new lab file. It is in Korean if its name ends in .ko.lab.md.") var file: String
    @Option(parsing: .unconditional, help: "The random seed. (default: a random one)") var seed: UInt64?
    @Option(parsing: .unconditional, help: "1, 2 or 3: the most causes, and how well they hide.") var level: Int = 1
    @Option(
      name: [.customShort("c"), .customLong("compose-file")],
      help: ArgumentHelp("Break this stack instead of the built-in one. Can be repeated.", valueName: "file"))
    var composeFiles: [String] = []
    @Option(help: ArgumentHelp("Break the swarm that `capture` wrote to this file.", valueName: "file")) var from:
      String?
    @Option(help: ArgumentHelp("A YAML file with more recipes. Can be repeated.", valueName: "file"))
    var recipes: [String] = []
    @Option(help: ArgumentHelp("Draw only from these recipes or causes. Can be repeated.", valueName: "name"))
    var only: [String] = []
    @Flag(help: "Also start it. A lab of that name is stopped and renamed.")
    var start: Bool = false
    @Flag(name: .shortAndLong, help: "Say which draws were discarded, and why.") var verbose: Bool = false
    @OptionGroup var lab: LessonLabNameOption

    func validate() throws {
      if !Incident.levels.contains(level) { throw ValidationError("--level \(level): write 1, 2 or 3.") }
      if start, file.hasPrefix("/dev/") { throw ValidationError("--start needs a regular file, not \(file).") }
    }

    func run() throws {
      if Files.exists(file) {
        throw LabError.refused("\(file) exists already, so nothing was written. Name another file.")
      }
      let folder = try LessonLabNameOption.labFolder(lab.name)
      let seed = seed ?? .random(in: Incident.randomSeeds)
      let incident = try Incident.generate(
        seed: seed, level: level, recipes: readRecipes(), application: readApplication(),
        testsRecipes: verbose || !recipes.isEmpty)
      for warning in incident.warnings { CommandLineIO.writeError("warning: \(warning)".printable) }
      if verbose { for draw in incident.discardedDraws { CommandLineIO.writeError("discarded: \(draw)".printable) } }
      try CommandOutputFile(path: file).create(
        with: Array(incident.labFile(inKorean: file.hasSuffix(".ko.lab.md")).utf8))
      CommandLineIO.printLine("Wrote \(file): incident \(seed), level \(level).")
      guard start else { return CommandLineIO.printLine("Next:\n  \(CommandLineIO.program) up --lab \(file)") }
      try RecreateLabCommand.recreateLab(folder, for: LabFileLoader.readLesson(file))
      CommandLineIO.printLine("Dashboard: \(try DashboardCommand.fetchDashboardURL(of: folder))")
    }

    private func readRecipes() throws -> [IncidentRecipe] {
      var all = Incident.builtInRecipes + (only.isEmpty ? [] : Incident.variantRecipes)
      for path in recipes {
        let own = try IncidentRecipe.readAll(UserEditedFile(path: path).readText(), file: path)
        all = all.filter { !own.map(\.name).contains($0.name) } + own
      }
      for name in only where !all.contains(where: { [$0.name, $0.cause.rawValue].contains(name) }) {
        let names = all.map(\.name).joined(separator: ", ")
        throw LabError.malformed("--only \(name): there is no such recipe. There are \(names).".printable)
      }
      return all.filter { only.isEmpty || only.contains($0.name) || only.contains($0.cause.rawValue) }
    }

    private func readApplication() throws -> IncidentApplication? {
      if composeFiles.isEmpty, from == nil { return nil }
      var spec = ExperimentSpec()
      spec.captured = try from.map { try CapturedSwarm(contentsOf: $0) }
      spec.stacks = composeFiles.isEmpty ? [] : [ExperimentSpec.Stack(name: "s", files: composeFiles)]
      let plan: ExperimentPlan
      do { plan = try ExperimentPlan(spec, .ofThisMachine()) } catch { throw LabError.refused(error.reason) }
      return try IncidentApplication(drillOf: plan)
    }
  }
}
