import SimBase

/// Expands variables (`$name`, `${name:-default}`), quotes and escapes in the words of a Dockerfile.
///
/// Source: moby/buildkit `frontend/dockerfile/shell/lex.go`.
struct DockerfileWordExpander {
  /// A word that cannot be expanded.
  struct ExpansionError: Error, Hashable {
    /// The cause of the error.
    let reason: String
    /// The word that failed to expand.
    var word = ""

    /// The full error message.
    var message: String { word.isEmpty ? reason : "failed to process \(word.goQuoted): \(reason)" }
  }

  /// Options that leave quotes, escapes or unset variables unexpanded.
  struct ExpansionOptions {
    /// Whether quotes are kept in the result.
    var keepsQuotes = false
    /// Whether escape characters are kept in the result.
    var keepsEscapes = false
    /// Whether references to unset variables are kept as written.
    var keepsUnset = false
    /// Whether quotes are ordinary characters, as in a here-document.
    var ignoresQuotes = false
  }

  /// The expanded output, both as one string and split into words at unquoted whitespace.
  private struct ExpandedText {
    var text = String.UnicodeScalarView()
    private(set) var words: [String] = []
    private var word = String.UnicodeScalarView()

    mutating func appendScalar(_ scalar: Unicode.Scalar, isLiteral: Bool) {
      text.append(scalar)
      if isLiteral || !scalar.properties.isWhitespace { return word.append(scalar) }
      endWord()
    }

    mutating func appendText(_ more: String, isLiteral: Bool) {
      for scalar in more.unicodeScalars { appendScalar(scalar, isLiteral: isLiteral) }
    }

    mutating func endWord() {
      if !word.isEmpty { words.append(String(word)) }
      word = .init()
    }
  }

  private let variables: SortedMap<String, String>
  private let escape: Unicode.Scalar
  private let behavior: ExpansionOptions
  private var depth: Int = 0
  /// The total size in bytes of the variable values that have been substituted so far.
  private var expandedBytes: Int = 0
  private var rest: ArraySlice<Unicode.Scalar>

  private init(
    _ word: String, _ variables: SortedMap<String, String>, _ escape: Character, _ behavior: ExpansionOptions
  ) {
    self.variables = variables
    self.escape = escape.unicodeScalars.first ?? "\\"
    self.behavior = behavior
    rest = Array(word.unicodeScalars)[...]
  }

  /// Expands the variables, quotes and escapes in a Dockerfile word, and returns the result as a single string.
  static func expandToString(
    _ word: String, variables: SortedMap<String, String>, escape: Character,
    options behavior: ExpansionOptions = ExpansionOptions()
  ) throws(ExpansionError) -> String {
    String(try expandWord(word, variables: variables, escape: escape, options: behavior).text)
  }

  /// Expands a Dockerfile word and splits the result at whitespace, including whitespace from variable values.
  static func expandToWords(
    _ word: String, variables: SortedMap<String, String>, escape: Character,
    options behavior: ExpansionOptions = ExpansionOptions()
  ) throws(ExpansionError) -> [String] {
    try expandWord(word, variables: variables, escape: escape, options: behavior).words
  }

  private static func expandWord(
    _ word: String, variables: SortedMap<String, String>, escape: Character, options behavior: ExpansionOptions
  ) throws(ExpansionError) -> ExpandedText {
    var expansion = DockerfileWordExpander(word, variables, escape, behavior)
    do throws(ExpansionError) {
      return try expansion.readAndExpand(until: nil, keepsEscapes: behavior.keepsEscapes)
    } catch {
      throw ExpansionError(reason: error.reason, word: word)
    }
  }

