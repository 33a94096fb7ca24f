import EngineTypes
import SimBase

/// Something that has happened, as a sentence with its causes.
///
/// A cause is named by a key, and means the latest happening so far that has this key. So a chronicle that begins in the
/// middle names causes that it has not seen, and they are found once the past is laid before it.
struct TimelineEvent: Sendable {
  /// How much it matters to an onlooker. The first four are marked on the time line; details show in stories only.
  enum Kind: String, Sendable {
    case election, failure, deploy, repair, news, detail
  }

  /// What later happenings call one that has led to them.
  struct Key: Sendable, Equatable {
    enum Topic: String, Sendable {
      /// Of a fault.
      case fault
      /// Of a node.
      case off, candidacy, down, availability, labels
      /// Of a swarm.
      case leader
      /// Of a service.
      case spec, size
      /// Of a task.
      case end
    }

    let text: String

    init(_ topic: Topic, _ name: some CustomStringConvertible) { text = "\(topic.rawValue)/\(name)" }
  }

  var at = Instant.zero
  let kind: Kind
  let text: String
  /// In whose stories it stands: nodes by name, services and tasks by ID.
  var about: [String]
  let keys: [Key]
  let causes: [Key]

  init(_ kind: Kind, _ text: String, about: [String] = [], keys: [Key] = [], because causes: [Key] = []) {
    (self.kind, self.text, self.about, self.keys, self.causes) = (kind, text, about, keys, causes)
  }

  var json: JSON {
    [
      "at": .of(at), "kind": .of(kind.rawValue), "text": .of(text), "about": .of(about), "keys": .of(keys.map(\.text)),
      "because": .of(causes.map(\.text)),
    ]
  }
}

extension [TimelineEvent] {
  /// The same, each in the stories of these as well.
  func about(_ subjects: [String]) -> [TimelineEvent] {
    map { happening in
      var happening = happening
      happening.about += subjects
      return happening
    }
  }
}

extension [String] {
  /// `a, b and c`; a long list ends in a count.
  package var inWords: String {
    let named = count > 6 ? prefix(5) + ["\(count - 5) more"] : self
    guard let last = named.last, count > 1 else { return joined() }
    return named.dropLast().joined(separator: ", ") + " and " + last
  }
}
