import Capture
import DockerCLI
import EngineTypes
import SimBase

/// Keeps values that may be secret out of a dry run's report. Specs and command lines are masked by the place of a
/// value, and messages by the values themselves.
package struct SecretMask: Sendable {
  package static let placeholder: String = "(hidden)"

  private static let variableOptions: Set<String> = ["env", "env-add", "env-rm"]
  /// The other options of docker that take `name=value`, where the value may be secret.
  private static let pairOptions: Set<String> = [
    "label", "label-add", "label-rm", "container-label", "container-label-add", "container-label-rm", "log-opt", "opt",
    "ipam-opt",
  ]
  /// Shorter values are ordinary words of messages too often.
  private static let shortestValue: Int = 6

  private var values: Set<String> = []
  /// The names of the swarm's objects and images, which are not secret even if a variable holds them.
  private var names: Set<String> = []

  package init() {}

  /// Returns whether a value may be secret at a path such as `Spec.Mounts[0].Source`.
  package static func isSensitive(_ value: String, path: String) -> Bool {
    let keys = path.split(separator: ".").map { key in String(key.prefix { $0 != "[" }) }
    return HiddenValue(value) != nil || CredentialRule.mayBeCredential(value, at: keys)
  }

  /// Returns what to show for the value of a docker option, or nil if the value is harmless.
  static func maskedValue(_ value: String, ofOption name: String) -> String? {
    if variableOptions.contains(name) {
      guard let variable = CredentialRule.name(ofVariable: value) else { return placeholder }
      return variable == value ? nil : "\(variable)=\(placeholder)"
    }
    if pairOptions.contains(name) { return value.splitOnce("=").map { "\($0.before)=\(placeholder)" } }
    if ["args", "entrypoint", "health-cmd", "external-ca"].contains(name) { return placeholder }
    let lowercased = value.lowercased()
    let sources = lowercased.matches(of: /\b(?:source|src)=([^,]*)/).map { String($0.1) }
    if sources.contains(where: CredentialRule.mayBeCredential(mountSource:)) { return placeholder }
    return lowercased.includes("-opt=") || lowercased.includes("-label=") ? placeholder : nil
  }

  /// Adds a value, and what follows each `=` in it.
  package mutating func add(_ value: String) {
    let assignments = [value] + value.split(separator: ",").map(String.init)
    let parts = [value] + assignments.compactMap { $0.splitOnce("=")?.after }
    values.formUnion(parts.filter { $0.count >= Self.shortestValue })
  }

  /// Adds the values at the sensitive places of a spec.
  package mutating func addValues(in spec: JSON, at keys: [String] = []) {
    if let text = spec.string {
      if CredentialRule.mayBeCredential(text, at: keys) { add(text) } else { names.insert(text) }
    }
    for element in spec.array ?? [] { addValues(in: element, at: keys) }
    for field in spec.fields ?? [] where !field.key.hasPrefix("com.docker.stack.") {
      addValues(in: field.value, at: keys + [field.key])
    }
  }

  /// Returns a message without the known values.
  package func masking(_ message: String) -> String {
    let found = values.filter { value in message.includes(value) && !names.contains { $0.includes(value) } }
    let masked = found.sorted { ($1.count, $0) < ($0.count, $1) }.reduce(message) {
      $0.replacing($1, with: Self.placeholder)
    }
    if !masked.includes("[hidden-") { return masked }
    return masked.replacing(/\[hidden-\w+-\w+\]/, with: Self.placeholder)
  }

  /// Returns an error of docker on one line. It may quote a file that could not be parsed, so quotations are hidden
  /// unless they are known to be names.
  package func masking(dockerError message: String) -> String {
    let nameKinds: [Substring] = ["network", "service", "secret", "config", "volume", "node", "for", "plugin"]
    let line = masking(message).split(whereSeparator: \.isNewline).joined(separator: " ")
    // The rest of this message is the ID of the service in the copy.
    if let clash = line.firstRange(of: /port '\d+' is already in use by service '[\w.-]+'/) {
      return masking(dockerError: String(line[..<clash.lowerBound])) + line[clash]
    }
    return line.replacing(/(\S*) ("(?:[^"\\]|\\.)*"|'.*'|`.*`|\[\d+ [\d ]+\])/) { match in
      let isHarmless =
        nameKinds.contains(match.1) || ["\"required variable ", "'docker "].contains { match.2.hasPrefix($0) }
      return isHarmless ? String(match.0) : "\(match.1) \(Self.placeholder)"
    }
  }
}
