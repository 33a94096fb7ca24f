import Applications
import Causes
import ClusterControl
import EngineTypes
import ExperimentPlanning
import ExperimentReports
import Scenarios
import Shell
import SimBase
import Timeline
import World

extension ExperimentReport {
  /// Adds what the real programs did. There is a correction for each plan, and its YAML in `descriptions`.
  mutating func addRealPrograms(_ corrections: [DescriptionCorrection], descriptions: [String], sharedFolders: [String])
  {
    func section(kind: String, title: String, lines: (DescriptionCorrection) -> [String]) -> RealProgramReport.Section {
      let merged = mergeLinesAcrossVariants { plan in
        corrections.filter { $0.original.spec.variant == plan.spec.variant }.flatMap(lines)
      }
      return RealProgramReport.Section(kind: kind, title: title, lines: merged)
    }
    let sections = [
      section(
        kind: "difference", title: "Where the real programs differ from the description", lines: \.differenceLines),
      section(kind: "connection", title: "Connections", lines: \.connectionLines),
      section(kind: "startup", title: "Time until each service listened", lines: \.startupLines),
      section(kind: "absence", title: "Answers while a service was away", lines: \.absenceLines),
      section(kind: "unchecked", title: "Not checked against real programs", lines: \.uncheckedLines),
    ]
    let sharedBinds = plans.flatMap(\.supplies.bindAssumptions).filter { bind in
      sharedFolders.contains { FileTree.path(cleanPath(bind.path), isWithin: cleanPath($0)) }
    }
    realPrograms = RealProgramReport(
      sections: sections.filter { !$0.lines.isEmpty },
      json: .array(zip(corrections, descriptions).map { $0.json(description: $1) }),
      inapplicableAssumptions: Set(plans.flatMap(\.images.assumptions) + sharedBinds.map(\.text)))
    for index in causes.indices where !causes[index].finding.remedy.change.isEmpty {
      causes[index].trial = .notTried(reason: "remedies are tried only in the simulator.")
    }
  }
}

extension DescriptionCorrection {
  /// The lines that `--describe` prints above the corrected description.
  var notes: [String] { differences.map(\.text) + uncheckedLines }

  fileprivate var differenceLines: [String] {
    differences.isEmpty ? ["No difference was seen."] : differences.map(\.text)
  }

  fileprivate var connectionLines: [String] {
    measured.connections.map { connection in
      let remark = isDescribed(connection) ? "" : " (not in the description)"
      return "\(connection.caller) to \(connection.target), port \(connection.portText)\(remark)"
    }
  }

  fileprivate var startupLines: [String] {
    original.services.filter { !measured.models.contains($0) }.map { name in
      guard let startup = measured.startups[name] else { return "\(name): not seen to listen" }
      let ports = startup.ports.map { String($0) }.joined(separator: ", ")
      let starts = formatCount(startup.times.count, noun: "start")
      return
        "\(name): \(startup.typical.tenths) s, on port \(ports) (at most \((startup.times.last ?? .zero).tenths) s "
        + "in \(starts); described as \(original.startupDuration(of: name).tenths) s)"
    }
  }

  fileprivate var absenceLines: [String] {
    measured.absences.flatMap { absence in
      absence.answers.map { answers in
        let counts = answers.counts.map { "\($0.key) (\($0.value) of \(answers.outcomes.count))" }
        let entryPoint = answers.probe.name + (answers.probe.usesTLS ? " over TLS" : "")
        return "without \(absence.services.englishList), \(entryPoint): \(counts.joined(separator: ", "))"
      }
    }
  }

  fileprivate var uncheckedLines: [String] {
    measured.models.map { "\($0) ran as a model, so its description was not checked" } + measured.unmeasured
  }

  private func isDescribed(_ connection: ObservedConnection) -> Bool {
    let description = original.application[connection.caller]
    return (description.dependencies.map(\.service) + description.members + [connection.caller])
      .contains(connection.target)
  }

  fileprivate func json(description: String) -> JSON {
    let differences = differences.map { difference -> JSON in
      [
        "kind": .string(difference.kind.rawValue), "service": .string(difference.service),
        "text": .string(difference.text),
      ]
    }
    let connections = measured.connections.map { connection -> JSON in
      [
        "from": .string(connection.caller), "to": .string(connection.target), "port": .int(Int64(connection.port)),
        "protocol": connection.isUDP ? "udp" : "tcp", "described": .bool(isDescribed(connection)),
      ]
    }
    let startups = measured.startups.map { name, startup -> JSON in
      [
        "service": .string(name), "ports": .array(startup.ports.map { .int(Int64($0)) }),
        "seconds": .double(startup.typical.inSeconds),
        "allSeconds": .array(startup.times.map { .double($0.inSeconds) }),
        "describedSeconds": .double(original.startupDuration(of: name).inSeconds),
      ]
    }
    return [
      "variant": .string(original.spec.variant), "differences": .array(differences), "connections": .array(connections),
      "startups": .array(startups), "absences": .array(measured.absences.map(\.json)),
      "models": .stringArray(measured.models), "notChecked": .stringArray(uncheckedLines),
      "description": .string(description),
    ]
  }
}

extension MeasuredApplication.Absence {
  fileprivate var json: JSON {
    let probes = answers.map { answers -> JSON in
      [
        "name": .string(answers.probe.name), "tls": .bool(answers.probe.usesTLS), "down": .bool(answers.isDown),
        "answers": .object(answers.counts.map { .init($0.key, .int(Int64($0.value))) }),
      ]
    }
    return ["services": .stringArray(services), "probes": .array(probes), "recovered": .bool(hasRecovered)]
  }
}
