import EngineTypes
import SimBase

/// An event on the dashboard's timeline: a sentence, with references to its causes.
///
/// A cause is a key that refers to the latest earlier event with that key. So a recording that starts midway can refer
/// to causes that it has not seen, and they resolve once the earlier events are prepended.
struct TimelineEvent: Sendable {
  /// The event's category. The first four cases get a marker on the dashboard's timeline. A detail event is shown only
  /// in the history of the object that it concerns.
  enum Category: String, Sendable {
    case election, failure, deploy, repair, news, detail
  }

  /// A key by which later events refer to an event as their cause.
  struct CauseKey: Sendable, Equatable {
    enum Topic: String, Sendable {
      /// An injected fault.
      case fault
      /// Changes of a node.
      case off, candidacy, down, availability, labels
      /// A swarm's leader election.
      case leader
      /// Changes of a service.
      case spec, size
      /// The end of a task.
      case end
    }

    let text: String

    init(_ topic: Topic, _ name: some CustomStringConvertible) { text = "\(topic.rawValue)/\(name)" }
  }

  var at = Instant.zero
  let kind: Category
  let text: String
  /// The objects in whose history the event appears: nodes by name, services and tasks by ID.
  var about: [String]
  let keys: [CauseKey]
  let causes: [CauseKey]

  init(_ kind: Category, _ text: String, about: [String] = [], keys: [CauseKey] = [], because causes: [CauseKey] = []) {
    self.kind = kind
    self.text = text
    self.about = about
    self.keys = keys
    self.causes = causes
  }

  var json: JSON {
    [
      "at": .of(at), "kind": .of(kind.rawValue), "text": .of(text), "about": .of(about), "keys": .of(keys.map(\.text)),
      "because": .of(causes.map(\.text)),
    ]
  }
}

extension [TimelineEvent] {
  /// Returns the events with these objects (node names, service IDs or task IDs) added to the `about` list of each.
  func addingSubjects(_ subjects: [String]) -> [TimelineEvent] {
    map { happening in
      var happening = happening
      happening.about += subjects
      return happening
    }
  }
}

extension [String] {
  /// The strings as an English list, `a, b and c`. A long list ends with a count of the rest.
  package var englishList: String {
    let named = count > 6 ? prefix(5) + ["\(count - 5) more"] : self
    guard let last = named.last, count > 1 else { return joined() }
    return named.dropLast().joined(separator: ", ") + " and " + last
  }
}
