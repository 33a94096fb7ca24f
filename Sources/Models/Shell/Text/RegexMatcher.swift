/// Matches a compiled regular expression against a line.
///
/// It backtracks with an explicit stack, which is fast for almost all expressions and exponential for a few. When its
/// step limit is exceeded, it falls back to NFA simulation, which takes bounded time but finds only the range of the
/// match.
struct RegexMatcher {
  /// An entry on the backtracking stack: another alternative to try, a repetition to retry with fewer characters, or a
  /// saved value to restore.
  private enum BacktrackPoint {
    case alternative(step: Int, at: Int)
    case run(step: Int, from: Int, to: Int)
    case opened(Int, Int)
    case group(Int, Range<Int>?)
    case mark(Int, Int)
  }

  private enum MatchResult { case match(PosixRegex.Match), none, exhausted }

  private let program: RegexProgram
  private let bytes: [UInt8]
  private var choices: [BacktrackPoint] = []
  private var opened: [Int]
  private var groups: [Range<Int>?]
  private var marks: [Int]
  /// The number of backtracking steps left before falling back to NFA simulation.
  private var stepsLeft = 0

  private static var stepLimitPerLine: Int { 50_000 }

  init(_ program: RegexProgram, _ bytes: [UInt8]) {
    self.program = program
    self.bytes = bytes
    opened = Array(repeating: 0, count: program.groupCount)
    groups = Array(repeating: nil, count: program.groupCount)
    marks = Array(repeating: 0, count: program.markCount)
  }

  /// Returns the first match that begins at `start` or later.
  mutating func firstMatch(from start: Int) -> PosixRegex.Match? {
    stepsLeft = RegexMatcher.stepLimitPerLine + (bytes.count - min(start, bytes.count)) * 4
    var at = start
    while at <= bytes.count {
      if let first = program.firstByte {
        while at < bytes.count, bytes[at] != first { at += 1 }
        if at == bytes.count { return nil }
      }
      switch matchByBacktracking(from: at, endingAt: nil) {
      case .match(let match): return match
      case .none: at += 1
      case .exhausted: return searchWithNFA(from: at)
      }
    }
    return nil
  }

  /// Returns the first `maxCount` matches, by backtracking alone. It subtracts its work from `steps`, and gives up once
  /// that is negative.
  mutating func matches(maxCount: Int, steps: inout Int) -> [PosixRegex.Match] {
    stepsLeft = steps
    var found: [PosixRegex.Match] = []
    var at = 0
    while at <= bytes.count, found.count < maxCount, stepsLeft >= 0 {
      let isInsideCharacter = at < bytes.count && UTF8.isContinuation(bytes[at])
      if !isInsideCharacter, case .match(let match) = matchByBacktracking(from: at, endingAt: nil) {
        found.append(match)
        at = max(at + 1, match.range.upperBound)
      } else {
        at += 1
      }
      stepsLeft -= program.groupCount
    }
    steps = stepsLeft
    return found
  }

  /// Finds the start and end of a match by NFA simulation, then backtracks within that range to find the capture
  /// groups.
  private mutating func searchWithNFA(from start: Int) -> PosixRegex.Match? {
    // An NFA cannot match back-references.
    if program.hasBackReferences { return nil }
    var walk = NFASimulation(program, bytes)
    guard let range = walk.firstMatch(from: start) else { return nil }
    stepsLeft = RegexMatcher.stepLimitPerLine
    if program.groupCount > 0,
      case .match(let match) = matchByBacktracking(from: range.lowerBound, endingAt: range.upperBound)
    {
      return match
    }
    return PosixRegex.Match(range: range, groups: Array(repeating: nil, count: program.groupCount))
  }

  /// Finds a match that begins at `start`, by backtracking. If `requiredEnd` is given, the match must end there.
  /// Otherwise returns the longest match if the regular expression has alternatives, and the first match found if it
  /// has none.
  private mutating func matchByBacktracking(from start: Int, endingAt requiredEnd: Int?) -> MatchResult {
    choices.removeAll(keepingCapacity: true)
    for index in groups.indices { groups[index] = nil }
    var best: PosixRegex.Match?
    var step = 0
    var at = start
    while true {
      stepsLeft -= 1
      if stepsLeft < 0 { return .exhausted }
      if tryExecuteInstruction(instructionIndex: &step, inputOffset: &at) { continue }
      if case .end = program.steps[step] {
        let isWanted = requiredEnd.map { $0 == at } ?? (best.map { at > $0.range.upperBound } ?? true)
        if isWanted {
          best = PosixRegex.Match(range: start..<at, groups: groups)
          if requiredEnd != nil || !program.wantsLongest || at == bytes.count { break }
        }
      }
      guard backtrackIfPossible(instructionIndex: &step, inputOffset: &at) else { break }
    }
    return best.map { .match($0) } ?? .none
  }

