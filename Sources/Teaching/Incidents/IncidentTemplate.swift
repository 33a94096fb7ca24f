import SimBase
import YAML

/// The values of placeholders, by name. In a text, `<name>` stands for the value.
package typealias Placeholders = [String: String]

extension String {
  /// The names of the placeholders in this text.
  var placeholders: [String] {
    split(separator: "<", omittingEmptySubsequences: false).dropFirst().compactMap(Self.name)
  }

  /// Replaces each placeholder that has a value, also within those values.
  func filled(with values: Placeholders) -> String {
    let parts = split(separator: "<", omittingEmptySubsequences: false)
    return parts.dropFirst().reduce(into: String(parts[0])) { text, part in
      guard let name = Self.name(opening: part), let value = values[name] else { return text += "<" + part }
      // A value that mentions itself is not replaced again.
      text += value.includes("<") ? value.filled(with: values.filter { $0.key != name }) : value
      text += part.dropFirst(name.count + 1)
    }
  }

  private static func name(opening part: Substring) -> String? {
    let name = part.prefix { ("a"..."z").contains($0) || $0 == "-" }
    return !name.isEmpty && part.dropFirst(name.count).first == ">" ? String(name) : nil
  }
}

/// A sentence in English and Korean.
struct TranslatedText: Sendable {
  private var english: String = ""
  private var korean: String?

  /// Reads `{en: …, ko: …}`, or one text for both languages.
  init(_ field: YAMLField) throws(YAMLFileError) {
    guard !field.isText else {
      english = try field.stringValue().trimmed()
      return
    }
    for (key, value) in try field.pairs() {
      switch key {
      case "en": english = try value.stringValue().trimmed()
      case "ko": korean = try value.stringValue().trimmed()
      default: throw value.unknownKeyError(validKeys: ["en", "ko"])
      }
    }
    if english.isEmpty { throw field.validationError("it needs a text, or `en:` with one.") }
  }

  func text(inKorean isKorean: Bool) -> String { isKorean ? korean ?? english : english }
}

/// Placeholders, each with the values among which the seed chooses.
struct ValueChoices: Sendable {
  private(set) var choices: SortedMap<String, [String]> = [:]

  init() {}

  init(_ field: YAMLField) throws(YAMLFileError) {
    for (name, value) in try field.pairs() {
      choices[name] = try value.stringValues()
      if choices[name] == [] { throw value.validationError("it needs at least one value.") }
    }
  }

  func draw(using random: inout SeededRNG) -> Placeholders {
    Dictionary(uniqueKeysWithValues: choices.map { ($0.key, random.pick($0.value) ?? "") })
  }
}

extension YAMLField {
  /// Returns the value of a key that a mapping must have.
  func required(_ key: String) throws(YAMLFileError) -> YAMLField {
    guard let value = try optional(key) else { throw validationError("`\(key):` is missing.") }
    return value
  }

  func optional(_ key: String) throws(YAMLFileError) -> YAMLField? {
    try pairs().first { $0.key == key && !$0.value.isNull }?.value
  }
}
