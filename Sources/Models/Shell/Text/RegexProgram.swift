/// A regular expression compiled to instructions, for a matcher with an explicit backtracking stack.
///
/// A recursive matcher would overflow the thread's stack on a line of some ten thousand bytes.
struct RegexProgram: Sendable {
  /// A test that matches a single character.
  enum CharacterTest: Sendable {
    case byte(UInt8)
    case any
    case set([ClosedRange<UInt8>], isNegated: Bool)
  }

  enum RegexInstruction: Sendable {
    case single(CharacterTest)
    /// A greedy repetition of a single-character test.
    case run(CharacterTest)
    case lineStart, lineEnd, wordStart, wordEnd, wordEdge, noWordEdge
    case open(Int)
    case close(Int)
    case again(Int)
    /// Continues at the first instruction index and, if matching fails there, backtracks to the second.
    case split(Int, Int)
    case jump(Int)
    /// Records the input offset at which a loop iteration starts. The `moved` instruction later rejects the iteration
    /// if it consumed no input, because such a loop would never end.
    case mark(Int)
    case moved(Int)
    case end
  }

  private(set) var steps: [RegexInstruction] = []
  let groupCount: Int
  private(set) var markCount = 0
  let ignoresCase: Bool
  var wantsLongest = false
  var hasBackReferences = false
  /// The byte that every match starts with, if there is one. It lets the search skip most offsets.
  private(set) var firstByte: UInt8?

  /// The maximum program size. Counted repetitions are unrolled, so a short pattern could need millions of steps.
  private static var maxSteps: Int { 20_000 }

  init(groupCount: Int, ignoresCase: Bool) {
    self.groupCount = groupCount
    self.ignoresCase = ignoresCase
  }

  init(literal: [UInt8], ignoresCase: Bool) {
    self.init(groupCount: 0, ignoresCase: ignoresCase)
    steps = literal.map { .single(.byte($0)) } + [.end]
    computeRequiredFirstByte()
  }

  mutating func compile(_ root: PosixRegex.SyntaxNode) throws(PosixRegex.CompileError) {
    try compileNode(root)
    steps.append(.end)
    computeRequiredFirstByte()
  }

  private mutating func computeRequiredFirstByte() {
    for step in steps {
      switch step {
      case .open: continue
      case .single(.byte(let byte)) where !ignoresCase: firstByte = byte
      default: break
      }
      return
    }
  }

  private mutating func compileNode(_ node: PosixRegex.SyntaxNode) throws(PosixRegex.CompileError) {
    if steps.count > RegexProgram.maxSteps { throw PosixRegex.CompileError(message: "Regular expression too big") }
    switch node {
    case .byte, .any, .set: if let single = RegexProgram.characterTest(for: node) { steps.append(.single(single)) }
    case .lineStart: steps.append(.lineStart)
    case .lineEnd: steps.append(.lineEnd)
    case .wordStart: steps.append(.wordStart)
    case .wordEnd: steps.append(.wordEnd)
    case .wordEdge: steps.append(.wordEdge)
    case .noWordEdge: steps.append(.noWordEdge)
    case .group(let inner, let number):
      steps.append(.open(number - 1))
      try compileNode(inner)
      steps.append(.close(number - 1))
    case .again(let number): steps.append(.again(number - 1))
    case .sequence(let nodes): for node in nodes { try compileNode(node) }
    case .alternatives(let branches):
      var ends: [Int] = []
      for (index, branch) in branches.enumerated() {
        let split = steps.count
        if index + 1 < branches.count { steps.append(.split(split + 1, 0)) }
        try compileNode(branch)
        if index + 1 == branches.count { break }
        ends.append(steps.count)
        steps.append(.jump(0))
        steps[split] = .split(split + 1, steps.count)
      }
      for end in ends { steps[end] = .jump(steps.count) }
    case .many(let inner, let least, let most): try compileRepetition(inner, minimum: least, maximum: most)
    }
  }

  private mutating func compileRepetition(_ inner: PosixRegex.SyntaxNode, minimum: Int, maximum: Int?) throws(PosixRegex
    .CompileError)
  {
    for _ in 0..<minimum { try compileNode(inner) }
    guard let maximum else {
      if let single = RegexProgram.characterTest(for: inner) {
        steps.append(.run(single))
        return
      }
      let mark = markCount
      markCount += 1
      let start = steps.count
      steps += [.split(start + 1, 0), .mark(mark)]
      try compileNode(inner)
      steps += [.moved(mark), .jump(start)]
      steps[start] = .split(start + 1, steps.count)
      return
    }
    var splits: [Int] = []
    for _ in minimum..<max(minimum, maximum) {
      splits.append(steps.count)
      steps.append(.split(0, 0))
      try compileNode(inner)
    }
    for split in splits { steps[split] = .split(split + 1, steps.count) }
  }

  private static func characterTest(for node: PosixRegex.SyntaxNode) -> CharacterTest? {
    switch node {
    case .byte(let byte): .byte(byte)
    case .any: .any
    case .set(let ranges, let isNegated): .set(ranges, isNegated: isNegated)
    default: nil
    }
  }
}
