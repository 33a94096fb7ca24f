import EngineTypes
import SimBase

/// An event on the dashboard's timeline. It has a sentence that says what happened, and references to the events that
/// caused it.
///
/// Each reference is a key, and points to the most recent earlier event with that key. A recording that starts in the
/// middle of a run may therefore refer to events that it does not contain. Those references resolve once the earlier
/// events are prepended.
struct TimelineEvent: Sendable {
  /// The category of a timeline event. Events of the first four categories get a marker on the dashboard's timeline. An
  /// event of the category `detail` appears only in the history of the node, service or task that it concerns.
  enum Category: String, Sendable {
    case election, failure, deploy, repair, news, detail
  }

  /// A key that identifies a timeline event, so that later timeline events can name that event as their cause.
  struct EventReference: Sendable, Equatable {
    enum EventKind: String, Sendable {
      /// An injected fault.
      case fault
      /// Changes to a node. In order: it shut down or left the swarm, it became a Raft candidate, it was marked Down,
      /// its availability changed, and its labels changed.
      case off, candidacy, down, availability, labels
      /// A swarm's leader election.
      case leader
      /// A change to a service's spec (`spec`) or to its number of replicas (`size`).
      case spec, size
      /// The end of a task.
      case end
    }

    let text: String

    init(_ topic: EventKind, _ name: some CustomStringConvertible) { text = "\(topic.rawValue)/\(name)" }
  }

  var at = Instant.zero
  let kind: Category
  let message: EventMessage
  /// The objects in whose history the event appears: nodes by name, services and tasks by ID.
  var about: [String]
  let keys: [EventReference]
  let causes: [EventReference]

  init(
    _ kind: Category, _ message: EventMessage, about: [String] = [], keys: [EventReference] = [],
    because causes: [EventReference] = []
  ) {
    self.kind = kind
    self.message = message
    self.about = about
    self.keys = keys
    self.causes = causes
  }

  var text: String { message.english }

  var json: JSON {
    [
      "at": .of(at), "kind": .of(kind.rawValue), "text": .of(text), "about": .of(about), "keys": .of(keys.map(\.text)),
      "because": .of(causes.map(\.text)), "message": message.feedValue,
    ]
  }
}

extension [TimelineEvent] {
  /// Returns these timeline events, each marked as also concerning `subjects`: node names, service IDs or task IDs.
  func addingSubjects(_ subjects: [String]) -> [TimelineEvent] {
    map { happening in
      var happening = happening
      happening.about += subjects
      return happening
    }
  }
}

extension [String] {
  /// The strings joined as an English list, such as `a, b and c`. A list of more than six shows the first five and then
  /// the number of remaining items.
  package var englishList: String {
    let named = count > 6 ? prefix(5) + ["\(count - 5) more"] : self
    guard let last = named.last, count > 1 else { return joined() }
    return named.dropLast().joined(separator: ", ") + " and " + last
  }
}
