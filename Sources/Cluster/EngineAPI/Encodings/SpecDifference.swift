import EngineTypes

/// A value that differs between two JSON documents.
package struct SpecDifference: Equatable {
  /// The value's path, such as `Spec.EndpointSpec.Ports[0].Protocol`.
  package let path: String
  /// The value in each of the two documents, or nil where it is absent.
  package let values: [String?]

  package init(path: String, values: [String?]) {
    self.path = path
    self.values = values
  }

  /// Replaces the IDs of networks, configs and secrets in a spec with names, so that two specs can be compared.
  package static func replacingIDs(in value: JSON, by names: [String: String]) -> JSON {
    switch value {
    case .string(let text): .string(names[text] ?? text)
    case .array(let elements): .array(elements.map { replacingIDs(in: $0, by: names) })
    case .object(let fields): .object(fields.map { JSON.Field($0.key, replacingIDs(in: $0.value, by: names)) })
    case .null, .bool, .int, .double: value
    }
  }

  /// Returns all differences in document order. An array that contains no objects is compared as one value.
  package static func differences(between a: JSON, and b: JSON, at path: String = "") -> [SpecDifference] {
    if a == b { return [] }
    let present = [a, b].filter { !$0.isNull }
    var seen: Set<String> = []
    let keys = present.flatMap { $0.fields ?? [] }.map(\.key).filter { seen.insert($0).inserted }
    if !keys.isEmpty, present.allSatisfy({ $0.fields != nil }) {
      return keys.flatMap { differences(between: a[$0], and: b[$0], at: path.isEmpty ? $0 : "\(path).\($0)") }
    }
    let lists = present.compactMap(\.array)
    if lists.count == present.count, lists.joined().contains(where: { $0.fields != nil }) {
      return (0..<(lists.map(\.count).max() ?? 0)).flatMap {
        differences(between: a[$0], and: b[$0], at: "\(path)[\($0)]")
      }
    }
    return [SpecDifference(path: path, values: [a, b].map { $0.isNull ? nil : $0.string ?? $0.text })]
  }
}
