import OSSupport
import SimBase
import Testing

@testable import LabFiles

@Suite struct LabFileTextTests {
  @Test(
    arguments: [
      [0x61, 0x0A, 0xC3, 0xB6], [0x61, 0x0D, 0x0A, 0xC3, 0xB6], [0x61, 0x0D, 0xC3, 0xB6],
      [0xEF, 0xBB, 0xBF, 0x61, 0x0A, 0xC3, 0xB6], [0xFF, 0xFE, 0x61, 0, 0x0D, 0, 0x0A, 0, 0xF6, 0],
    ] as [[UInt8]])
  func aFileIsReadAndWrittenInItsOwnForm(bytes: [UInt8]) throws {
    let file = try LabFileText(bytes: bytes)
    #expect(file.text == "a\nö")
    #expect(file.textWithOriginalLineEnds.encoded(like: bytes) == bytes)
  }

  @Test(
    arguments: [
      ("Latin-1", [0x61, 0x0A, 0xF6], 2), ("CP949", [0xBD, 0xBA, 0xBF, 0xFA], 1),
      ("UTF-16 without a mark", [0x61, 0, 0x0A, 0], 1), ("UTF-32", [0xFF, 0xFE, 0, 0, 0x61, 0, 0, 0], 1),
    ] as [(String, [UInt8], Int)])
  func anotherEncodingIsRefusedAtItsLine(name: String, bytes: [UInt8], line: Int) {
    #expect(throws: LabFileError(line: line, "this line is not UTF-8; save the file as UTF-8")) {
      try LabFileText(bytes: bytes)
    }
  }

  /// Parses commands in which `~` stands for an unusual space.
  private func scripts(_ block: String, space: String = "\u{A0}") throws -> [String] {
    let text = "```console\n\(block)\n```\n".replacing("~", with: space)
    return try LabDocument(text).commands.map { $0.script.replacing(space, with: "~") }
  }

  @Test(arguments: ["\u{A0}", "\u{202F}", "\u{2007}", "\u{3000}"])
  func pastedSpacesAreOrdinaryOnes(space: String) throws {
    #expect(
      try scripts("$~echo~one\n$ echo~two\n~$ echo three", space: space) == ["echo one", "echo two", "echo three"])
    #expect(try scripts("[root@node1~/]#~echo~'a~b'", space: space) == ["echo 'a b'"])
    #expect(try scripts("$ echo \\\n~~one", space: space) == ["echo \\\n  one"])
    #expect(try scripts("$~cat~<<END\n~~a:~1\nEND", space: space) == ["cat <<END\n  a: 1\nEND"])
  }

  @Test func aZeroWidthSpaceHidesNoPrompt() throws {
    #expect(try scripts("~$ echo~ one", space: "\u{200B}") == ["echo one"])
  }

  @Test func noBreakSpacesInQuotesAndHereDocumentsAreText() throws {
    #expect(try scripts("$ echo 'a~b' \"c~d\"") == ["echo 'a~b' \"c~d\""])
    #expect(try scripts("$ cat <<END\nBonjour~!\nEND") == ["cat <<END\nBonjour~!\nEND"])
  }

  @Test func pastedSpacesHideNoCheckAndNoCondition() throws {
    let text = "```check site\nweb at full strength\n$ true\nelse: No.\n```\n".replacing(" ", with: "\u{A0}")
    #expect(try LabDocument(text).checks.map(\.goals.count) == [2])
  }
}
