import EngineTypes
import OSSupport
import SimBase

/// Writes the output of `experiment --describe`. It is an experiment file in which a comment explains each inferred
/// value.
extension ExperimentPlan {
  /// Returns the description as YAML. The stacks are deployed once, to see which of the probes work.
  func describeApplication(seed: UInt64, simulate: PlanSimulator) throws(ExperimentError) -> String {
    let idle = try applying([], scenarios: [FaultScenario(name: "no fault", window: .seconds(1))])
    let deployment = simulate([idle], [seed]).first?.runs.first ?? ScenarioResult()
    var lines = [
      "# How swarmlab understands this application. Correct what is wrong, save the file in this folder, and run",
      "# `swarmlab experiment FILE`. A key that you delete is inferred again.",
    ]
    lines += (deployment.inconclusiveReason.map { [$0] } ?? deployment.unmeasured).map { Self.comment("Note: " + $0) }
    lines += clusterAndStackLines
    let usable = probes.filter { probe in
      deployment.inconclusiveReason != nil || deployment.ports.contains { $0.name == probe.name }
    }
    if !usable.isEmpty { lines += ["probes:"] + usable.map(Self.line) }
    lines.append("application:")
    for (name, description) in application.services where name != suppliedProxy?.serviceName {
      lines += ["  \(Self.scalar(name)):"] + description.yamlLines.map { "    " + $0 }
    }
    return lines.map { $0 + "\n" }.joined()
  }

  private var clusterAndStackLines: [String] {
    var lines = ["cluster:", "  managers: \(spec.managers)", "  workers: \(spec.workers)"]
    var labels = SortedMap<String, [String]>()
    for label in spec.labels { labels[label.nodes, default: []].append("\(label.key)=\(label.value)") }
    if !labels.isEmpty { lines += ["  labels:"] + labels.map { "    \(Self.scalar($0.key)): \(Self.list($0.value))" } }
    lines += ["stacks:"] + spec.stacks.map { "  \(Self.scalar($0.name)): \(Self.list($0.files))" }
    if !application.ignored.isEmpty { lines.append("ignore: " + Self.list(application.ignored)) }
    if !spec.variables.isEmpty {
      lines += ["env:"] + spec.variables.map { "  \(Self.scalar($0.key)): \(JSON.string($0.value).text)" }
    }
    return lines
  }

  private static func line(for probe: AvailabilityProbe) -> String {
    let fields = [
      ("port", String(probe.port)), ("host", probe.hostHeader.map(scalar)),
      ("path", probe.path == "/" ? nil : scalar(probe.path)), ("service", probe.routedTo.map(scalar)),
    ]
    let text = fields.compactMap { key, value in value.map { "\(key): \($0)" } }.joined(separator: ", ")
    return "  - {\(text)}  " + comment(probe.origin.isEmpty ? probe.evidence : probe.origin)
  }

  fileprivate static func scalar(_ text: String) -> String {
    text.wholeMatch(of: /[A-Za-z\/][\w.\/=-]*/) == nil ? JSON.string(text).text : text
  }

  fileprivate static func list(_ texts: [String]) -> String { "[\(texts.map(scalar).joined(separator: ", "))]" }

  fileprivate static func comment(_ text: String) -> String {
    "# " + text.split(whereSeparator: \.isNewline).joined(separator: " ").printable
  }
}

extension ServiceDescription {
  fileprivate var yamlLines: [String] {
    var lines: [String] = []
    func add(_ key: Key, _ value: String) {
      lines.append("\(key.rawValue): \(value)" + (evidence[key].map { "  " + ExperimentPlan.comment($0) } ?? ""))
    }
    add(.role, role.rawValue)
    for key in [Key.needs, .calls] {
      let listed = dependencies.filter { $0.isNeeded == (key == .needs) }
      if listed.isEmpty, key == .calls { continue }
      lines.append(key.rawValue + (listed.isEmpty ? ": []" : ":"))
      lines += listed.map { "  - \(ExperimentPlan.scalar($0.service))  \(ExperimentPlan.comment($0.evidence))" }
    }
    add(.state, state.rawValue)
    if state != .stateless {
      add(.paths, ExperimentPlan.list(paths))
      add(.storage, storage.rawValue)
    }
    add(.writers, isSingleWriter ? "one" : "many")
    if !members.isEmpty {
      add(.members, ExperimentPlan.list(members))
      add(.quorum, String(quorum))
    }
    if let startup { add(.startup, startup.description) }
    add(.critical, String(isCritical))
    return lines
  }
}
