import EngineTypes
import SimBase

/// Replaces variables in the values of a compose file.
///
/// Supports `$A`, `${A}`, `${A:-b}`, `${A-b}`, `${A:?why}` and `${A?why}`; `$$` is a literal `$`. A default value
/// ends at the first closing brace and is not interpolated. Without braces it extends to the end of the string, so
/// `$A-b` is `${A-b}`.
///
/// Source: docker/cli `cli/compose/template/template.go`, `interpolation/interpolation.go`.
struct StackFileInterpolator {
  let host: any CLIHost

  /// Returns the document with the variables in its values substituted.
  func interpolateDocument(_ document: JSON) throws(CLIError) -> JSON { try interpolateValue(document, at: []) }

  private func interpolateValue(_ json: JSON, at path: [String]) throws(CLIError) -> JSON {
    switch json {
    case .string(let text):
      let replaced: String
      do throws(FlagError) {
        replaced = try substituteVariables(text)
      } catch {
        throw CLIError(
          "invalid interpolation format for \(path.joined(separator: ".")): \(error.reason.goQuoted);"
            + " you may need to escape any $ with another $")
      }
      return replaced == text ? json : try castToFieldType(replaced, at: path)
    case .array(let elements):
      var result: [JSON] = []
      for element in elements { result.append(try interpolateValue(element, at: path + ["[]"])) }
      return .array(result)
    case .object(let members):
      var result: [JSON.Field] = []
      for member in members {
        result.append(.init(member.key, try interpolateValue(member.value, at: path + [member.key])))
      }
      return .object(result)
    default: return json
    }
  }

  private enum ScalarType { case integer, number, truth }

  /// The paths in a stack file whose values are converted from strings to numbers or booleans after interpolation. In a
  /// path, `*` matches any key and `[]` matches any list element.
  private static let kinds: [(path: [String], kind: ScalarType)] = {
    let services: [(String, ScalarType)] = [
      ("configs.[].mode", .integer), ("secrets.[].mode", .integer), ("healthcheck.retries", .integer),
      ("healthcheck.disable", .truth), ("deploy.replicas", .integer), ("deploy.update_config.parallelism", .integer),
      ("deploy.update_config.max_failure_ratio", .number), ("deploy.rollback_config.parallelism", .integer),
      ("deploy.rollback_config.max_failure_ratio", .number), ("deploy.restart_policy.max_attempts", .integer),
      ("deploy.placement.max_replicas_per_node", .integer), ("ports.[].target", .integer),
      ("ports.[].published", .integer), ("ulimits.*", .integer), ("ulimits.*.hard", .integer),
      ("ulimits.*.soft", .integer), ("privileged", .truth), ("oom_score_adj", .integer), ("read_only", .truth),
      ("stdin_open", .truth), ("tty", .truth), ("volumes.[].read_only", .truth), ("volumes.[].volume.nocopy", .truth),
    ]
    let others: [(String, ScalarType)] = [
      ("networks.*.external", .truth), ("networks.*.internal", .truth), ("networks.*.attachable", .truth),
      ("volumes.*.external", .truth), ("secrets.*.external", .truth), ("configs.*.external", .truth),
    ]
    return (services.map { ("services.*." + $0.0, $0.1) } + others).map {
      ($0.0.split(separator: ".").map(String.init), $0.1)
    }
  }()

  /// Casts an interpolated string to the type that the schema expects at `path`.
  private func castToFieldType(_ text: String, at path: [String]) throws(CLIError) -> JSON {
    // A dot in a name counts as a path separator, so nothing is cast in a service whose name has one.
    let path = path.flatMap { $0.splitKeepingEmpty(separatedBy: ".") }
    let entry = Self.kinds.first { pattern, _ in
      pattern.count == path.count && zip(pattern, path).allSatisfy { $0 == "*" || $0 == $1 }
    }
    func makeCastError(_ reason: String) -> CLIError {
      CLIError("error while interpolating \(path.joined(separator: ".")): failed to cast to expected type: \(reason)")
    }
    switch entry?.kind {
    case .integer:
      guard let number = Int64(text) else {
        throw makeCastError("strconv.Atoi: parsing \(text.goQuoted): invalid syntax")
      }
      return .int(number)
    case .number:
      guard let number = Double(text) else {
        throw makeCastError("strconv.ParseFloat: parsing \(text.goQuoted): invalid syntax")
      }
      return .double(number)
    case .truth:
      switch text.lowercased() {
      case "y", "yes", "true", "on": return .bool(true)
      case "n", "no", "false", "off": return .bool(false)
      default: throw makeCastError("invalid boolean: \(text)")
      }
    case nil: return .string(text)
    }
  }

  /// Substitutes the variables in a string. Throws if a required variable is missing or the syntax is malformed. A
  /// syntax error includes the string.
  private func substituteVariables(_ text: String) throws(FlagError) -> String {
    var result = ""
    var rest = text[...]
    // Docker reports an error only if the last variable in the string fails.
    var failure: FlagError?
    while let dollar = rest.firstIndex(of: "$") {
      result += rest[..<dollar]
      rest = rest[dollar...].dropFirst()
      if rest.first == "$" {
        result.append(rest.removeFirst())
      } else if let expression = Self.consumeVariableReference(from: &rest) {
        failure = nil
        do throws(FlagError) { result += try evaluateVariable(of: expression) } catch { failure = error }
      } else {
        failure = FlagError(text)
      }
    }
    if let failure { throw failure }
    return result + rest
  }

  /// The interpolation operators, in the order in which a variable reference is searched for them. For example,
  /// `${A:?no-go}` is split at `-` rather than at `:?`, so `go` becomes the default value.
  private static let operators = [":-", "-", ":?", "?"]

  /// Consumes the variable reference that follows a `$`, such as `NAME` or `{NAME:-default}`, and returns it without
  /// braces. Returns nil if no variable reference follows.
  private static func consumeVariableReference(from rest: inout Substring) -> Substring? {
    let isBraced = rest.first == "{"
    let body = rest.dropFirst(isBraced ? 1 : 0)
    let name = body.prefix { $0 == "_" || $0.isASCII && ($0.isLetter || $0.isNumber) }
    let expression = operators.contains { body[name.endIndex...].hasPrefix($0) } ? body.prefix { $0 != "}" } : name
    let after = body[expression.endIndex...]
    guard name.first?.isNumber == false, !isBraced || after.first == "}" else { return nil }
    rest = after.dropFirst(isBraced ? 1 : 0)
    return expression
  }

  private func evaluateVariable(of expression: Substring) throws(FlagError) -> String {
    for mark in Self.operators {
      guard let range = expression.firstRange(of: mark) else { continue }
      let name = String(expression[..<range.lowerBound])
      let argument = String(expression[range.upperBound...])
      if let value = host.environmentVariable(name), !value.isEmpty || !mark.hasPrefix(":") { return value }
      if mark.hasSuffix("-") { return argument }
      throw FlagError("required variable \(name) is missing a value: \(argument)")
    }
    return host.environmentVariable(String(expression)) ?? ""
  }
}
