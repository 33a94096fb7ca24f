import SimBase
import Testing

@Suite struct PathPatternTests {
  @Test(
    "a pattern names paths as Docker's matcher does",
    arguments: [
      ("*.txt", "a.txt", true), ("*.txt", "d/a.txt", false), ("**/*.txt", "d/e/a.txt", true),
      ("**/*.txt", "a.txt", true),
      ("d/**", "d/e/f", true), ("d/?", "d/e", true), ("d/?", "d/ef", false), ("[a-c]x", "bx", true),
      ("[^a-c]x", "bx", false),
      ("\\*", "*", true), ("\\*", "x", false), ("a*b", "a/b", false),
    ])
  func matching(_ pattern: String, _ path: String, _ fits: Bool) {
    #expect(PathPattern(pattern).matches(path) == fits)
  }

  @Test("the last matching line of an ignore file decides whether a path is excluded") func ignoring() {
    let file = DockerIgnoreFile("# no\nignored\n ./spaced \n!ignored/sub/kept\n*.md\n!README.md\n")
    #expect(file.excludes("ignored") && file.excludes("ignored/sub/other") && file.excludes("spaced"))
    #expect(!file.excludes("ignored/sub/kept") && !file.excludes("other"))
    #expect(file.excludes("NOTES.md") && !file.excludes("README.md") && !file.excludes("d/NOTES.md"))
    #expect(file.hasExceptions && !DockerIgnoreFile("a\n").hasExceptions && DockerIgnoreFile("#\n\n").isEmpty)
  }

  @Test("an ignore file saved on Windows excludes the same files") func windows() {
    let text = "# no\nsecret\n*.log\n!b.log\n"
    for other in [
      text, text.replacing("\n", with: "\r\n"), "\u{FEFF}" + text, "\u{FEFF}secret\r\n*.log\r\n!b.log",
    ] {
      let file = DockerIgnoreFile(other)
      #expect(file.excludes("secret") && file.excludes("a.log") && !file.excludes("b.log") && !file.excludes("no"))
    }
  }
}
