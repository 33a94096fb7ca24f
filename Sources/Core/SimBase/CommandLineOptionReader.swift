/// Parses a simulated program's command-line options one at a time, like `getopt`.
package struct CommandLineOptionReader {
  private var arguments: ArraySlice<String>
  private var letters: Substring = ""
  private let permutes: Bool
  private var operandsSoFar: [String] = []
  private var hasEnded = false

  /// Creates an option parser. If `permutes` is true, options may also appear after operands. Programs such as `env`
  /// and `xargs` pass false.
  package init(_ arguments: [String], permutes: Bool = true) {
    self.arguments = arguments[...]
    self.permutes = permutes
  }

  /// Returns the next option, as a letter or a long name with its dashes, or nil when only operands are left.
  package mutating func nextOption() -> String? {
    if let letter = letters.popFirst() { return String(letter) }
    while !hasEnded, let word = arguments.popFirst() {
      if word == "--" { break }
      if word.hasPrefix("--") { return word }
      if word.hasPrefix("-") && word != "-" {
        letters = word.dropFirst()
        return String(letters.removeFirst())
      }
      operandsSoFar.append(word)
      if !permutes { break }
    }
    hasEnded = true
    return nil
  }

  /// Returns the value of the option just read: the rest of its argument, or else the next argument.
  package mutating func takeOptionValue() -> String? {
    letters.isEmpty ? arguments.popFirst() : takeAttachedValue()
  }

  /// Returns the rest of the argument that holds the letter just read, which may be empty.
  mutating func takeAttachedValue() -> String {
    defer { letters = "" }
    return String(letters)
  }

  /// The arguments that are not options. Valid once `nextOption()` has returned nil.
  package var operands: [String] { operandsSoFar + arguments }
}
