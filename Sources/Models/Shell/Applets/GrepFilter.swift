import SimBase

/// The `grep`, `egrep` and `fgrep` applets.
struct GrepFilter: LineFilter {
  var pendingInput = ByteQueue()
  private var patterns: [PosixRegex] = []
  private var inverts = false
  private var counts = false
  private var isQuiet = false
  private var onlyMatches = false
  private var numbers = false
  private var listsNames = false
  private var showsName = false
  private var wholeLine = false
  private var wholeWord = false
  private(set) var reportsUnreadableFiles: Bool = true
  private var hasSeveralFiles: Bool = false
  private var most: Int?
  private var before = 0
  private var after = 0
  private var source = ""
  private var number = 0
  private var hits = 0
  private var hasMatched = false
  /// Recent lines, buffered as leading context for the next match (`-B`).
  private var leadingContext: [(number: Int, bytes: [UInt8])] = []
  private var trailing = 0
  private var lastShown = 0

  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var filter = GrepFilter()
    var texts: [String] = []
    var isExtended = invocation.name == "egrep"
    var isFixed = invocation.name == "fgrep"
    var ignoresCase = false
    var isRecursive = false
    var names: Bool?
    for (option, value) in invocation.options.parsedOptions {
      switch option {
      case "v": filter.inverts = true
      case "c": filter.counts = true
      case "i": ignoresCase = true
      case "q": filter.isQuiet = true
      case "E": isExtended = true
      case "F": isFixed = true
      case "s": filter.reportsUnreadableFiles = false
      case "o": filter.onlyMatches = true
      case "n": filter.numbers = true
      case "l": filter.listsNames = true
      case "h": names = false
      case "H": names = true
      case "x": filter.wholeLine = true
      case "w": filter.wholeWord = true
      case "r": isRecursive = true
      case "e":
        texts += value.split(separator: "\n", omittingEmptySubsequences: false).map(
          String.init)
      case "m": filter.most = Int(value)
      case "A": filter.after = Int(value) ?? 0
      case "B": filter.before = Int(value) ?? 0
      case "C":
        filter.after = Int(value) ?? 0
        filter.before = filter.after
      default: break
      }
    }
    let printsLines = !filter.isQuiet && !filter.counts && !filter.listsNames
    if printsLines, let color = invocation.options["color"], ["always", "yes", "force"].contains(color) {
      return invocation.refuse("--color=\(color) is not modelled; use --color=auto", exitStatus: 2)
    }
    var operands = invocation.operands
    if texts.isEmpty {
      if operands.isEmpty { return invocation.failWithError("missing pattern", exitStatus: 2) }
      texts = operands.removeFirst().split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    }
    do throws(PosixRegex.CompileError) {
      for text in texts {
        filter.patterns.append(
          isFixed
            ? PosixRegex(literal: text, ignoresCase: ignoresCase)
            : try PosixRegex(
              text, isExtended: isExtended, ignoresCase: ignoresCase, hasPerlEscapes: invocation.isInBusyboxContainer))
      }
    } catch {
      return invocation.failWithError("bad regex '\(texts.joined(separator: "\n"))': \(error.message)", exitStatus: 2)
    }
    if isRecursive {
      operands = (operands.isEmpty ? ["."] : operands).flatMap {
        invocation.files.listFilesRecursively(at: $0, relativeTo: invocation.directory)
      }
    }
    filter.hasSeveralFiles = operands.count > 1
    filter.showsName = names ?? (isRecursive || operands.count > 1)
    if isRecursive && operands.isEmpty { return .done(1) }
    return .filter(filter, operands)
  }

  var needsNoMoreInput: Bool {
    (isQuiet && hasMatched)
      || (most.map { hits >= $0 } ?? false && trailing == 0 && !counts && !listsNames && !hasSeveralFiles)
  }

  mutating func beginInputFile(named source: String, into output: inout AppletOutput) {
    self.source = source == "-" ? "(standard input)" : source
    number = 0
    hits = 0
    leadingContext = []
    trailing = 0
    lastShown = 0
  }

  var bufferedByteCount: Int { leadingContext.reduce(pendingInput.count) { $0 + $1.bytes.count } }

  mutating func processLine(_ line: ArraySlice<UInt8>, hasNewline: Bool, into output: inout AppletOutput) {
    number += 1
    let bytes = Array(line)
    let found = matchingRanges(in: bytes)
    guard found.isEmpty == inverts, most.map({ hits < $0 }) ?? true else {
      if trailing > 0 {
        trailing -= 1
        printLine(number: number, bytes: bytes, separator: "-", into: &output)
      } else if before > 0 {
        leadingContext.append((number, bytes))
        if leadingContext.count > before { leadingContext.removeFirst() }
      }
      return
    }
    hits += 1
    hasMatched = true
    if isQuiet || counts || listsNames { return }
    if onlyMatches {
      if !inverts {
        for range in found where !range.isEmpty {
          printLine(number: number, bytes: Array(bytes[range]), separator: ":", into: &output)
        }
      }
      return
    }
    for (number, bytes) in leadingContext { printLine(number: number, bytes: bytes, separator: "-", into: &output) }
    leadingContext = []
    trailing = after
    printLine(number: number, bytes: bytes, separator: ":", into: &output)
  }

  /// Returns the byte ranges of the matches in a line. If the `grep` options do not need the positions of matches,
  /// returns a single empty range for a line that matches.
  private func matchingRanges(in bytes: [UInt8]) -> [Range<Int>] {
    var found: [Range<Int>] = []
    for pattern in patterns {
      if !onlyMatches && !wholeLine && !wholeWord {
        if pattern.matches(bytes) { return [0..<0] }
        continue
      }
      for match in pattern.allMatches(in: bytes) {
        if wholeLine && match.range != 0..<bytes.count { continue }
        if wholeWord
          && (isWordCharacter(in: bytes, at: match.range.lowerBound - 1)
            || isWordCharacter(in: bytes, at: match.range.upperBound))
        {
          continue
        }
        found.append(match.range)
      }
    }
    return found.sorted { $0.lowerBound < $1.lowerBound }
  }

  private func isWordCharacter(in bytes: [UInt8], at offset: Int) -> Bool {
    bytes.indices.contains(offset) && isVariableNameByte(bytes[offset])
  }

  private mutating func printLine(number: Int, bytes: [UInt8], separator: String, into output: inout AppletOutput) {
    if before > 0 || after > 0, lastShown > 0, number > lastShown + 1 { output.print("--") }
    lastShown = number
    let head = (showsName ? source + separator : "") + (numbers ? "\(number)\(separator)" : "")
    output.out += Array(head.utf8)
    output.print(bytes)
  }

  mutating func endInputFile(into output: inout AppletOutput) {
    if !pendingInput.isEmpty { processLine(pendingInput.takeAll()[...], hasNewline: false, into: &output) }
    if isQuiet { return }
    if listsNames {
      if hits > 0 { output.print(source) }
    } else if counts {
      output.print((showsName ? source + ":" : "") + String(hits))
    }
  }

  mutating func finishAndReturnExitStatus(into output: inout AppletOutput) -> Int? { hasMatched ? 0 : 1 }
}
