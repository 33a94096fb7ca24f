import SimBase

/// A piece of an output line: plain text, or a randomly generated ID or token.
enum LinePiece: Equatable, Sendable {
  case text(String)
  case variable(String)
}

/// Finds the randomly generated values in Docker output: join tokens, unlock keys, digests, and long and short IDs.
enum GeneratedIDScanner {
  /// Splits a line into plain text and generated values, from left to right.
  static func splitIntoPieces(of line: String) -> [LinePiece] {
    let scalars = Array(line.unicodeScalars)
    var pieces: [LinePiece] = []
    var plain = 0
    var at = 0
    while at < scalars.count {
      guard let length = generatedIDLength(scalars, at) else {
        at += 1
        continue
      }
      if at > plain { pieces.append(.text(makeString(scalars[plain..<at]))) }
      pieces.append(.variable(makeString(scalars[at..<at + length])))
      at += length
      plain = at
    }
    if plain < scalars.count { pieces.append(.text(makeString(scalars[plain...]))) }
    return pieces
  }

  private static func makeString(_ scalars: ArraySlice<UnicodeScalar>) -> String {
    var view = String.UnicodeScalarView()
    view.append(contentsOf: scalars)
    return String(view)
  }

  /// Returns the length of the generated value that begins at the given index, or nil if none begins there.
  private static func generatedIDLength(_ scalars: [UnicodeScalar], _ at: Int) -> Int? {
    if scalars[at] == "S" { return tokenLength(scalars, at) }
    guard isLowerOrDigit(scalars[at]) else { return nil }
    // A digest may begin anywhere, even within a longer word.
    if hasCharacterRun(scalars, at, 64, isHexadecimal) { return 64 }
    let before = at > 0 ? scalars[at - 1] : nil
    func isFree(after end: Int, _ others: [UnicodeScalar]) -> Bool {
      end >= scalars.count || !(isWordCharacter(scalars[end]) || others.contains(scalars[end]))
    }
    if hasCharacterRun(scalars, at, 25, isLowerOrDigit), isFree(after: at + 25, ["-"]),
      before.map({ $0 == "." || !(isWordCharacter($0) || $0 == "-") }) ?? true
    {
      return 25
    }
    guard hasCharacterRun(scalars, at, 12, isLowerOrDigit) else { return nil }
    let end = at + 12
    let next = end < scalars.count ? scalars[end] : nil
    // A task's suffix in a log line: `web.1.d906vtyizxy9@node3`.
    if before == ".", at > 1, isDigit(scalars[at - 2]), next == "@" { return 12 }
    // A short ID in a table's first column.
    if before == nil || before == "\n", next == " ", end + 1 < scalars.count, scalars[end + 1] == " " { return 12 }
    guard before.map({ !(isWordCharacter($0) || "./:-".unicodeScalars.contains($0)) }) ?? true,
      isFree(after: end, [".", "-"]),
      scalars[at..<end].contains(where: isDigit)
    else { return nil }
    return 12
  }

  private static func tokenLength(_ scalars: [UnicodeScalar], _ at: Int) -> Int? {
    if matchesText(scalars, at, "SWMTKN-1-"), hasCharacterRun(scalars, at + 9, 50, isLowerOrDigit),
      at + 59 < scalars.count,
      scalars[at + 59] == "-", hasCharacterRun(scalars, at + 60, 25, isLowerOrDigit)
    {
      return 85
    }
    let isKeyScalar: (UnicodeScalar) -> Bool = {
      isLowerOrDigit($0) || ("A"..."Z").contains($0) || $0 == "+" || $0 == "/"
    }
    return matchesText(scalars, at, "SWMKEY-1-") && hasCharacterRun(scalars, at + 9, 43, isKeyScalar) ? 52 : nil
  }

  static func matchesText(_ scalars: [UnicodeScalar], _ at: Int, _ text: String) -> Bool {
    scalars[at...].starts(with: text.unicodeScalars)
  }

  private static func hasCharacterRun(
    _ scalars: [UnicodeScalar], _ at: Int, _ count: Int, _ fits: (UnicodeScalar) -> Bool
  ) -> Bool {
    at + count <= scalars.count && scalars[at..<at + count].allSatisfy(fits)
  }

  private static func isLowerOrDigit(_ scalar: UnicodeScalar) -> Bool {
    ("a"..."z").contains(scalar) || isDigit(scalar)
  }
  private static func isHexadecimal(_ scalar: UnicodeScalar) -> Bool { ("a"..."f").contains(scalar) || isDigit(scalar) }
  static func isDigit(_ scalar: UnicodeScalar) -> Bool { ("0"..."9").contains(scalar) }
  private static func isWordCharacter(_ scalar: UnicodeScalar) -> Bool {
    scalar == "_" || scalar.properties.isAlphabetic || scalar.properties.numericType != nil
  }
}

/// Recognises the parts of an output line that comparisons ignore: progress, ages, timestamps and column widths.
enum OutputLineNormalizer {
  /// The suffix that Debian's package adds to the engine's version.
  private static let packageMark = "+dfsg4"

  /// Returns whether a line is progress output or blank.
  static func isProgressLine(_ line: String) -> Bool {
    for beginning in [
      "overall progress:", "active tasks:", "job progress:", "verify: Waiting", "verify: Detected", "1/1:",
    ]
    where line.hasPrefix(beginning) {
      return true
    }
    if line.hasPrefix("image "), line.dropFirst(6).includes(" could not be accessed") { return true }
    let scalars = Array(line.unicodeScalars)
    if scalars.allSatisfy(\.properties.isWhitespace) { return true }
    return isNumberedProgressLine(scalars) || isTaskProgressLine(scalars)
  }

