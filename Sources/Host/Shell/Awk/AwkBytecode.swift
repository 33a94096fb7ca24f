/// An `awk` program compiled to instructions for a stack machine.
///
/// Unlike a tree walk, an instruction list can be paused and resumed anywhere, so an endless loop does not block the
/// simulation.
struct AwkBytecode: Sendable {
  var operations: [AwkInstruction] = []
  /// The index of the first instruction of `BEGIN`; likewise `rules` and `end`. Each section ends with `.end`.
  var begin = 0
  var rules = 0
  var end = 0
  /// Whether the program needs input, that is, has rules or an `END` block.
  var readsInput = false
  /// The names of the global variables and arrays, by slot.
  var names: [String] = []
  var rangeCount = 0
  var functions: [Function] = []

  struct Function: Sendable {
    var start = 0
    var parameterCount = 0
  }
}

/// The target of an `awk` assignment. An element's subscript or a field's number is on the stack.
enum AwkLValue: Sendable {
  case global(Int)
  case local(Int)
  case element(AwkArrayReference)
  case field
}

/// A reference to an `awk` array by variable slot. A local refers to the array that the caller passed.
enum AwkArrayReference: Sendable {
  case global(Int)
  case local(Int)
}

enum AwkOperator: String, Sendable {
  case add = "+", subtract = "-", multiply = "*", divide = "/", remainder = "%", power = "^"
  case less = "<", lessOrEqual = "<=", equal = "==", different = "!=", greater = ">", greaterOrEqual = ">="
}

/// One instruction of the `awk` stack machine. Operands are listed in brackets, in the order they were pushed.
enum AwkInstruction: Sendable {
  case push(AwkValue)
  case drop
  /// Joins the given number of values into one array subscript.
  case subscriptOf(Int)
  /// [address] → value
  case load(AwkLValue)
  /// [value, address] → value
  case store(AwkLValue)
  /// [operand, address] → new value
  case update(AwkLValue, AwkOperator)
  /// [address] → the value before, or after
  case step(AwkLValue, by: Double, isPrefix: Bool)
  case binary(AwkOperator)
  case join
  case negate
  case number
  case not
  case truth
  /// Pushes whether the current record matches the regular expression.
  case matchRecord(PosixRegex)
  /// [subject] or [subject, expression]
  case match(PosixRegex?, isNegated: Bool)
  /// [subscript]
  case contains(AwkArrayReference)

  case jump(Int)
  /// [condition]
  case jumpIf(Int)
  case jumpUnless(Int)
  case jumpInRange(Int, to: Int)
  case setRange(Int, Bool)
  /// Starts iterating over an array's subscripts.
  case walk(AwkArrayReference)
  /// Assigns the next subscript to a variable; after the last one, ends the iteration and jumps to `end`.
  case walkOn(AwkLValue, end: Int)
  case endWalk

  /// [values…] or, with a file, [values…, path]
  case print(Int, to: AwkPrintDestination)
  case printFormatted(Int, to: AwkPrintDestination)
  case printRecord
  /// [subscript]
  case delete(AwkArrayReference)
  case deleteAll(AwkArrayReference)

  /// [values…] → result
  case builtin(AwkBuiltin, Int)
  /// [subject] or [subject, separator]; a literal regular expression is stored in the instruction instead.
  case split(AwkArrayReference, PosixRegex?, hasSeparator: Bool)
  /// [expression, replacement, address]; the expression is omitted if it is a literal.
  case substitute(AwkLValue, PosixRegex?, isGlobal: Bool)
  /// [subject] or [subject, expression]
  case find(PosixRegex?)
  case length(AwkArrayReference)
  /// [values…], with the arrays that they may name.
  case call(Int, [AwkArrayReference?])
  case giveBack
  case fail(String)

  case next
  /// [status]
  case exit
  case end
}

/// The destination of an `awk` `print` statement: standard output or a file.
enum AwkPrintDestination: Sendable { case standard, file(appends: Bool) }

enum AwkBuiltin: String, Sendable {
  case substr, index, toupper, tolower, sprintf, int, sqrt, system, close, fflush, length
}
