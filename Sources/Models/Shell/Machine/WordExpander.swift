import SimBase

/// Performs shell word expansion: parameters, command substitution, field splitting and globbing.
///
/// A command substitution takes simulated time, so the expander cannot run one itself. When it needs a command's
/// output, it throws `.ask`. The shell then runs the command, appends the output to `answers` and restarts the
/// expansion with the original variables. The result therefore depends only on the words, the variables and `answers`.
///
/// Source: POSIX.1-2017, Shell & Utilities, §2.6.
struct WordExpander {
  /// A value that the shell must supply before an expansion can continue.
  enum ExpansionInputRequest: Sendable {
    case output(of: ParsedShellCommand)
    case random
  }

  /// Why an expansion stopped.
  enum ExpansionError: Error {
    /// The expansion needs a value from the shell, such as a command's output, before it can continue. The associated
    /// variables include the assignments made so far, because the command in `${x:=1}$(echo $x)` must see the new `x`.
    case ask(ExpansionInputRequest, ShellVariables)
    case failure(String)
    /// The result would exceed the memory limit.
    case outOfMemory
  }

  /// The shell state, other than variables, that an expansion reads.
  struct SpecialParameters: Sendable {
    var name: String
    var positional: [String]
    var status: Int
    var processID: Int
    var lastBackground: Int?
    var directory: String
    var options: ShellOptions
    /// The maximum number of bytes that an expansion may produce.
    var memory = Int.max
    var lineNumber: Int?
    /// The exit statuses of the last pipeline; empty after any other command.
    var pipelineStatuses: [Int] = []
  }

  private enum ExpandedSegment {
    case text(String, isQuoted: Bool)
    /// The result of an unquoted expansion, which is subject to field splitting.
    case unquoted(String)
    case boundary
  }

  private typealias TextSegment = (text: String, isQuoted: Bool)

  let surroundings: SpecialParameters
  /// The file tree that glob patterns are matched against. The reference is dropped after expansion, so that later file
  /// writes do not trigger a copy-on-write of the tree.
  private(set) var files: FileTree
  let answers: [String]
  var variables: ShellVariables
  private var answered = 0
  /// The number of bytes produced so far, including the overhead of each string.
  private(set) var bytesProduced = 0

  init(_ surroundings: SpecialParameters, variables: ShellVariables, files: FileTree, answers: [String]) {
    self.surroundings = surroundings
    self.variables = variables
    self.files = files
    self.answers = answers
  }

  /// Releases the reference to the file tree.
  mutating func releaseFileTreeReference() { files = .none }

  // MARK: Entry points

  /// Expands words into fields, with field splitting and globbing.
  mutating func expandFields(_ words: [ShellWord]) throws(ExpansionError) -> [String] {
    var fields: [String] = []
    for word in words {
      if let text = word.plainText {
        try countTowardMemoryLimit(byteCount: text.utf8.count)
        fields.append(text)
      } else if surroundings.options.expandsBraces, let alternatives = try expandBraces(in: word) {
        for word in alternatives { try appendFields(of: word, to: &fields) }
      } else {
        try appendFields(of: word, to: &fields)
      }
    }
    return fields
  }

  private mutating func expandBraces(in word: ShellWord) throws(ExpansionError) -> [ShellWord]? {
    do throws(BraceExpansion.TooLargeError) {
      return try BraceExpansion.expand(word, memoryLimit: surroundings.memory - bytesProduced)
    } catch {
      throw .outOfMemory
    }
  }

  private mutating func appendFields(of word: ShellWord, to fields: inout [String]) throws(ExpansionError) {
    let segments = try expandToSegments(word.parts)
    let separators = Array((variables["IFS"] ?? " \t\n").utf8)
    if segments.count == 1, case .unquoted(let text) = segments[0], separators.allSatisfy(isBlank) {
      return try appendSplitFields(of: text, separatedBy: separators, to: &fields)
    }
    for pieces in splitIntoFields(segments, at: separators) {
      try countTowardMemoryLimit(byteCount: pieces.reduce(0) { $0 + $1.text.utf8.count })
      fields += expandGlob(pieces)
    }
  }