  /// Executes one instruction of the compiled regular expression. Returns false if the instruction does not match the
  /// input, or if it is the final instruction.
  private mutating func tryExecuteInstruction(instructionIndex step: inout Int, inputOffset offset: inout Int) -> Bool {
    switch program.steps[step] {
    case .single(let single):
      guard let width = program.matchLength(of: single, in: bytes, at: offset) else { return false }
      offset += width
    case .run(let single):
      let start = offset
      while let width = program.matchLength(of: single, in: bytes, at: offset) { offset += width }
      if offset > start { choices.append(.run(step: step + 1, from: start, to: offset)) }
    case .lineStart, .lineEnd, .wordStart, .wordEnd, .wordEdge, .noWordEdge:
      guard program.assertionHolds(program.steps[step], in: bytes, at: offset) else { return false }
    case .open(let number):
      choices.append(.opened(number, opened[number]))
      opened[number] = offset
    case .close(let number):
      choices.append(.group(number, groups[number]))
      groups[number] = opened[number]..<offset
    case .again(let number):
      guard number < groups.count, let range = groups[number], offset + range.count <= bytes.count,
        bytes[range].elementsEqual(bytes[offset..<offset + range.count])
      else { return false }
      offset += range.count
    case .split(let first, let second):
      choices.append(.alternative(step: second, at: offset))
      step = first
      return true
    case .jump(let target):
      step = target
      return true
    case .mark(let number):
      choices.append(.mark(number, marks[number]))
      marks[number] = offset
    case .moved(let number): if marks[number] == offset { return false }
    case .end: return false
    }
    step += 1
    return true
  }

  /// Returns to the most recent backtracking point. Returns false if none is left.
  private mutating func backtrackIfPossible(instructionIndex step: inout Int, inputOffset offset: inout Int) -> Bool {
    while let choice = choices.popLast() {
      switch choice {
      case .alternative(let other, let position):
        step = other
        offset = position
        return true
      case .run(let next, let from, let to):
        // Shorten the repetition by one character.
        var end = to - 1
        while end > from, bytes[end] & 0xC0 == 0x80 { end -= 1 }
        if bytes[end] & 0xC0 != 0xC0 { end = to - 1 }
        if end > from { choices.append(.run(step: next, from: from, to: end)) }
        step = next
        offset = end
        return true
      case .opened(let number, let old): opened[number] = old
      case .group(let number, let old): groups[number] = old
      case .mark(let number, let old): marks[number] = old
      }
    }
    return false
  }
}

extension RegexProgram {
  /// Returns the byte length of the character at `offset` if it passes the test, or nil otherwise.
  func matchLength(of test: CharacterTest, in bytes: [UInt8], at offset: Int) -> Int? {
    guard offset < bytes.count else { return nil }
    let byte = bytes[offset]
    switch test {
    case .byte(let wanted): return byte == wanted || (ignoresCase && swappingCase(byte) == wanted) ? 1 : nil
    case .any: return byte < 0xC0 ? 1 : utf8CharacterByteCount(in: bytes[...], at: offset)
    case .set(let ranges, let isNegated):
      let isIn = ranges.contains { $0.contains(byte) || (ignoresCase && $0.contains(swappingCase(byte))) }
      guard isIn != isNegated else { return nil }
      return isNegated && byte >= 0xC0 ? utf8CharacterByteCount(in: bytes[...], at: offset) : 1
    }
  }

  /// Returns whether an anchor or word boundary assertion holds at this offset.
  func assertionHolds(_ instruction: RegexInstruction, in bytes: [UInt8], at offset: Int) -> Bool {
    func isWordCharacter(at index: Int) -> Bool {
      index >= 0 && index < bytes.count && isVariableNameByte(bytes[index])
    }
    return switch instruction {
    case .lineStart: offset == 0
    case .lineEnd: offset == bytes.count
    case .wordStart: !isWordCharacter(at: offset - 1) && isWordCharacter(at: offset)
    case .wordEnd: isWordCharacter(at: offset - 1) && !isWordCharacter(at: offset)
    case .noWordEdge: isWordCharacter(at: offset - 1) == isWordCharacter(at: offset)
    default: isWordCharacter(at: offset - 1) != isWordCharacter(at: offset)
    }
  }

  /// Swaps the case of an ASCII letter.
  private func swappingCase(_ byte: UInt8) -> UInt8 {
    switch byte {
    case 65...90: byte + 32
    case 97...122: byte - 32
    default: byte
    }
  }
}
