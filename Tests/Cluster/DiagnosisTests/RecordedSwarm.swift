import Causes
import Diagnosis
import EngineTypes
import Foundation
import SimBase
import Testing

/// The answers of a Docker 28.5.2 manager whose swarm had 22 problems and five healthy services, by path. The credentials
/// in them are made up.
struct RecordedSwarm {
  var answers: JSON

  private static let recording: JSON = {
    let file = Bundle.module.url(forResource: "Fixtures/broken-swarm", withExtension: "json")
    return file.flatMap { try? JSON.parse(Array(Data(contentsOf: $0))) } ?? .null
  }()

  init() { answers = Self.recording }

  /// Replaces a text in all answers.
  func replacing(_ old: String, with new: String) throws -> RecordedSwarm {
    let text = answers.text
    try #require(text.includes(old))
    var changed = self
    changed.answers = try JSON.parse(text.replacingOccurrences(of: old, with: new))
    return changed
  }

  func diagnose() throws -> Diagnosis {
    let get: EvidenceReader.Get = { path in
      let answer = answers[String(path.prefix { $0 != "?" })]
      if let log = answer.string {
        let length = withUnsafeBytes(of: UInt32(log.utf8.count).bigEndian, Array.init)
        return EngineResponse(status: 200, body: [1, 0, 0, 0] + length + log.utf8)
      }
      let isError = answer.isNull || !answer["message"].isNull
      return EngineResponse(status: isError ? 404 : 200, body: Array(answer.text.utf8))
    }
    let reader = EvidenceReader(get: get)
    var evidence = SwarmEvidence(source: .manager, now: Timestamp(unixNanoseconds: 0))
    try reader.readSwarm(into: &evidence)
    reader.readDetails(into: &evidence, isOfInterest: { _ in true }, ask: { _, path in get(path) })
    return Diagnosis(evidence)
  }
}

extension Diagnosis {
  func findings(about name: String) throws -> [Finding] { findings(about: try DiagnosisSubject(name, in: evidence)) }
}

extension [Finding] {
  /// Every sentence, quoted line and command.
  var text: String {
    flatMap(\.withEffects).flatMap { finding in
      [finding.cause.evidence] + finding.quotes.flatMap(\.lines)
        + finding.cause.remedies.flatMap { [$0.advice] + $0.commands.map { $0.words.joined(separator: " ") } }
    }.joined(separator: "\n")
  }
}
