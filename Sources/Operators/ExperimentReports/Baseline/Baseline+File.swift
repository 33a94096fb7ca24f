import Applications
import Causes
import DockerCLI
import EngineTypes
import ExperimentPlanning
import SimBase
import YAML

/// Reads and writes a baseline's YAML.
extension Baseline {
  private static let newestFormat: Int = 3

  private var format: Int {
    if stacks == nil { return 1 }
    return interface.runningServices == nil ? 2 : Self.newestFormat
  }

  package var yaml: String {
    var lines = [
      "# The weaknesses that `swarmlab experiment --baseline FILE` accepts. Say why under `reason`.",
      "# `--write-baseline FILE` writes this file anew, and keeps the reasons.",
      "baseline: \(format)", weaknesses.isEmpty ? "accepted: []" : "accepted:",
    ]
    lines += weaknesses.values.flatMap(\.yamlLines)
    lines += ["", "# The stack as it was."]
    lines += Self.section("entry-points", of: interface.entryPoints)
    if !interface.brokenEntryPoints.isEmpty {
      lines.append("broken-entry-points: " + yamlFlowList(interface.brokenEntryPoints))
    }
    return (lines + (stacks.map(self.lines(of:)) ?? linesOfFormat1)).map { $0 + "\n" }.joined()
  }

  private func lines(of stacks: StoredStacks) -> [String] {
    let documents = YAMLWriter.serialize(["stacks": .object(stacks.documents.map { JSON.Field($0.key, $0.value) })])
    var lines: [String] = ["found:"] + found.map { "  - " + yamlScalar($0) }
    if let running = interface.runningServices { lines.append("running: " + yamlFlowList(running)) }
    lines.append("ports:")
    lines += interface.ports.flatMap { Self.section($0.key, of: $0.value) }.map { "  " + $0 }
    lines += Self.section("files", of: stacks.files)
    return lines + [documents + "end: true"]
  }

  private var linesOfFormat1: [String] {
    var lines = Self.section("experiment", of: experiment) + ["services:"]
    for (name, service) in services {
      let ports = (interface.ports[name] ?? [:]).map { "\($0.key)=\($0.value)" }
      let lists = [("needs", service.needs), ("names", service.names), ("data", service.data), ("listens", ports)]
      lines += Self.section(name, of: service.settings).map { "  " + $0 }
      lines += lists.filter { !$0.1.isEmpty }.map { "    \($0.0): \(yamlFlowList($0.1))" }
    }
    return lines
  }

  private static func section(_ title: String, of entries: SortedMap<String, String>) -> [String] {
    [yamlScalar(title) + ":"] + entries.map { "  \(yamlScalar($0.key)): \(yamlScalar($0.value))" }
  }

  package init(file path: String, reading input: ExperimentInputReader) throws(ExperimentError) {
    let text = try input.readUnicodeText(path)
    do throws(YAMLFileError) {
      let lines = text.split(whereSeparator: \.isNewline).map { $0.trimmed() }
      if (2...Self.newestFormat).contains(where: { lines.contains("baseline: \($0)") }), !lines.contains("end: true") {
        throw YAMLFileError(
          path, line: nil, "it is truncated, as its last line `end: true` is missing. Restore it from git.")
      }
      let documents = try YAMLField.parseDocuments(of: text, file: path)
      guard documents.count == 1, let format = documents[0]["baseline"] else {
        throw YAMLFileError(path, line: nil, "this is not a baseline; --write-baseline with a new file makes one.")
      }
      guard try format.intValue(in: 1...1_000_000) <= Self.newestFormat else {
        throw format.validationError("this format needs a newer swarmlab.")
      }
      try self.init(documents[0])
    } catch { throw .badInput(error.description) }
  }

