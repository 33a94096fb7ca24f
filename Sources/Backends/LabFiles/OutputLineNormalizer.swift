import SimBase

/// A piece of an output line: plain text, or a randomly generated ID or token.
enum OutputLineSegment: Equatable, Sendable {
  case text(String)
  case variable(String)
}

/// Finds the randomly generated values in Docker output: join tokens, unlock keys, digests, and long and short IDs.
enum GeneratedIDScanner {
  /// Splits a line into plain text and generated values, from left to right.
  static func splitIntoSegments(of line: String) -> [OutputLineSegment] {
    let scalars = Array(line.unicodeScalars)
    var pieces: [OutputLineSegment] = []
    var plain = 0
    var at = 0
    while at < scalars.count {
      guard let length = generatedIDLength(in: scalars, at: at) else {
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
  private static func generatedIDLength(in scalars: [UnicodeScalar], at: Int) -> Int? {
    if scalars[at] == "S" { return swarmTokenLength(in: scalars, at: at) }
    guard isLowerOrDigit(scalars[at]) else { return nil }
    // A digest may begin anywhere, even within a longer word.
    if hasCharacterRun(in: scalars, at: at, count: 64, matching: isHexadecimal) { return 64 }
    let before = at > 0 ? scalars[at - 1] : nil
    func isWordBoundary(at end: Int, extraWordCharacters others: [UnicodeScalar]) -> Bool {
      end >= scalars.count || !(isWordCharacter(scalars[end]) || others.contains(scalars[end]))
    }
    if hasCharacterRun(in: scalars, at: at, count: 25, matching: isLowerOrDigit),
      isWordBoundary(at: at + 25, extraWordCharacters: ["-"]),
      before.map({ $0 == "." || !(isWordCharacter($0) || $0 == "-") }) ?? true
    {
      return 25
    }
    guard hasCharacterRun(in: scalars, at: at, count: 12, matching: isLowerOrDigit) else { return nil }
    let end = at + 12
    let next = end < scalars.count ? scalars[end] : nil
    // A task's suffix in a log line: `web.1.d906vtyizxy9@node3`.
    if before == ".", at > 1, isDigit(scalars[at - 2]), next == "@" { return 12 }
    // A short ID in a table's first column.
    if before == nil || before == "\n", next == " ", end + 1 < scalars.count, scalars[end + 1] == " " { return 12 }
    guard before.map({ !(isWordCharacter($0) || "./:-".unicodeScalars.contains($0)) }) ?? true,
      isWordBoundary(at: end, extraWordCharacters: [".", "-"]),
      scalars[at..<end].contains(where: isDigit)
    else { return nil }
    return 12
  }

  private static func swarmTokenLength(in scalars: [UnicodeScalar], at: Int) -> Int? {
    if matchesText(in: scalars, at: at, text: "SWMTKN-1-"),
      hasCharacterRun(in: scalars, at: at + 9, count: 50, matching: isLowerOrDigit),
      at + 59 < scalars.count,
      scalars[at + 59] == "-", hasCharacterRun(in: scalars, at: at + 60, count: 25, matching: isLowerOrDigit)
    {
      return 85
    }
    let isKeyScalar: (UnicodeScalar) -> Bool = {
      isLowerOrDigit($0) || ("A"..."Z").contains($0) || $0 == "+" || $0 == "/"
    }
    return matchesText(in: scalars, at: at, text: "SWMKEY-1-")
      && hasCharacterRun(in: scalars, at: at + 9, count: 43, matching: isKeyScalar) ? 52 : nil
  }

  static func matchesText(in scalars: [UnicodeScalar], at: Int, text: String) -> Bool {
    scalars[at...].starts(with: text.unicodeScalars)
  }

  private static func hasCharacterRun(
    in scalars: [UnicodeScalar], at: Int, count: Int, matching predicate: (UnicodeScalar) -> Bool
  ) -> Bool {
    at + count <= scalars.count && scalars[at..<at + count].allSatisfy(predicate)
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
  /// The suffix that Debian's Docker package adds to the engine's version number.
  private static let packageMark = "+dfsg4"

  /// Returns whether a line reports the progress of a whole service, such as `overall progress: 1 out of 3 tasks`.
  static func isProgressSummary(_ line: String) -> Bool {
    ["overall progress:", "active tasks:", "job progress:", "verify: Waiting", "verify: Detected"]
      .contains(where: line.hasPrefix)
  }

  /// Returns whether a line is progress output or blank.
  static func isProgressLine(_ line: String) -> Bool {
    if isProgressSummary(line) || line.hasPrefix("1/1:") { return true }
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
    return second > 0 && GeneratedIDScanner.matchesText(in: scalars, at: first + 1 + second, text: ": ")
  }

  /// Returns whether a line is a task's or layer's progress, such as `w9jbv1owdt78: preparing`, and not its error.
  private static func isTaskProgressLine(_ scalars: [UnicodeScalar]) -> Bool {
    let name = scalars.prefix { ("a"..."z").contains($0) || GeneratedIDScanner.isDigit($0) }.count
    return (10...25).contains(name) && GeneratedIDScanner.matchesText(in: scalars, at: name, text: ": ")
      && !GeneratedIDScanner.matchesText(in: scalars, at: name, text: ": error")
  }

  /// Replaces ages and timestamps in a line with placeholders, and collapses runs of whitespace.
  static func normalize(_ line: String) -> String {
    var scalars = Array(line.replacing(packageMark, with: "").unicodeScalars)
    scalars = replacingMatches(in: scalars, with: "<age>", matchLength: ageLength)
    scalars = replacingMatches(in: scalars, with: "<time>", matchLength: timestampLength)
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
    in scalars: [UnicodeScalar], with placeholder: String, matchLength: ([UnicodeScalar], Int) -> Int?
  ) -> [UnicodeScalar] {
    var result: [UnicodeScalar] = []
    var at = 0
    while at < scalars.count {
      if let taken = matchLength(scalars, at) {
        result += Array(placeholder.unicodeScalars)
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
  private static func ageLength(in scalars: [UnicodeScalar], at: Int) -> Int? {
    func hasTextIgnoringCase(_ text: String, at index: Int) -> Bool {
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
    if let phrase = wordyAges.first(where: { hasTextIgnoringCase($0, at: at) }) {
      end = at + phrase.count
    } else {
      let digits = scalars[at...].prefix(while: GeneratedIDScanner.isDigit).count
      if digits > 0, at + digits < scalars.count, scalars[at + digits] == " ",
        let unit = units.first(where: { hasTextIgnoringCase($0, at: at + digits + 1) })
      {
        let stop = at + digits + 1 + unit.count
        end = hasTextIgnoringCase("s", at: stop) ? stop + 1 : stop
      }
    }
    return end.map { hasTextIgnoringCase(" ago", at: $0) ? $0 + 4 - at : $0 - at }
  }

  /// Returns the length of a timestamp at the given index, such as `2026-11-21T03:40:53.726339361Z` or
  /// `2026-11-21 03:40:53 +0000 UTC`.
  private static func timestampLength(in scalars: [UnicodeScalar], at: Int) -> Int? {
    func endIndex(ofPattern pattern: String, startingAt index: Int) -> Int? {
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
    guard var end = endIndex(ofPattern: "0000-00-00T00:00:00", startingAt: at) else { return nil }
    if end < scalars.count, scalars[end] == "." {
      let digits = scalars[(end + 1)...].prefix(while: GeneratedIDScanner.isDigit).count
      if digits > 0 { end += 1 + digits }
    }
    if end < scalars.count, scalars[end] == "Z" { return end + 1 - at }
    for zone in ["±00:00", "±0000", " ±00:00", " ±0000"] {
      guard let stop = endIndex(ofPattern: zone, startingAt: end) else { continue }
      return (GeneratedIDScanner.matchesText(in: scalars, at: min(stop, scalars.count), text: " UTC") ? stop + 4 : stop)
        - at
    }
    return end - at
  }
}
