/// A command line that a `ToolSyntax` has accepted.
package struct ParsedToolArguments: Sendable {
  /// An option under the first of its names. The value is empty if the option takes none.
  package typealias ParsedOption = (name: String, value: String)

  /// The options in command-line order.
  package var parsedOptions: [ParsedOption] = []
  /// The arguments that are not options.
  package var operands: [String] = []

  package init() {}

  /// The value of the last occurrence of an option; nil if the option is absent.
  package subscript(name: String) -> String? { parsedOptions.last { $0.name == name }?.value }

  /// Returns the value of a numeric option; nil if the option is absent.
  package func number(_ name: String) -> Int? { self[name].flatMap { Int($0) } }

  package func hasOption(_ name: String) -> Bool { parsedOptions.contains { $0.name == name } }

  /// Returns the values of all occurrences of an option, in command-line order.
  package func allValues(of name: String) -> [String] { parsedOptions.filter { $0.name == name }.map(\.value) }
}

/// The reason why a simulated tool refuses its command line. Options are named without their dashes.
package enum ToolArgumentError: Error, Equatable {
  case unknown(String)
  case missing(String)
  case invalidNumber(String)
  case extraOperand(String)
  /// Something that the real tool accepts, such as `the option -T`.
  case notModelled(String)

  /// The message, in getopt's words where it has some.
  package var text: String {
    switch self {
    case .unknown(let name): name.count == 1 ? "invalid option -- '\(name)'" : "unrecognized option '--\(name)'"
    case .missing(let name):
      name.count == 1 ? "option requires an argument -- '\(name)'" : "option '--\(name)' requires an argument"
    case .invalidNumber(let text): "invalid number '\(text)'"
    case .extraOperand(let text): "extra operand '\(text)'"
    case .notModelled(let subject): "\(subject) is not modelled"
    }
  }
}
