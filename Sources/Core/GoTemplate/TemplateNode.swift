/// A node in the syntax tree of a Go template, such as the one given to `--format`.
///
/// Source: Go `text/template/parse`.
indirect enum TemplateNode: Sendable {
  case text(String)
  case action(Pipeline)
  case branch(Pipeline, then: [TemplateNode], otherwise: [TemplateNode])
  case with(Pipeline, then: [TemplateNode], otherwise: [TemplateNode])
  case range(Pipeline, body: [TemplateNode], otherwise: [TemplateNode])
  case breakLoop
  case continueLoop
  /// A call to a named template: `{{template "name" pipeline}}`. A `{{block}}` also parses to this node.
  case call(String, Pipeline?, offset: Int)

  /// Commands joined by `|`, and the variables to which the result is assigned.
  struct Pipeline: Sendable {
    var variables: [String] = []
    /// Whether the pipeline assigns to existing variables (`=`) instead of declaring new ones (`:=`).
    var assigns = false
    var commands: [Command] = []
    var offset = 0

    var text: String {
      let names = variables.isEmpty ? "" : variables.joined(separator: ", ") + (assigns ? " = " : " := ")
      return names + commands.map(\.text).joined(separator: " | ")
    }
  }

  /// A function or operand, followed by its arguments.
  struct Command: Sendable {
    var words: [Operand]
    var offset = 0
    var text: String { words.map(\.text).joined(separator: " ") }
  }

  /// One operand of a command, with its byte offset for error messages.
  indirect enum Operand: Sendable {
    case dot(offset: Int)
    case null(offset: Int)
    case field([String], offset: Int)
    case variable([String], offset: Int)
    case function(String, offset: Int)
    case constant(GoValue, text: String, offset: Int)
    case nested(Pipeline, fields: [String], offset: Int)

    /// The operand's byte offset in the template.
    var offset: Int {
      switch self {
      case .dot(let offset), .null(let offset), .field(_, let offset), .variable(_, let offset),
        .function(_, let offset), .constant(_, _, let offset), .nested(_, _, let offset):
        offset
      }
    }

    /// Whether the operand may follow a pipe.
    var isCallable: Bool {
      switch self {
      case .dot, .null, .constant: false
      case .field, .variable, .function, .nested: true
      }
    }

    /// The operand's text as error messages show it.
    var text: String {
      switch self {
      case .dot: "."
      case .null: "nil"
      case .field(let names, _): names.map { "." + $0 }.joined()
      case .variable(let names, _): names.joined(separator: ".")
      case .function(let name, _): name
      case .constant(_, let text, _): text
      case .nested(let pipeline, let fields, _): "(\(pipeline.text))" + fields.map { "." + $0 }.joined()
      }
    }
  }
}

/// A template parse or execution error: `template: :1:2: executing "" at <.Nope>: can't evaluate field Nope in …`.
public struct TemplateError: Error, Equatable {
  /// The error message as Go words it.
  public var message: String

  public init(message: String) { self.message = message }
}
