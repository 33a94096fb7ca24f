import Testing
import Transcripts

/// Checks the network events that hosts receive, and their times, against the transcripts in `Testdata`.
///
/// `UPDATE_GOLDEN=1 swift test --filter NetworkTranscriptTests` rewrites them; a person then reads the difference.
@Suite struct NetworkTranscriptTests {
  @Test("every host receives the network events in the transcript, at the stated times", arguments: Transcript.names())
  func transcript(name: String) throws {
    var lab = TextNetwork()
    let outcomes = try Transcript(name).play { lab.run($0) }
    for outcome in outcomes { #expect(outcome.printed == outcome.expected, "\(outcome.place)") }
    #expect(!outcomes.isEmpty)
  }

  @Test("network transcript files are found") func transcriptsExist() { #expect(Transcript.names().count >= 9) }
}
