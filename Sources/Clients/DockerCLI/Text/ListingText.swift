import EngineTypes
import SimBase

extension String {
  /// Splits the string at each `separator`, keeping empty parts.
  package func splitKeepingEmpty(separatedBy separator: String) -> [String] {
    var parts: [String] = []
    var rest = self[...]
    while let hit = rest.firstRange(of: separator) {
      parts.append(String(rest[..<hit.lowerBound]))
      rest = rest[hit.upperBound...]
    }
    return parts + [String(rest)]
  }

  /// Splits the string at the first `separator`, like Go's `strings.Cut`. Returns nil if there is none.
  package func splitOnce(_ separator: Character) -> (before: String, after: String)? {
    guard let index = firstIndex(of: separator) else { return nil }
    return (String(self[..<index]), String(self[self.index(after: index)...]))
  }
}

/// Returns an ID as listings show it: its first twelve characters, without an algorithm prefix.
package func truncatedID(_ id: String) -> String {
  let bare = id.splitOnce(":")?.after ?? id
  return String(bare.prefix(12))
}

/// Capitalizes the first letter and lower-cases the rest, as `inspect --pretty` does.
package func capitalizedWord(_ text: String) -> String { text.prefix(1).uppercased() + text.dropFirst().lowercased() }

/// Formats a date as `inspect --pretty` does: `2026-11-21 03:05:54.384870186 +0000 utc`.
package func formatPrettyDate(_ date: Timestamp?) -> String { formatGoTime(date).lowercased() }

/// Converts `key=value` strings to a map. A string without `=` has an empty value.
package func parseKeyValuePairs(_ pairTexts: [String]) -> SortedMap<String, String> {
  SortedMap(pairTexts.map { word in word.splitOnce("=").map { ($0.before, $0.after) } ?? (word, "") })
}

/// Percent-encodes the characters of `text` that a URL path cannot contain.
package func pathEscaped(_ text: String) -> String { PercentEncoding.encode(text.utf8, allowing: "$&+,/:;=@") }

private let base64Digits = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)

/// Encodes bytes as padded Base64.
package func base64Text(_ bytes: [UInt8], urlSafe: Bool = false) -> String {
  var result: [UInt8] = []
  for start in stride(from: 0, to: bytes.count, by: 3) {
    let group = bytes[start..<min(start + 3, bytes.count)]
    var bits = group.reduce(0) { $0 << 8 | Int($1) } << (8 * (3 - group.count))
    bits &= 0xFF_FFFF
    for index in 0..<4 {
      result.append(index <= group.count ? base64Digits[bits >> (18 - 6 * index) & 63] : UInt8(ascii: "="))
    }
  }
  let text = String(decoding: result, as: UTF8.self)
  return urlSafe ? text.replacing("+", with: "-").replacing("/", with: "_") : text
}

/// Decodes Base64, skipping characters outside its alphabet.
package func decodedBase64(_ text: String) -> [UInt8] {
  var result: [UInt8] = []
  var bits = 0
  var count = 0
  for byte in text.utf8 {
    guard let digit = base64Digits.firstIndex(of: byte) else { continue }
    bits = bits << 6 | digit
    count += 6
    if count >= 8 {
      count -= 8
      result.append(UInt8(bits >> count & 0xFF))
    }
  }
  return result
}

/// Splits a command line into words as a shell would, honouring quotes and backslashes. If `hasComments` is true, `#`
/// begins a comment; Compose passes false. Errors have the same text as those of Go's shlex library.
///
/// Source: google/shlex as docker/cli uses it (`--entrypoint`, `--args`).
package func splitShellWords(_ text: String, hasComments: Bool = true) throws(FlagError) -> [String] {
  var fields: [String] = []
  var word = ""
  var isInWord = false
  var quote: Character?
  var rest = text[...]
  while let character = rest.popFirst() {
    switch (character, quote) {
    case ("\\", "'"): word.append(character)
    case ("\\", _):
      guard let next = rest.popFirst() else { throw FlagError("EOF found after escape character") }
      word.append(next)
      isInWord = true
    case (let character, let open?) where character == open: quote = nil
    case ("'", nil), ("\"", nil):
      quote = character
      isInWord = true
    case ("#", nil) where hasComments && !isInWord: rest = rest.drop { !$0.isNewline }
    case (" ", nil), ("\t", nil), ("\n", nil), ("\r", nil), ("\r\n", nil):
      if isInWord { fields.append(word) }
      word = ""
      isInWord = false
    default:
      word.append(character)
      isInWord = true
    }
  }
  if quote != nil { throw FlagError("EOF found when expecting closing quote") }
  if isInWord { fields.append(word) }
  return fields
}

/// Parses one line of CSV into fields. Quotes protect commas, and a doubled quote is a literal quote.
///
/// Source: Go `encoding/csv`.
package func parseCSVFields(_ text: String) throws(FlagError) -> [String] {
  if text.isEmpty { throw FlagError("EOF") }
  var fields: [String] = []
  var field = ""
  var isQuoted = false
  var rest = text[...]
  var isAtStart = true
  var column = 0
  while let character = rest.popFirst() {
    column += 1
    if isQuoted {
      if character == "\"", rest.first == "\"" {
        field.append(character)
        rest.removeFirst()
      } else if character == "\"" {
        isQuoted = false
      } else {
        field.append(character)
      }
    } else if character == "\"", isAtStart {
      isQuoted = true
    } else if character == "\"" {
      throw FlagError("parse error on line 1, column \(column): bare \" in non-quoted-field")
    } else if character == "," {
      fields.append(field)
      field = ""
      isAtStart = true
      continue
    } else {
      field.append(character)
    }
    isAtStart = false
  }
  if isQuoted {
    throw FlagError("parse error on line 1, column \(column + 1): extraneous or missing \" in quoted-field")
  }
  return fields + [field]
}
