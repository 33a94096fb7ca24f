import Applications
import ExperimentPlanning
import SimBase
import YAML

/// Reads and writes a baseline's YAML.
extension Baseline {
  private static let format: Int = 1

  package var yaml: String {
    var lines = [
      "# The weaknesses that `swarmlab experiment --baseline FILE` accepts. Say why under `reason`.",
      "# `--write-baseline FILE` writes this file anew, and keeps the reasons.",
      "baseline: \(Self.format)", weaknesses.isEmpty ? "accepted: []" : "accepted:",
    ]
    lines += weaknesses.values.flatMap(\.yamlLines)
    lines += ["", "# The stack as it was."]
    lines += Self.section("entry-points", of: entryPoints)
    if !brokenEntryPoints.isEmpty { lines.append("broken-entry-points: " + yamlFlowList(brokenEntryPoints)) }
    lines += Self.section("experiment", of: experiment) + ["services:"]
    for (name, service) in services {
      let ports = service.listens.map { "\($0.key)=\($0.value)" }
      let lists = [("needs", service.needs), ("names", service.names), ("data", service.data), ("listens", ports)]
      lines += Self.section(name, of: service.settings).map { "  " + $0 }
      lines += lists.filter { !$0.1.isEmpty }.map { "    \($0.0): \(yamlFlowList($0.1))" }
    }
    return lines.map { $0 + "\n" }.joined()
  }

  private static func section(_ title: String, of entries: SortedMap<String, String>) -> [String] {
    [yamlScalar(title) + ":"] + entries.map { "  \(yamlScalar($0.key)): \(yamlScalar($0.value))" }
  }

  package init(file path: String, reading input: ExperimentInputReader) throws(ExperimentError) {
    let text = try input.readUnicodeText(path)
    do throws(YAMLFileError) {
      let documents = try YAMLField.parseDocuments(of: text, file: path)
      guard documents.count == 1, let format = documents[0]["baseline"] else {
        throw YAMLFileError(path, line: nil, "this is not a baseline; --write-baseline with a new file makes one.")
      }
      guard try format.intValue(in: 1...1_000_000) == Self.format else {
        throw format.validationError("this format needs a newer swarmlab.")
      }
      try self.init(documents[0])
    } catch { throw .badInput(error.description) }
  }

  private init(_ root: YAMLField) throws(YAMLFileError) {
    let keys = ["baseline", "accepted", "entry-points", "broken-entry-points", "experiment", "services"]
    for (key, value) in try root.pairs() {
      switch key {
      case "baseline": break
      case "accepted":
        for element in try value.elements() {
          let weakness = try Weakness(element)
          weaknesses[weakness.id] = weakness
        }
      case "entry-points": entryPoints = SortedMap(try value.keyValueStrings().map { ($0.key, $0.value) })
      case "broken-entry-points": brokenEntryPoints = try value.stringValues()
      case "experiment": experiment = SortedMap(try value.keyValueStrings().map { ($0.key, $0.value) })
      case "services": for (name, entry) in try value.pairs() { services[name] = try Service(entry) }
      default: throw value.unknownKeyError(validKeys: keys)
      }
    }
    if services.isEmpty { throw root.validationError("`services` is missing, so the file is not whole.") }
  }
}

extension Baseline.Service {
  fileprivate init(_ field: YAMLField) throws(YAMLFileError) {
    for (key, value) in try field.pairs() {
      switch key {
      case "needs": needs = try value.stringValues()
      case "names": names = try value.stringValues()
      case "data": data = try value.stringValues()
      case "listens": listens = SortedMap(try value.keyValueStrings().map { ($0.key, $0.value) })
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
