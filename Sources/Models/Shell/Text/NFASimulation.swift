/// Matches a regular expression by NFA simulation, in time proportional to line length times program size.
///
/// Source: Thompson, "Regular Expression Search Algorithm", 1968. Each state stores where its match began, which gives
/// the leftmost-longest match.
struct NFASimulation {
  private let program: RegexProgram
  private let bytes: [UInt8]
  /// The partial matches in progress, indexed by the regular expression instruction that they have reached. Each value
  /// is the earliest input offset at which such a match began, or `Int.max` if there is none.
  private var activeStarts: [Int]
  /// The partial matches that are in the middle of a multi-byte character, indexed by the instruction at which they
  /// continue. Each value is the earliest input offset at which such a match began.
  private var pendingStarts: [Int]
  private var open: [(step: Int, start: Int)] = []

  init(_ program: RegexProgram, _ bytes: [UInt8]) {
    self.program = program
    self.bytes = bytes
    activeStarts = Array(repeating: .max, count: program.steps.count)
    pendingStarts = activeStarts
  }

  /// Returns the longest of the leftmost matches that begin at `start` or later.
  mutating func firstMatch(from start: Int) -> Range<Int>? {
    var best: Range<Int>?
    for at in start...bytes.count {
      // A character ends where the next byte is not a UTF-8 continuation byte.
      if at == bytes.count || bytes[at] & 0xC0 != 0x80 {
        for step in pendingStarts.indices where pendingStarts[step] != .max {
          addState(instructionIndex: step, matchStart: pendingStarts[step], at: at)
          pendingStarts[step] = .max
        }
      }
      if best == nil { addState(instructionIndex: 0, matchStart: at, at: at) }
      if activeStarts[program.steps.count - 1] <= best?.lowerBound ?? .max,
        activeStarts[program.steps.count - 1] != .max
      {
        best = activeStarts[program.steps.count - 1]..<at
      }
      if at == bytes.count { break }
      let isAlive = stepAndReturnWhetherMatchIsPossible(overByteAt: at, latestMatchStart: best?.lowerBound ?? .max)
      if best != nil && !isAlive { break }
    }
    return best
  }

  /// Adds a state and its epsilon closure to the active set.
  private mutating func addState(instructionIndex step: Int, matchStart start: Int, at offset: Int) {
    open.append((step, start))
    while let (step, start) = open.popLast() {
      if activeStarts[step] <= start { continue }
      activeStarts[step] = start
      switch program.steps[step] {
      case .single, .end, .again: break
      case .run, .open, .close, .mark, .moved: open.append((step + 1, start))
      case .lineStart, .lineEnd, .wordStart, .wordEnd, .wordEdge, .noWordEdge:
        if program.assertionHolds(program.steps[step], in: bytes, at: offset) { open.append((step + 1, start)) }
      case .split(let first, let second): open += [(first, start), (second, start)]
      case .jump(let target): open.append((target, start))
      }
    }
  }

  /// Advances all active NFA states over the input byte at `offset`. Returns whether a match that starts at or before
  /// `limit` is still possible.
  private mutating func stepAndReturnWhetherMatchIsPossible(overByteAt offset: Int, latestMatchStart limit: Int) -> Bool
  {
    var isAlive = false
    let before = activeStarts
    for step in activeStarts.indices { activeStarts[step] = .max }
    for (step, start) in before.enumerated() where start <= limit && start != .max {
      let single: RegexProgram.CharacterTest
      let next: Int
      switch program.steps[step] {
      case .single(let one):
        single = one
        next = step + 1
      case .run(let one):
        single = one
        next = step
      default: continue
      }
      guard let width = program.matchLength(of: single, in: bytes, at: offset) else { continue }
      isAlive = true
      if width == 1 {
        addState(instructionIndex: next, matchStart: start, at: offset + 1)
      } else {
        pendingStarts[next] = min(pendingStarts[next], start)
      }
    }
    return isAlive || pendingStarts.contains { $0 <= limit && $0 != .max }
  }
}
