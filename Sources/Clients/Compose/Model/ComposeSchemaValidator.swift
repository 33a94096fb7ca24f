import DockerCLI
import EngineTypes
import SimBase

/// Validates a Compose file against the schema. Of all errors found, only the most deeply nested is reported.
///
/// Source: compose-spec/compose-go `schema/schema.go` (`getMostSpecificError`); santhosh-tekuri/jsonschema `kind/kind.go`.
struct ComposeSchemaValidator {
  private var depth = -1
  private var errorMessage = ""

  /// Returns the most specific schema error in a document, or nil if the document is valid.
  static func mostSpecificError(in document: JSON) -> String? {
    var check = ComposeSchemaValidator()
    check.checkStructure(named: "Project", value: document, at: ComposeKeyPath())
    return check.depth < 0 ? nil : check.errorMessage
  }

  private mutating func recordError(
    at path: ComposeKeyPath, message text: String, isAboutChildKeys isAboutProperties: Bool = false
  ) {
    let deepness = path.parts.count + (isAboutProperties ? 1 : 0)
    guard deepness > depth else { return }
    depth = deepness
    errorMessage = "\(path) \(text)"
  }

  private mutating func checkStructure(named name: String, value: JSON, at path: ComposeKeyPath) {
    guard let fields = value.fields else { return recordError(at: path, message: "must be a mapping") }
    let known = ComposeSpecSchema.compose[name]
    let others = fields.map(\.key).filter { key in !key.hasPrefix("x-") && !known.contains { $0.name == key } }
    rejectUnknownProperties(others, at: path)
    let required = ["Dependency": ["condition"], "Mount": ["type"], "Device": ["source"]][name] ?? []
    let missing = required.filter { value[field: $0] == nil }
    // For a field that has a short syntax, compose-go reports the error for the short syntax.
    let message = name == "Dependency" ? "missing property 'condition'" : "must be a string"
    if !missing.isEmpty { recordError(at: path, message: message) }
    for field in fields {
      guard let declared = known.first(where: { $0.name == field.key }) else { continue }
      checkValue(ofType: declared.kind, value: field.value, at: path.appending(field.key))
    }
  }

  private mutating func rejectUnknownProperties(_ names: [String], at path: ComposeKeyPath) {
    if names.isEmpty { return }
    let list = names.sorted().map { "'\($0)'" }.joined(separator: ", ")
    recordError(at: path, message: "additional properties \(list) not allowed", isAboutChildKeys: true)
  }

  private mutating func checkValue(ofType kind: String, value: JSON, at path: ComposeKeyPath) {
    if kind.hasPrefix("[]") { return checkList(elementType: String(kind.dropFirst(2)), value: value, at: path) }
    if kind.hasPrefix("{}") { return checkMapping(elementType: String(kind.dropFirst(2)), value: value, at: path) }
    if kind.first?.isUppercase == true {
      // The short syntax of `build` is its context path.
      if kind == "Build", value.string != nil { return }
      return checkStructure(named: kind, value: value, at: path)
    }
    if let allowedValues = kind.splitOnce(":")?.after {
      return checkEnumValue(allowedValues: allowedValues.split(separator: "|").map(String.init), value: value, at: path)
    }
    checkBasicType(kind, value: value, at: path)
  }

  private mutating func checkList(elementType element: String, value: JSON, at path: ComposeKeyPath) {
    guard let elements = value.array else { return recordError(at: path, message: "must be a array") }
    for (index, entry) in elements.enumerated() {
      let here = path.appending(String(index))
      let isShort = entry.string != nil || element == "Port" && entry.double != nil
      if isShort, ["Port", "Mount", "Reference", "Device"].contains(element) { continue }
      if element == "Port", entry.fields == nil { return recordError(at: here, message: "must be a number") }
      if entry.fields == nil, ["Mount", "Reference", "Device"].contains(element) {
        return recordError(at: here, message: "must be a string")
      }
      checkValue(ofType: element, value: entry, at: here)
    }
  }

