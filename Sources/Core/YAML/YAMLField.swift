import SimBase

/// A value in a user's YAML file, with typed accessors whose errors give its file, line and key path.
package struct YAMLField {
  package let node: YAMLNode
  /// The key path of this value, such as `health.interval`.
  package let path: String
  package let file: String

  /// Parses a YAML file and returns its non-empty documents.
  package static func parseDocuments(of text: String, file: String) throws(YAMLFileError) -> [YAMLField] {
    var documents: [YAMLField] = []
    do throws(YAMLError) {
      var stream = try YAMLDocumentParser(Array(text.utf8))
      while let node = try stream.next() { documents.append(YAMLField(node: node, path: "", file: file)) }
    } catch {
      if let line = MergeConflict.firstLine(in: text) {
        throw YAMLFileError(file, line: line, MergeConflict.message + ".")
      }
      throw YAMLFileError(file, line: error.line, "not YAML: \(error.problem).")
    }
    return documents.filter { !$0.isNull }
  }

  /// Returns an error with this value's location.
  package func validationError(_ message: String) -> YAMLFileError {
    YAMLFileError(file, line: node.line, path.isEmpty ? message : "`\(path)`: \(message)")
  }

  // MARK: Scalars

  /// Whether the value is a scalar.
  package var isText: Bool { node.text != nil }

  /// Whether the value is null, as after a key whose lines are all commented out.
  package var isNull: Bool { (try? node.resolvedScalar()) == .null }

  /// Whether the value is an unquoted integer.
  package var isBareNumber: Bool {
    if case .scalar(let text, let isPlain) = node.content { isPlain && Int(text) != nil } else { false }
  }

  /// Returns the scalar as a string. A number or Boolean is returned as written.
  package func stringValue() throws(YAMLFileError) -> String {
    guard let text = node.text else { throw validationError("expected a string.") }
    return text
  }

  /// Returns the value of the choice that the scalar names, or throws if none matches.
  package func parseChoice<Value>(_ choices: [(word: String, value: Value)]) throws(YAMLFileError) -> Value {
    let word = try stringValue()
    if let choice = choices.first(where: { $0.word == word }) { return choice.value }
    throw validationError("'\(word)' is none of \(choices.map(\.word).joined(separator: ", ")).")
  }

  /// Parses a Boolean: `true` or `false`, in lower case, capitalized or upper case.
  package func boolValue() throws(YAMLFileError) -> Bool {
    let word = try stringValue()
    guard case .bool(let value) = YAMLScalar(plain: word) else {
      throw validationError("'\(word)' is none of true, false.")
    }
    return value
  }

  /// Parses an integer within a range.
  package func intValue(in range: ClosedRange<Int>) throws(YAMLFileError) -> Int {
    let text = try stringValue()
    guard let number = Int(text), range.contains(number) else {
      throw validationError("'\(text)' is not an integer from \(range.lowerBound) to \(range.upperBound).")
    }
    return number
  }

  /// Parses a duration: `200ms`, `5s`, `2h45m`, `21d`.
  package func durationValue() throws(YAMLFileError) -> Duration { try parseDuration(stringValue()) }

  /// Parses part of this value as a duration, reporting errors at this value's location.
  package func parseDuration(_ text: String) throws(YAMLFileError) -> Duration {
    guard let duration = Duration(parsing: text), duration >= .zero else {
      throw validationError("'\(text)' is not a duration; write 200ms, 5s, 2h45m or 21d.")
    }
    return duration
  }

  /// Parses a size in bytes, such as `48MB`, `1.5GiB` or `4096`.
  package func byteCount() throws(YAMLFileError) -> UInt64 {
    let text = try stringValue()
    let digits = text.prefix { $0.isNumber || $0 == "." }
    let unit = text.dropFirst(digits.count).drop { $0 == " " }
    guard let count = Double(digits), let scale = YAMLField.units[String(unit)], count * scale < 1e15 else {
      throw validationError("'\(text)' is not a size; write 48MB, 1.5GiB or 4096.")
    }
    return UInt64(count * scale)
  }

  private static let units: [String: Double] = [
    "": 1, "B": 1, "kB": 1e3, "KB": 1e3, "MB": 1e6, "GB": 1e9, "KiB": 1_024, "MiB": 1_048_576, "GiB": 1_073_741_824,
  ]

  // MARK: Lists and mappings

  /// The elements of a list; a single value is a list of one.
  package func elements() throws(YAMLFileError) -> [YAMLField] {
    switch node.content {
    case .sequence(let elements):
      // A dash with nothing after it is no element.
      elements.enumerated().map { YAMLField(node: $0.element, path: "\(path)[\($0.offset)]", file: file) }
        .filter { $0.node.content != .scalar("", isPlain: true) }
    case .scalar: isNull ? [] : [self]
    default: throw validationError("expected a list.")
    }
  }

  /// Returns the elements of a YAML list as strings.
  package func stringValues() throws(YAMLFileError) -> [String] {
    var texts: [String] = []
    for element in try elements() { texts.append(try element.stringValue()) }
    return texts
  }

  /// Parses a command as in a Dockerfile: a list is the arguments, and a string is run by the shell.
  package func commandArguments() throws(YAMLFileError) -> [String] {
    if let line = node.text, !isNull { return ["/bin/sh", "-c", line] }
    return try stringValues()
  }

  /// The keys and values of a mapping, in order.
  package func pairs() throws(YAMLFileError) -> [(key: String, value: YAMLField)] {
    if isNull { return [] }
    guard case .mapping(let mapping) = node.content else {
      throw validationError("expected a mapping of keys to values.")
    }
    var pairs: [(key: String, value: YAMLField)] = []
    for pair in mapping {
      guard let key = pair.key.text else { throw validationError("a key must be a string.") }
      pairs.append((key, YAMLField(node: pair.value, path: path.isEmpty ? key : "\(path).\(key)", file: file)))
    }
    return pairs
  }

  /// Returns the string keys and values of a mapping, or of a list of `KEY=value` entries.
  package func keyValueStrings() throws(YAMLFileError) -> [(key: String, value: String)] {
    var pairs: [(key: String, value: String)] = []
    if case .mapping = node.content {
      for (key, value) in try self.pairs() { pairs.append((key, try value.stringValue())) }
    } else {
      pairs = try stringValues().map { text in
        let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        return (String(parts[0]), parts.count > 1 ? String(parts[1]) : "")
      }
    }
    // Entries without a name are skipped, not rejected: existing labs have stored such files and must still open.
    return pairs.filter { !$0.key.isEmpty }
  }

  /// Returns the error for an unknown key, listing the valid keys.
  package func unknownKeyError(validKeys known: [String]) -> YAMLFileError {
    validationError("there is no such key; there are \(known.joined(separator: ", ")).")
  }
}
