import EngineTypes
import SimBase

/// A Dockerfile instruction split into its name, flags and arguments, before they are interpreted.
///
/// Source: moby/buildkit `frontend/dockerfile/parser/line_parsers.go`, `split_command.go`.
struct TokenizedInstruction: Hashable {
  /// The instruction's name in capitals.
  let name: String
  /// The instruction's name as written.
  let writtenName: String
  /// The flags, such as `--chown=1`, with quotes and escapes removed.
  private(set) var flags: [String] = []
  /// The text after the flags, as written.
  private(set) var rest: String
  /// The arguments; a shell-form command is a single argument.
  private(set) var arguments: [String] = []
  /// Whether the arguments were given as a JSON array.
  private(set) var isList = false
  /// The here-documents that follow the instruction.
  var documents: [HereDocument] = []
  /// The full text of the instruction.
  let text: String
  /// The Dockerfile's escape character.
  let escape: Character

  init(_ text: String, escape: Character) throws(DockerfileError) {
    self.text = text
    self.escape = escape
    writtenName = String(text.prefix { !$0.isDockerfileBlank })
    name = writtenName.uppercased()
    rest = text.dropFirst(writtenName.count).trimmed()
    extractLeadingFlags()
    switch name {
    case "ENV", "LABEL": arguments = try parseNameValuePairs()
    case "ARG": arguments = splitIntoWords(rest)
    case "USER", "WORKDIR", "STOPSIGNAL", "MAINTAINER": arguments = rest.isEmpty ? [] : [rest]
    case "RUN", "CMD", "ENTRYPOINT", "SHELL":
      if try !tryParseArgumentsAsJSONArray() { arguments = rest.isEmpty ? [] : [rest] }
    case "COPY", "ADD", "VOLUME": if try !tryParseArgumentsAsJSONArray() { arguments = plainWords }
    case "HEALTHCHECK":
      let kind = String(rest.prefix { !$0.isWhitespace })
      rest = rest.dropFirst(kind.count).trimmed()
      if try !tryParseArgumentsAsJSONArray() { arguments = rest.isEmpty ? [] : [rest] }
      if !kind.isEmpty { arguments.insert(kind, at: 0) }
    case "ONBUILD":
      arguments = rest.isEmpty ? [] : [rest]
      // The trigger is tokenised now to report syntax errors; the build that runs it validates the rest.
      if plainWords.prefix(while: { $0.uppercased() == "ONBUILD" || $0.hasPrefix("--") }).count > InputLimits.nesting {
        throw DockerfileError("ONBUILD is \(InputLimits.tooDeep)")
      }
      if !rest.isEmpty { _ = try TokenizedInstruction(rest, escape: escape) }
    default: arguments = plainWords
    }
  }

  private var plainWords: [String] { rest.split(whereSeparator: \.isDockerfileBlank).map(String.init) }

  /// Moves the leading arguments that start with `--` into `flags`, whether or not the instruction accepts flags.
  private mutating func extractLeadingFlags() {
    var left = rest[...]
    while left.hasPrefix("--") {
      var flag = ""
      var quote: Character?
      var hasQuotes = false
      while let next = left.first, quote != nil || !next.isWhitespace {
        left = left.dropFirst()
        if next == quote {
          quote = nil
        } else if quote == nil, next == "'" || next == "\"" {
          quote = next
          hasQuotes = true
        } else if next == escape {
          if let following = left.popFirst() { flag.append(following) }
        } else {
          flag.append(next)
        }
      }
      left = left.drop(while: \.isWhitespace)
      if flag == "--" { break }
      if hasQuotes || !flag.isEmpty { flags.append(flag) }
    }
    rest = String(left)
  }

  /// Parses the arguments as a JSON array. Returns false if they are not one; the caller then parses them as plain
  /// text.
  private mutating func tryParseArgumentsAsJSONArray() throws(DockerfileError) -> Bool {
    guard rest.hasPrefix("["), let list = try? JSON.parse(rest), let elements = list.array else { return false }
    let texts = elements.compactMap(\.string)
    if texts.count != elements.count {
      throw DockerfileError("when using JSON array syntax, arrays must be comprised of strings only")
    }
    arguments = texts
    isList = true
    return true
  }

  /// Parses `a=b c="d e"` or the legacy form `a b c`. Returns alternating names and values.
  private func parseNameValuePairs() throws(DockerfileError) -> [String] {
    let written = splitIntoWords(rest)
    guard let first = written.first else { return [] }
    if !first.contains("=") {
      let name = rest.prefix { !$0.isDockerfileBlank }
      let value = rest.dropFirst(name.count).drop(while: \.isDockerfileBlank)
      if value.isEmpty { throw DockerfileError("\(self.name) must have two arguments") }
      return [String(name), String(value)]
    }
    var pairs: [String] = []
    for word in written {
      let key = word.prefix { $0 != "=" }
      if key.count == word.count {
        throw DockerfileError("Syntax error - can't find = in \(word.goQuoted). Must be of the form: name=value")
      }
      pairs += [String(key), String(word.dropFirst(key.count + 1))]
    }
    return pairs
  }

  /// Splits text at unquoted, unescaped whitespace. Quotes and escapes are kept in the words.
  private func splitIntoWords(_ text: String) -> [String] {
    var words: [String] = []
    var word = ""
    var quote: Character?
    var rest = text[...]
    while let character = rest.popFirst() {
      if character == escape, quote != "'" {
        // An escape character at the end of the text is dropped.
        guard let following = rest.popFirst() else { break }
        word.append(character)
        word.append(following)
        continue
      }
      if quote != nil {
        if character == quote { quote = nil }
      } else if character.isWhitespace {
        if !word.isEmpty { words.append(word) }
        word = ""
        continue
      } else if character == "\"" || character == "'" {
        quote = character
      }
      word.append(character)
    }
    if !word.isEmpty { words.append(word) }
    return words
  }
}

extension Character {
  /// Whether this is whitespace that separates the arguments of most instructions.
  var isDockerfileBlank: Bool { " \t\r\u{0B}\u{0C}".contains(self) }
}
