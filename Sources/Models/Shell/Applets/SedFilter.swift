import SimBase

/// The `sed` applet, which runs each command of a script on the lines that match its addresses.
///
/// Source: POSIX.1-2017, `sed`; `-i`, `-E`, `I`, `\+` and `first~step` as GNU has them.
struct SedFilter: LineFilter {
  indirect enum Address: Sendable {
    case line(Int)
    case last
    case regex(PosixRegex?)
    case step(first: Int, by: Int)
    /// The address `+N`, which ends a range N lines after its first line.
    case following(Int)
  }

  enum Action: Sendable {
    case substitute(Substitution)
    case delete, deleteFirst, print, printFirst, printNumber
    case quit(Int, prints: Bool)
    case append(String), insert(String), change(String)
    case next, appendNext
    case hold, holdAppend, get, getAppend, exchange
    case translate([UInt8: [UInt8]])
    case label(String), branch(String), branchIfChanged(String)
    case open, close
    case write(String)
  }

  struct Substitution: Sendable {
    var regex: PosixRegex?
    var replacement: [ReplacementPiece]
    var occurrence = 1
    var isGlobal = false
    var prints = false
    var file: String?
  }

  enum ReplacementPiece: Sendable {
    case text([UInt8])
    case group(Int)
    case change(CaseChange)
  }

  enum CaseChange: Sendable { case upper, lower, upperNext, lowerNext, end }

  struct Command: Sendable {
    var first: Address?
    var second: Address?
    var isNegated = false
    var action: Action
    /// Whether the current line is inside this command's address range.
    var isInRange = false
    var rangeEnd = 0
  }

  var pendingInput = ByteQueue()
  private var commands: [Command]
  private let isQuiet: Bool
  private var number = 0
  /// The hold space of `sed`: the buffer that the commands `h`, `g` and `x` use.
  private var hold: [UInt8] = []
  private var hasChanged = false
  private var lastRegex: PosixRegex?
  private var appended: [[UInt8]] = []
  private var hasQuit = false
  private var status = 0
  /// The most recently read line, which has not been processed yet. `sed` holds it back until the next line arrives or
  /// the input ends. Only then can the address `$` tell whether it is the last line.
  private var lookaheadLine: (bytes: [UInt8], hasEnd: Bool)?
  /// Where a `sed` script resumes once its `n` or `N` command has read the next line. `at` is the index of the command
  /// to run next. For `N`, `space` is the pattern space to which that line is appended.
  private var resumption: (space: [UInt8]?, at: Int)?
  /// The line that the script is currently processing.
  private var currentLineState: LineState?
  /// The state of the `sed` commands before any input was read. In-place editing (`-i`) restores this state at the
  /// start of each file. Nil without `-i`.
  private var initialCommands: [Command]?
  private let directory: String
  private var file = ""
  private var edited: [UInt8] = []

  /// The CPU cost of the regular expression searches that have not yet been charged to the shell's work budget.
  private var unchargedSearchCost = 0

  private struct LineState: Sendable {
    var space: [UInt8]
    var at: Int
    var hasEnd: Bool
    var isLast: Bool
  }