  /// Splits text into fields at blanks. This is the fast path that most expansions take. Speed matters because one
  /// expansion may produce a million fields.
  private mutating func appendSplitFields(
    of text: String, separatedBy blanks: [UInt8], to fields: inout [String]
  ) throws(ExpansionError) {
    let bytes = Array(text.utf8)
    var start = 0
    while start < bytes.count {
      var end = start
      while end < bytes.count, !blanks.contains(bytes[end]) { end += 1 }
      if end > start {
        let piece = String(decoding: bytes[start..<end], as: UTF8.self)
        try countTowardMemoryLimit(byteCount: end - start)
        if GlobPattern.containsWildcard(piece) { fields += expandGlob([(piece, false)]) } else { fields.append(piece) }
      }
      start = end + 1
    }
  }

  /// Adds a string's size to the memory that this expansion has used. Throws if that exceeds the limit.
  mutating func countTowardMemoryLimit(byteCount count: Int) throws(ExpansionError) {
    bytesProduced += count + MemoryLayout<String>.size
    if bytesProduced > surroundings.memory { throw .outOfMemory }
  }

  /// Expands a word into one string, without field splitting or globbing.
  mutating func expandText(_ word: ShellWord) throws(ExpansionError) -> String {
    let pieces = try expandToPieces(word)
    try countTowardMemoryLimit(byteCount: pieces.reduce(0) { $0 + $1.text.utf8.count })
    return pieces.count == 1 ? pieces[0].text : pieces.map(\.text).joined()
  }

  /// Expands a word into a glob pattern, in which quoted characters are literal.
  mutating func expandPattern(_ word: ShellWord) throws(ExpansionError) -> GlobPattern {
    GlobPattern(try expandToPieces(word))
  }

  /// Expands the value of an assignment and sets the variable.
  mutating func assign(_ assignment: VariableAssignment) throws(ExpansionError) {
    if variables.isReadOnly(assignment.name), !assignment.isDeclaration {
      throw .failure("\(assignment.name): is read only")
    }
    guard assignment.isPlain else { return try assignInBashForm(assignment) }
    variables.set(assignment.name, to: try expandText(assignment.value))
  }

  private mutating func expandToPieces(_ word: ShellWord) throws(ExpansionError) -> [TextSegment] {
    var pieces: [TextSegment] = []
    for segment in try expandToSegments(word.parts) {
      switch segment {
      case .text(let text, let isQuoted): pieces.append((text, isQuoted))
      case .unquoted(let text): pieces.append((text, false))
      case .boundary: pieces.append((" ", true))
      }
    }
    return pieces
  }

  // MARK: Segments

  private mutating func expandToSegments(_ parts: [WordPart]) throws(ExpansionError) -> [ExpandedSegment] {
    var found: [ExpandedSegment] = []
    for part in parts {
      switch part {
      case .text(let text, let isQuoted): found.append(.text(text, isQuoted: isQuoted))
      case .tilde(let user): found.append(.text(homeDirectory(of: user), isQuoted: true))
      case .command(let command, let isQuoted):
        let output = try nextProvidedValueOrThrow(for: .output(of: command)).withoutLastLineFeeds
        found.append(isQuoted ? .text(output, isQuoted: true) : .unquoted(output))
      case .arithmetic(let word, let isQuoted):
        let sum = try expandText(word)
        let value = String(try evaluateArithmetic(sum))
        found.append(isQuoted ? .text(value, isQuoted: true) : .unquoted(value))
      case .parameter(let parameter, let isQuoted): found += try expandParameter(parameter, isQuoted: isQuoted)
      }
    }
    return found
  }

  mutating func evaluateArithmetic(_ text: String) throws(ExpansionError) -> Int64 {
    do throws(ArithmeticEvaluator.EvaluationError) {
      return try ArithmeticEvaluator.evaluate(text, variables: &variables)
    } catch {
      throw .failure(error.message)
    }
  }