  private mutating func readAndExpand(until end: Unicode.Scalar?, keepsEscapes: Bool) throws(ExpansionError)
    -> ExpandedText
  {
    var reading = ExpandedText()
    while let next = rest.popFirst() {
      if next == end {
        reading.endWord()
        return reading
      }
      switch next {
      case "'" where !behavior.ignoresQuotes: reading.appendText(try readSingleQuoted(), isLiteral: true)
      case "\"" where !behavior.ignoresQuotes:
        reading.appendText(try readDoubleQuoted(keepsEscapes: keepsEscapes), isLiteral: true)
      case "$": reading.appendText(try expandVariableWithinLimits(), isLiteral: false)
      case "<" where rest.first == "<":
        // Whitespace may separate `<<` from the here-document's delimiter.
        rest = rest.dropFirst()
        let blanks = rest.prefix { $0 == " " || $0 == "\t" || $0 == "\r" }
        rest = rest.dropFirst(blanks.count)
        reading.appendText("<<" + String(String.UnicodeScalarView(blanks)), isLiteral: true)
      case escape:
        if keepsEscapes { reading.appendScalar(next, isLiteral: true) }
        if let following = rest.popFirst() { reading.appendScalar(following, isLiteral: true) }
      default: reading.appendScalar(next, isLiteral: false)
      }
    }
    if let end { throw ExpansionError(reason: "unexpected end of statement while looking for matching \(end)") }
    reading.endWord()
    return reading
  }

  private mutating func readSingleQuoted() throws(ExpansionError) -> String {
    guard let end = rest.firstIndex(of: "'") else {
      rest = []
      throw ExpansionError(reason: "unexpected end of statement while looking for matching single-quote")
    }
    let text = String(String.UnicodeScalarView(rest[..<end]))
    rest = rest[(end + 1)...]
    return behavior.keepsQuotes ? "'\(text)'" : text
  }

  private mutating func readDoubleQuoted(keepsEscapes: Bool) throws(ExpansionError) -> String {
    var text = String.UnicodeScalarView()
    while let next = rest.popFirst() {
      switch next {
      case "\"": return behavior.keepsQuotes ? "\"\(String(text))\"" : String(text)
      case "$": text += try expandVariableWithinLimits().unicodeScalars
      case escape:
        if keepsEscapes { text.append(next) }
        // Within double quotes, only `"`, `$` and the escape character itself can be escaped.
        if let following = rest.first, ["\"", "$", escape].contains(following) {
          text.append(following)
          rest = rest.dropFirst()
        } else if !rest.isEmpty {
          text.append(next)
        }
      default: text.append(next)
      }
    }
    throw ExpansionError(reason: "unexpected end of statement while looking for matching double-quote")
  }

  // MARK: Variables

  private mutating func expandVariableWithinLimits() throws(ExpansionError) -> String {
    depth += 1
    defer { depth -= 1 }
    if depth > InputLimits.nesting { throw ExpansionError(reason: InputLimits.tooDeep) }
    let value = try expandVariableReference()
    expandedBytes += value.utf8.count
    if expandedBytes > InputLimits.expandedBytes { throw ExpansionError(reason: InputLimits.tooLong) }
    return value
  }

  private mutating func expandVariableReference() throws(ExpansionError) -> String {
    guard rest.first == "{" else {
      let name = readVariableName()
      if name.isEmpty { return "$" }
      return variables[name] ?? (behavior.keepsUnset ? "$" + name : "")
    }
    rest = rest.dropFirst()
    guard let first = rest.first else { throw ExpansionError(reason: "syntax error: missing '}'") }
    if first == "{" || first == "}" || first == ":" { throw ExpansionError(reason: "syntax error: bad substitution") }
    let name = readVariableName()
    let modifier = rest.popFirst() ?? "\u{FFFD}"
    switch modifier {
    case "}": return variables[name] ?? (behavior.keepsUnset ? "${\(name)}" : "")
    case ":":
      let second = rest.popFirst() ?? "\u{FFFD}"
      if second == "#" || second == "%" { throw ExpansionError(modifier: ":\(second)") }
      return try expandConditional(variable: name, modifier: second, treatsEmptyAsUnset: true)
    case "-", "+", "?": return try expandConditional(variable: name, modifier: modifier, treatsEmptyAsUnset: false)
    case "#", "%": return try expandPrefixOrSuffixRemoval(variable: name, modifier: modifier)
    case "/": return try expandPatternReplacement(variable: name)
    default: throw ExpansionError(modifier: "\(modifier)")
    }
  }