  /// Returns whether a line is a numbered progress line, such as `3/5: running`.
  private static func isNumberedProgressLine(_ scalars: [UnicodeScalar]) -> Bool {
    let first = scalars.prefix(while: GeneratedIDScanner.isDigit).count
    guard first > 0, first < scalars.count, scalars[first] == "/" else { return false }
    let second = scalars[(first + 1)...].prefix(while: GeneratedIDScanner.isDigit).count
    return second > 0 && GeneratedIDScanner.matchesText(scalars, first + 1 + second, ": ")
  }

  /// Returns whether a line is a task's or layer's progress, such as `w9jbv1owdt78: preparing`, and not its error.
  private static func isTaskProgressLine(_ scalars: [UnicodeScalar]) -> Bool {
    let name = scalars.prefix { ("a"..."z").contains($0) || GeneratedIDScanner.isDigit($0) }.count
    return (10...25).contains(name) && GeneratedIDScanner.matchesText(scalars, name, ": ")
      && !GeneratedIDScanner.matchesText(scalars, name, ": error")
  }

  /// Replaces ages and timestamps in a line with placeholders, and collapses runs of whitespace.
  static func normalize(_ line: String) -> String {
    var scalars = Array(line.replacing(packageMark, with: "").unicodeScalars)
    scalars = replacingMatches(scalars, "<age>", ageLength)
    scalars = replacingMatches(scalars, "<time>", timestampLength)
    var view = String.UnicodeScalarView()
    var gap: [UnicodeScalar] = []
    for scalar in scalars {
      if scalar.properties.isWhitespace {
        gap.append(scalar)
        continue
      }
      view.append(contentsOf: gap.count > 1 ? [" ", " "] : gap)
      gap = []
      view.append(scalar)
    }
    return String(view)
  }

  private static func replacingMatches(
    _ scalars: [UnicodeScalar], _ mark: String, _ length: ([UnicodeScalar], Int) -> Int?
  ) -> [UnicodeScalar] {
    var result: [UnicodeScalar] = []
    var at = 0
    while at < scalars.count {
      if let taken = length(scalars, at) {
        result += Array(mark.unicodeScalars)
        at += taken
      } else {
        result.append(scalars[at])
        at += 1
      }
    }
    return result
  }

  private static let wordyAges = ["less than a second", "about a minute", "about an hour"]
  private static let units = ["second", "minute", "hour", "day", "week", "month", "year"]

  /// Returns the length of an age at the given index, such as `5 seconds ago` or `About a minute`, ignoring case.
  private static func ageLength(_ scalars: [UnicodeScalar], _ at: Int) -> Int? {
    func starts(_ text: String, _ index: Int) -> Bool {
      // Fast path: most positions already differ in the first letter.
      if index < scalars.count, let first = text.utf8.first, scalars[index].value | 32 != UInt32(first | 32) {
        return false
      }
      let wanted = Array(text.unicodeScalars)
      guard index + wanted.count <= scalars.count else { return false }
      return zip(scalars[index...], wanted).allSatisfy {
        $0 == $1 || $0.properties.lowercaseMapping == String(Character($1))
      }
    }
    var end: Int?
    if let words = wordyAges.first(where: { starts($0, at) }) {
      end = at + words.count
    } else {
      let digits = scalars[at...].prefix(while: GeneratedIDScanner.isDigit).count
      if digits > 0, at + digits < scalars.count, scalars[at + digits] == " ",
        let unit = units.first(where: { starts($0, at + digits + 1) })
      {
        let stop = at + digits + 1 + unit.count
        end = starts("s", stop) ? stop + 1 : stop
      }
    }
    return end.map { starts(" ago", $0) ? $0 + 4 - at : $0 - at }
  }

  /// Returns the length of a timestamp at the given index, such as `2026-11-21T03:40:53.726339361Z` or
  /// `2026-11-21 03:40:53 +0000 UTC`.
  private static func timestampLength(_ scalars: [UnicodeScalar], _ at: Int) -> Int? {
    func fits(_ pattern: String, _ index: Int) -> Int? {
      var index = index
      for mark in pattern.unicodeScalars {
        guard index < scalars.count else { return nil }
        let scalar = scalars[index]
        let isFit =
          switch mark {
          case "0": GeneratedIDScanner.isDigit(scalar)
          case "T": scalar == "T" || scalar == " "
          case "±": scalar == "+" || scalar == "-"
          default: scalar == mark
          }
        if !isFit { return nil }
        index += 1
      }
      return index
    }
    guard var end = fits("0000-00-00T00:00:00", at) else { return nil }
    if end < scalars.count, scalars[end] == "." {
      let digits = scalars[(end + 1)...].prefix(while: GeneratedIDScanner.isDigit).count
      if digits > 0 { end += 1 + digits }
    }
    if end < scalars.count, scalars[end] == "Z" { return end + 1 - at }
    for zone in ["±00:00", "±0000", " ±00:00", " ±0000"] {
      guard let stop = fits(zone, end) else { continue }
      return (GeneratedIDScanner.matchesText(scalars, min(stop, scalars.count), " UTC") ? stop + 4 : stop) - at
    }
    return end - at
  }
}
