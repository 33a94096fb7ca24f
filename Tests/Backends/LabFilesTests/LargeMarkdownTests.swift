import OSSupport
import Shell
import SimBase
import Testing

@testable import LabFiles

@Suite("Large Markdown") struct LargeMarkdownTests {
  private func read(_ markdown: String) throws -> ImportedLesson {
    let folder = try TemporaryLessonFolder(["a.md": markdown])
    defer { withExtendedLifetime(folder) {} }
    return try ImportedLesson.read(folder.path + "/a.md", pictureFolder: "pictures")
  }

  @Test(
    "an import names the limit that a page exceeds",
    arguments: [
      ("a\n", 100_001, "100000 lines"), ("a\r", 100_001, "100000 lines"), ("> a\n", 20_001, "20000 lines outside"),
      (String(repeating: " ", count: 100) + "- a\n", 2_700, "256 KiB of indentation"),
      ("```sh\ndocker ps\n```\n", 1_001, "1000 commands"), ("Run `docker node ls`.\n\n", 1_001, "1000 commands"),
    ])
  func importLimits(part: String, count: Int, limit: String) {
    let error = #expect(throws: LabError.self) { try read(String(repeating: part, count: count)) }
    #expect(error?.description.includes(limit) == true)
  }

  @Test("the lines and indentation of a code block do not count as prose") func largeCodeBlock() {
    let lines = ["```json"] + Array(repeating: String(repeating: " ", count: 20) + "1,", count: 21_000) + ["```"]
    #expect(PageLimits.excess(in: lines[...]) == nil)
  }

  @Test("a lab file of over a million lines is refused") func labFileLimit() {
    #expect(throws: LabFileError.self) { try LabFileText(bytes: Array(repeating: 0x0A, count: 1_000_001)) }
  }

  @Test(
    "a long command ends at the first line after which the shell finds it complete",
    arguments: [
      ("cat <<EOF", "EOF"), ("cat <<-'END-1' | wc", "\tEND-1"), ("echo '", "'"), ("echo \"<<a", "b\""),
      ("for a in b; do", "true;done"), ("if true; then", "fi"), ("f() {", "}"), ("a=$(", ")"), ("while a; do", ""),
    ], ["echo file", "echo EOF done", ";;", "if a; then b; fi", "it's", "a \\"])
  func endOfCommand(marks: (opening: String, closing: String), inner: String) {
    let filler = Array(repeating: "echo a", count: 21)
    let lines = filler + [inner] + filler + [marks.closing, "it's output", "$ true"]
    var expected = marks.opening
    for line in lines where !ShellLanguage.isComplete(expected) { expected += "\n" + line }
    var rest = lines[...]
    #expect(ContinuedCommand.read(marks.opening, from: &rest, hasPrompts: false) == expected)
    #expect(rest.startIndex == expected.count { $0 == "\n" })
  }

  @Test("a long command is not parsed again for each line", arguments: ["cat <<EOF", "echo '", "for a in b; do"])
  func parseCount(opening: String) {
    var rest = Array(repeating: "echo \"a\"", count: 1_000)[...]
    var count = 0
    _ = ContinuedCommand.read(opening, from: &rest, hasPrompts: false) {
      count += 1
      return ShellLanguage.isComplete($0)
    }
    #expect(rest.isEmpty && count < 30)
  }
}
