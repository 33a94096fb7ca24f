import EngineTypes
import SimBase

/// A parsed URL query such as `all=1&filters=%7B%7D`. If a parameter is repeated, its first value is used.
///
/// Source: Go `net/url` (`ParseQuery`); moby/moby `daemon/server/httputils/form.go`.
public struct URLQuery: Sendable, Equatable {
  private struct Pair: Sendable, Equatable {
    let name: String
    let value: String
  }
  private let pairs: [Pair]

  /// Parses a query string, given without the question mark.
  public init(_ text: String) {
    pairs = text.split(separator: "&").map { part in
      let equals = part.firstIndex(of: "=")
      let value = equals.map { part[part.index(after: $0)...] } ?? ""
      return Pair(
        name: PercentEncoding.decodeText(part[..<(equals ?? part.endIndex)], plusIsSpace: true),
        value: PercentEncoding.decodeText(value, plusIsSpace: true))
    }
  }

  /// The first value of a parameter; empty if it is absent.
  public subscript(name: String) -> String { pairs.first { $0.name == name }?.value ?? "" }
  /// Returns all values of a parameter, in order.
  public func allValues(ofParameter name: String) -> [String] { pairs.filter { $0.name == name }.map(\.value) }
  /// Returns whether a parameter is present.
  public func hasParameter(_ name: String) -> Bool { pairs.contains { $0.name == name } }

  /// Parses a Boolean parameter as most routes do: anything but empty, `0`, `no`, `false` and `none` is true.
  public func boolValue(_ name: String) -> Bool {
    !["", "0", "no", "false", "none"].contains(self[name].trimmed().lowercased())
  }

  /// Parses a Boolean parameter, and returns the given default if the parameter is not present.
  public func boolValue(_ name: String, default absent: Bool) -> Bool { hasParameter(name) ? boolValue(name) : absent }

  /// Parses a Boolean parameter as Go's `ParseBool` does; false if absent or empty, nil if invalid.
  func boolValueIfValid(named name: String) -> Bool? {
    self[name].isEmpty ? false : Bool(go: self[name])
  }

  /// Parses a Boolean parameter strictly. The error message includes that of Go's `ParseBool`.
  func parseStrictBool(_ name: String) throws(APIError) -> Bool {
    if let flag = boolValueIfValid(named: name) { return flag }
    let value = self[name]
    throw APIError(
      .invalidParameter,
      "invalid value for \(name): \(value): strconv.ParseBool: parsing \(value.goQuoted): invalid syntax")
  }

  /// Parses the `version` parameter: the version of the swarm object that an update is based on. `kind` is the object
  /// type to name in an error, such as `service`.
  func parseObjectVersion(objectType kind: String) throws(APIError) -> UInt64 {
    try URLQuery.parseObjectVersion(self["version"], objectType: kind)
  }

  /// Parses an object version number. `kind` names the object in the error.
  static func parseObjectVersion(_ text: String, objectType kind: String) throws(APIError) -> UInt64 {
    switch GoNumberParser.parseUInt(text) {
    case .success(let number): return number
    case .failure(let error):
      throw APIError(
        .invalidParameter,
        "invalid \(kind) version '\(text)': \(error.goErrorMessage(functionName: "ParseUint", input: text))")
    }
  }
}

/// Parses integers as Go's `strconv` package does.
enum GoNumberParser {
  /// The reason why a string is not a valid number.
  enum ParseError: Error {
    case syntax
    case range

    /// Returns Go's error message for this failure, such as `strconv.ParseUint: parsing "": invalid syntax`.
    func goErrorMessage(functionName function: String, input text: String) -> String {
      let reason = self == .syntax ? "invalid syntax" : "value out of range"
      return "strconv.\(function): parsing \(text.goQuoted): \(reason)"
    }
  }

  static func parseUInt(_ text: String) -> Result<UInt64, ParseError> {
    if text.isEmpty || !text.utf8.allSatisfy({ 48...57 ~= $0 }) { return .failure(.syntax) }
    return UInt64(text).map { .success($0) } ?? .failure(.range)
  }

  static func parseInt(_ text: String) -> Result<Int64, ParseError> {
    let digits = text.first == "-" || text.first == "+" ? text.dropFirst() : text[...]
    if digits.isEmpty || !digits.utf8.allSatisfy({ 48...57 ~= $0 }) { return .failure(.syntax) }
    return Int64(text).map { .success($0) } ?? .failure(.range)
  }
}

extension Bool {
  /// Parses a Boolean as Go's `strconv.ParseBool` does; nil if invalid.
  init?(go text: String) {
    switch text {
    case "1", "t", "T", "true", "TRUE", "True": self = true
    case "0", "f", "F", "false", "FALSE", "False": self = false
    default: return nil
    }
  }
}
