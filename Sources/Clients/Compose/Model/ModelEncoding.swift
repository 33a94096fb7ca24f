import DockerCLI
import EngineTypes
import SimBase

/// Converts Compose values to canonical form: fields in schema order, each value in its declared type.
///
/// Source: compose-spec/compose-go `types/` (`DecodeMapstructure`, `MarshalJSON`, `MarshalYAML`).
struct ComposeValueCanonicalizer {
  /// Whether the output is JSON, which has `null` or `{}` for some fields that YAML omits.
  var isJSON: Bool

  /// Returns `value` in the canonical form of the Compose schema's structure `name`, omitting empty fields. A thrown
  /// error includes the path of the invalid field.
  func encodeStructure(named name: String, value: JSON, at keyPath: String = "") throws(CLIError) -> JSON {
    var result: [JSON.Field] = []
    for field in ComposeSpecSchema.compose[name] {
      let written = value[field: field.name]
      let settled = try written.map { (json) throws(CLIError) in
        try encodeValue(ofType: field.kind, value: json, at: "\(keyPath).\(field.name)")
      }
      if let settled, isWrittenUnderOmitEmpty(settled, field: field) {
        result.append(.init(field.name, settled))
      } else if field.isAlwaysInJSON, isJSON {
        result.append(
          .init(
            field.name, field.kind == "command" ? .null : try encodeStructure(named: field.kind, value: .object([]))))
      }
    }
    if !isJSON { result += (value.withSortedKeys.fields ?? []).filter { $0.key.hasPrefix("x-") } }
    return .object(result)
  }

  /// Returns whether Go's JSON encoder would write this value in a field tagged `omitempty`. The encoder omits a zero
  /// value unless the Go field is a pointer.
  private func isWrittenUnderOmitEmpty(_ value: JSON, field: ComposeSpecSchema.Field) -> Bool {
    switch value {
    case .null: return false
    case .bool(let truth): return truth || field.keepsZero
    case .int(let number): return number != 0 || field.keepsZero
    case .double(let number): return number != 0 || field.keepsZero
    case .string(let text):
      return !text.isEmpty && !(text == "0" && field.kind == "bytes") && !(text == "0s" && !field.keepsZero)
    case .array(let elements): return !elements.isEmpty || field.kind == "command"
    // A pointer to a structure is written even if the structure is empty: `volume: {}`.
    case .object(let fields): return !fields.isEmpty || field.kind.first?.isUppercase == true && !field.isAlwaysInJSON
    }
  }

  private func encodeValue(ofType kind: String, value: JSON, at keyPath: String) throws(CLIError) -> JSON {
    if value.isNull { return .null }
    if kind.hasPrefix("[]") {
      var number = -1
      return try value.mapElements { (element) throws(CLIError) in
        number += 1
        return try encodeStructure(named: String(kind.dropFirst(2)), value: element, at: "\(keyPath)[\(number)]")
      }
    }
    if kind.hasPrefix("{}") {
      let element = String(kind.dropFirst(2))
      return try JSON.object(value.sortedFields).mapValues { (key, entry) throws(CLIError) in
        entry.isNull ? .null : try encodeStructure(named: element, value: entry, at: "\(keyPath)[\(key)]")
      }
    }
    if kind.first?.isUppercase == true { return try encodeStructure(named: kind, value: value, at: keyPath) }
    do throws(CLIError) { return try canonicalizeBasicValue(ofType: kind, value: value) } catch {
      throw CLIError("decoding failed due to the following error(s):\n\n'\(keyPath)' \(error.message)")
    }
  }

  /// Returns a mapping with its keys in output order. `fields` must already be sorted bytewise by key, which is the
  /// order for JSON. For YAML, they are sorted again as the go-yaml library sorts them.
  private func makeOrderedMapping(_ fields: [JSON.Field]) -> JSON {
    isJSON ? .object(fields) : YAMLWriter.sortedMapping(fields)
  }

