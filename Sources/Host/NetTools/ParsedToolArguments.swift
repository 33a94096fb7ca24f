import SimBase

/// Command-line arguments, parsed as `getopt_long` does.
struct ParsedToolArguments {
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
  var parsedOptions: [ParsedOption] = []
  /// The arguments that are not options.
  private(set) var operands: [String] = []

  /// Parses command-line arguments.
  ///
  /// `short` lists the option letters in getopt's format, where a colon follows each letter that takes a value. `long`
  /// maps each long option to its letter in the same format. If `stopsAtFirstOperand` is true, everything after the
  /// first operand is an operand too.
  init(
    _ arguments: ArraySlice<String>, short: String, long: SortedMap<String, String> = [:],
    stopsAtFirstOperand: Bool = false
  ) throws(ParseError) {
    var reader = CommandLineOptionReader(Array(arguments), permutes: !stopsAtFirstOperand)
    while let option = reader.nextOption() {
      if option.hasPrefix("--") {
        parsedOptions.append(try Self.lookUpLongOption(option, in: long, reader: &reader))
      } else {
        parsedOptions.append(try Self.lookUpShortOption(option, in: short, reader: &reader))
      }
    }
    operands = reader.operands
  }

  /// The value of the last occurrence of an option; nil if the option is absent.
  subscript(name: String) -> String? { parsedOptions.last { $0.name == name }?.value }
  /// Returns whether the command line contains the option.
  func hasOption(_ name: String) -> Bool { parsedOptions.contains { $0.name == name } }
  /// Returns the values of all occurrences of an option, in command-line order.
  func allValues(of name: String) -> [String] { parsedOptions.filter { $0.name == name }.map(\.value) }

  /// Looks up `--name` or `--name=value`, and reads its value if it needs one.
  private static func lookUpLongOption(
    _ option: String, in long: SortedMap<String, String>, reader: inout CommandLineOptionReader
  ) throws(ParseError) -> ParsedOption {
    let parts = option.dropFirst(2).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    let name = String(parts[0])
    guard let meaning = long[name] else { throw .unknown(name) }
    guard meaning.hasSuffix(":") else { return ParsedOption(name: meaning, value: "") }
    guard let value = parts.count > 1 ? String(parts[1]) : reader.takeOptionValue() else { throw .missing(name) }
    return ParsedOption(name: String(meaning.dropLast()), value: value)
  }

  /// Looks up an option's letter, and reads its value if it needs one.
  private static func lookUpShortOption(
    _ letter: String, in short: String, reader: inout CommandLineOptionReader
  ) throws(ParseError) -> ParsedOption {
    let entry = short.drop { String($0) != letter }
    guard letter != ":", !entry.isEmpty else { throw .unknown(letter) }
    guard entry.dropFirst().first == ":" else { return ParsedOption(name: letter, value: "") }
    guard let value = reader.takeOptionValue() else { throw .missing(letter) }
    return ParsedOption(name: letter, value: value)
  }
}
