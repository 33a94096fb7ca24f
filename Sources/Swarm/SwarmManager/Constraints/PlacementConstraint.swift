import EngineTypes
import SimBase
import SwarmModel

/// One placement constraint: `node.labels.disk==ssd`. All constraints of a service must hold for a node to take its
/// tasks.
///
/// The grammar is `key op value`. The operators are tried in the order `==`, `!=`; the first that occurs anywhere
/// splits the text at its first occurrence, and both sides are trimmed. An unknown key is accepted but never matches,
/// whatever its operator. Values are compared whole and without regard to case: there are no patterns.
///
/// Source: moby/swarmkit `manager/constraint/constraint.go`.
public struct PlacementConstraint: Sendable, Equatable {
  /// The comparison operator of a placement constraint: `==` or `!=`.
  public enum Operator: Sendable {
    /// The `==` operator: the node's attribute must equal the value.
    case equal
    /// The `!=` operator: the node's attribute must differ from the value.
    case notEqual
  }

  /// The node attribute to compare. Everything except a label's name is case-insensitive.
  public let key: String
  public let op: Operator
  /// The value that the node attribute is compared with.
  public let value: String

  /// Parses a constraint expression.
  public init(_ text: String) throws(ConstraintSyntaxError) {
    guard let (left, op, right) = PlacementConstraint.splitAtOperator(text) else { throw .noOperator }
    key = left.trimmed()
    value = right.trimmed()
    self.op = op
    if !PlacementConstraint.isValidKey(key) { throw .badKey(key) }
    if !PlacementConstraint.isValidValue(value) { throw .badValue(value) }
  }

  /// Parses a list of constraint expressions, and throws at the first invalid one.
  public static func parse(_ texts: [String]) throws(ConstraintSyntaxError) -> [PlacementConstraint] {
    var parsed: [PlacementConstraint] = []
    for text in texts { parsed.append(try PlacementConstraint(text)) }
    return parsed
  }

  /// Parses a placement's constraints, and returns an empty array if parsing fails. The error is ignored because the
  /// control API has already validated the constraints. Swarmkit's orchestrators ignore it too.
  public static func parseIgnoringErrors(_ placement: Placement?) -> [PlacementConstraint] {
    (try? parse(placement?.constraints ?? [])) ?? []
  }

  /// Returns whether the node satisfies this constraint.
  public func isSatisfiedByNode(_ node: Node) -> Bool {
    let key = asciiLowercased(key)
    switch key {
    case "node.id":
      let namesCapturedID = node.description?.engineLabels[Self.capturedIDLabel] == value
      return isSatisfied(byAttributeValue: namesCapturedID ? value : node.id.description)
    case "node.hostname": return isSatisfied(byAttributeValue: node.hostname)
    case "node.ip": return isSatisfied(byIPAddress: node.status.addr)
    case "node.role": return isSatisfied(byAttributeValue: node.role.apiName)
    case "node.platform.os": return isSatisfied(byAttributeValue: node.description?.os ?? "")
    case "node.platform.arch": return isSatisfied(byAttributeValue: node.description?.architecture ?? "")
    default: break
    }
    if let label = labelName(after: "node.labels.", in: key) {
      return isSatisfied(byAttributeValue: node.spec.annotations.labels[label] ?? "")
    }
    if let label = labelName(after: "engine.labels.", in: key) {
      return isSatisfied(byAttributeValue: node.description?.engineLabels[label] ?? "")
    }
    return false
  }

  /// Returns whether the constraint holds for a node whose attribute has the value `actual`.
  public func isSatisfied(byAttributeValue actual: String) -> Bool {
    // A restored node's label may be hidden.
    if actual.utf8.last == UInt8(ascii: "]"), let hidden = HiddenValue(actual) {
      return hidden.matches(value) == (op == .equal)
    }
    return (asciiLowercased(actual) == asciiLowercased(value)) == (op == .equal)
  }

