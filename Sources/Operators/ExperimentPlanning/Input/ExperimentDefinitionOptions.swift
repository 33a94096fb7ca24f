import Applications
import ArgumentParser
import DockerCLI
import LabFiles
import SimBase
import World

/// The flags that define an experiment. They override the settings of an experiment file.
package struct ExperimentDefinitionOptions: ParsableArguments {
  @Argument(help: ArgumentHelp("A YAML file that describes the experiment, instead of the options.", valueName: "file"))
  var file: String?
  @Option(
    name: [.customShort("c"), .customLong("compose-file")],
    help: ArgumentHelp("A stack file. Can be repeated.", valueName: "file"))
  var composeFiles: [String] = []
  @Option(
    help: ArgumentHelp(
      "Start from the swarm that `capture` wrote to this file. Stacks are deployed on top.", valueName: "file"))
  package var from: String?
  @Option(
    help: ArgumentHelp(
      "The stack's name. (default: s, or the captured stack with the same services)", valueName: "name")) var stack:
    String?
  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("A variable for the stack files. Can be repeated.", valueName: "name=value"))
  var env: [String] = []
  @OptionGroup(title: "Node options") var nodes: ExperimentNodeOptions
  @Option(
    help: ArgumentHelp(
      "How long stand-ins, or one image, take to start listening. Can be repeated. (default: 2s)",
      valueName: "[image=]duration"))
  package var startup: [String] = []
  @Option(help: ArgumentHelp("A YAML file, or a folder of them, that describes your own images.", valueName: "path"))
  package var personas: String?
  @Option(help: ArgumentHelp("The file in which `images lock` wrote what your images declare.", valueName: "file"))
  package var imageLock: String?
  @Option(help: ArgumentHelp("Leave a service out of the measurements. Can be repeated.", valueName: "service"))
  package var ignore: [String] = []
  @Option(
    help: ArgumentHelp(
      "Run this scenario instead of the standard ones, such as 'cut node-of(s_web.1)' or 'registry-down; drain worker1'. Can be repeated.",
      valueName: "words"))
  package var fault: [String] = []
  @Option(
    help: ArgumentHelp(
      "The stack file that the rolling update deploys. (default: a forced update of the same stack)", valueName: "file")
  )
  var updateTo: [String] = []
  @Option(
    name: .customLong("for"),
    help: ArgumentHelp("How long to watch each run. (default: until the swarm has settled)", valueName: "duration"))
  package var window: String?
  @Option(parsing: .unconditional, help: "Requests per second to each port. (default: 10)") package var rate: Int?
  @Option(help: ArgumentHelp("Count a request as lost after this long. (default: 1s)", valueName: "duration"))
  package var timeout: String?
  @Option(
    help: ArgumentHelp("Fail if a port or service is down for longer than this in any run.", valueName: "duration"))
  package var maxOutage: String?
  @Option(
    help: ArgumentHelp("Fail if a port loses more requests than this in any run, such as 50 or 1%.", valueName: "count")
  )
  package var maxLost: String?
  @Option(
    help: ArgumentHelp(
      "The longest outage for one kind of event: node-loss, partition, drain, reboot, crash, update or other. Can be repeated.",
      valueName: "event=duration"))
  var maxOutageOn: [String] = []
  @Option(
    help: ArgumentHelp(
      "Leave out the scenarios of this name, such as 'lose manager*', or of this kind of event. Can be repeated.",
      valueName: "scenario"))
  var skip: [String] = []
  @Option(
    help: ArgumentHelp(
      "Run only the scenarios of this name, such as 'lose the leader', or of this kind of event. Can be repeated.",
      valueName: "scenario"))
  var only: [String] = []
  @Option(
    help: ArgumentHelp(
      "Fail unless this holds in every run, such as 'new leader within 30s' or 'no replaced tasks'. Can be repeated.",
      valueName: "claim"))
  var expect: [String] = []
  @Option(
    help: ArgumentHelp(
      "Send the requests through each of these nodes, as DNS that names them does. (default: through a healthy node)",
      valueName: "nodes"))
  var entryNodes: [String] = []
  @Flag(
    help:
      "Let the harder scenarios fail the run too: a store that is cut off, and a node lost without a registry or during an update."
  )
  var strict: Bool = false
  @Flag(help: "Lose every pair of nodes, and say which pairs end the site.") package var pairs: Bool = false

  package init() {}

  /// Whether any flag is set that applies only to a simulated cluster.
  package var describesSimulation: Bool { !(nodes.cpus + nodes.memory + startup).isEmpty || personas != nil }

  /// The options as command-line arguments, to pass to another process or to show to the user.
  package var arguments: [String] {
    let numbers = [("--managers", nodes.managers), ("--workers", nodes.workers), ("--rate", rate)].map {
      ($0, $1.map { String($0) })
    }
    let texts = [
      ("--from", from), ("--stack", stack), ("--personas", personas), ("--for", window), ("--timeout", timeout),
      ("--max-outage", maxOutage), ("--max-lost", maxLost), ("--image-lock", imageLock),
    ]
    let lists = [
      ("-c", composeFiles), ("--env", env), ("--label", nodes.label), ("--startup", startup), ("--fault", fault),
      ("--update-to", updateTo), ("--ignore", ignore), ("--max-outage-on", maxOutageOn), ("--skip", skip),
      ("--only", only), ("--expect", expect), ("--entry-nodes", entryNodes),
    ]
    let machines = nodes.machineOptions.map { ("--" + $0.kind.rawValue, $0.texts) }
    let all = lists + machines + (numbers + texts).map { flag, value in (flag, value.map { [$0] } ?? []) }
    let switches: [String] = [("--strict", strict), ("--pairs", pairs)].filter(\.1).map(\.0)
    let options: [String] = all.flatMap { flag, values in values.flatMap { [flag, $0] } }
    return (file.map { [$0] } ?? []) + options + switches
  }

  /// Returns a plan for each variant of the experiment.
  package func makePlans(
    reading input: ExperimentInputReader, usesRealEngines isReal: Bool = false, usesRealContainers: Bool = false,
    allowsRefusal: Bool = false
  )
    throws(ExperimentError)
    -> [ExperimentPlan]
  {
    var plans: [ExperimentPlan] = []
    for var spec in try file.map({ path throws(ExperimentError) in
      try ExperimentFileParser.parseSpecs(inFile: path, using: input)
    }) ?? [
      ExperimentSpec()
    ] {
      try apply(to: &spec)
      spec.runsInRealTime = isReal || usesRealContainers
      if isReal,
        spec.machines.contains(where: {
          $0.daemonFlag.hasPrefix("--lab-arch") || $0.daemonFlag.hasPrefix("--lab-engine")
        })
      {
        throw .badInput(
          "real engines have their own version and architecture; leave those settings out with --backend.")
      }
      if let path = spec.capturedFile {
        if isReal { throw .badInput("a captured swarm runs only in the simulator; leave out --from or --backend.") }
        spec.captured = try input.readCapturedSwarm(path)
      }
      let plan: ExperimentPlan
      do { plan = try ExperimentPlan(spec, input, isReal: isReal, allowsRefusal: allowsRefusal) } catch {
        guard case .badInput(let reason) = error, let message = spec.standInVariablesMessage else { throw error }
        throw .badInput("\(reason)\nNote that \(message).")
      }
      if let path = spec.capturedFile, spec.stacks.isEmpty,
        plan.restore?.idleServices.isSuperset(of: plan.services) == true
      {
        throw .cannotTell("\(path) has no running service to watch. Add a stack with -c stack.yml.")
      }
      plans.append(plan)
    }
    return plans
  }

  /// Overrides a spec's settings with those of the flags.
  package func apply(to spec: inout ExperimentSpec) throws(ExperimentError) {
    spec.capturedFile = from ?? spec.capturedFile
    if spec.capturedFile != nil, nodes.managers != nil || nodes.workers != nil || spec.hasNodeCounts {
      throw .badInput("a captured swarm has its own nodes; leave out the numbers of managers and workers.")
    }
    try applyClusterOptions(to: &spec)
    try applyStackOptions(to: &spec)
    try applyScenarioOptions(to: &spec)
  }

  private func applyClusterOptions(to spec: inout ExperimentSpec) throws(ExperimentError) {
    spec.managers =
      try Self.validateRange(of: nodes.managers, flag: "--managers", in: ExperimentSpec.managerCounts) ?? spec.managers
    spec.workers =
      try Self.validateRange(of: nodes.workers, flag: "--workers", in: ExperimentSpec.workerCounts) ?? spec.workers
    if nodes.managers != nil || nodes.workers != nil { spec.hasNodeCounts = true }
    for (kind, texts) in nodes.machineOptions {
      do { spec.machines += try texts.map { try MachineSetting(kind, option: $0) } } catch {
        throw .badInput("\(error)")
      }
    }
    for text in nodes.label {
      guard let match = text.wholeMatch(of: /([^:=]+)[:=]([^=]+)=(.*)/) else {
        throw .badInput("--label \(text): write the nodes first, as in 'worker1,worker2:zone=a' or 'worker*:disk=ssd'.")
      }
      spec.labels.append(
        ExperimentSpec.NodeLabel(
          nodes: String(match.1), key: String(match.2), value: String(match.3), origin: "--label"))
    }
  }

  private func applyStackOptions(to spec: inout ExperimentSpec) throws(ExperimentError) {
    if !composeFiles.isEmpty {
      spec.stacks = [
        ExperimentSpec.Stack(name: spec.stacks.first?.name ?? ExperimentSpec.standardStackName, files: composeFiles)
      ]
    }
    if let stack, !spec.stacks.isEmpty { spec.stacks[0].name = stack }
    if stack != nil, spec.capturedFile != nil, spec.stacks.isEmpty, updateTo.isEmpty, spec.updateFiles.isEmpty {
      throw .badInput("--stack names the stack of -c or --update-to. To leave captured services out, use --ignore.")
    }
    spec.stackName = stack ?? spec.stackName
    spec.ignoredServices += ignore
    spec.personas = personas ?? spec.personas
    spec.imageLock = imageLock ?? spec.imageLock
    for (name, value) in try Self.parseVariables(env) {
      spec.variables[name] = value
      spec.typedVariables.insert(name)
    }
    for text in startup {
      let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
      spec.startups[parts.count == 2 ? parts[0] : ""] = try Self.parseDuration(
        parts.last ?? "", flag: "--startup", minimum: .zero)
    }
  }

  /// Parses the values of `--env`.
  package static func parseVariables(_ texts: [String]) throws(ExperimentError) -> SortedMap<String, String> {
    var variables = SortedMap<String, String>()
    for text in texts {
      guard let match = text.wholeMatch(of: /(?s)([^=]+)=(.*)/) else {
        throw .badInput("--env \(text): write NAME=VALUE.")
      }
      variables[String(match.1)] = String(match.2)
    }
    return variables
  }

  private func applyScenarioOptions(to spec: inout ExperimentSpec) throws(ExperimentError) {
    if !updateTo.isEmpty { spec.updateFiles = updateTo }
    if !fault.isEmpty { spec.scenarios = [] }
    for line in fault where !spec.scenarios.contains(where: { $0.name == line.trimmed() }) {
      spec.scenarios.append(try FaultScenario(faults: line))
    }
    spec.window = try Self.parseDuration(window, flag: "--for", minimum: .seconds(1)) ?? spec.window
    spec.timeout = try Self.parseDuration(timeout, flag: "--timeout", minimum: .milliseconds(1)) ?? spec.timeout
    spec.rate = try Self.validateRange(of: rate, flag: "--rate", in: ExperimentSpec.rates) ?? spec.rate
    for index in spec.probes.indices {
      if rate != nil { spec.probes[index].rate = spec.rate }
      if timeout != nil { spec.probes[index].timeout = spec.timeout }
      if !entryNodes.isEmpty { spec.probes[index].entryNodes = [] }
    }
    if !entryNodes.isEmpty { spec.entryNodes = entryNodes }
    if !only.isEmpty { spec.onlyScenarios = only }
    for text in expect {
      do { spec.expectations.append(try Expectation(text, origin: "--expect '\(text)'")) } catch {
        throw .badInput("--expect '\(text)': \(error.reason)")
      }
    }
    if pairs, !(fault + skip + only + updateTo).isEmpty {
      throw .badInput("--pairs brings its own scenarios; leave out --fault, --skip, --only and --update-to.")
    }
    if pairs, !spec.expectations.isEmpty {
      throw .badInput("--pairs tests no expectation; name a pair with --fault 'power-cut NODE,NODE' instead.")
    }
    spec.triesPairs = pairs
    spec.isStrict = strict || spec.isStrict
    spec.skippedScenarios += skip
    for text in maxOutageOn {
      guard let (name, limit) = text.splitOnce("="), let event = ScenarioEvent(rawValue: name) else {
        let events = ScenarioEvent.allCases.map(\.rawValue).joined(separator: ", ")
        throw .badInput("--max-outage-on \(text): write EVENT=DURATION, such as update=0s. The events are \(events).")
      }
      spec.outageLimits[event] = try Self.parseDuration(limit, flag: "--max-outage-on", minimum: .zero)
    }
    do {
      if let maxOutage { try spec.thresholds.setMaxOutage(maxOutage) }
      if let maxLost { try spec.thresholds.setMaxLost(maxLost) }
    } catch { throw .badInput("--\(error.reason).") }
  }

  package static func validateRange(of value: Int?, flag: String, in range: ClosedRange<Int>) throws(ExperimentError)
    -> Int?
  {
    guard let value, !range.contains(value) else { return value }
    throw .badInput("\(flag) \(value): write a number from \(range.lowerBound) to \(range.upperBound).")
  }

  private static func parseDuration(_ text: String?, flag: String, minimum: Duration) throws(ExperimentError)
    -> Duration?
  {
    guard let text else { return nil }
    guard let duration = Duration(parsing: text), (minimum...ExperimentSpec.maxDuration).contains(duration) else {
      throw .badInput("\(flag) \(text): write a duration from \(minimum) to 1h, such as 30s.")
    }
    return duration
  }
}
