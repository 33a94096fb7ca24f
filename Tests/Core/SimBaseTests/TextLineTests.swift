import SimBase
import Testing

@Suite struct TextLineTests {
  @Test(arguments: ["a\n\nö", "a\n\nö\n", "a\r\n\r\nö\r\n", "\u{FEFF}a\r\r\n\nö"])
  func lineEndsAndAByteOrderMarkAreNoPartOfALine(text: String) { #expect(text.textLines == ["a", "", "ö"]) }

  @Test func aLoneCarriageReturnEndsNoLine() { #expect("a\rb".textLines == ["a\rb"]) }

  @Test func anImitationGuessesNoEncoding() {
    #expect(String(configFile: [0x4B, 0xF6, 0x0D, 0x0A]) == "K\u{FFFD}\n")
    #expect(String(configFile: [0xFF, 0xFE, 0x61, 0]).utf8.contains(0))
  }

  @Test func aProgramThatReadsUTF16NeedsItsMark() {
    #expect(String(unicodeConfigFile: [0xFF, 0xFE, 0xF6, 0]) == "ö")
    #expect(String(unicodeConfigFile: [0xFE, 0xFF, 0, 0xF6]) == "ö")
    #expect(String(unicodeConfigFile: [0x61, 0]) == "a\0")
    #expect(([0xFF, 0xFE, 0x61] as [UInt8]).convertedFromMarkedUTF16 == nil)
  }
}
