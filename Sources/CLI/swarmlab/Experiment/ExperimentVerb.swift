import ArgumentParser
import Control
import EngineTypes
import Experiment
import OSSupport
import RealSwarmBackend
import Scenario
import SimBase

/// Breaks a user's stack in many ways, and reports what went down.
struct ExperimentVerb: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "experiment",
    abstract: "Will my stack survive? Try failures on it, and see what goes down, for how long and why.",
    usage: "swarmlab experiment -c stack.yml [<options>]\nswarmlab experiment <file> [<options>]",
    discussion: """
      Deploys the stack, probes every published port and replica count, and tries on many seeds: the loss of each node, of \
      the leader and of each zone, a drain, a partition, a killed task of each service, and a rolling update. \
      Exit codes: 0 passed, 1 a threshold was broken, 2 cannot tell, 64 a wrong flag or file.
      """)

  @OptionGroup var options: ExperimentOptions
  @Option(parsing: .unconditional, help: "How many seeds; 10 if left out, and 1 with --backend.") var seeds: Int?
  @Option(parsing: .unconditional, help: "The first seed; the others count up from it.") var seed: UInt32 = 1
  @Option(
    parsing: .unconditional,
    help: "How many seeds run at once; one for each core, or with --on for each node, if left out.")
  var jobs: Int?
  @Flag(help: "Print JSON.") var json: Bool = false
  @Option(help: ArgumentHelp("Write JUnit XML, a test case for each scenario.", valueName: "file")) var junit: String?
  @Option(help: ArgumentHelp("Write CSV, a line for each probe of each run.", valueName: "file")) var csv: String?
  @Option(help: ArgumentHelp("Write a self-contained page with timelines.", valueName: "file")) var html: String?
  @Option(
    help: ArgumentHelp(
      "Open this scenario's run of --seed as a lab, paused just before its fault.", valueName: "scenario"))
  var open: String?
  @OptionGroup var lab: LabOption
  @Option(help: ArgumentHelp("Run the seeds as a job on the real swarm of this Docker context.", valueName: "context"))
  var on: String?
  @Option(help: ArgumentHelp("With --on: the image of this very build of swarmlab.", valueName: "name")) var image:
    String = "swarmlab"
  @OptionGroup var backend: BackendOptions

  func validate() throws {
    if [open, on, backend.backend].compactMap({ $0 }).count > 1 {
      throw ValidationError("Give one of --open, --on and --backend.")
    }
    let simulatedOnly =
      options.cpus != nil || options.memory != nil || options.personas != nil || !options.startup.isEmpty
    if backend.backend != nil, simulatedOnly {
      throw ValidationError(
        "--cpus, --memory, --startup and --personas describe a simulation; leave them out with --backend.")
    }
    for path in [junit, csv, html].compactMap({ $0 })
    where Files.isFolder(path) || !Files.isFolder(Files.folder(of: Files.absolute(path))) {
      throw ValidationError("\(path) cannot be written: name a file in a folder that exists.")
    }
  }

  func run() throws {
    do { try conduct() } catch let error as ExperimentError {
      guard case .badInput = error else { throw LabError.undecided(error.reason.printable) }
      throw LabError.malformed(error.reason.printable)
    } catch let error as LabError where error.exitCode == 1 && open == nil {
      // Here 1 means a broken threshold, and nothing else.
      throw LabError.undecided("\(error)")
    }
  }

  private func conduct() throws {
    let input = InputReader(TerminalHost(variables: [:]))
    let plans = try options.plans(input, isReal: backend.backend != nil)
    if let open { return try ExperimentOpener(plans: plans, lab: lab).open(open, seed: UInt64(seed)) }
    let count =
      try ExperimentOptions.checked(seeds, "--seeds", in: Design.seedCounts) ?? plans[0].design.seeds
      ?? (backend.backend == nil ? 10 : 1)
    let jobs = try ExperimentOptions.checked(jobs, "--jobs", in: 1...1_024)
    let seeds = (0..<count).map { UInt64(seed) + UInt64($0) }
    let runner = SeedRunner(plans: plans, total: count)
    let results: [SeedResult]
    if let real = try backend.realSwarm() {
      results = try runner.run(seeds, on: real)
    } else if let on {
      results = try ShardVerb.run(
        seeds, of: options, input.recorded, on: ShardJob(context: on), image: image, shards: jobs, runner)
    } else {
      QuickBuild.suggestOptimising()
      results = runner.run(seeds, jobs: jobs ?? ProcessFacts.coreCount)
    }
    Terminal.progress("")
    let report = ExperimentReport(plans: plans, results: results, command: openingCommand)
    Terminal.write(json ? report.json.text + "\n" : report.text)
    for (path, text) in [(junit, \ExperimentReport.junit), (csv, \.csv), (html, \.html)] {
      if let path { try UserFile(path: path).create(Array(report[keyPath: text].utf8)) }
    }
    if report.verdict != .passed { throw ExitCode(report.verdict.exitCode) }
  }

  private func openingCommand(scenario: String, seed: UInt64) -> String {
    if backend.backend != nil { return "" }
    let words = options.words + ["--open", scenario, "--seed", String(seed)]
    let quoted = words.map { word in
      !word.isEmpty && word.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_./=:,%".contains($0)) }
        ? word : word.shellQuoted
    }
    return ([Terminal.program, "experiment"] + quoted).joined(separator: " ")
  }
}
