import ArgumentParser
import ExperimentPlanning
import ExperimentReports

/// The options that `swarmlab plan` shares with an experiment.
package struct DryRunOptions: ParsableArguments {
  @Option(help: ArgumentHelp("Fail if a port or service is down for longer than this.", valueName: "duration"))
  var maxOutage: String?
  @Option(help: ArgumentHelp("Fail if a port loses more requests than this, such as 50 or 1%.", valueName: "count"))
  var maxLost: String?
  @Option(
    help: ArgumentHelp("Leave a service out of the thresholds and outages. Can be repeated.", valueName: "service"))
  var ignore: [String] = []
  @Option(
    help: ArgumentHelp(
      "Vouch for a fact that the manager cannot tell, such as bind:/srv/data@node2. Can be repeated.", valueName: "fact"
    ))
  var assume: [String] = []
  @Option(help: ArgumentHelp("A file with such a fact on each line. Can be repeated.", valueName: "file"))
  var assumeFile: [String] = []
  @Option(
    help: ArgumentHelp(
      "How long stand-ins, or one image, take to start listening. Can be repeated. (default: 2s)",
      valueName: "[image=]duration"))
  var startup: [String] = []
  @Option(help: ArgumentHelp("A YAML file, or a folder of them, that describes your own images.", valueName: "path"))
  var personas: String?
  @Option(help: ArgumentHelp("The file in which `images lock` wrote what your images declare.", valueName: "file"))
  package var imageLock: String?
  @Option(
    name: .customLong("for"),
    help: ArgumentHelp(
      "How long to watch each run. (default: 2m, and up to 15m while tasks start)", valueName: "duration"))
  var window: String?
  @Option(parsing: .unconditional, help: "Requests per second to each port. (default: 10)") var rate: Int?
  @Option(help: ArgumentHelp("Count a request as lost after this long. (default: 1s)", valueName: "duration"))
  var timeout: String?
  @Option(parsing: .unconditional, help: "The number of seeds.") var seeds: Int = 10
  @Option(parsing: .unconditional, help: "The first seed. The others follow it.") var seed: UInt32 = 1
  @Option(parsing: .unconditional, help: "The number of runs at the same time. (default: one for each core)")
  package var jobs: Int?
  @Flag(help: "Treat a new image, variable or config as an unknown fact, until --assume vouches for it.")
  var strict: Bool = false
  @Flag(help: "Exit with 3 instead of 0 if the command changes anything.") var detailedExitcode: Bool = false
  @OptionGroup var reports: ReportOptions

  package init() {}

  /// Whether an option is set that applies only to a swarm that is rebuilt from a capture.
  package var describesRebuild: Bool { personas != nil || !startup.isEmpty || jobs != nil }

  /// Returns the settings of the experiment, still without its swarm and scenario.
  func makeSpec() throws -> ExperimentSpec {
    _ = try ExperimentDefinitionOptions.validateRange(of: seeds, flag: "--seeds", in: 1...1_000)
    _ = try ExperimentDefinitionOptions.validateRange(of: jobs, flag: "--jobs", in: 1...1_024)
    var options = try ExperimentDefinitionOptions.parse([])
    options.maxOutage = maxOutage
    options.maxLost = maxLost
    options.ignore = ignore
    options.startup = startup
    options.personas = personas
    options.imageLock = imageLock
    options.window = window
    options.rate = rate
    options.timeout = timeout
    var spec = ExperimentSpec()
    try options.apply(to: &spec)
    return spec
  }
}
