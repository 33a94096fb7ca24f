import ServiceReading
import SimBase
import SwarmModel

/// Hides credentials in the errors and log lines that a diagnosis quotes.
struct CredentialMask {
  private static let placeholder: String = "(hidden)"
  /// Shorter values are ordinary words too often.
  private static let shortestValue: Int = 6

  /// The values of variables and options whose names suggest a credential, the longest first.
  private let values: [String]

  init(_ service: ObservedService?) {
    var settings = service?.container.env ?? []
    let drivers = (service?.container.mounts ?? []).map(\.volumeOptions?.driver) + [service?.spec.task.logDriver]
    for options in drivers.compactMap({ $0?.options }) {
      settings += options.flatMap { "\($0.key)=\($0.value)".split(separator: ",").map(String.init) }
    }
    let secret = settings.filter { Self.suggestsCredential($0.prefix(before: "=")) }.compactMap {
      $0.suffix(after: "=")
    }
    values = secret.filter { $0.count >= Self.shortestValue }.sorted { $0.count > $1.count }
  }

  /// Hides the known values, the passwords in URLs, and what is assigned to a name such as `password`.
  func masking(_ line: String) -> String {
    let known = values.reduce(line) { $0.replacing($1, with: Self.placeholder) }
    var words = known.split(separator: " ", omittingEmptySubsequences: false).map { word in
      word.split(separator: ",", omittingEmptySubsequences: false).map { Self.masking(word: String($0)) }
        .joined(separator: ",")
    }
    for index in words.indices.dropFirst() where ["Bearer", "Basic", "--password"].contains(words[index - 1]) {
      words[index] = Self.placeholder
    }
    return words.joined(separator: " ")
  }

  private static func masking(word: String) -> String {
    if let rest = word.suffix(after: "://"), let at = rest.lastIndex(of: "@"), let colon = rest.firstIndex(of: ":"),
      colon < at, !rest[..<colon].contains("/")
    {
      return "\(word.dropLast(rest.count))\(rest[...colon])\(placeholder)\(rest[at...])"
    }
    for separator in ["=", "\":\""] {
      guard let value = word.suffix(after: separator), !value.isEmpty else { continue }
      let name = String(word.dropLast(value.count))
      if suggestsCredential(name) { return name + placeholder + (value.hasSuffix(":") ? ":" : "") }
      return name + masking(word: value)
    }
    return word
  }

  private static func suggestsCredential(_ name: String) -> Bool {
    // A log is hard to read without its user names, which a capture hides.
    let name = SettingName(name)
    return name.suggestsCredential && !name.ends(withOneOf: ["user", "username", "login"])
  }
}