  private mutating func nextProvidedValueOrThrow(for request: ExpansionInputRequest) throws(ExpansionError) -> String {
    guard answered < answers.count else { throw .ask(request, variables) }
    answered += 1
    return answers[answered - 1]
  }

  private func homeDirectory(of user: String) -> String {
    if user.isEmpty { return variables["HOME"] ?? "~" }
    return user == "root" ? "/root" : "~" + user
  }

  private mutating func expandParameter(_ parameter: ParameterExpansion, isQuoted: Bool) throws(ExpansionError)
    -> [ExpandedSegment]
  {
    let name = parameter.name
    let list = listValues(of: parameter)
    if let list, let segments = try expandList(list, of: parameter, isQuoted: isQuoted) { return segments }
    let value = list == nil ? try singleValue(of: parameter) : list?.first
    let isUnset = value == nil
    func isMissing(treatsEmptyAsUnset colon: Bool) -> Bool { isUnset || (colon && value?.isEmpty == true) }
    var result = value ?? ""
    switch parameter.operation {
    case .plain:
      if isUnset && surroundings.options.failsOnUnset { throw .failure("\(name): parameter not set") }
    case .length:
      result = String(name == "@" || name == "*" ? surroundings.positional.count : result.unicodeScalars.count)
    case .orElse(let word, let colon):
      if isMissing(treatsEmptyAsUnset: colon) { return try expandParameterDefaultWord(word, isQuoted: isQuoted) }
    case .ifSet(let word, let colon):
      return try expandParameterDefaultWord(
        isMissing(treatsEmptyAsUnset: colon) ? ShellWord() : word, isQuoted: isQuoted)
    case .orAssign(let word, let colon):
      if isMissing(treatsEmptyAsUnset: colon) {
        result = try expandText(word)
        variables.set(name, to: result)
      }
    case .orFail(let word, let colon):
      if isMissing(treatsEmptyAsUnset: colon) {
        let message = try expandText(word)
        let standard = "parameter not set" + (colon ? " or null" : "")
        throw .failure("\(name): \(message.isEmpty ? standard : message)")
      }
    case .slice(let offset, let length):
      let characters = Array(result.unicodeScalars)
      let range = try expandRange(offset: offset, length: length, count: characters.count)
      result = String(String.UnicodeScalarView(characters[range]))
    default: result = try edit(result, by: parameter.operation)
    }
    return [isQuoted ? .text(result, isQuoted: true) : .unquoted(result)]
  }

  private mutating func singleValue(of parameter: ParameterExpansion) throws(ExpansionError) -> String? {
    var value: String?
    if case .element(let key)? = parameter.selection {
      value = try element(at: key, ofArray: parameter.name)
    } else {
      value = try parameterValue(of: parameter.name)
    }
    guard parameter.isIndirect else { return value }
    guard let name = value, isVariableName(name) || UInt16(name) ?? 0 > 0 else {
      throw .failure("\(parameter.name): invalid indirect expansion")
    }
    return try parameterValue(of: name)
  }

  /// Applies an operation that removes, replaces or changes a part of a value.
  private mutating func edit(_ value: String, by operation: ParameterExpansion.Operation) throws(ExpansionError)
    -> String
  {
    switch operation {
    case .removePrefix(let word, let longest):
      return try expandPattern(word).removingMatchingPrefix(from: value, prefersLongestMatch: longest)
    case .removeSuffix(let word, let longest):
      return try expandPattern(word).removingMatchingSuffix(from: value, prefersLongestMatch: longest)
    case .replace(let word, let replacement, let all):
      let pattern = try expandPattern(word)
      let other = try expandText(replacement)
      let replaced = pattern.replacingMatches(
        in: value, with: other, replacesAll: all, maxResultBytes: surroundings.memory)
      guard let replaced else { throw .outOfMemory }
      return replaced
    case .replaceEnd(let word, let replacement, let isPrefix):
      let pattern = try expandPattern(word)
      let other = try expandText(replacement)
      let rest =
        isPrefix
        ? pattern.removingMatchingPrefix(from: value, prefersLongestMatch: true)
        : pattern.removingMatchingSuffix(from: value, prefersLongestMatch: true)
      if rest == value, !pattern.matches("") { return value }
      return isPrefix ? other + rest : rest + other
    case .changeCase(let toUpper, let all):
      let changed = all ? value[...] : value.prefix(1)
      return (toUpper ? changed.uppercased() : changed.lowercased()) + value[changed.endIndex...]
    default: return value
    }
  }

