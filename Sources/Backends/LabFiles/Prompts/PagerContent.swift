/// The text that `less` or `more` shows in the dashboard's pager. The page does the scrolling and searching.
package final class PagerContent {
  package enum State: String {
    /// The input is still open.
    case reading
    case complete
    /// The input is longer than the pager's limits, and the rest is not read.
    case truncated
  }

  package let options: PagerOptions
  package internal(set) var state: State = .reading
  private(set) var lineCount: Int = 0
  private var byteCount: Int = 0
  private var newBytes: [UInt8] = []

  private static let lineLimit: Int = 10_000
  private static let byteLimit: Int = 1 << 20

  init(_ options: PagerOptions) { self.options = options }

  func append(_ bytes: [UInt8]) {
    for byte in bytes {
      if lineCount == Self.lineLimit || byteCount == Self.byteLimit {
        state = .truncated
        return
      }
      newBytes.append(byte)
      byteCount += 1
      if byte == UInt8(ascii: "\n") { lineCount += 1 }
    }
  }

  /// Removes and returns the text that has arrived since the last call.
  package func takeNewBytes() -> [UInt8] {
    defer { newBytes = [] }
    return newBytes
  }
}

/// The command line of `less` or `more`.
package struct PagerOptions {
  struct UnsupportedOptionError: Error {
    let option: String
  }

  package private(set) var paths: [String] = []
  package private(set) var numbersLines: Bool = false
  package private(set) var wrapsLines: Bool = true
  package private(set) var ignoresCase: Bool = false
  package private(set) var startsAtEnd: Bool = false
  /// Whether paging past the end closes the pager.
  package private(set) var quitsAtEnd: Bool
  /// Whether text that fits on one screen is printed without a pager.
  private(set) var printsShortText: Bool

  init(program: String, arguments: [String]) throws(UnsupportedOptionError) {
    quitsAtEnd = program == "more"
    printsShortText = program == "more"
    var rest = arguments[...]
    while let argument = rest.popFirst(), argument != "--" {
      if argument == "+G" {
        startsAtEnd = true
      } else if argument.hasPrefix("+") || argument.hasPrefix("--") {
        throw UnsupportedOptionError(option: argument)
      } else if argument.hasPrefix("-"), argument != "-" {
        for letter in argument.dropFirst() { try setFlag(letter) }
      } else {
        paths.append(argument)
      }
    }
    paths += rest
  }

  private mutating func setFlag(_ letter: Character) throws(UnsupportedOptionError) {
    switch letter {
    case "N": numbersLines = true
    case "S": wrapsLines = false
    case "i", "I": ignoresCase = true
    case "e", "E": quitsAtEnd = true
    case "F": printsShortText = true
    case "r", "R": break  // The pager always treats colour codes as the terminal does.
    default: throw UnsupportedOptionError(option: "-\(letter)")
    }
  }
}
