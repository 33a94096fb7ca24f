import EngineTypes
import Testing

@Suite struct HiddenValueTests {
  @Test("a stored marker recognises the string that it hides, and no other", arguments: ["", "URL=", "URL=redis://db"])
  func roundTrip(kept: String) throws {
    let stored = HiddenValue(hiding: "URL=redis://:pässword@db".utf8, keeping: kept, salt: 7).text
    let value = try #require(HiddenValue(stored))
    #expect(value.kept == kept)
    #expect(value.matches("URL=redis://:pässword@db"))
    #expect(!value.matches("URL=redis://:password@db"))
  }

  @Test("the digest depends on the salt, and survives a second capture")
  func salting() {
    let first = HiddenValue(hiding: "secret".utf8, salt: 1)
    #expect(first.text.suffix(6) != HiddenValue(hiding: "secret".utf8, salt: 2).text.suffix(6))
    #expect(HiddenValue(hiding: first.text.utf8, salt: 2) == first)
  }

  @Test("text that only resembles a marker is plain", arguments: ["", "[hidden-]", "[hidden-password-12345]"])
  func lookalike(text: String) { #expect(HiddenValue(text) == nil) }
}