  private mutating func checkMapping(elementType element: String, value: JSON, at path: ComposeKeyPath) {
    let hasListForm = element == "Dependency" || element == "Attachment"
    if hasListForm, value.array != nil { return checkBasicType("texts", value: value, at: path) }
    guard let fields = value.fields else {
      return recordError(at: path, message: hasListForm ? "must be a array" : "must be a mapping")
    }
    let isNamed = { (key: String) in
      !key.isEmpty && key.utf8.allSatisfy { "._-".utf8.contains($0) || isWordByte($0) }
    }
    rejectUnknownProperties(fields.map(\.key).filter { !isNamed($0) }, at: path)
    for field in fields where isNamed(field.key) {
      let mayBeEmpty = ["Attachment", "Network", "Volume"].contains(element)
      if field.value.isNull, mayBeEmpty { continue }
      checkValue(ofType: element, value: field.value, at: path.appending(field.key))
    }
  }

  private mutating func checkEnumValue(allowedValues: [String], value: JSON, at path: ComposeKeyPath) {
    guard let text = value.string else { return recordError(at: path, message: "must be a string") }
    if allowedValues.contains(text) { return }
    recordError(at: path, message: "value must be one of \(allowedValues.map { "'\($0)'" }.joined(separator: ", "))")
  }

  private mutating func checkBasicType(_ kind: String, value: JSON, at path: ComposeKeyPath) {
    let isText = value.string != nil
    let isNumber = value.double != nil
    let isWhole = value.int != nil
    switch kind {
    case "any", "files": return
    case "text", "span": if !isText { recordError(at: path, message: "must be a string") }
    case "name":
      guard let text = value.string else { return recordError(at: path, message: "must be a string") }
      if !matchesResourceNamePattern(text) {
        recordError(at: path, message: "'\(text)' does not match pattern '[a-zA-Z0-9][a-zA-Z0-9_.-]+'")
      }
    case "truth": if !isText, value.bool == nil { recordError(at: path, message: "must be a boolean or string") }
    case "whole", "count", "textOrNumber":
      if !isText, !isWhole { recordError(at: path, message: "must be a integer or string") }
    case "number", "bytes", "mode":
      if !isText, !isNumber { recordError(at: path, message: "must be a number or string") }
    case "texts", "textsOrNumbers":
      guard let elements = value.array else { return recordError(at: path, message: "must be a array") }
      for (index, element) in elements.enumerated() where element.string == nil {
        if kind == "textsOrNumbers", element.double != nil { continue }
        recordError(
          at: path.appending(String(index)),
          message: kind == "texts" ? "must be a string" : "must be a number or string")
      }
    case "textOrTexts", "test", "command":
      if isText || value.isNull && kind == "command" { return }
      if value.array == nil {
        return recordError(at: path, message: kind == "command" ? "must be a null" : "must be a string")
      }
      checkBasicType("texts", value: value, at: path)
    case "map", "environment", "options", "hosts": checkKeyValuePairs(ofType: kind, value: value, at: path)
    case "external":
      if value.bool == nil, value.fields == nil, !isText {
        recordError(at: path, message: "must be a boolean, mapping or string")
      }
    case "ulimits":
      guard let fields = value.fields else { return recordError(at: path, message: "must be a mapping") }
      for field in fields where field.value.int == nil && field.value.string == nil {
        let isWhole = ["soft", "hard"].allSatisfy { field.value[field: $0] != nil }
        if !isWhole { recordError(at: path.appending(field.key), message: "must be a integer or string") }
      }
    default: preconditionFailure("no kind \(kind) in the model")
    }
  }

  private mutating func checkKeyValuePairs(ofType kind: String, value: JSON, at path: ComposeKeyPath) {
    if kind != "options", value.array != nil { return checkBasicType("texts", value: value, at: path) }
    guard let fields = value.fields else { return recordError(at: path, message: "must be a mapping") }
    for field in fields {
      let isHosts = kind == "hosts" && field.value.array != nil
      if field.value.fields == nil && field.value.array == nil || isHosts { continue }
      recordError(
        at: path.appending(field.key),
        message: kind == "hosts" ? "must be a string" : "must be a boolean, null, number or string")
    }
  }

  /// Returns whether `[a-zA-Z0-9][a-zA-Z0-9_.-]+` matches anywhere in `text`; the schema's pattern is not anchored.
  private func matchesResourceNamePattern(_ text: String) -> Bool {
    let bytes = Array(text.utf8)
    return bytes.indices.dropLast().contains { index in
      isWordByte(bytes[index]) && (isWordByte(bytes[index + 1]) || "_.-".utf8.contains(bytes[index + 1]))
    }
  }
}

private func isWordByte(_ byte: UInt8) -> Bool {
  (48...57).contains(byte) || (65...90).contains(byte) || (97...122).contains(byte)
}
