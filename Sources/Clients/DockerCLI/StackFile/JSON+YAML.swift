import EngineTypes
import SimBase
import YAML

extension JSON {
  /// Parses the first document of a YAML file, as Docker does. An empty file is `null`.
  public init(yaml bytes: [UInt8]) throws(YAMLError) {
    guard let document = try YAMLDocumentParser.firstDocument(in: bytes) else {
      self = .null
      return
    }
    self = try JSON(document)
  }

  /// Converts a YAML node to JSON.
  package init(_ node: YAMLNode) throws(YAMLError) {
    switch node.content {
    case .scalar: self = JSON(try node.resolvedScalar() ?? .null)
    case .sequence(let elements):
      var values: [JSON] = []
      for element in elements { values.append(try JSON(element)) }
      self = .array(values)
    case .mapping(let pairs):
      var fields: [Field] = []
      for pair in pairs { fields.append(.init(try JSON.decodeMappingKey(pair.key), try JSON(pair.value))) }
      self = .object(fields)
    }
  }

  package init(_ scalar: YAMLScalar) {
    switch scalar {
    case .null: self = .null
    case .bool(let value): self = .bool(value)
    case .int(let value): self = .int(value)
    case .double(let value): self = .double(value)
    case .date(let text), .text(let text): self = .string(text)
    }
  }

  /// Returns a YAML mapping key as a string. Throws if the key is not a string, such as a number or a boolean, because
  /// Docker rejects such keys.
  private static func decodeMappingKey(_ node: YAMLNode) throws(YAMLError) -> String {
    guard let scalar = try node.resolvedScalar() else {
      // This is usually an unrendered template placeholder, such as `{{ NAME }}`.
      let problem = "invalid map key: \(try JSON(node).goSyntax)"
      throw YAMLError("yaml: \(problem)", problem: problem, line: node.line)
    }
    if case .text(let text) = scalar { return text }
    throw YAMLError(
      "json: unsupported type: map[interface {}]interface {}",
      problem: "a mapping key must be a string; put it in quotes",
      line: node.line)
  }

  /// The value in Go syntax, as the format verb `%#v` prints it.
  private var goSyntax: String {
    switch self {
    case .null: "interface {}(nil)"
    case .string(let text): text.goQuoted
    case .array(let elements): "[]interface {}{\(elements.map(\.goSyntax).joined(separator: ", "))}"
    case .object(let fields):
      "map[string]interface {}{"
        + fields.sorted { $0.key < $1.key }.map { "\($0.key.goQuoted):\($0.value.goSyntax)" }.joined(separator: ", ")
        + "}"
    default: text
    }
  }
}