  private func canonicalizeBasicValue(ofType kind: String, value: JSON) throws(CLIError) -> JSON {
    func jsonArray(_ strings: [String]) -> JSON { .array(strings.map { .string($0) }) }
    switch kind {
    case "truth": return value.string.map { .bool(["true", "yes", "y", "on", "1"].contains($0.lowercased())) } ?? value
    case "whole", "count":
      if kind == "count", value.string?.lowercased() == "all" { return .int(-1) }
      return value.string.flatMap { Int64($0) }.map { .int($0) } ?? value
    case "number":
      guard let number = value.string.flatMap({ Double($0) }) ?? value.double else { return value }
      return Int64(exactly: number).map { .int($0) } ?? .double(number)
    case "bytes":
      if let size = value.int { return .string(String(size)) }
      do throws(FlagError) { return .string(String(try parseByteSize(value.string ?? ""))) } catch {
        throw error.failure
      }
    case "span":
      guard let duration = Duration(go: value.string ?? "") else {
        throw CLIError("time: invalid duration \((value.string ?? "").goQuoted)")
      }
      return .string(duration.description)
    case "mode":
      let bits = value.int ?? value.string.flatMap { Int64($0, radix: 8) } ?? 0
      return .string("0" + String(bits, radix: 8))
    case "textOrNumber", "text", "name": return .string(ComposeValueConverter.scalarToString(value))
    case "texts", "textOrTexts", "textsOrNumbers": return jsonArray(ComposeValueConverter.toStringList(value))
    case "files":
      // A required file is written as just its path.
      return .array(
        ComposeValueConverter.toList(value).map { file in
          file["required"].bool == false ? ["path": file["path"], "required": false] : file[field: "path"] ?? file
        })
    case "command": return jsonArray(try splitCommandIntoArguments(value))
    case "test":
      if let text = value.string { return ["CMD-SHELL", .string(text)] }
      return value
    case "map", "options":
      return makeOrderedMapping(
        ComposeValueConverter.keyValuePairsAsStringMap(value).map { .init($0.key, .string($0.value)) })
    case "environment":
      return makeOrderedMapping(
        (ComposeValueConverter.keyValuePairsAsObject(value).fields ?? []).sorted { $0.key < $1.key }.map {
          .init($0.key, $0.value.isNull ? .null : .string(ComposeValueConverter.scalarToString($0.value)))
        })
    case "hosts": return jsonArray(try formatExtraHosts(value).sorted())
    case "ulimits":
      return try JSON.object(value.sortedFields).mapValues { (_, limit) throws(CLIError) in
        if limit.fields == nil { return try canonicalizeBasicValue(ofType: "whole", value: limit) }
        return [
          "soft": try canonicalizeBasicValue(ofType: "whole", value: limit["soft"]),
          "hard": try canonicalizeBasicValue(ofType: "whole", value: limit["hard"]),
        ]
      }
    default: return value
    }
  }

  private func splitCommandIntoArguments(_ value: JSON) throws(CLIError) -> [String] {
    guard let text = value.string else { return value.stringElements }
    do throws(FlagError) { return try splitShellWords(text, hasComments: false) } catch {
      throw CLIError("invalid command line string")
    }
  }

  /// Returns `extra_hosts` as `name=address` strings, one for each address.
  private func formatExtraHosts(_ value: JSON) throws(CLIError) -> [String] {
    func strippingIPv6Brackets(_ address: String) -> String {
      address.count > 2 && address.hasPrefix("[") && address.hasSuffix("]")
        ? String(address.dropFirst().dropLast()) : address
    }
    if let fields = value.fields {
      return fields.flatMap { field in
        ComposeValueConverter.toStringList(field.value).map { "\(field.key)=\(strippingIPv6Brackets($0))" }
      }
    }
    var result: [String] = []
    for text in value.stringElements {
      guard let (name, addresses) = text.splitOnce("=") ?? text.splitOnce(":") else {
        throw CLIError("invalid additional host, missing IP: \(text)")
      }
      result += addresses.split(separator: ",").map { "\(name)=\(strippingIPv6Brackets(String($0)))" }
    }
    return result
  }
}
