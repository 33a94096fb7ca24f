import SimBase
import Testing

@Suite struct SavedTextTests {
  @Test(
    "a file decodes to the same text in every supported encoding, and re-encodes to its original bytes",
    arguments: [
      [0x61, 0x0A, 0xC3, 0xB6], [0x61, 0x0D, 0x0A, 0xC3, 0xB6], [0x61, 0x0D, 0xC3, 0xB6], [0x61, 0x0A, 0xF6],
      [0xEF, 0xBB, 0xBF, 0x61, 0x0A, 0xC3, 0xB6], [0xFF, 0xFE, 0x61, 0, 0x0D, 0, 0x0A, 0, 0xF6, 0],
      [0xFE, 0xFF, 0, 0x61, 0, 0x0A, 0, 0xF6], [0x61, 0, 0x0A, 0, 0xF6, 0],
    ] as [[UInt8]])
  func forms(bytes: [UInt8]) {
    #expect(DecodedTextFile(bytes).text == "a\nö")
    #expect(DecodedTextFile(bytes).bytes == bytes)
  }

  @Test("a file truncated at any offset round-trips without losing a byte") func cutOff() {
    let bytes: [UInt8] = [0xFF, 0xFE, 0x3D, 0xD8, 0, 0xDE, 0x0D, 0, 0x0A, 0, 0x0A, 0x0A]
    for count in 0...bytes.count { #expect(DecodedTextFile(Array(bytes[..<count])).bytes == Array(bytes[..<count])) }
  }

  @Test("a Latin-1 line is reported, and does not affect other lines") func guessing() {
    let saved = DecodedTextFile(Array("ö\n".utf8) + [0x80, 0xF6])
    #expect(saved.text == "ö\n€ö")
    #expect(saved.firstGuessedLine == 2)
  }

  @Test("inserted lines use the encoding of the preceding line, or are not saved") func replacing() {
    var saved = DecodedTextFile([0xE9, 0x0D, 0x0A, 0x61, 0x0A, 0x62])
    let results = [saved.tryReplaceLines(1..<2, with: ["…"]), saved.tryReplaceLines(1..<2, with: ["✔"])]
    #expect(results == [true, false])
    #expect(saved.bytes == [0xE9, 0x0D, 0x0A, 0x85, 0x0D, 0x0A, 0x62])
  }
}