  /// Reads the text inside `${…}` up to the delimiter `end`. Throws a syntax error if the delimiter is missing.
  private mutating func readUntilDelimiter(
    _ end: Unicode.Scalar, keepsEscapes: Bool, errorIfMissing missing: String = "missing '}'"
  ) throws(ExpansionError) -> String {
    do throws(ExpansionError) { return String(try readAndExpand(until: end, keepsEscapes: keepsEscapes).text) } catch {
      throw rest.isEmpty ? ExpansionError(reason: "syntax error: \(missing)") : error
    }
  }

  /// Expands the `-`, `+` and `?` modifiers, whose result depends on whether the variable is set.
  private mutating func expandConditional(
    variable name: String, modifier: Unicode.Scalar, treatsEmptyAsUnset emptyIsUnset: Bool
  ) throws(ExpansionError) -> String {
    let other = try readUntilDelimiter("}", keepsEscapes: false)
    let value = variables[name]
    if value == nil, behavior.keepsUnset { return "${\(name)\(emptyIsUnset ? ":" : "")\(modifier)\(other)}" }
    let counted = emptyIsUnset && value == "" ? nil : value
    switch modifier {
    case "-": return counted ?? other
    case "+": return counted == nil ? "" : other
    case "?":
      if let counted { return counted }
      let usual = "is not allowed to be \(value == nil ? "unset" : "empty")"
      throw ExpansionError(reason: "\(name): \(other.isEmpty ? usual : other)")
    default: throw ExpansionError(modifier: ":\(modifier)")
    }
  }

  /// Expands the `#` and `%` modifiers, which remove a prefix or suffix. A doubled modifier removes the longest match.
  private mutating func expandPrefixOrSuffixRemoval(variable name: String, modifier: Unicode.Scalar)
    throws(ExpansionError)
    -> String
  {
    var pattern = try readUntilDelimiter("}", keepsEscapes: true)
    if variables[name] == nil, behavior.keepsUnset { return "${\(name)\(modifier)\(pattern)}" }
    let isLongest = pattern.unicodeScalars.first == modifier
    if isLongest { pattern.unicodeScalars.removeFirst() }
    let matcher = try self.compilePattern(pattern)
    let value = variables[name] ?? ""
    return modifier == "#"
      ? matcher.removingMatchingPrefix(of: value, prefersLongestMatch: isLongest)
      : matcher.removingMatchingSuffix(of: value, prefersLongestMatch: isLongest)
  }

  /// Expands the `/` modifier, which replaces the first match of a pattern; `//` replaces all matches.
  private mutating func expandPatternReplacement(variable name: String) throws(ExpansionError) -> String {
    let everywhere = rest.first == "/"
    if everywhere { rest = rest.dropFirst() }
    let pattern = try readUntilDelimiter("/", keepsEscapes: true, errorIfMissing: "missing '/' in ${}")
    let other = try readUntilDelimiter("}", keepsEscapes: true)
    if variables[name] == nil, behavior.keepsUnset { return "${\(name)/\(pattern)/\(other)}" }
    return try self.compilePattern(pattern).replacingMatches(
      in: variables[name] ?? "", with: other, replacesAll: everywhere)
  }

  private func compilePattern(_ text: String) throws(ExpansionError) -> ShellSubstitutionGlob {
    do throws(ShellSubstitutionGlob.PatternError) { return try ShellSubstitutionGlob(text) } catch {
      throw ExpansionError(reason: "invalid pattern (\(text)) in substitution: \(error.reason)")
    }
  }

  private mutating func readVariableName() -> String {
    guard let first = rest.first else { return "" }
    // A name that starts with a digit is all digits, and a special shell parameter is a single character.
    let length =
      if first.isDigit {
        rest.prefix(while: \.isDigit).count
      } else if "@*#?-$!".unicodeScalars.contains(first) {
        1
      } else {
        rest.prefix { $0 == "_" || $0.isDigit || $0.properties.isAlphabetic }.count
      }
    let name = rest.prefix(length)
    rest = rest.dropFirst(length)
    return String(String.UnicodeScalarView(name))
  }
}

extension DockerfileWordExpander.ExpansionError {
  fileprivate init(modifier: String) {
    self.init(reason: "unsupported modifier (\(modifier)) in substitution")
  }
}

extension Unicode.Scalar {
  fileprivate var isDigit: Bool { properties.generalCategory == .decimalNumber }
}
