import SimBase

/// Validates and generates container names.
enum ContainerName {
  /// Returns whether a container name matches `[a-zA-Z0-9][a-zA-Z0-9_.-]+`.
  ///
  /// Source: moby/moby `daemon/names/names.go`.
  static func isValid(_ name: String) -> Bool {
    guard let first = name.utf8.first, isAlphanumeric(first), name.utf8.count >= 2 else { return false }
    return isValidForNode(name)
  }

  /// A node's container has the node's name, which can also be a single character, or begin with `_`.
  static func isValidForNode(_ name: String) -> Bool {
    guard let first = name.utf8.first, isAlphanumeric(first) || first == UInt8(ascii: "_") else { return false }
    return name.utf8.allSatisfy { isAlphanumeric($0) || [45, 46, 95].contains($0) }
  }

  /// Generates a random `adjective_scientist` name. Retries after a name conflict append a digit.
  static func generate(from rng: inout SeededRNG, attempt: Int) -> String {
    let mood = rng.pick(moods) ?? "calm"
    let person = rng.pick(people) ?? "noether"
    return "\(mood)_\(person)" + (attempt > 0 ? String(rng.nextBelow(10)) : "")
  }

  private static func isAlphanumeric(_ byte: UInt8) -> Bool { 48...57 ~= byte || 65...90 ~= byte || 97...122 ~= byte }

  private static let moods = [
    "amused", "bold", "brisk", "calm", "candid", "cheerful", "clever", "curious", "daring", "eager", "earnest", "fair",
    "fearless", "frank", "gentle", "glad", "graceful", "hardy", "hopeful", "jolly", "keen", "kind", "lively", "lucid",
    "merry", "modest", "nimble", "patient", "plucky", "proud", "quiet", "serene", "sharp", "sincere", "steady", "sunny",
    "tender", "thoughtful", "tidy", "upbeat", "vivid", "warm", "wise", "witty", "zealous",
  ]
  private static let people = [
    "abel", "ada", "archimedes", "banach", "bell", "bohr", "boole", "cantor", "cauchy", "chien", "church", "curie",
    "darwin", "dijkstra", "dirac", "einstein", "euclid", "euler", "faraday", "fermat", "fermi", "galois", "gauss",
    "germain", "goedel", "hamming", "hilbert", "hopper", "hypatia", "jang", "kepler", "knuth", "lamport", "liskov",
    "lovelace", "maxwell", "mendel", "newton", "noether", "pascal", "planck", "poincare", "ramanujan", "riemann",
    "shannon", "tesla", "turing", "wiles", "wu", "yalow",
  ]
}
