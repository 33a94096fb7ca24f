import EngineTypes
import OSSupport
import SimBase

/// A student's attempt at a challenge, which is a lesson with `causes:`. While it is open, the lab withholds its answers.
///
/// It is stored among the responses in the lab's file `book`. A rewind does not undo those, and a copy of the lab has them.
package struct ChallengeRecord: Equatable, Sendable {
  package enum Outcome: String, Sendable {
    case solved
    case gaveUp = "gave-up"
  }

  /// A command that the student ran in one of the dashboard's terminals or with `swarmlab exec`, and when it began.
  package struct Command: Equatable, Sendable {
    package let at: Instant
    package let machine: String
    package let script: String
  }

  /// When the set-up ended; nil while it runs.
  package var began: Instant?
  package var ended: Instant?
  package var outcome: Outcome?
  package private(set) var commands: [Command] = []
  /// The requests of the lab's customers until the end; 0 if it has no customers.
  package var sentRequests: Int64 = 0
  package var lostRequests: Int64 = 0

  package static let refusal: String =
    "is withheld until the challenge is solved. To give up, choose Give up in the lesson. Outside the dashboard, run "
    + "`swarmlab lab debrief --give-up`."
  private static let mostCommands: Int = 200
  private static let longestScript: Int = 300

  package init() {}

  package init?(json: JSON) {
    if json.isNull { return nil }
    began = json["began"].int.map(Instant.init(nanoseconds:))
    ended = json["ended"].int.map(Instant.init(nanoseconds:))
    outcome = json["outcome"].string.flatMap(Outcome.init(rawValue:))
    sentRequests = json["sent"].int ?? 0
    lostRequests = json["lost"].int ?? 0
    commands = (json["commands"].array ?? []).map {
      Command(
        at: Instant(nanoseconds: $0["at"].int ?? 0), machine: $0["machine"].string ?? "",
        script: $0["script"].string ?? "")
    }
  }

  /// Reads the record in a lab's `book`, or else in its copy. Returns nil if the lab has no challenge.
  package init?(lessonPath: String) {
    let books = [lessonPath, lessonPath + ".copy"].lazy.compactMap { try? JSON.parse(Files.read($0)) }
    self.init(json: books.first?["responses"]["challenge"] ?? .null)
  }

  package var json: JSON {
    let commands = commands.map {
      ["at": .int($0.at.nanoseconds), "machine": .string($0.machine), "script": .string($0.script)] as JSON
    }
    return [
      "began": began.map { .int($0.nanoseconds) } ?? .null, "ended": ended.map { .int($0.nanoseconds) } ?? .null,
      "outcome": outcome.map { .string($0.rawValue) } ?? .null, "sent": .int(sentRequests), "lost": .int(lostRequests),
      "commands": .array(commands),
    ]
  }

  package var isOpen: Bool { outcome == nil }

  package mutating func addCommand(_ script: String, on machine: String, at instant: Instant) {
    let shown = String(script.unicodeScalars.prefix(Self.longestScript)).printable
    commands = (commands + [Command(at: instant, machine: machine.printable, script: shown)]).suffix(Self.mostCommands)
  }
}

/// Tells a lab's server whether a challenge is open. Other processes write the record.
package final class ChallengeWatcher {
  private let lessonPath: String
  private var stamp: FileChangeFingerprint?
  private var record: ChallengeRecord?

  package init(_ folder: LabFolder) { lessonPath = folder.lessonPath }

  package var openChallenge: ChallengeRecord? {
    let present = FileChangeFingerprint(lessonPath)
    if present != stamp {
      stamp = present
      record = ChallengeRecord(lessonPath: lessonPath)
    }
    return record?.isOpen == true ? record : nil
  }
}
