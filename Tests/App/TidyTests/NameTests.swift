import Foundation
import Testing

/// A name that simulated modules may not use, and what to write instead.
struct Ban: Sendable, CustomStringConvertible {
  let pattern: String
  let instead: String
  /// Substrings that a line must contain before the regular expression, which is a hundred times slower, is tried.
  let needles: [String]

  init(_ needles: String..., pattern: String, instead: String) {
    self.needles = needles
    self.pattern = pattern
    self.instead = instead
  }

  /// Returns a function that tests a line for the name. Create it once: compiling the expression is slower than
  /// matching.
  func finder() throws -> (String) -> Bool {
    // Simple word boundaries: Unicode's own see none in `x.hashValue`.
    let regex = try Regex(pattern).wordBoundaryKind(.simple)
    return { line in needles.contains { line.contains($0) } && line.firstMatch(of: regex) != nil }
  }

  var description: String { pattern }

  /// APIs that introduce nondeterminism.
  static let inSimulatedModules = [
    Ban(
      "import Foundation",
      pattern: #"^\s*(@\w+ )*(public |internal )?import Foundation"#,
      instead: "SimBase's text helpers, or add one there"),
    Ban("Date(", pattern: #"\bDate\("#, instead: "an Instant; the server writes dates"),
    Ban("UUID(", pattern: #"\bUUID\("#, instead: "ID(drawnFrom: &rng)"),
    Ban(
      "SystemRandomNumberGenerator", pattern: #"\bSystemRandomNumberGenerator\b"#, instead: "a SeededRNG passed inout"),
    Ban(".random(", pattern: #"\.random\("#, instead: "rng.int(in:), rng.below(_:)"),
    Ban(".randomElement", pattern: #"\.randomElement\b"#, instead: "rng.pick(_:)"),
    Ban(".shuffle", pattern: #"\.shuffled?\(\)|\.shuffled\("#, instead: "rng.shuffle(&_)"),
    Ban("Task", pattern: #"(^|[=({]|\bawait)\s*Task\s*[.{(<]"#, instead: "a machine with a deadline"),
    Ban("async", "await", pattern: #"\b(async|await)\b"#, instead: "a machine: inputs come in, actions go out"),
    Ban("actor", pattern: #"^\s*(public |package )?(final )?actor\s"#, instead: "a struct with mutating functions"),
    Ban("Clock", pattern: #"\b(ContinuousClock|SuspendingClock)\b"#, instead: "the Instant that is passed in"),
    Ban("hashValue", "Hasher(", pattern: #"\.hashValue\b|\bHasher\("#, instead: "FNV.hash or a TraceHasher"),
    Ban("ProcessInfo", "getenv(", pattern: #"\bProcessInfo\b|\bgetenv\("#, instead: "a field of the world's plan"),
    Ban(
      "NSLock", "Mutex", "Atomic", "DispatchQueue", "Thread",
      pattern: #"\b(NSLock|Mutex|Atomic|DispatchQueue|Thread)\b"#, instead: "nothing: the world has one thread"),
    Ban("try!", "as!", pattern: #"\btry!|\bas!"#, instead: "an error, or a precondition that says what was wrong"),
  ]
}

@Suite struct NameTests {
  @Test("simulated modules use no nondeterministic API", arguments: Ban.inSimulatedModules)
  func bans(ban: Ban) throws {
    let isFound = try ban.finder()
    for file in Repository.swift where file.isSimulated {
      for (number, line) in file.code.enumerated() where isFound(line) {
        Issue.record("\(file):\(number + 1): \(line.trimmed): write \(ban.instead) instead")
      }
    }
  }

  /// Without optimisation, Swift 6.3 releases a large yielded value after it has freed the accessor's frame.
  @Test("no source has a `_read` accessor, with which the quick build reads freed memory")
  func noSourceHasAReadAccessor() throws {
    let ban = Ban("_read", pattern: #"\b_read\b"#, instead: "`get`, or `unsafeAddress` with `CopyOnWriteBox.address`")
    let isFound = try ban.finder()
    #expect(isFound("var engine: Engine { _read { yield box.value } }"))
    for file in Repository.swift {
      for (number, line) in file.code.enumerated() where isFound(line) {
        Issue.record("\(file):\(number + 1): \(line.trimmed): write \(ban.instead) instead")
      }
    }
  }

  @Test("simulated modules iterate over no Dictionary or Set, whose order changes from process to process")
  func unorderedWalks() throws {
    for file in Repository.swift where file.isSimulated {
      for finding in try UnorderedWalks.find(in: file) {
        Issue.record(
          "\(finding): use a SortedMap, an array, or .sorted() first; if no order can show, say `unordered:` why")
      }
    }
  }

  @Test("each banned-API rule matches its target, and ignores comments, strings and the recommended replacement")
  func bansBite() throws {
    let bad = [
      "import Foundation", "let d = Date()", "let u = UUID()", "var g = SystemRandomNumberGenerator()",
      "Int.random(in: 0..<3)", "list.randomElement()", "list.shuffled()", "Task { }", "func f() async {}", "actor A {}",
      "ContinuousClock.now", "x.hashValue", "ProcessInfo.processInfo", "let m = Mutex(0)", "try! f()",
    ]
    #expect(bad.count == Ban.inSimulatedModules.count)
    for (ban, line) in zip(Ban.inSimulatedModules, bad) {
      let isFound = try ban.finder()
      #expect(isFound(CommentAndStringBlanker.code(of: line)), "\(ban) misses \(line)")
      for harmless in ["// \(line)", "/* \(line) */", "let text = \"\(line)\"", "let task = SwarmTask()"] {
        #expect(!isFound(CommentAndStringBlanker.code(of: harmless)), "\(ban) takes \(harmless) for a use")
      }
    }
  }

  @Test(
    "iteration over an unordered collection is detected if it is declared in the same file",
    arguments: [
      ("var a: [String: Int] = [:]\nfor (k, v) in a { }", 1), ("let s: Set<Int> = []\nfor x in s where x > 1 {}", 1),
      ("var a = [String: Int]()\n_ = a.map { $0 }", 1), ("var a: [Int: Int]\nfor k in self.a.keys { }", 1),
      ("var a: [Int: Int]\nfor k in a.keys.sorted() { }", 0), ("var a: [Int: Int]\nif a.contains(where: f) {}", 0),
      ("var a: [Int]\nfor x in a { }", 0), ("var a: [(n: Int, m: Int)]\nfor x in a { }", 0),
      ("var a: SortedMap<Int, Int>\nfor x in a { }", 0),
      ("var s: Set<Int>\nfor x in s.sorted() { }", 0), ("var a: [Int: Int]\nlet n = a.values.reduce(0, +)", 1),
      ("var a: [Int: Int]\nlet n = a.values.reduce(0, +)  // unordered: a sum", 0),
      ("var s: Set<Int>\nlet l = Array(s)", 1), ("let s = Set(a).sorted()\nfor x in s {}", 0),
    ])
  func walks(text: String, count: Int) throws {
    #expect(try UnorderedWalks.find(in: SourceFile("Sources/Core/SimBase/X.swift", text)).count == count)
  }
}

/// Finds iteration over dictionaries and sets, as far as a single file shows it.
enum UnorderedWalks {
  static func find(in file: SourceFile) throws -> [String] {
    let declaration =
      /\b(?:var|let)\s+(\w+)\s*(?::\s*(?:\[[^\[\]:(]+:[^\]]+\]|Set<|Dictionary<)|=\s*(?:\[[^\[\]:(]+:[^\]]+\]\(|Set<[^>]*>\(|Set\())/
      .wordBoundaryKind(.simple)
    var names: Set<String> = []
    for line in file.code where line.contains("var ") || line.contains("let ") {
      if !line.contains("[") && !line.contains("Set") && !line.contains("Dictionary") { continue }
      if line.contains(".sorted(") { continue }
      for match in line.matches(of: declaration) { names.insert(String(match.1)) }
    }
    if names.isEmpty { return [] }
    let any = "(?:self\\.)?(?:\(names.sorted().joined(separator: "|")))"
    let tail = "(?:\\.(?:keys|values))?"
    let walks = try [
      "\\bin\\s+\(any)\(tail)\\s*(?:\\{|where\\b|$)",
      "(?:^|[^\\w.])\(any)\(tail)\\.(?:map|flatMap|compactMap|forEach|reduce|filter|first|enumerated|prefix|joined|mapValues)\\b",
      "\\bArray\\(\(any)\(tail)\\)",
    ].map { try Regex($0).wordBoundaryKind(.simple) }
    var found: [String] = []
    for (number, line) in file.code.enumerated() where names.contains(where: { line.contains($0) }) {
      let isExcused = file.lines[number].contains("// unordered:")
      let isWalk = walks.contains { line.firstMatch(of: $0) != nil }
      if isWalk && !isExcused { found.append("\(file):\(number + 1): \(line.trimmed)") }
    }
    return found
  }
}

extension String {
  var trimmed: String { trimmingCharacters(in: .whitespaces) }
}