  private init(commands: [Command], isQuiet: Bool, isInPlace: Bool, directory: String) {
    self.commands = commands
    self.isQuiet = isQuiet
    self.directory = directory
    if isInPlace { initialCommands = commands }
  }

  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var scripts: [String] = []
    var isQuiet = false
    var isExtended = false
    var isInPlace = false
    for (option, value) in invocation.options.parsedOptions {
      switch option {
      case "n": isQuiet = true
      case "E": isExtended = true
      case "e": scripts.append(value)
      case "f":
        let path = value
        guard let text = invocation.files.readText(invocation.absolutePath(of: path)) else {
          return invocation.failWithError("\(path): No such file or directory")
        }
        scripts.append(text)
      case "i": isInPlace = true
      default: break
      }
    }
    var operands = invocation.operands
    if invocation.options.hasOption("s"), !isInPlace, operands.count > (scripts.isEmpty ? 2 : 1) {
      return invocation.refuse("-s is not modelled for several files; run sed for each")
    }
    if scripts.isEmpty {
      if operands.isEmpty { return invocation.failWithError("no script given") }
      scripts.append(operands.removeFirst())
    }
    do throws(SedParser.ParseError) {
      var script = SedParser(
        scripts.joined(separator: "\n"), isExtended: isExtended, isBusybox: invocation.isInBusyboxContainer,
        directory: invocation.directory)
      if isInPlace && operands.isEmpty { return invocation.failWithError("no input files") }
      let commands = try script.parseCommands()
      if let suffix = invocation.options["i"], !suffix.isEmpty {
        for path in operands.map(invocation.absolutePath) {
          guard let bytes = try? invocation.files.read(path) else { continue }
          invocation.sink.fileWrites.append(PendingFileWrite(path: path + suffix, bytes: bytes, truncates: true))
        }
      }
      let sed = SedFilter(commands: commands, isQuiet: isQuiet, isInPlace: isInPlace, directory: invocation.directory)
      return .filter(sed, operands)
    } catch {
      return invocation.failWithError(error.message)
    }
  }

  // MARK: Lines

  var needsNoMoreInput: Bool { hasQuit && initialCommands == nil }
  var hasPendingInput: Bool { currentLineState != nil || pendingInput.mayHaveLine }
  var bufferedByteCount: Int {
    pendingInput.count + hold.count + edited.count + (currentLineState?.space.count ?? 0)
      + (resumption?.space?.count ?? 0)
  }

  /// With `-i`, resets the script's state, so that each file is edited independently.
  mutating func beginInputFile(named source: String, into output: inout AppletOutput) {
    guard let fresh = initialCommands else { return }
    commands = fresh
    file = FileTree.absolutePath(source, from: directory)
    number = 0
    hold = []
    lastRegex = nil
    hasQuit = false
    resumption = nil
    edited = []
  }

  mutating func resumePendingInput(into output: inout AppletOutput) {
    while !needsNoMoreInput, !output.isOverBudget {
      if currentLineState != nil {
        runScriptOnLine(into: &output)
      } else if let next = pendingInput.takeLine() {
        output.work += ShellCPUBudget.perLine + next.count
        processLine(next, hasNewline: true, into: &output)
      } else {
        break
      }
    }
    if needsNoMoreInput { pendingInput = ByteQueue() }
  }

  mutating func processLine(_ line: ArraySlice<UInt8>, hasNewline: Bool, into output: inout AppletOutput) {
    if let (bytes, hadEnd) = lookaheadLine {
      beginProcessingLine(bytes, hasNewline: hadEnd, isLastLine: false, into: &output)
    }
    lookaheadLine = (Array(line), hasNewline)
  }

  mutating func endInputFile(into output: inout AppletOutput) {
    if !pendingInput.isEmpty { processLine(pendingInput.takeAll()[...], hasNewline: false, into: &output) }
    if initialCommands == nil { return }
    // The file is written now, so a script that never ends its last line is cut off.
    for _ in 0..<8 {
      var more = AppletOutput()
      let status = finishAndReturnExitStatus(into: &more)
      output.fileWrites += more.fileWrites
      if status != nil { break }
    }
    currentLineState = nil
    lookaheadLine = nil
    output.fileWrites.append(PendingFileWrite(path: file, bytes: edited, truncates: true, replacesFile: true))
    edited = []
  }

  mutating func finishAndReturnExitStatus(into output: inout AppletOutput) -> Int? {
    if currentLineState != nil { runScriptOnLine(into: &output) }
    if currentLineState != nil { return nil }
    if let (bytes, hadEnd) = lookaheadLine {
      lookaheadLine = nil
      beginProcessingLine(bytes, hasNewline: hadEnd, isLastLine: true, into: &output)
    }
    return currentLineState == nil ? status : nil
  }

  private mutating func beginProcessingLine(
    _ bytes: [UInt8], hasNewline: Bool, isLastLine isLast: Bool, into output: inout AppletOutput
  ) {
    if hasQuit { return }
    number += 1
    var next = LineState(space: bytes, at: 0, hasEnd: hasNewline, isLast: isLast)
    if let at = resumption?.at {
      // Append to the pattern space in place, because scripts that accumulate all lines are common.
      var before = resumption?.space
      resumption = nil
      before?.append(newlineByte)
      before?.append(contentsOf: bytes)
      next = LineState(space: before ?? bytes, at: at, hasEnd: hasNewline, isLast: isLast)
    } else {
      hasChanged = false
    }
    currentLineState = next
    runScriptOnLine(into: &output)
  }

  /// Runs the script on the current line until the script ends or the work budget is exhausted.
  private mutating func runScriptOnLine(into output: inout AppletOutput) {
    guard var line = currentLineState else { return }
    currentLineState = nil
    var printed = AppletOutput()
    if initialCommands != nil { swap(&printed.out, &output.out) }
    defer {
      if initialCommands != nil {
        swap(&printed.out, &output.out)
        edited += printed.out
        output.work += ShellCPUBudget.copyCost(byteCount: printed.out.count)
      }
    }
    var shows = !isQuiet
    script: while line.at < commands.count {
      if output.isOverBudget {
        currentLineState = line
        return
      }
      output.work += 20 + unchargedSearchCost
      unchargedSearchCost = 0
      let position = line.at
      line.at += 1
      let isChosen = commandApplies(at: position, patternSpace: line.space, isLastLine: line.isLast)
      let action = commands[position].action
      guard isChosen else {
        if case .open = action { line.at = indexAfterBlock(openedAt: position) }
        continue
      }
      switch action {
      case .substitute(let substitution):
        if trySubstitute(substitution, in: &line.space) {
          hasChanged = true
          if substitution.prints { output.print(line.space) }
          if let file = substitution.file {
            output.fileWrites.append(PendingFileWrite(path: file, bytes: line.space + [newlineByte]))
          }
        }
      case .delete:
        shows = false
        break script
      case .deleteFirst:
        guard let end = line.space.firstIndex(of: newlineByte) else {
          shows = false
          break script
        }
        line.space.removeSubrange(...end)
        line.at = 0
      case .print: output.print(line.space)
      case .printFirst: output.print(line.space.prefix { $0 != newlineByte })
      case .printNumber: output.print(String(number))
      case .quit(let code, let prints):
        hasQuit = true
        status = code
        if !prints { shows = false }
        break script
      case .append(let text): appended.append(Array(text.utf8))
      case .insert(let text): output.print(text)
      case .change(let text):
        if commands[position].second == nil || !commands[position].isInRange { output.print(text) }
        shows = false
        break script
      case .next:
        if line.isLast { break script }
        if !isQuiet { output.print(line.space) }
        resumption = (nil, line.at)
        flushAppendedText(into: &output)
        return
      case .appendNext:
        if line.isLast { break script }
        resumption = (line.space, line.at)
        return
      case .hold: hold = line.space
      case .holdAppend: hold += [newlineByte] + line.space
      case .get: line.space = hold
      case .getAppend: line.space += [newlineByte] + hold
      case .exchange: swap(&hold, &line.space)
      case .translate(let map): line.space = line.space.flatMap { map[$0] ?? [$0] }
      case .label, .open, .close: break
      case .branch(let label): line.at = indexOfLabel(label)
      case .branchIfChanged(let label):
        if hasChanged { line.at = indexOfLabel(label) }
        hasChanged = false
      case .write(let path): output.fileWrites.append(PendingFileWrite(path: path, bytes: line.space + [newlineByte]))
      }
    }
    if shows {
      output.out += line.space
      if line.hasEnd || !line.isLast { output.out.append(newlineByte) }
    }
    flushAppendedText(into: &output)
  }

  private mutating func flushAppendedText(into output: inout AppletOutput) {
    for text in appended { output.print(text) }
    appended = []
  }

  private func indexAfterBlock(openedAt open: Int) -> Int {
    var depth = 0
    for index in open..<commands.count {
      switch commands[index].action {
      case .open: depth += 1
      case .close:
        depth -= 1
        if depth == 0 { return index + 1 }
      default: break
      }
    }
    return commands.count
  }

  private func indexOfLabel(_ label: String) -> Int {
    if label.isEmpty { return commands.count }
    return commands.firstIndex { if case .label(let name) = $0.action { name == label } else { false } }
      ?? commands.count
  }

  // MARK: Addresses

  private mutating func commandApplies(at index: Int, patternSpace: [UInt8], isLastLine isLast: Bool) -> Bool {
    guard let first = commands[index].first else { return true }
    let isIn: Bool
    if let second = commands[index].second {
      isIn = updateAndTestAddressRange(
        ofCommandAt: index, start: first, end: second, patternSpace: patternSpace, isLastLine: isLast)
    } else {
      isIn = addressMatches(first, patternSpace: patternSpace, isLastLine: isLast)
    }
    return isIn != commands[index].isNegated
  }

  private mutating func updateAndTestAddressRange(
    ofCommandAt index: Int, start first: Address, end second: Address, patternSpace: [UInt8], isLastLine isLast: Bool
  )
    -> Bool
  {
    if commands[index].isInRange {
      switch second {
      case .line(let end):
        commands[index].isInRange = number < end
        return number <= end
      case .following: commands[index].isInRange = number < commands[index].rangeEnd
      default: commands[index].isInRange = !addressMatches(second, patternSpace: patternSpace, isLastLine: isLast)
      }
      return true
    }
    guard addressMatches(first, patternSpace: patternSpace, isLastLine: isLast) else { return false }
    switch second {
    case .line(let end): commands[index].isInRange = end > number
    case .following(let count):
      commands[index].rangeEnd = number + min(count, .max - number)
      commands[index].isInRange = count > 0
    default: commands[index].isInRange = !isLast
    }
    return true
  }

  private mutating func addressMatches(_ address: Address, patternSpace: [UInt8], isLastLine isLast: Bool) -> Bool {
    switch address {
    case .line(let wanted): return number == wanted
    case .last: return isLast
    case .step(let first, let by): return by == 0 ? number == first : number >= first && (number - first) % by == 0
    case .following: return false
    case .regex(let regex):
      if let regex { lastRegex = regex }
      unchargedSearchCost += ShellCPUBudget.perLine + patternSpace.count * 8
      return lastRegex?.matches(patternSpace) ?? false
    }
  }

  // MARK: s///

  private mutating func trySubstitute(_ substitution: Substitution, in patternSpace: inout [UInt8]) -> Bool {
    if let regex = substitution.regex { lastRegex = regex }
    guard let regex = lastRegex else { return false }
    unchargedSearchCost += ShellCPUBudget.perLine + patternSpace.count * 8
    var matches = regex.allMatches(in: patternSpace)
    matches.removeFirst(min(substitution.occurrence - 1, matches.count))
    if !substitution.isGlobal { matches = Array(matches.prefix(1)) }
    if matches.isEmpty { return false }
    var result: [UInt8] = []
    var at = 0
    for match in matches {
      result += patternSpace[at..<match.range.lowerBound]
      result += expandReplacement(substitution.replacement, match: match, patternSpace: patternSpace)
      at = match.range.upperBound
    }
    patternSpace = result + patternSpace[at...]
    return true
  }

  private func expandReplacement(_ pieces: [ReplacementPiece], match: PosixRegex.Match, patternSpace: [UInt8])
    -> [UInt8]
  {
    var result: [UInt8] = []
    var lasting = CaseChange.end
    var once = CaseChange.end
    for piece in pieces {
      var bytes: [UInt8] = []
      switch piece {
      case .text(let text): bytes = text
      case .group(let number): bytes = match.captureRange(ofGroup: number).map { Array(patternSpace[$0]) } ?? []
      case .change(let change):
        switch change {
        case .upperNext, .lowerNext: once = change
        case .upper, .lower, .end: lasting = change
        }
      }
      if bytes.isEmpty { continue }
      var text = String(decoding: bytes, as: UTF8.self)
      if case .upper = lasting { text = text.uppercased() }
      if case .lower = lasting { text = text.lowercased() }
      if case .upperNext = once { text = text.prefix(1).uppercased() + text.dropFirst() }
      if case .lowerNext = once { text = text.prefix(1).lowercased() + text.dropFirst() }
      once = .end
      result += Array(text.utf8)
    }
    return result
  }
}
