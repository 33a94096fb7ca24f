import EngineTypes
import Testing

@Suite struct EngineVersionTests {
  @Test(
    "a version gets the nearest simulated one, with a note unless it is that one",
    arguments: [
      ("29", EngineVersion.v29, false), ("v28.5.2", .v28, false), ("5:29.7.2-1~debian.13", .v29, false),
      ("29.1", .v29, true), ("31", .v29, true), ("20.10.24+dfsg1", .v28, true), ("28.5.1", .v28, true),
    ])
  func nearest(text: String, version: EngineVersion, hasNote: Bool) {
    #expect(EngineVersion(nearestTo: text) == version)
    #expect((version.substitutionNote(for: text) != nil) == hasNote)
  }

  @Test("other text is no version", arguments: ["", "v", "new", "29.", "-29", "29.x", "99999999999999999999"])
  func invalid(text: String) { #expect(EngineVersion(nearestTo: text) == nil) }
}
