import EngineTypes
import SimBase

/// Writes YAML as go-yaml v3 does: two spaces per level, with lists indented below their key.
package enum YAMLWriter {
  package static func serialize(_ json: JSON) -> String { formatLines(json, indent: 0).map { $0 + "\n" }.joined() }

  private static func formatLines(_ json: JSON, indent: Int) -> [String] {
    let margin = String(repeating: " ", count: indent)
    switch json {
    case .object(let fields):
      return fields.flatMap { field in
        let key = margin + formatScalar(.string(field.key)) + ":"
        if let inline = formatInlineIfPossible(field.value) { return [key + " " + inline] }
        if case .string(let text) = field.value { return formatBlockScalar(text, after: key, indent: indent + 2) }
        return [key] + formatLines(field.value, indent: indent + 2)
      }
    case .array(let elements):
      return elements.flatMap { element in
        if let inline = formatInlineIfPossible(element) { return [margin + "- " + inline] }
        if case .string(let text) = element { return formatBlockScalar(text, after: margin + "-", indent: indent + 2) }
        var nested = formatLines(element, indent: indent + 2)
        if let first = nested.first { nested[0] = margin + "- " + first.dropFirst(indent + 2) }
        return nested
      }
    default: return [margin + formatScalar(json)]
    }
  }

  /// Formats a value for output on the same line as its key. Returns nil if the value needs lines of its own.
  private static func formatInlineIfPossible(_ json: JSON) -> String? {
    switch json {
    case .object(let fields): fields.isEmpty ? "{}" : nil
    case .array(let elements): elements.isEmpty ? "[]" : nil
    case .string(let text): canBeBlockScalar(text) ? nil : formatScalar(json)
    default: formatScalar(json)
    }
  }

  private static func formatScalar(_ json: JSON) -> String {
    switch json {
    case .string(let text): quoteIfNeeded(text)
    case .double(let number): formatGoFloat(number)
    default: json.text
    }
  }

  // MARK: The order of keys

  /// Returns the value with the keys of all its mappings sorted as go-yaml sorts map keys.
  static func withSortedKeys(_ json: JSON) -> JSON {
    if let fields = json.fields { return sortedMapping(fields.map { .init($0.key, withSortedKeys($0.value)) }) }
    return json.array.map { .array($0.map(withSortedKeys)) } ?? json
  }

  /// Returns a mapping of the fields, sorted as go-yaml sorts map keys.
  package static func sortedMapping(_ fields: [JSON.Field]) -> JSON {
    .object(fields.sorted { keySortsBefore($0.key, $1.key) })
  }

  /// Returns whether the first mapping key sorts before the second in go-yaml's order. Runs of digits compare as
  /// numbers, and letters sort after other characters unless they follow a digit.
  ///
  /// Source: go-yaml v3 `sorter.go`.
  private static func keySortsBefore(_ leftKey: String, _ rightKey: String) -> Bool {
    let common = zip(leftKey, rightKey).prefix { $0 == $1 }.count
    let left = leftKey.dropFirst(common)
    let right = rightKey.dropFirst(common)
    guard let a = left.first, let b = right.first else { return !right.isEmpty }
    let sharedDigits = String(leftKey.prefix(common).reversed().prefix(while: \.isNumber).reversed())
    if a.isLetter && b.isLetter { return a < b }
    if a.isLetter || b.isLetter { return sharedDigits.isEmpty ? b.isLetter : a.isLetter }
    func naturalSortKey(remainder rest: Substring, firstCharacter first: Character) -> (Double, Int, Character) {
      let digits = sharedDigits + rest.prefix(while: \.isNumber)
      return (Double(digits) ?? 0, digits.count, first)
    }
    return naturalSortKey(remainder: left, firstCharacter: a) < naturalSortKey(remainder: right, firstCharacter: b)
  }
}
