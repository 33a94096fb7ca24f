import EngineTypes
import SimBase

/// What a timeline event says: a kind and its arguments. The English sentence is made last, and a page translates by
/// kind.
package struct EventMessage: EventArgument {
  package let kind: Kind
  let arguments: [any EventArgument]

  /// Creates a message. The arguments are in the order of the kind's placeholders.
  package init(_ kind: Kind, _ arguments: any EventArgument...) {
    self.kind = kind
    self.arguments = arguments
  }

  package var english: String {
    var parts = kind.parts
    for (index, argument) in zip(stride(from: 1, to: parts.count, by: 2), arguments) { parts[index] = argument.english }
    return parts.joined()
  }

  package var feedValue: JSON {
    let values = zip(kind.argumentNames, arguments).map { JSON.Field($0, $1.feedValue) }
    return ["kind": .string("\(kind)"), "arguments": .object(values)]
  }
}

extension EventMessage.Kind {
  /// The wording, split at its braces. The parts at odd indices are the names of arguments.
  fileprivate var parts: [String] {
    rawValue.utf8.split(omittingEmptySubsequences: false) { $0 == UInt8(ascii: "{") || $0 == UInt8(ascii: "}") }
      .map { String(decoding: $0, as: UTF8.self) }
  }

  var argumentNames: [String] { parts.enumerated().filter { $0.offset % 2 == 1 }.map(\.element) }
}

/// An argument of an `EventMessage`: a text, a number, another message, or a list of these.
package protocol EventArgument: Sendable {
  var english: String { get }
  var feedValue: JSON { get }
}

extension String: EventArgument {
  package var english: String { self }
  package var feedValue: JSON { .string(self) }
}

extension Int: EventArgument {
  package var english: String { String(self) }
  package var feedValue: JSON { .of(self) }
}

extension Array: EventArgument where Element: EventArgument {
  package var english: String { map(\.english).englishList }

  /// The items that `englishList` names, and a message of the kind `more` in place of the others.
  package var feedValue: JSON {
    if count <= 6 { return .array(map(\.feedValue)) }
    return .array(prefix(5).map(\.feedValue) + [EventMessage(.more, count - 5).feedValue])
  }
}