  /// Expands a parameter that stands for several values, such as `$@`. Returns nil if it is to be expanded as one value.
  private mutating func expandList(_ list: [String], of parameter: ParameterExpansion, isQuoted: Bool)
    throws(ExpansionError) -> [ExpandedSegment]?
  {
    var values = list
    switch parameter.operation {
    case .plain: break
    case .length: return [.text(String(list.count), isQuoted: isQuoted)]
    case .ifSet(_, let colon): return list.isEmpty && !colon && parameter.selection != nil ? [] : nil
    case .orElse, .orAssign, .orFail: if list.count <= 1 { return nil }
    case .slice(let offset, let length):
      if parameter.selection == nil { values.insert(surroundings.name, at: 0) }
      values = Array(values[try expandRange(offset: offset, length: length, count: values.count)])
    default:
      for index in values.indices {
        values[index] = try edit(values[index], by: parameter.operation)
        try countTowardMemoryLimit(byteCount: values[index].utf8.count)
      }
    }
    let isJoined = if case .all(let isJoined)? = parameter.selection { isJoined } else { parameter.name == "*" }
    if isQuoted && isJoined {
      try countTowardMemoryLimit(byteCount: values.reduce(0) { $0 + $1.utf8.count })
      let separator = variables["IFS"].map { String($0.prefix(1)) } ?? " "
      return [.text(values.joined(separator: separator), isQuoted: true)]
    }
    var found: [ExpandedSegment] = []
    for (index, value) in values.enumerated() {
      if index > 0 { found.append(.boundary) }
      found.append(isQuoted ? .text(value, isQuoted: true) : .unquoted(value))
    }
    return found
  }

  /// Expands the `word` of `${x:-word}`. Its unquoted text is subject to field splitting.
  private mutating func expandParameterDefaultWord(_ word: ShellWord, isQuoted: Bool) throws(ExpansionError)
    -> [ExpandedSegment]
  {
    // Empty quotes still produce an empty field.
    if word.parts.isEmpty && isQuoted { return [.text("", isQuoted: true)] }
    return try expandToSegments(word.parts).map { segment in
      switch segment {
      case .text(let text, let wasQuoted): isQuoted || wasQuoted ? .text(text, isQuoted: true) : .unquoted(text)
      case .unquoted(let text): isQuoted ? .text(text, isQuoted: true) : .unquoted(text)
      case .boundary: .boundary
      }
    }
  }

  /// Returns the positions that `${name:offset:length}` selects among `count` characters or values.
  private mutating func expandRange(offset: ShellWord, length: ShellWord?, count: Int)
    throws(ExpansionError) -> Range<Int>
  {
    var end = Int64(count)
    let start = try evaluateArithmetic(try expandText(offset))
    let from = min(max(start < 0 ? end + start : start, 0), end)
    if let length {
      let selected = try evaluateArithmetic(try expandText(length))
      end = selected < 0 ? end + selected : min(end, from.saturatingAdd(selected))
    }
    return Int(from)..<Int(max(from, end))
  }

  private mutating func parameterValue(of name: String) throws(ExpansionError) -> String? {
    switch name {
    case "?": return String(surroundings.status)
    case "#": return String(surroundings.positional.count)
    case "$": return String(surroundings.processID)
    case "!": return surroundings.lastBackground.map(String.init)
    case "-": return surroundings.options.flags
    case "0": return surroundings.name
    case "@", "*": return surroundings.positional.isEmpty ? nil : surroundings.positional.joined(separator: " ")
    case "LINENO" where surroundings.options.isBash: return String(surroundings.lineNumber ?? 1)
    case "RANDOM" where variables["RANDOM"] == nil: return try nextProvidedValueOrThrow(for: .random)
    default:
      guard let index = Int(name) else { return variables[name] }
      return index <= surroundings.positional.count ? surroundings.positional[index - 1] : nil
    }
  }

