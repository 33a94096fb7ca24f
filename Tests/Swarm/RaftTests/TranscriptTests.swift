import Testing
import Transcripts

/// Checks the exact messages between Raft members against the transcripts in `Testdata`.
///
/// `UPDATE_GOLDEN=1 swift test --filter TranscriptTests` rewrites them; a person then reads the difference.
@Suite struct TranscriptTests {
  @Test("every Raft member's output matches the transcript", arguments: Transcript.names())
  func transcript(name: String) throws {
    var lab = ScriptedRaftCluster()
    let outcomes = try Transcript(name).play { lab.run($0) }
    for outcome in outcomes { #expect(outcome.printed == outcome.expected, "\(outcome.place)") }
    #expect(!outcomes.isEmpty)
  }

  @Test("Raft transcript files are found") func transcriptsExist() { #expect(Transcript.names().count >= 12) }
}
