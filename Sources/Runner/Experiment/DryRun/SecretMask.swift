import DockerCLI
import EngineTypes
import SimBase

/// Keeps values that may be secret out of a dry run's report. Specs and command lines are masked by the place of a
/// value, and messages by the values themselves.
struct SecretMask: Sendable {
  static let placeholder: String = "(hidden)"

  /// The keys of a spec below which any text may be secret.
  private static let sensitiveKeys: Set<String> = [
    "Env", "Command", "Args", "Test", "Labels", "Options", "DriverOpts", "ExternalCAs", "Data",
  ]
  /// The options of docker that take `name=value`, where the value may be secret.
  private static let pairOptions: Set<String> = [
    "env", "env-add", "env-rm", "label", "label-add", "label-rm", "container-label", "container-label-add",
    "container-label-rm", "log-opt", "opt", "ipam-opt",
  ]
  /// Shorter values are ordinary words of messages too often.
  private static let shortestValue: Int = 6

  private var values: Set<String> = []
  /// The names of the swarm's objects and images, which are not secret even if a variable holds them.
  private var names: Set<String> = []

  static func isSensitive(path: String) -> Bool {
    path.split { $0 == "." || $0 == "[" }.contains { sensitiveKeys.contains(String($0)) }
  }

  /// Returns what to show for the value of a docker option, or nil if the value is harmless.
  static func maskedValue(_ value: String, ofOption name: String) -> String? {
    if pairOptions.contains(name) { return value.splitOnce("=").map { "\($0.before)=\(placeholder)" } }
    if ["args", "entrypoint", "health-cmd", "external-ca"].contains(name) { return placeholder }
    let lowercased = value.lowercased()
    return lowercased.includes("-opt=") || lowercased.includes("-label=") ? placeholder : nil
  }

  /// Adds a value, and what follows each `=` in it.
  mutating func add(_ value: String) {
    let assignments = [value] + value.split(separator: ",").map(String.init)
    let parts = [value] + assignments.compactMap { $0.splitOnce("=")?.after }
    values.formUnion(parts.filter { $0.count >= Self.shortestValue })
  }

  /// Adds the values at the sensitive places of a spec.
  mutating func addValues(in spec: JSON, isSensitive: Bool = false) {
    if let text = spec.string {
      if isSensitive { add(text) } else { names.insert(text) }
    }
    for element in spec.array ?? [] { addValues(in: element, isSensitive: isSensitive) }
    for field in spec.fields ?? [] where !field.key.hasPrefix("com.docker.stack.") {
      addValues(in: field.value, isSensitive: isSensitive || Self.sensitiveKeys.contains(field.key))
    }
  }

  /// Returns a message without the known values.
  func masking(_ message: String) -> String {
    let found = values.filter { value in message.includes(value) && !names.contains { $0.includes(value) } }
    let masked = found.sorted { ($1.count, $0) < ($0.count, $1) }.reduce(message) {
      $0.replacing($1, with: Self.placeholder)
    }
    if !masked.includes("[hidden-") { return masked }
    return masked.replacing(/\[hidden-\w+-\w+\]/, with: Self.placeholder)
  }

  /// Returns an error of docker on one line. It may quote a file that could not be parsed, so quotations are hidden
  /// unless they are known to be names.
  func masking(dockerError message: String) -> String {
    let nameKinds: [Substring] = ["network", "service", "secret", "config", "volume", "node", "for", "plugin"]
    let line = masking(message).split(whereSeparator: \.isNewline).joined(separator: " ")
    return line.replacing(/(\S*) ("(?:[^"\\]|\\.)*"|'.*'|`.*`|\[\d+ [\d ]+\])/) { match in
      let isHarmless =
        nameKinds.contains(match.1) || ["\"required variable ", "'docker "].contains { match.2.hasPrefix($0) }
      return isHarmless ? String(match.0) : "\(match.1) \(Self.placeholder)"
    }
  }
}