  // MARK: Fields

  private func isBlank(_ byte: UInt8) -> Bool { byte == 32 || byte == 9 || byte == 10 }

  private func splitIntoFields(_ segments: [ExpandedSegment], at separators: [UInt8]) -> [[TextSegment]] {
    let blanks = separators.filter(isBlank)
    var fields: [[TextSegment]] = []
    var current: [TextSegment]?
    // "a , b" is two fields with IFS=', ': a comma after a blank that ended a field is part of the same delimiter.
    var endedByBlank = false
    for segment in segments {
      switch segment {
      case .text(let text, let isQuoted):
        if isQuoted || !text.isEmpty { current = (current ?? []) + [(text, isQuoted)] }
        endedByBlank = false
      case .boundary:
        if let field = current { fields.append(field) }
        current = nil
      case .unquoted(let text):
        var run: [UInt8] = []
        func flushPendingBytes() {
          if !run.isEmpty { current = (current ?? []) + [(String(decoding: run, as: UTF8.self), false)] }
          run = []
        }
        for byte in text.utf8 {
          guard separators.contains(byte) else {
            run.append(byte)
            endedByBlank = false
            continue
          }
          flushPendingBytes()
          if blanks.contains(byte) {
            if let field = current {
              fields.append(field)
              endedByBlank = true
            }
          } else if endedByBlank {
            endedByBlank = false
          } else {
            fields.append(current ?? [])
          }
          current = nil
        }
        flushPendingBytes()
      }
    }
    if let field = current { fields.append(field) }
    return fields
  }

  /// Returns the paths that match a field, or the field itself if it is not a pattern or nothing matches.
  private func expandGlob(_ pieces: [TextSegment]) -> [String] {
    let literal = pieces.map(\.text).joined()
    guard surroundings.options.isGlobbing,
      pieces.contains(where: { !$0.isQuoted && GlobPattern.containsWildcard($0.text) })
    else {
      return [literal]
    }
    var components: [[TextSegment]] = [[]]
    for piece in pieces {
      let parts = piece.text.split(separator: "/", omittingEmptySubsequences: false)
      for (index, part) in parts.enumerated() {
        if index > 0 { components.append([]) }
        components[components.count - 1].append((String(part), piece.isQuoted))
      }
    }
    var found = [""]
    for (index, component) in components.enumerated() {
      let isLast = index == components.count - 1
      let text = component.map(\.text).joined()
      if !component.contains(where: { !$0.isQuoted && GlobPattern.containsWildcard($0.text) }) {
        found = found.map { $0 + text + (isLast ? "" : "/") }
        if isLast { found = found.filter { files.exists(FileTree.absolutePath($0, from: surroundings.directory)) } }
        continue
      }
      let pattern = GlobPattern(component)
      found = found.flatMap { prefix -> [String] in
        let directory = FileTree.absolutePath(prefix.isEmpty ? "." : prefix, from: surroundings.directory)
        func matches(_ name: String) -> Bool {
          (!name.hasPrefix(".") || text.hasPrefix(".") || surroundings.options.globsHiddenFiles)
            && pattern.matches(name)
            && (isLast || files.isDirectory(FileTree.absolutePath(name, from: directory)))
        }
        let names = ((try? files.listDirectory(directory)) ?? []).filter(matches)
        return names.map { prefix + $0 + (isLast ? "" : "/") }
      }
    }
    return found.isEmpty && !surroundings.options.dropsUnmatchedGlobs ? [literal] : found
  }
}

extension String {
  fileprivate var withoutLastLineFeeds: String {
    let bytes = utf8
    guard bytes.last == newlineByte else { return self }
    guard let end = bytes.lastIndex(where: { $0 != newlineByte }) else { return "" }
    return String(decoding: bytes[...end], as: UTF8.self)
  }
}
