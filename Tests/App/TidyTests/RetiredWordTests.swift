import Testing

@Suite struct RetiredWordTests {
  /// Words that may not be part of any identifier, each with its replacement.
  private static let retiredWords = [
    "dice": "SeededRNG or rng", "strand": "ShellTask or task", "trouble": "an Error type, error or failure",
    "befall": "apply", "knock": "sendSYN or connect", "patience": "timeout", "span": "duration",
    "complain": "writeError", "shelf": "catalog", "sentence": "message", "wish": "request", "deed": "action",
    "obey": "perform", "door": "endpoint", "mend": "heal", "manner": "behavior", "law": "invariant",
  ]

  /// Whole identifiers, whose words have other uses.
  private static let retiredNames = [
    "Table": "SortedMap", "Aside": "CopyOnWriteBox", "Turn": "a Context type", "OperationTurn": "OperationContext",
    "KeptNode": "PersistedNode", "KeptWorld": "PersistedWorld", "NetPlace": "ProgramEnvironment",
    "Filling": "TemplateContext", "Way": "NetworkPath", "Site": "NodeSlot", "goOn": "resume",
  ]

  /// The replacement for a retired word in an identifier; nil if it has none.
  private static func replacement(in identifier: Substring) -> String? {
    if let replacement = retiredNames[String(identifier)] { return replacement }
    var words = [""]
    for character in identifier {
      if character.isUppercase { words.append("") }
      words[words.count - 1] += character.lowercased()
    }
    return words.lazy.compactMap { retiredWords[$0] }.first
  }

  @Test("no identifier in the sources uses a retired word") func retired() {
    for file in Repository.swift {
      let identifiers = Set(file.code.flatMap { $0.split { !$0.isLetter && !$0.isNumber } })
      for identifier in identifiers.sorted() {
        if let replacement = Self.replacement(in: identifier) {
          Issue.record("\(file): \(identifier): write \(replacement) instead")
        }
      }
    }
  }

  @Test("a retired word is found inside an identifier, and a longer word is not mistaken for it") func finding() {
    #expect(Self.replacement(in: "joinPatience") == "timeout")
    #expect(Self.replacement(in: "Table") == "SortedMap")
    #expect(Self.replacement(in: "indices") == nil && Self.replacement(in: "MountTable") == nil)
  }

  @Test("the name of every error type ends in Error") func errorNames() {
    let declaration = /\b(?:struct|enum|class) (\w+)(?:<[^>]*>)?:[^{]*\bError\b/
    for file in Repository.swift {
      for line in file.code where line.contains(" Error") {
        guard let name = line.firstMatch(of: declaration)?.1 else { continue }
        #expect(name.hasSuffix("Error"), "\(file): \(name)")
      }
    }
  }
}