  private init(_ root: YAMLField) throws(YAMLFileError) {
    let keys = [
      "baseline", "accepted", "entry-points", "broken-entry-points", "found", "running", "ports", "files", "stacks",
      "end",
    ]
    var stored = StoredStacks()
    for (key, value) in try root.pairs() {
      switch key {
      case "baseline", "end": break
      case "accepted":
        for element in try value.elements() {
          let weakness = try Weakness(element)
          weaknesses[weakness.id] = weakness
        }
      case "entry-points": interface.entryPoints = try value.textMap()
      case "broken-entry-points": interface.brokenEntryPoints = try value.stringValues()
      case "found": found = try value.stringValues()
      case "running": interface.runningServices = try value.stringValues()
      case "ports": for (name, ports) in try value.pairs() { interface.ports[name] = try ports.textMap() }
      case "files": stored.files = try value.textMap()
      case "stacks": for (name, stack) in try value.pairs() { stored.documents[name] = try? JSON(stack.node) }
      case "experiment": experiment = try value.textMap()
      case "services":
        for (name, entry) in try value.pairs() {
          services[name] = try Service(entry)
          interface.ports[name] = try entry["listens"]?.textMap()
        }
      default: throw value.unknownKeyError(validKeys: keys)
      }
    }
    stacks = stored.documents.isEmpty ? nil : stored
    let named = weaknesses.values.map(\.service).filter { !$0.isEmpty }
    // The services are in the order of their names.
    if stacks == nil, services.keys.last.map({ last in named.contains { $0 > last } }) ?? true {
      throw root.validationError("a service is missing at its end, so the file is not whole. Restore it from git.")
    }
  }
}

extension YAMLField {
  fileprivate func textMap() throws(YAMLFileError) -> SortedMap<String, String> {
    SortedMap(try keyValueStrings().map { ($0.key, $0.value) })
  }
}

extension Baseline.Service {
  fileprivate init(_ field: YAMLField) throws(YAMLFileError) {
    for (key, value) in try field.pairs() {
      switch key {
      case "needs": needs = try value.stringValues()
      case "names": names = try value.stringValues()
      case "data": data = try value.stringValues()
      case "listens": break
      default: settings[key] = try value.stringValue()
      }
    }
  }
}

extension Baseline.Weakness {
  fileprivate var yamlLines: [String] {
    let entries: KeyValuePairs<String, String?> = [
      "service": service.isEmpty ? nil : yamlScalar(service),
      "outage": outages.isEmpty ? nil : yamlFlowMapping(outages.map { ($0.key.rawValue, $0.value.description) }),
      "loses-data": losesData ? "true" : nil, "affects": affects.isEmpty ? nil : yamlFlowList(affects),
      "reason": yamlScalar(reason),
    ]
    let comment = evidence.isEmpty ? [] : ["  " + yamlComment(evidence)]
    return comment + ["  - weakness: " + yamlScalar(kind)]
      + entries.compactMap { key, value in value.map { "    \(key): \($0)" } }
  }

  fileprivate init(_ field: YAMLField) throws(YAMLFileError) {
    self.init(service: "", kind: "")
    for (key, value) in try field.pairs() where !value.isNull {
      switch key {
      case "weakness": kind = try value.stringValue()
      case "service": service = try value.stringValue()
      case "outage": try readOutages(value)
      case "loses-data": losesData = try value.boolValue()
      case "affects": affects = try value.stringValues()
      case "reason": reason = try value.stringValue()
      default:
        throw value.unknownKeyError(validKeys: ["weakness", "service", "outage", "loses-data", "affects", "reason"])
      }
    }
    if kind.isEmpty { throw field.validationError("`weakness` is missing.") }
    let name = String(kind.trimmingPrefix(Self.contradictionPrefix))
    if Cause.Kind(rawValue: name) != nil { return }
    let meant = closestMatch(to: name, among: Cause.Kind.allCases.map(\.rawValue))
    throw field.validationError(
      "\(kind) is an unknown kind of weakness. "
        + (meant.map { "Did you mean \($0)?" } ?? "Correct it, or use a newer swarmlab."))
  }

  private mutating func readOutages(_ field: YAMLField) throws(YAMLFileError) {
    for (name, length) in try field.pairs() {
      guard let event = ScenarioEvent(rawValue: name) else {
        throw length.unknownKeyError(validKeys: ScenarioEvent.allCases.map(\.rawValue))
      }
      outages[event] = length.node.text == "endless" ? .endless : .ends(after: try length.durationValue())
    }
  }
}
