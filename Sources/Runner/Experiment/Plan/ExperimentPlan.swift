import DockerCLI
import EngineTypes
import SimBase
import World

/// An experiment that is ready to run: its stacks are parsed and their prerequisites are planned. A run depends only on
/// this plan and its seed.
package struct ExperimentPlan: Sendable {
  package let spec: ExperimentSpec
  package let cluster: ClusterPlan
  package let images: SimulatedImagePlan
  package private(set) var scenarios: [FaultScenario] = []
  /// Whether the experiment runs on real engines, with real images.
  let isReal: Bool
  let supplies: StackPrerequisites
  /// The names of the long-running services. Jobs and services with zero replicas are excluded.
  let services: [String]
  private(set) var probes: [AvailabilityProbe] = []
  private(set) var assumptions: [String] = []
  /// The lines of the report's "Not covered" section.
  private(set) var gaps: [String] = []
  private let files: RecordedExperimentInput
  private let substitutes: SortedMap<String, [UInt8]>

  package init(_ spec: ExperimentSpec, _ input: ExperimentInputReader, isReal: Bool = false) throws(ExperimentError) {
    if spec.stacks.allSatisfy(\.files.isEmpty) {
      throw .badInput("there is no stack: add -c stack.yml, or `stacks:` to the experiment's file.")
    }
    self.spec = spec
    self.isReal = isReal
    let host = ExperimentCLIHost(input, variables: spec.variables)
    let update =
      spec.updateFiles.isEmpty ? nil : ExperimentSpec.Stack(name: spec.stacks[0].name, files: spec.updateFiles)
    let later = spec.scenarios.flatMap(\.steps).compactMap {
      if case .update(let stack) = $0.action { stack } else { nil }
    }
    var stacks: [(description: MergedStackDefinition, folder: String)] = []
    var unset: [String] = []
    for stack in spec.stacks + later + [update].compactMap({ $0 }) {
      stacks.append(
        (
          try Self.loadStack(stack, in: host, reading: input, unsetVariables: &unset),
          input.absolutePath(stack.files[0] + "/..")
        ))
    }
    let all = stacks.flatMap(\.description.services.values)
    let first = SortedMap(stacks.prefix(spec.stacks.count).flatMap(\.description.services))
    cluster = try ClusterPlan(spec, services: all, supplies: !isReal)
    supplies = StackPrerequisites(for: stacks, input, reachesNodes: !isReal)
    let names = isReal ? [] : all.compactMap { $0["image"].string }
    images = try SimulatedImagePlan(spec, images: names, outsideServers: supplies.servers, input)
    services = first.filter {
      $0.value["deploy"]["mode"].string?.hasSuffix("job") != true && $0.value["deploy"]["replicas"] != 0
    }.map(\.key)
    files = input.recorded
    substitutes = host.substitutes
    if services.isEmpty { throw .cannotTell("\(spec.stacks[0].files[0]) has no service that keeps running.") }
    assumptions =
      supplies.assumptions + host.missingFiles.map { "the file \($0) is missing, and holds a placeholder" }
      + cluster.assumptions + images.assumptions
      + Set(unset).sorted().map { "the variable \($0) is not set, so it has its default or is empty" }
    gaps = first.keys.filter { !services.contains($0) }.map { "\($0) is a job or has no replicas, and is not watched" }
    try chooseProbes(forServices: first.filter { services.contains($0.key) })
    scenarios = spec.scenarios.isEmpty ? standardScenarios(update: update) : spec.scenarios
    if spec.scenarios.isEmpty, cluster.zoneKeys.isEmpty {
      gaps.append("no zone is lost, as the nodes have none: add --label 'worker1,manager1:zone=a' and so on")
    }
    try validateTriggers()
    if update != nil, !spec.scenarios.isEmpty {
      scenarios.append(FaultScenario(name: "rolling update", steps: [.init(action: .update(update))]))
    }
  }

  /// Returns the scenario's title in reports, which includes the variant's name.
  package func title(of scenario: FaultScenario) -> String {
    spec.variant.isEmpty ? scenario.name : "\(spec.variant): \(scenario.name)"
  }

  func makeCLIHost(on engine: any EngineClient) -> ExperimentCLIHost {
    ExperimentCLIHost(
      ExperimentInputReader(files), variables: spec.variables, substitutes: substitutes, engine: engine)
  }

  private static func loadStack(
    _ stack: ExperimentSpec.Stack, in host: ExperimentCLIHost, reading input: ExperimentInputReader,
    unsetVariables unset: inout [String]
  ) throws(ExperimentError) -> MergedStackDefinition {
    var texts: [(path: String, text: String)] = []
    for path in stack.files { texts.append((path, try input.readUnicodeText(path))) }
    if texts.isEmpty { throw .badInput("the stack \(stack.name) has no file.") }
    for (path, text) in texts { host.substitutes[input.absolutePath(path)] = Array(text.utf8) }
    do throws(CLIError) {
      let description = try MergedStackDefinition(stack.name, files: stack.files, in: host)
      for object in description.secrets.values + description.configs.values {
        if let path = object["file"].string { _ = try host.contents(of: path) }
      }
      let places = StackErrorFormatter(errorMessage: "", files: texts, unsetVariables: [])
      unset += host.unsetVariables.filter { places.sourceLocation(ofVariable: $0) != nil }
      return description
    } catch {
      throw .badInput(
        StackErrorFormatter(errorMessage: error.message, files: texts, unsetVariables: host.unsetVariables).message)
    }
  }

  private mutating func chooseProbes(forServices services: [(key: String, value: JSON)]) throws(ExperimentError) {
    var published: [AvailabilityProbe] = []
    for (name, service) in services {
      for port in service["ports"].array ?? [] {
        guard let number = port["published"].int.flatMap({ UInt16(exactly: $0) }), number > 0,
          port["protocol"].string ?? "tcp" == "tcp"
        else {
          gaps.append("port \(port["target"].text) of \(name) is not probed: only TCP ports with a fixed number are")
          continue
        }
        published.append(
          AvailabilityProbe(
            port: number, rate: spec.rate, timeout: spec.timeout, service: name, isHostMode: port["mode"] == "host")
        )
      }
    }
    if spec.probes.isEmpty {
      let all = AvailabilityProbe.probesForTraefikRoutes(in: services, publishedPortProbes: published) + published
      probes = all.indices.filter { index in !all[..<index].contains { $0.name == all[index].name } }.map { all[$0] }
    }
    for var probe in spec.probes {
      guard let known = published.first(where: { $0.port == probe.port }) else {
        let ports = published.map { String($0.port) }.joined(separator: ", ")
        throw .badInput(
          "\(probe.origin): no service publishes port \(probe.port)\(ports.isEmpty ? "" : "; there are " + ports).")
      }
      probe.service = known.service
      probe.isHostMode = known.isHostMode
      probes.append(probe)
    }
  }

  private func standardScenarios(update: ExperimentSpec.Stack?) -> [FaultScenario] {
    func makeScenario(named name: String, action: FaultScenario.Action) -> FaultScenario {
      FaultScenario(name: name, steps: [.init(action: action)])
    }
    // A real node cannot be expected to have a power switch.
    let lose: FaultVerb = isReal ? .cut : .powerCut
    let zones = cluster.zoneKeys.flatMap { key in
      Set(cluster.nodes.compactMap { $0.labels[key] }).sorted().map { "\(key)=\($0)" }
    }
    var all = cluster.nodes.map { makeScenario(named: "lose \($0.name)", action: .fault([lose.word, $0.name])) }
    all.append(makeScenario(named: "lose the leader", action: .fault([lose.word, "leader"])))
    all += zones.map { makeScenario(named: "lose \($0)", action: .fault([lose.word, "label:" + $0])) }
    all.append(makeScenario(named: "drain a node", action: .drain(nil)))
    if cluster.managers > 2 || spec.workers > 0 { all.append(makeScenario(named: "partition", action: .partition)) }
    all += services.map {
      makeScenario(named: "kill a task of \($0)", action: .fault([FaultVerb.killTask.word, "one(\($0))"]))
    }
    return all + [makeScenario(named: "rolling update", action: .update(update))]
  }

  private func validateTriggers() throws(ExperimentError) {
    for step in scenarios.flatMap(\.steps) {
      guard case .below(let name, _)? = step.trigger, !services.contains(name) else { continue }
      throw .badInput(
        "\(step.origin ?? ""): there is no service \(name); there are \(services.joined(separator: ", ")).")
    }
  }
}
