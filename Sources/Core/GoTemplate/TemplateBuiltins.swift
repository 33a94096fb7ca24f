import SimBase

/// Go's built-in template functions.
///
/// Source: Go `text/template/funcs.go`.
enum TemplateBuiltins {
  static let names: Set<String> = [
    "and", "or", "not", "eq", "ne", "lt", "le", "gt", "ge", "len", "index", "slice", "print", "printf", "println",
    "html", "js", "urlquery", "call",
  ]

  static func result(of call: TemplateFunctionCall) throws(TemplateFunctionError) -> GoValue {
    let arguments = call.arguments
    switch call.name {
    case "print": return .string(joinLikeGoPrint(arguments))
    case "println": return .string(arguments.map(\.printed).joined(separator: " ") + "\n")
    case "printf":
      guard let format = arguments.first?.string else { throw call.argumentCountError(atLeast: 1) }
      return .string(goFormat(format, arguments: Array(arguments.dropFirst())))
    case "not": return .bool(!(try call.singleArgument()).isTrue)
    case "len": return .int(Int64(try length(try call.singleArgument())))
    case "index": return try evaluateIndex(call)
    case "slice": return try evaluateSlice(call)
    case "eq", "ne", "lt", "le", "gt", "ge": return try evaluateComparison(call)
    case "html": return .string(escapedHTML(joinLikeGoPrint(arguments)))
    case "js": return .string(joinLikeGoPrint(arguments).replacing("\\", with: "\\\\").replacing("'", with: "\\'"))
    case "urlquery": return .string(queryEscaped(joinLikeGoPrint(arguments)))
    default:
      guard let value = call.arguments.first else { throw call.argumentCountError(atLeast: 1) }
      let word = call.argumentTexts.first ?? ""
      throw TemplateFunctionError(message: "non-function \(word) of type \(value.typeName)")
    }
  }

  private static func length(_ value: GoValue) throws(TemplateFunctionError) -> Int {
    switch value.target?.plain ?? .none {
    case .string(let text): return text.utf8.count
    case .bytes(let bytes): return bytes.count
    case .slice(_, let elements): return elements?.count ?? 0
    case .map(_, let entries): return entries?.count ?? 0
    case .none: throw TemplateFunctionError(message: "len of nil pointer")
    default: throw TemplateFunctionError(message: "len of type \(value.typeName)")
    }
  }

  private static func evaluateIndex(_ call: TemplateFunctionCall) throws(TemplateFunctionError) -> GoValue {
    guard var value = call.arguments.first else { throw call.argumentCountError(atLeast: 1) }
    for key in call.arguments.dropFirst() {
      switch value.target?.plain ?? .none {
      case .map(let element, let entries):
        guard case .string(let key) = key else {
          throw TemplateFunctionError(message: "value has type \(key.typeName); should be string")
        }
        value = entries?[key] ?? element.zero
      case .slice(_, let elements):
        value = try element(at: key, of: elements ?? [])
      case .bytes(let bytes): value = try element(at: key, of: bytes.map { .uint(UInt64($0)) })
      case .string(let text): value = try element(at: key, of: text.utf8.map { .uint(UInt64($0)) })
      case .none: throw TemplateFunctionError(message: "index of untyped nil")
      default: throw TemplateFunctionError(message: "can't index item of type \(value.typeName)")
      }
    }
    return value
  }

  private static func element(at key: GoValue, of elements: [GoValue]) throws(TemplateFunctionError) -> GoValue {
    guard let index = key.integer else {
      throw TemplateFunctionError(message: "cannot index slice/array with type \(key.typeName)")
    }
    guard index >= 0, index < elements.count else {
      throw TemplateFunctionError(message: "index out of range: \(index)")
    }
    return elements[Int(index)]
  }

  private static func evaluateSlice(_ call: TemplateFunctionCall) throws(TemplateFunctionError) -> GoValue {
    guard let value = call.arguments.first else { throw call.argumentCountError(atLeast: 1) }
    let bounds = call.arguments.dropFirst().compactMap(\.integer).map(Int.init)
    func sliceBounds(forLength size: Int) throws(TemplateFunctionError) -> Range<Int> {
      let from = bounds.first ?? 0
      let to = bounds.count > 1 ? bounds[1] : size
      if let bad = bounds.first(where: { $0 < 0 || $0 > size }) {
        throw TemplateFunctionError(message: "index out of range: \(bad)")
      }
      if from > to { throw TemplateFunctionError(message: "invalid slice index: \(from) > \(to)") }
      return from..<to
    }
    switch value.plain {
    case .string(let text):
      let bytes = Array(text.utf8)
      return .string(String(decoding: bytes[try sliceBounds(forLength: bytes.count)], as: UTF8.self))
    case .slice(let type, let elements):
      return .slice(type, Array((elements ?? [])[try sliceBounds(forLength: elements?.count ?? 0)]))
    default: throw TemplateFunctionError(message: "can't slice item of type \(value.typeName)")
    }
  }

  private static func evaluateComparison(_ call: TemplateFunctionCall) throws(TemplateFunctionError) -> GoValue {
    let arguments = call.arguments
    guard arguments.count >= 2 else {
      if arguments.count == 1 && call.name == "eq" {
        throw TemplateFunctionError(message: "missing argument for comparison")
      }
      throw call.argumentCountError(atLeast: 2)
    }
    let first = arguments[0]
    switch call.name {
    case "eq":
      for other in arguments.dropFirst() where try areEqual(first, other) { return .bool(true) }
      return .bool(false)
    case "ne": return .bool(try !areEqual(first, arguments[1]))
    case "lt": return .bool(try isLessThan(first, arguments[1]))
    case "le":
      let isLess = try isLessThan(first, arguments[1])
      return .bool(isLess ? true : try areEqual(first, arguments[1]))
    case "gt":
      let isLess = try isLessThan(first, arguments[1])
      return .bool(isLess ? false : try !areEqual(first, arguments[1]))
    default: return .bool(try !isLessThan(first, arguments[1]))
    }
  }

  private static func areEqual(_ a: GoValue, _ b: GoValue) throws(TemplateFunctionError) -> Bool {
    switch (a.plain, b.plain) {
    case (.none, .none), (.none, .pointer(_, nil)), (.pointer(_, nil), .none): return true
    case (.none, _), (_, .none): return false
    case (.bool(let a), .bool(let b)): return a == b
    case (.string(let a), .string(let b)): return a == b
    case (.float(let a), .float(let b)): return a == b
    default:
      if let a = a.integer, let b = b.integer { return a == b }
      throw TemplateFunctionError(message: "incompatible types for comparison")
    }
  }

  private static func isLessThan(_ a: GoValue, _ b: GoValue) throws(TemplateFunctionError) -> Bool {
    switch (a.plain, b.plain) {
    case (.string(let a), .string(let b)): return a < b
    case (.float(let a), .float(let b)): return a < b
    default:
      if let a = a.integer, let b = b.integer { return a < b }
      throw TemplateFunctionError(message: "incompatible types for comparison")
    }
  }
}

/// Joins operands like Go's `print`: with a space between two operands when neither is a string.
private func joinLikeGoPrint(_ values: [GoValue]) -> String {
  var result = ""
  for (index, value) in values.enumerated() {
    if index > 0, value.string == nil, values[index - 1].string == nil { result += " " }
    result += value.printed
  }
  return result
}

private func escapedHTML(_ text: String) -> String {
  text.replacing("&", with: "&amp;").replacing("<", with: "&lt;").replacing(">", with: "&gt;")
    .replacing("\"", with: "&#34;").replacing("'", with: "&#39;")
}
