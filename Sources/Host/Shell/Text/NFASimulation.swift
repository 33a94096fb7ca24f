/// Matches a regular expression by NFA simulation, in time proportional to line length times program size.
///
/// Source: Thompson, "Regular Expression Search Algorithm", 1968. Each state stores where its match began, which gives
/// the leftmost-longest match.
struct NFASimulation {
  private let program: RegexProgram
  private let bytes: [UInt8]
  /// For each instruction, the earliest start of a match that has reached it; `Int.max` if none has.
  private var present: [Int]
  /// Like `activeStarts`, but for the instructions that will be reached after the current multi-byte character.
  private var inside: [Int]
  private var open: [(step: Int, start: Int)] = []

  init(_ program: RegexProgram, _ bytes: [UInt8]) {
    self.program = program
    self.bytes = bytes
    present = Array(repeating: .max, count: program.steps.count)
    inside = present
  }

  /// Returns the longest of the leftmost matches that begin at `start` or later.
  mutating func firstMatch(from start: Int) -> Range<Int>? {
    var best: Range<Int>?
    for at in start...bytes.count {
      // A character ends where the next byte is not a UTF-8 continuation byte.
      if at == bytes.count || bytes[at] & 0xC0 != 0x80 {
        for step in inside.indices where inside[step] != .max {
          addState(step, inside[step], at)
          inside[step] = .max
        }
      }
      if best == nil { addState(0, at, at) }
      if present[program.steps.count - 1] <= best?.lowerBound ?? .max, present[program.steps.count - 1] != .max {
        best = present[program.steps.count - 1]..<at
      }
      if at == bytes.count { break }
      let isAlive = advanceStates(over: at, notAfter: best?.lowerBound ?? .max)
      if best != nil && !isAlive { break }
    }
    return best
  }

  /// Adds a state and its epsilon closure to the active set.
  private mutating func addState(_ step: Int, _ start: Int, _ at: Int) {
    open.append((step, start))
    while let (step, start) = open.popLast() {
      if present[step] <= start { continue }
      present[step] = start
      switch program.steps[step] {
      case .single, .end, .again: break
      case .run, .open, .close, .mark, .moved: open.append((step + 1, start))
      case .lineStart, .lineEnd, .wordStart, .wordEnd, .wordEdge:
        if program.assertionHolds(program.steps[step], bytes, at) { open.append((step + 1, start)) }
      case .split(let first, let second): open += [(first, start), (second, start)]
      case .jump(let target): open.append((target, start))
      }
    }
  }

  /// Consumes one byte. Returns whether a match that starts no later than `limit` is still possible.
  private mutating func advanceStates(over at: Int, notAfter limit: Int) -> Bool {
    var isAlive = false
    let before = present
    for step in present.indices { present[step] = .max }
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
      guard let width = program.matchLength(of: single, bytes, at) else { continue }
      isAlive = true
      if width == 1 { addState(next, start, at + 1) } else { inside[next] = min(inside[next], start) }
    }
    return isAlive || inside.contains { $0 <= limit && $0 != .max }
  }
}
