/// The options and operands that a simulated tool supports. Parsing follows `getopt_long`, and refuses everything else.
///
/// List an option only if the tool implements it, or if it would change nothing in a lab, as `curl --insecure`.
package struct ToolSyntax: Sendable {
  private enum ValueKind: Character {
    case text = "="
    case number = "#"
    case optionalText = "?"
  }

  private struct Option {
    let names: [String]
    let valueKind: ValueKind?
  }

  private let options: [Option]
  private let unmodelledNames: String
  private let maxOperands: Int
  private let stopsAtFirstOperand: Bool

  /// Creates a syntax from a list such as `"q|quiet o|output= n# color?"`.
  ///
  /// Bars join the names of one option. It ends in `=` if it takes a value, in `#` if that is a whole number, and in `?`
  /// if a value may be attached. `notModelled` names further options of the real tool, to tell them from typing errors.
  package init(
    _ list: String = "", notModelled: String = "", maxOperands: Int = .max, stopsAtFirstOperand: Bool = false
  ) {
    options = list.split { $0 == " " || $0 == "\n" }.map { entry in
      let kind = entry.last.flatMap(ValueKind.init)
      let names = entry.dropLast(kind == nil ? 0 : 1).split(separator: "|")
      return Option(names: names.map(String.init), valueKind: kind)
    }
    unmodelledNames = notModelled
    self.maxOperands = maxOperands
    self.stopsAtFirstOperand = stopsAtFirstOperand
  }

  /// Parses the arguments that follow the tool's name.
  package func parse(_ arguments: some Sequence<String>) throws(ToolArgumentError) -> ParsedToolArguments {
    var parsed = ParsedToolArguments()
    var reader = CommandLineOptionReader(Array(arguments), permutes: !stopsAtFirstOperand)
    while let word = reader.nextOption() { parsed.parsedOptions.append(try readOption(word, from: &reader)) }
    parsed.operands = reader.operands
    if parsed.operands.count > maxOperands { throw .extraOperand(parsed.operands[maxOperands]) }
    return parsed
  }

  /// Returns the message for an error. If an option was refused, the message lists the supported ones.
  package func explain(_ error: ToolArgumentError) -> String {
    let names = options.map { option in Self.withDashes(option.names.first { $0.count == 1 } ?? option.names[0]) }
    let remedy = names.isEmpty ? "it takes no options in a lab" : "the lab supports " + names.joined(separator: " ")
    switch error {
    case .unknown(let name): return "the option \(Self.withDashes(name)) is unknown or not modelled; \(remedy)"
    case .notModelled: return "\(error.text); \(remedy)"
    case .missing, .invalidNumber, .extraOperand: return error.text
    }
  }

  /// Returns an option's name as it is typed: `-q` or `--quiet`.
  package static func withDashes(_ name: String) -> String { (name.count == 1 ? "-" : "--") + name }

  private func readOption(_ word: String, from reader: inout CommandLineOptionReader) throws(ToolArgumentError)
    -> ParsedToolArguments.ParsedOption
  {
    var name = word
    var attached: String?
    if word.hasPrefix("--") {
      let parts = word.dropFirst(2).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      name = String(parts[0])
      attached = parts.dropFirst().first.map(String.init)
    }
    guard let option = options.first(where: { $0.names.contains(name) }) else {
      let isReal = unmodelledNames.split(whereSeparator: \.isWhitespace).contains(name[...])
      throw isReal ? .notModelled("the option \(Self.withDashes(name))") : .unknown(name)
    }
    switch option.valueKind {
    case nil:
      if let attached { throw .unknown("\(name)=\(attached)") }
      return (option.names[0], "")
    case .optionalText: return (option.names[0], attached ?? reader.takeAttachedValue())
    case .text, .number:
      guard let value = attached ?? reader.takeOptionValue() else { throw .missing(name) }
      if option.valueKind == .number, (Int(value) ?? -1) < 0 { throw .invalidNumber(value) }
      return (option.names[0], value)
    }
  }
}
