import SimBase

/// The functions that a template may call beside Go's own.
public protocol TemplateFunctionProvider: Sendable {
  var names: [String] { get }
  /// Calls the template function that `call` names and returns its result.
  func result(of call: TemplateFunctionCall) throws(TemplateFunctionError) -> GoValue
}

/// An error from calling a template function.
public struct TemplateFunctionError: Error {
  /// The error message as Go words it.
  public var message: String
  /// True if the function ran and failed; false if it was called with the wrong number or types of arguments.
  public var isCallError: Bool
  /// The index of the invalid argument; nil if the error concerns the whole call.
  public var argument: Int?
  /// The kind of literal that the invalid argument should have been, as Go's parser names it.
  public var expectedLiteral: String?

  public init(message: String, isCallError: Bool = true, argument: Int? = nil, wanted: String? = nil) {
    self.message = message
    self.isCallError = isCallError
    self.argument = argument
    self.expectedLiteral = wanted
  }

  func fullMessage(forFunction name: String) -> String { isCallError ? "error calling \(name): \(message)" : message }
}

/// A call to a template function, with argument accessors that throw Go's errors.
public struct TemplateFunctionCall: Sendable {
  /// The function's name.
  public let name: String
  /// The evaluated arguments. A value piped into the function comes last.
  public let arguments: [GoValue]
  /// The source text of each argument, not including a value piped into the function.
  let argumentTexts: [String]

  init(_ name: String, _ arguments: [GoValue], words: [String]) {
    self.name = name
    self.arguments = arguments
    self.argumentTexts = words
  }

  /// Returns the call's only argument. Throws unless there is exactly one.
  public func singleArgument() throws(TemplateFunctionError) -> GoValue { try requireArguments(count: 1)[0] }

  /// Returns the arguments, or throws unless there are exactly `n`.
  public func requireArguments(count n: Int) throws(TemplateFunctionError) -> [GoValue] {
    if arguments.count == n { return arguments }
    throw TemplateFunctionError(
      message: "wrong number of args for \(name): want \(n) got \(arguments.count)", isCallError: false)
  }

  /// Returns the error for too few arguments.
  public func argumentCountError(atLeast n: Int) -> TemplateFunctionError {
    TemplateFunctionError(
      message: "wrong number of args for \(name): want at least \(n) got \(arguments.count)", isCallError: false)
  }

  /// Returns the error for an argument of the wrong type.
  public func wrongTypeError(expected wanted: String, at index: Int) -> TemplateFunctionError {
    TemplateFunctionError(
      message: "wrong type for value; expected \(wanted); got \(arguments[index].typeName)", isCallError: false,
      argument: index, wanted: wanted == "int" ? "integer" : wanted)
  }

  /// Returns a string argument, or throws if it has another type.
  public func stringArgument(at index: Int = 0) throws(TemplateFunctionError) -> String {
    guard case .string(let text) = arguments[index] else { throw wrongTypeError(expected: "string", at: index) }
    return text
  }

  /// Returns an integer argument, clamped to zero or more. Throws if it has another type.
  public func nonNegativeIntegerArgument(at index: Int) throws(TemplateFunctionError) -> Int {
    guard case .int(let number) = arguments[index] else { throw wrongTypeError(expected: "int", at: index) }
    return Int(max(0, number))
  }
}
