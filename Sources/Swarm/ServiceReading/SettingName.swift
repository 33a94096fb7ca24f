import SimBase

/// What the name of a variable, flag or label says about its value.
package struct SettingName {
  /// The name's runs of letters, in lower case.
  package let words: [Substring]

  private static let hostWords: Set<Substring> = [
    "host", "hosts", "hostname", "server", "servers", "addr", "address", "addresses", "url", "urls", "uri", "endpoint",
    "endpoints", "dsn", "broker", "brokers", "nodes", "upstream", "backend", "connect", "dbhost", "pghost",
  ]
  private static let credentialFragments: [String] = [
    "pass", "pw", "secret", "token", "key", "cred", "auth", "salt", "cookie", "user", "login", "psk", "licen",
  ]
  private static let ownAddressWords: Set<Substring> = [
    "virtual", "allowed", "trusted", "cors", "origin", "letsencrypt",
  ]
  /// Last words after which a name such as `AUTH_PORT` is no longer that of a credential.
  private static let harmlessEndings: Set<Substring> = hostWords.union([
    "service", "port", "file", "enabled", "method", "mode",
  ])

  package init(_ name: some StringProtocol) { words = name.lowercased().split { !$0.isLetter } }

  /// Whether a plain word in the value is meant as a host name.
  package var suggestsHost: Bool { words.contains(where: Self.hostWords.contains) }

  /// Whether an address in the value is that of the service itself or of its clients, and so is never called.
  var suggestsOwnAddress: Bool { words.contains(where: Self.ownAddressWords.contains) }

  /// Whether even a value that looks harmless must be hidden, such as a password that equals a service's name.
  package var suggestsCredential: Bool {
    if ends(withOneOf: Self.harmlessEndings) { return false }
    return words.contains { word in word == "pin" || Self.credentialFragments.contains(where: word.includes) }
  }

  package func ends(withOneOf endings: Set<Substring>) -> Bool { endings.contains(words.last ?? "") }
}

extension StringProtocol {
  /// Returns whether the text has only ASCII letters, digits and the given punctuation.
  package func isAlphanumeric(allowing punctuation: String) -> Bool {
    allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || punctuation.contains($0)) }
  }
}
