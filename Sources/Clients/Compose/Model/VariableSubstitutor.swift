import DockerCLI
import SimBase

/// An error from substituting variables in a string.
enum InterpolationError: Error, Equatable {
  /// `${` without a name or without a closing brace.
  case malformed(String)
  /// `${A:?why}` where `A` is unset or empty.
  case missing(String, why: String)
  /// The text exceeded one of the limits in `InputLimits`, such as the maximum nesting depth.
  case limit(String)

  var message: String {
    switch self {
    case .limit(let message): "the value \(message)"
    case .malformed(let text): "Invalid template: \(text.goQuoted)"
    case .missing(let name, let why):
      "required variable \(name) is missing a value" + (why.isEmpty ? "" : ": \(why)")
    }
  }
}

/// Substitutes variables in a string: `$A`, `${A}`, `${A:-b}`, `${A-b}`, `${A:+b}`, `${A+b}`, `${A:?why}`, `${A?why}`.
/// Default values may contain variables. `$$` is a literal `$`, and so is a `$` before any other character.
///
/// Source: compose-spec/compose-go `template/template.go`.
struct VariableSubstitutor {
  private let whole: String
  private let lookUp: (String) -> String?
  private(set) var value = ""
  /// The referenced variables that are unset and have no default.
  private(set) var unset: [String] = []

  init(_ text: String, lookUp: @escaping (String) -> String?) throws(InterpolationError) {
    whole = text
    self.lookUp = lookUp
    var rest = text[...]
    while let character = rest.popFirst() {
      guard character == "$", let next = rest.first else {
        value.append(character)
        continue
      }
      if next == "$" {
        rest.removeFirst()
        value.append("$")
      } else if next == "{" {
        value += try expandBracedVariable(&rest)
      } else if Self.isNameStart(next) {
        let name = String(rest.prefix(while: Self.isNameCharacter))
        rest = rest.dropFirst(name.count)
        value += lookUpOrEmpty(name)
      } else {
        value.append(character)
      }
      if value.utf8.count > text.utf8.count + InputLimits.expandedBytes { throw .limit(InputLimits.tooLong) }
    }
  }

  private static func isNameStart(_ character: Character) -> Bool {
    character == "_" || character.isASCII && character.isLetter
  }
  private static func isNameCharacter(_ character: Character) -> Bool {
    isNameStart(character) || character.isASCII && character.isNumber
  }

  private mutating func lookUpOrEmpty(_ name: String) -> String {
    if let value = lookUp(name) { return value }
    unset.append(name)
    return ""
  }

  private mutating func expandBracedVariable(_ rest: inout Substring) throws(InterpolationError) -> String {
    var depth = 0
    let end = rest.firstIndex { character in
      if character == "{" { depth += 1 }
      if character == "}" { depth -= 1 }
      return depth == 0 || depth > InputLimits.nesting
    }
    if depth > InputLimits.nesting { throw .limit("is " + InputLimits.tooDeep) }
    guard let end else { throw .malformed(whole) }
    let inside = rest[rest.index(after: rest.startIndex)..<end]
    rest = rest[rest.index(after: end)...]
    let name = String(inside.prefix(while: Self.isNameCharacter))
    guard let first = name.first, Self.isNameStart(first) else { throw .malformed(whole) }
    var tail = inside.dropFirst(name.count)
    if tail.isEmpty { return lookUpOrEmpty(name) }
    let heedsEmpty = tail.first == ":"
    if heedsEmpty { tail.removeFirst() }
    guard let sign = tail.popFirst(), "-+?".contains(sign) else { throw .malformed(whole) }
    let other = try VariableSubstitutor(String(tail), lookUp: lookUp)
    unset += other.unset
    let value = lookUp(name)
    let isThere = value != nil && !(heedsEmpty && value == "")
    switch sign {
    case "-": return isThere ? value ?? "" : other.value
    case "+": return isThere ? other.value : value ?? ""
    default:
      if !isThere { throw .missing(name, why: other.value) }
      return value ?? ""
    }
  }
}
