import SimBase

/// Generates names for unnamed services from an adjective and a computer scientist's surname.
///
/// Source: moby/moby `internal/namesgenerator` (`adjective_surname`); the words are our own choice.
enum RandomNameGenerator {
  private static let adjectives = [
    "amber", "brave", "bright", "calm", "clever", "curious", "daring", "eager", "fair", "gentle", "glad", "hardy",
    "honest", "jolly", "keen", "lively", "lucid", "merry", "modest", "nimble", "patient", "quick", "quiet", "steady",
    "sunny", "tidy", "trusty", "vivid", "warm", "wise", "witty", "zesty",
  ]
  private static let surnames = [
    "allen", "backus", "bartik", "boole", "cerf", "clarke", "codd", "conway", "dahl", "dijkstra", "engelbart", "floyd",
    "goldberg", "hamilton", "hamming", "hoare", "holberton", "hopper", "iverson", "kay", "knuth", "lamport", "liskov",
    "lovelace", "mccarthy", "milner", "nygaard", "perlman", "ritchie", "shannon", "thompson", "turing", "wilkes",
    "wirth", "zuse",
  ]

  /// Returns a random name, which is not guaranteed to be unique.
  static func generate(from rng: inout SeededRNG) -> String {
    "\(adjectives[rng.int(in: 0..<adjectives.count)])_\(surnames[rng.int(in: 0..<surnames.count)])"
  }
}
