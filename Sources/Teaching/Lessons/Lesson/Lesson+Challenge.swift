import ClusterControl
import EmbeddedFiles
import Incidents
import LabFiles
import LabStore
import OSSupport
import SimBase

extension Lesson {
  /// Creates the lesson that one of the `BuiltInLabs.incidents` stands for, from the text of a generated incident.
  package init(incident name: String, text: String) throws(LabError) {
    do { self.init(try LabDocument(text), at: name.hasSuffix(".lab.md") ? name : name + ".lab.md") } catch {
      throw .refused("the generated incident is invalid: \(error.message)")
    }
  }

  /// Returns a lesson with the title, sections and nodes of all incidents of this name; nil if it names none.
  package static func outline(ofIncident name: String) throws(LabError) -> Lesson? {
    guard let level = BuiltInLabs.incidentLevel(of: name) else { return nil }
    return try Lesson(
      incident: name, text: Incident.draws(seed: 1, level: level)[0].labFile(inKorean: name.includes(".ko")))
  }

  /// Returns this incident under its name in the other language; nil if it is not one of the `BuiltInLabs.incidents`.
  func translatedIncident(named file: String) -> Lesson? {
    guard let level = BuiltInLabs.incidentLevel(of: path), let seed = document.seed,
      let text = Incident.translation(of: document.source.text, isKorean: isKorean, seed: seed, level: level)
    else { return nil }
    return try? Lesson(incident: file, text: text)
  }

  /// The line from which a challenge's text is its debrief: that of the first solution after the last check.
  var firstDebriefLine: Int {
    let lastCheck = document.checks.last?.line ?? .max
    for case .solution(let solution) in document.items where solution.line > lastCheck { return solution.line }
    return .max
  }

  /// The quiz at the start of a challenge's debrief, in which the student names the cause.
  package var causeQuestion: LabQuestion? {
    if document.causes.isEmpty { return nil }
    return document.questions.first { $0.name == Incident.causeQuestionName && $0.line > firstDebriefLine }
  }

  /// What a challenge's set-up has broken, in Markdown.
  package var story: String {
    let start = firstDebriefLine
    let prose = document.prose.filter { $0 > start }.map { document.source.lines[$0 - 1] }
    let lines = prose.filter { !["<details", "</details", "<summary"].contains(where: $0.hasPrefix) }
    return lines.drop(while: \.isEmpty).reversed().drop(while: \.isEmpty).reversed().joined(separator: "\n")
  }

  /// The commands of the solutions, with their prompts.
  package var repair: [String] {
    document.checks.flatMap { document.solution(of: $0)?.commands ?? [] }.map { "\($0.machine.prompt) \($0.script)" }
  }

  /// Returns the debrief of a challenge that has ended, for a terminal.
  package func debrief(of record: ChallengeRecord) -> String {
    let began = record.began ?? .zero
    func clock(_ instant: Instant) -> String {
      let seconds = max(0, (instant - began).nanoseconds / 1_000_000_000)
      return "\(seconds / 60):\(seconds % 60 < 10 ? "0" : "")\(seconds % 60)"
    }
    var lines = [
      "\(record.outcome == .solved ? "Solved" : "Given up") after \(clock(record.ended ?? began)) of lab time."
    ]
    if record.sentRequests > 0 {
      lines.append("Customers lost \(record.lostRequests) of \(record.sentRequests) requests.")
    }
    lines +=
      ["", story.replacing("````text\n", with: "").replacing("\n````", with: ""), "", "A repair:"]
      + repair.map { "  " + $0 }
    if !record.commands.isEmpty { lines += ["", "Your commands:"] }
    lines += record.commands.map { "  \(clock($0.at))  \($0.machine): \($0.script)" }
    return lines.joined(separator: "\n").printable
  }
}
