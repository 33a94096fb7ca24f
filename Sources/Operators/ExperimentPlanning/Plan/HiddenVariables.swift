import Applications
import Capture
import DockerCLI
import EngineTypes
import OSSupport
import ServiceReading
import SimBase
import Timeline

/// The variables of `--env`, of an experiment file and of the environment whose values stay out of reports.
///
/// A value is shown only where a baseline would show it too: as part of an image's name, a port, a number of replicas or
/// another setting that holds no credential.
package struct HiddenVariables: Sendable {
  /// Stands for a hidden value in a command or a file that must still work.
  package static let standIn: String = "hidden"

  package private(set) var names: Set<String> = []
  /// The values that are replaced in a report's text, longest first.
  private var values: [String] = []

  package init(of plans: [ExperimentPlan]) {
    for plan in plans {
      let variables = Array(plan.files.variables) + Array(plan.spec.variables)
      if variables.isEmpty { continue }
      let forms = plan.stacks.map { StoredStacks.forms(of: $0, in: plan) }
      let written = forms.flatMap(\.plain.scalars)
      let shown = forms.flatMap(\.hidden.scalars)
      for (name, value) in variables where !value.isEmpty {
        let isShown = shown.contains { $0.includes(value) }
        // docker converts a size or a duration, which then stands nowhere as it was written.
        let isConverted = !written.contains { $0.includes(value) } && Self.isQuantity(value)
        let mayBeCredential = SettingName(name).suggestsCredential && UInt8(value) == nil
        if mayBeCredential || !(isShown || isConverted) { names.insert(name) }
        if !isShown, !isConverted, Self.isDistinctive(value) { values.append(value) }
      }
    }
    values.sort { ($1.count, $0) < ($0.count, $1) }
  }

  /// Returns arguments as a shell's words. A hidden `--env` takes its value from the shell's variable of that name, or
  /// else gets a placeholder.
  package func shellWords(of arguments: [String]) -> [String] {
    zip([""] + arguments, arguments).map { previous, word in
      guard previous == "--env", let name = word.splitOnce("=")?.before, names.contains(name) else {
        return word.shellWord
      }
      guard name.wholeMatch(of: /[A-Za-z_][A-Za-z0-9_]*/) != nil else { return "\(name)=\(Self.standIn)".shellWord }
      return "\(name)=\"${\(name):-\(Self.standIn)}\""
    }
  }

  /// Returns a text without the values. `escapes` are the ways in which its format may have written them.
  package func masking(_ text: String, escapes: [(String) -> String] = []) -> String {
    var masked = text
    for value in values {
      let quoted = [
        value, value.replacing("'", with: #"'\''"#), String(JSON.string(value).text.dropFirst().dropLast()),
      ]
      for form in escapes.flatMap({ quoted.map($0) }) + quoted where masked.includes(form) {
        masked = masked.replacing(form, with: SecretMask.placeholder)
      }
    }
    return masked
  }

  private static func isQuantity(_ value: String) -> Bool {
    value.wholeMatch(of: /(?i)([\d.]+([kmg]i?b?|ms|s|h))+|\d*\.\d+|[\d.:-]+:[\d-]+(\/(tcp|udp))?|\d+-\d+/) != nil
  }

  /// A short value or an ordinary word also occurs in a report by chance.
  private static func isDistinctive(_ value: String) -> Bool {
    value.count >= (value.allSatisfy(\.isLowercase) ? 12 : 6)
  }
}

extension ExperimentSpec {
  /// Says which variables of the experiment's file still have the stand-in that `--describe` wrote; nil if none has.
  package var standInVariablesMessage: String? {
    let names = variables.filter { $0.value == HiddenVariables.standIn && !typedVariables.contains($0.key) }.map(\.key)
    if names.isEmpty { return nil }
    let options = names.map { "--env \($0)=VALUE" }.joined(separator: " ")
    return "the experiment's file has only the placeholder `\(HiddenVariables.standIn)` for \(names.englishList). "
      + "Write the real value there, or add \(options)"
  }
}

extension JSON {
  /// The keys, strings and numbers at any depth.
  fileprivate var scalars: [String] {
    if let fields { return fields.flatMap { [$0.key] + $0.value.scalars } }
    if let array { return array.flatMap(\.scalars) }
    return [string ?? text]
  }
}
