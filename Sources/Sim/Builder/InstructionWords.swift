import EngineTypes
import SimBase

/// An instruction taken apart into its name, flags and words, as far as that needs no knowledge of what they mean.
///
/// Source: moby/buildkit `frontend/dockerfile/parser/line_parsers.go`, `split_command.go`.
struct InstructionWords: Hashable {
  /// Its name in capitals.
  let name: String
  /// Its name as written.
  let writtenName: String
  /// `--chown=1` and the like, without quotes and escapes.
  private(set) var flags: [String] = []
  /// What follows the flags, as written.
  private(set) var rest: String
  /// Its words; for a command line that is no list, one.
  private(set) var words: [String] = []
  /// Whether the words stood in a JSON list.
  private(set) var isList = false
  /// The here-documents that follow it.
  var documents: [HereDocument] = []
  /// The whole instruction.
  let text: String
  /// What takes the sense from the character after it.
  let escape: Character

  init(_ text: String, escape: Character) throws(DockerfileFault) {
    self.text = text
    self.escape = escape
    writtenName = String(text.prefix { !$0.isDockerfileBlank })
    name = writtenName.uppercased()
    rest = text.dropFirst(writtenName.count).trimmed()
    takeFlags()
    switch name {
    case "ENV", "LABEL": words = try pairs()
    case "ARG": words = split(rest)
    case "USER", "WORKDIR", "STOPSIGNAL", "MAINTAINER": words = rest.isEmpty ? [] : [rest]
    case "RUN", "CMD", "ENTRYPOINT", "SHELL":
      if try !takeList() { words = rest.isEmpty ? [] : [rest] }
    case "COPY", "ADD", "VOLUME": if try !takeList() { words = plainWords }
    case "HEALTHCHECK":
      let kind = String(rest.prefix { !$0.isWhitespace })
      rest = rest.dropFirst(kind.count).trimmed()
      if try !takeList() { words = rest.isEmpty ? [] : [rest] }
      if !kind.isEmpty { words.insert(kind, at: 0) }
    case "ONBUILD":
      words = rest.isEmpty ? [] : [rest]
      // What is wrong with its words is wrong now; what it means is looked at by the build that it is for.
      if plainWords.prefix(while: { $0.uppercased() == "ONBUILD" || $0.hasPrefix("--") }).count > InputLimits.nesting {
        throw DockerfileFault("ONBUILD is \(InputLimits.tooDeep)")
      }
      if !rest.isEmpty { _ = try InstructionWords(rest, escape: escape) }
    default: words = plainWords
    }
  }

  private var plainWords: [String] { rest.split(whereSeparator: \.isDockerfileBlank).map(String.init) }

  /// Takes the words that begin with two dashes off the beginning, whether the instruction knows any flags or not.
  private mutating func takeFlags() {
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

  /// Reads a JSON list. What only begins like one is a text.
  private mutating func takeList() throws(DockerfileFault) -> Bool {
    guard rest.hasPrefix("["), let list = try? JSON.parse(rest), let elements = list.array else { return false }
    let texts = elements.compactMap(\.string)
    if texts.count != elements.count {
      throw DockerfileFault("when using JSON array syntax, arrays must be comprised of strings only")
    }
    words = texts
    isList = true
    return true
  }

  /// `a=b` and `c="d e"`, or the old `a b c`; names and values alternate in what comes back.
  private func pairs() throws(DockerfileFault) -> [String] {
    let written = split(rest)
    guard let first = written.first else { return [] }
    if !first.contains("=") {
      let name = rest.prefix { !$0.isDockerfileBlank }
      let value = rest.dropFirst(name.count).drop(while: \.isDockerfileBlank)
      if value.isEmpty { throw DockerfileFault("\(self.name) must have two arguments") }
      return [String(name), String(value)]
    }
    var pairs: [String] = []
    for word in written {
      let key = word.prefix { $0 != "=" }
      if key.count == word.count {
        throw DockerfileFault("Syntax error - can't find = in \(word.goQuoted). Must be of the form: name=value")
      }
      pairs += [String(key), String(word.dropFirst(key.count + 1))]
    }
    return pairs
  }

  /// Words between blanks that no quotes and no escape hold together; both stay where they are.
  private func split(_ text: String) -> [String] {
    var words: [String] = []
    var word = ""
    var quote: Character?
    var rest = text[...]
    while let character = rest.popFirst() {
      if character == escape, quote != "'" {
        // One at the very end stands before nothing.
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
  /// Whether it stands between the words of most instructions.
  var isDockerfileBlank: Bool { " \t\r\u{0B}\u{0C}".contains(self) }
}
