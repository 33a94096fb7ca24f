import SimBase

/// Command-line arguments, parsed as `getopt_long` does.
struct ToolOptions {
  /// An unknown option or a missing value. The option is named as it was typed, without its dashes.
  enum ParseError: Error, Equatable {
    case unknown(String)
    case missing(String)

    /// The message that getopt prints, such as `invalid option -- 'z'`.
    var text: String {
      switch self {
      case .unknown(let name): name.count == 1 ? "invalid option -- '\(name)'" : "unrecognized option '--\(name)'"
      case .missing(let name):
        name.count == 1 ? "option requires an argument -- '\(name)'" : "option '--\(name)' requires an argument"
      }
    }
  }

  /// One parsed option, under its short name if it has one.
  struct ParsedOption: Equatable {
    var name: String
    var value: String
  }

  /// The options in command-line order.
  var given: [ParsedOption] = []
  /// The arguments that are not options.
  private(set) var operands: [String] = []

  /// Parses arguments. `short` is a getopt string, with a colon after each letter that takes a value. `long` maps each
  /// long option to its getopt letter and colon. With `stopsAtFirstOperand`, the first operand ends option parsing.
  init(
    _ words: ArraySlice<String>, short: String, long: SortedMap<String, String> = [:], stops: Bool = false
  ) throws(ParseError) {
    var rest = words
    while let word = rest.popFirst() {
      if word == "--" {
        operands += rest
        return
      }
      if word.hasPrefix("--") {
        let parts = word.dropFirst(2).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        let name = String(parts[0])
        guard let meaning = long[name] else { throw .unknown(name) }
        guard meaning.hasSuffix(":") else {
          given.append(ParsedOption(name: meaning, value: ""))
          continue
        }
        guard let value = parts.count > 1 ? String(parts[1]) : rest.popFirst() else { throw .missing(name) }
        given.append(ParsedOption(name: String(meaning.dropLast()), value: value))
      } else if word.hasPrefix("-"), word.count > 1 {
        try parseShortOptions(word.dropFirst(), short: short, rest: &rest)
      } else {
        operands.append(word)
        if stops {
          operands += rest
          return
        }
      }
    }
  }

  /// The value of the last occurrence of an option; nil if the option is absent.
  subscript(name: String) -> String? { given.last { $0.name == name }?.value }
  /// Returns whether the command line contains the option.
  func has(_ name: String) -> Bool { given.contains { $0.name == name } }
  /// Returns the values of all occurrences of an option, in command-line order.
  func allValues(_ name: String) -> [String] { given.filter { $0.name == name }.map(\.value) }

  /// Parses a group of short options: `-qc3` is `-q -c 3`.
  private mutating func parseShortOptions(
    _ letters: Substring, short: String, rest: inout ArraySlice<String>
  ) throws(ParseError) {
    var letters = letters
    while let letter = letters.popFirst() {
      guard letter != ":", let place = short.firstIndex(of: letter) else { throw .unknown(String(letter)) }
      let after = short.index(after: place)
      guard after < short.endIndex, short[after] == ":" else {
        given.append(ParsedOption(name: String(letter), value: ""))
        continue
      }
      guard let value = letters.isEmpty ? rest.popFirst() : String(letters) else { throw .missing(String(letter)) }
      given.append(ParsedOption(name: String(letter), value: value))
      return
    }
  }
}
