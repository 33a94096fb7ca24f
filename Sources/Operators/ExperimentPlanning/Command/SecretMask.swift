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

  /// The words after which docker quotes the name of an object or option.
  private static let nameKinds: [Substring] = [
    "network", "service", "secret", "config", "volume", "node", "for", "plugin", "port",
  ]
  /// The words after which docker quotes a key, or the value of a setting that holds no credential.
  private static let settingKinds: [Substring] = [
    "decoding", "format", "size:", "suffix:", "duration", "unit", "type", "protocol", "mode",
  ]

  private var values: Set<String> = []
  /// The values that are hidden only where a message quotes them.
  private var shortValues: Set<String> = []
  /// The names of the swarm's objects and images, which are not secret even if a variable holds them.
  private var names: Set<String> = []

  package init() {}

  /// Returns whether a value may be secret at a path such as `Spec.Mounts[0].Source`.
  package static func isSensitive(_ value: String, path: String) -> Bool {
    let keys = path.split(separator: ".").map { key in String(key.prefix { $0 != "[" }) }
    if HiddenValue(value) != nil { return true }
    // These share their key with the options of drivers.
    if ["DNSConfig.Options", "TmpfsOptions.Options"].contains(where: path.hasSuffix) { return false }
    return CredentialRule.mayBeCredential(value, at: keys)
  }

  /// Returns what to show for the key of a label or an option.
  package static func maskedKey(_ key: String) -> String {
    HiddenValue(key) != nil || CredentialRule.mayBeCredential(key: key) ? placeholder : key
  }

  /// Returns what to show for the value of a docker option, or nil if the value is harmless.
  static func maskedValue(_ value: String, ofOption name: String) -> String? {
    if variableOptions.contains(name) {
      guard let variable = CredentialRule.name(ofVariable: value) else { return placeholder }
      return variable == value ? nil : "\(variable)=\(placeholder)"
    }
    if pairOptions.contains(name) {
      let key = String(value.prefix { $0 != "=" })
      if maskedKey(key) != key { return placeholder }
      return key == value ? nil : "\(key)=\(placeholder)"
    }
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
    if value.count < Self.shortestValue { shortValues.insert(value) }
  }

  /// Adds the words of a command line that the report shows anyway.
  mutating func addNames(_ words: [String]) { names.formUnion(words) }

  /// Adds the values at the sensitive places of a spec.
  package mutating func addValues(in spec: JSON, at keys: [String] = []) {
    if let text = spec.string {
      if CredentialRule.mayBeCredential(text, at: keys) { add(text) } else { names.insert(text) }
    }
    for element in spec.array ?? [] { addValues(in: element, at: keys) }
    for field in spec.fields ?? [] where !field.key.hasPrefix("com.docker.stack.") {
      if CredentialRule.mayBeCredential(key: field.key) { add(field.key) }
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

  /// Returns an error of docker on one line, without the quotations that may be secret.
  package func masking(dockerError message: String) -> String {
    let line = masking(message).split(whereSeparator: \.isNewline).joined(separator: " ")
    let daemonStart = line.firstRange(of: "Error response from daemon:")?.lowerBound ?? line.endIndex
    var result = ""
    var rest = line[...]
    while let match = rest.firstMatch(of: /(\S*) ("(?:[^"\\]|\\.)*"|'.*?'(?!\w)|`.*?`(?!\w)|\[\d+ [\d ]+\])/) {
      let quotation = match.2
      let content = String(quotation.dropFirst().dropLast())
      let isShown =
        quotation.startIndex > daemonStart
        ? Self.nameKinds.contains(match.1) || !mayBePartOfValue(content) : isHarmless(content, after: match.1)
      result += rest[..<quotation.startIndex] + (isShown ? quotation : Self.placeholder[...])
      // A value can contain its own quotation mark, so a hidden one may extend to the last such mark.
      let mark = isShown ? nil : quotation.first.flatMap { "'`".contains($0) ? rest.lastIndex(of: $0) : nil }
      rest = rest[(mark.map(rest.index(after:)) ?? quotation.endIndex)...]
    }
    return maskingTemplateParts(in: result + rest)
  }

  /// Go's templates name the part of a value that they cannot evaluate, without quotation marks.
  private func maskingTemplateParts(in message: String) -> String {
    message.replacing(/(at <|evaluate field )(.+?)(>:| in type)/) { match in
      mayBePartOfValue(String(match.2)) ? match.1 + Self.placeholder + match.3 : String(match.0)
    }
  }

  /// A manager can quote only what it was sent or has stored, and all of that is known.
  private func mayBePartOfValue(_ quotation: String) -> Bool {
    if names.contains(quotation) || quotation == Self.placeholder { return false }
    let pieces = quotation.split(separator: /\\./).map(String.init)
    return values.union(shortValues).contains { value in pieces.contains(where: value.includes) }
      || quotation.contains(/^\d+ [\d ]+$/)
  }

  /// The client may quote a file that it could not parse, so only what is known to be harmless is shown.
  private func isHarmless(_ quotation: String, after word: Substring) -> Bool {
    let isPunctuation = quotation.count == 1 && !quotation.contains { $0.isLetter || $0.isNumber }
    return isPunctuation || names.contains { $0.includes(quotation) } || Self.nameKinds.contains(word)
      || Self.settingKinds.contains(word)
      || ["required variable ", "docker "].contains(where: quotation.hasPrefix)
  }
}