  /// Matches a node's IP address. A value that is neither an address nor a subnet never matches, not even with `!=`.
  private func isSatisfied(byIPAddress text: String) -> Bool {
    let address = DualStackIPAddress(text)
    if let wanted = DualStackIPAddress(value) { return (wanted == address) == (op == .equal) }
    guard let subnet = DualStackSubnet(value) else { return false }
    return (address.map(subnet.contains) ?? false) == (op == .equal)
  }

  /// Returns the label name that follows `prefix` in the key, in its original case.
  private func labelName(after prefix: String, in lowercasedKey: String) -> String? {
    guard lowercasedKey.hasPrefix(prefix), lowercasedKey.utf8.count > prefix.utf8.count else { return nil }
    return String(key.dropFirst(prefix.count))
  }

  private static func splitAtOperator(_ text: String) -> (Substring, Operator, Substring)? {
    for (sign, op) in [("==", Operator.equal), ("!=", Operator.notEqual)] {
      let bytes = Array(text.utf8)
      let wanted = Array(sign.utf8)
      guard bytes.count >= 2, let offset = (0...bytes.count - 2).first(where: { Array(bytes[$0..<$0 + 2]) == wanted })
      else { continue }
      let cut = text.utf8.index(text.startIndex, offsetBy: offset)
      return (text[..<cut], op, text[text.utf8.index(cut, offsetBy: 2)...])
    }
    return nil
  }

  private static func isValidKey(_ text: String) -> Bool {
    let bytes = Array(text.utf8)
    guard bytes.count >= 2, let first = bytes.first, isLetter(first) || first == UInt8(ascii: "_") else { return false }
    return bytes.dropFirst().allSatisfy { isLetter($0) || isDigit($0) || "-_.".utf8.contains($0) }
  }

  private static func isValidValue(_ text: String) -> Bool {
    !text.isEmpty
      && text.utf8.allSatisfy { isLetter($0) || isDigit($0) || ":-_ \t\n\u{0C}\r.*()?+[]\\^$|/".utf8.contains($0) }
  }
}

extension [PlacementConstraint] {
  /// Returns whether the node satisfies all constraints.
  public func areAllSatisfied(by node: Node) -> Bool { allSatisfy { $0.isSatisfiedByNode(node) } }
}

/// A constraint syntax error. The messages are swarmkit's, and reach users with the gRPC code Unknown.
public enum ConstraintSyntaxError: Error, Sendable, Equatable, CustomStringConvertible {
  /// The constraint expression contains neither `==` nor `!=`.
  case noOperator
  /// The key is not a letter or `_` followed by at least one of `[a-z0-9-_.]`.
  case badKey(String)
  /// The value is empty or has a character that is not allowed.
  case badValue(String)

  /// The text that users see.
  public var description: String {
    switch self {
    case .noOperator: "constraint expected one operator from ==, !="
    case .badKey(let key): "key '\(key)' is invalid"
    case .badValue(let value): "value '\(value)' is invalid"
    }
  }
}

private func isLetter(_ byte: UInt8) -> Bool {
  (byte | 0x20) >= UInt8(ascii: "a") && (byte | 0x20) <= UInt8(ascii: "z")
}
private func isDigit(_ byte: UInt8) -> Bool { byte >= UInt8(ascii: "0") && byte <= UInt8(ascii: "9") }

/// Lowercases ASCII letters only, because constraints cannot contain other letters.
private func asciiLowercased(_ text: String) -> String {
  String(decoding: text.utf8.map { $0 >= 0x41 && $0 <= 0x5A ? $0 | 0x20 : $0 }, as: UTF8.self)
}

extension PlacementConstraint {
  /// The engine label with the ID that a restored node had in the captured swarm. Constraints and commands may use that
  /// ID in place of the node's own.
  public static let capturedIDLabel: String = "swarmlab.captured-id"
}
