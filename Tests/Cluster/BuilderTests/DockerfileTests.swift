import SimBase
import Testing

@testable import Builder

@Suite struct DockerfileTests {
  /// Invalid Dockerfiles, with the error messages of a real 28.5.2 engine.
  static let refused: [(file: String, message: String)] = [
    ("", "the Dockerfile (DX) cannot be empty"),
    ("# only\n", "failed to parse DX: file with no instructions"),
    ("RUN ls\n", "no build stage in current context"),
    ("FROM\n", "dockerfile parse error on line 1: FROM requires either one or three arguments"),
    ("FROM b\nFOO x\n", "dockerfile parse error on line 2: unknown instruction: FOO (did you mean FROM?)"),
    ("FROM b\nENV a\n", "failed to parse DX: ENV must have two arguments"),
    ("FROM b\nENV\n", "dockerfile parse error on line 2: ENV requires at least one argument"),
    (
      "FROM b\nENV a=b c\n",
      "failed to parse DX: Syntax error - can't find = in \"c\". Must be of the form: name=value"
    ),
    (
      "FROM b\nCOPY a\n",
      "dockerfile parse error on line 2: COPY requires at least two arguments, but only one was provided. "
        + "Destination could not be determined"
    ),
    ("FROM b\nWORKDIR\n", "dockerfile parse error on line 2: WORKDIR requires exactly one argument"),
    ("FROM b\nHEALTHCHECK FOO\n", "dockerfile parse error on line 2: Unknown type \"FOO\" in HEALTHCHECK (try CMD)"),
    ("FROM b\nHEALTHCHECK CMD\n", "dockerfile parse error on line 2: Missing command after HEALTHCHECK CMD"),
    (
      "FROM b\nHEALTHCHECK --interval=1x CMD x\n",
      "dockerfile parse error on line 2: time: unknown unit \"x\" in duration \"1x\""
    ),
    ("FROM b\nVOLUME []\n", "dockerfile parse error on line 2: VOLUME requires at least one argument"),
    ("FROM b\nONBUILD FROM x\n", "dockerfile parse error on line 2: FROM isn't allowed as an ONBUILD trigger"),
    (
      "FROM b\nONBUILD ONBUILD RUN x\n",
      "dockerfile parse error on line 2: Chaining ONBUILD via `ONBUILD ONBUILD` isn't allowed"
    ),
    ("FROM b\nSHELL ls\n", "dockerfile parse error on line 2: SHELL requires the arguments to be in JSON form"),
    (
      "FROM b AS 1x\n",
      "dockerfile parse error on line 1: invalid name for build stage: \"1x\", name can't start with a number or "
        + "contain symbols"
    ),
    ("FROM b\nCOPY --foo=0 a /b\n", "dockerfile parse error on line 2: unknown flag: --foo (did you mean from?)"),
    ("FROM b\nCMD --foo\n", "dockerfile parse error on line 2: unknown flag: --foo"),
    (
      "FROM b\nCOPY --link=x a /b\n",
      "dockerfile parse error on line 2: expecting boolean value for flag --link, not: x"
    ),
    (
      "FROM b\nCOPY --chown=1 --chown=2 a /b\n", "dockerfile parse error on line 2: duplicate flag specified: --chown"
    ),
    ("FROM b\nENV =1\n", "dockerfile parse error on line 2: ENV names can not be blank"),
    ("FROM b\nLABEL a=1 =2\n", "dockerfile parse error on line 2: LABEL names can not be blank"),
    ("FROM b\nARG =1\n", "dockerfile parse error on line 2: ARG names can not be blank"),
    ("# escape=`\n# escape=`\nFROM b\n", "failed to parse DX: only one escape parser directive can be used"),
    ("# escape=x\nFROM b\n", "failed to parse DX: invalid escape token 'x' does not match ` or \\"),
    (
      "FROM b\nCMD [\"a\", 1]\n",
      "failed to parse DX: when using JSON array syntax, arrays must be comprised of strings only"
    ),
    ("FROM b\nRUN <<EOF\nls\n", "failed to parse DX: unterminated heredoc"),
    ("FROM b\nCOPY a <<EOF\nEOF\n", "dockerfile parse error on line 2: COPY cannot accept a heredoc as a destination"),
    (
      "FROM b\nRUN " + String(repeating: "x", count: 65_536),
      "failed to parse DX: dockerfile line greater than max allowed size of 65535"
    ),
    (
      String(decoding: "FROM b\n".utf8.reduce(into: [0xFF, 0xFE]) { $0 += [$1, 0] }, as: UTF8.self),
      "failed to parse DX: it has zero bytes, as text in UTF-16 has, and Docker reads UTF-8: save the file as UTF-8"
    ),
  ]

  @Test("an invalid Dockerfile is rejected with Docker's error message", arguments: refused)
  func refusals(_ one: (file: String, message: String)) {
    #expect(throws: ClassicBuildPlan.PlanError(message: one.message)) {
      try ClassicBuildPlan(one.file, named: "DX", target: "", labels: [])
    }
  }

  @Test("a build target drops the later stages, and labels become steps of the last stage") func target() throws {
    let file = "ARG v=1\nFROM b:$v AS one\nRUN a\nFROM one\nRUN b\n"
    let plan = try ClassicBuildPlan(file, named: "D", target: "ONE", labels: [("z", "1"), ("a", "2")])
    #expect(plan.steps.map(\.text) == ["ARG v=1", "FROM b:$v AS one", "RUN a", "LABEL a=2", "LABEL z=1"])
    #expect(throws: ClassicBuildPlan.PlanError(message: "target stage \"foo\" could not be found")) {
      try ClassicBuildPlan(file, named: "D", target: "foo", labels: [])
    }
  }

  @Test("a Dockerfile saved on Windows parses like one saved on Unix") func windows() throws {
    let file = "# escape=`\nFROM b\nRUN a `\n  # no\n\n  && b\nCOPY <<E /f\nCMD\nE\nENV a=\"b c\"\nCMD [\"a\"]\n"
    let plain = try Dockerfile(file)
    #expect(plain.lines.count == 5)
    for other in ["\u{FEFF}" + file, file.replacing("\n", with: "\r\n")] {
      let read = try Dockerfile(other)
      #expect(read.lines == plain.lines && read.instructions == plain.instructions && read.warnings == plain.warnings)
    }
  }

  @Test("a doubled escape at the end of a line is literal, and quoted text does not start a heredoc") func ends()
    throws
  {
    let file = try Dockerfile("FROM b\nRUN a \\\\\nRUN echo \"see <<EOF\"\nRUN cat << 'E F' && ls\nno\nE F\nCMD x\n")
    #expect(
      file.lines.map(\.text) == ["FROM b", "RUN a \\\\", "RUN echo \"see <<EOF\"", "RUN cat << 'E F' && ls", "CMD x"])
  }

  @Test("flags with no effect in the classic builder are accepted, and the others require BuildKit") func flags() throws
  {
    let file =
      "FROM --platform=linux/amd64 b\nCOPY --link --exclude=x --exclude=y a /b\nRUN --mount=type=cache,target=/x a\n"
    let instructions = try Dockerfile(file).instructions
    #expect(instructions.map(\.buildKitOnlyFlag) == [nil, nil, "mount"])
    #expect(instructions[0].kind == .from(image: "b", stage: nil, platform: "linux/amd64"))
  }

  @Test("an escape continues a line, comments in between are dropped, and an empty line gives a warning") func lines()
    throws
  {
    let plain = try Dockerfile("FROM b\nRUN one \\\n  # no\n  two\n")
    #expect(plain.lines.map(\.text) == ["FROM b", "RUN one   two"] && plain.warnings.isEmpty)
    let other = try Dockerfile("# escape=`\nFROM b\nRUN a `\n\n b\n")
    #expect(other.lines.map(\.text) == ["FROM b", "RUN a  b"])
    #expect(other.warnings.first == "[WARNING]: Empty continuation line found in: RUN a  b\n")
    let heredoc = try Dockerfile("FROM b\nRUN <<EOF\nnot an instruction\nEOF\nCMD x\n")
    #expect(heredoc.lines.map(\.text) == ["FROM b", "RUN <<EOF", "CMD x"])
  }

  @Test(
    "variables, quotes and escapes in Dockerfile arguments are expanded",
    arguments: [
      ("$a", "1"), ("${a}b", "1b"), ("\"$a b\"", "1 b"), ("'$a'", "$a"), ("\\$a", "$a"), ("${no:-x$a}", "x1"),
      ("${empty:-x}", "x"), ("${empty-x}", ""), ("${a:+y}", "y"), ("${no:+y}", ""), ("$no.", "."), ("$", "$"),
      ("$12x", "x"), ("${no:-${a}}}", "1}"), ("${tag#v}", "1.20.3-rc.1"), ("${tag%-*}", "v1.20.3"),
      ("${tag%%.*}", "v1"), ("${tag#*.}", "20.3-rc.1"), ("${tag##*.}", "1"), ("${tag#?1}", ".20.3-rc.1"),
      ("${tag/./_}", "v1_20.3-rc.1"), ("${tag//./_}", "v1_20_3-rc_1"), ("${tag//[0-9]/}", "v1.20.3-rc.1"),
      ("${path//\\//:}", ":a:b"), ("${no#x}", ""), ("${tag/$no/x}", "xv1.20.3-rc.1"),
    ])
  func expansion(_ word: String, _ meaning: String) throws {
    let variables: SortedMap = ["a": "1", "empty": "", "tag": "v1.20.3-rc.1", "path": "/a/b"]
    #expect(try DockerfileWordExpander.expandToString(word, variables: variables, escape: "\\") == meaning)
  }

  @Test(
    "malformed Dockerfile arguments are rejected with Docker's error message",
    arguments: [
      ("${b:?oops}", "b: oops"), ("${b?}", "b: is not allowed to be unset"),
      ("${empty:?}", "empty: is not allowed to be empty"), ("${a", "unsupported modifier (\u{FFFD}) in substitution"),
      ("${a:-b", "syntax error: missing '}'"), ("${a/b}", "syntax error: missing '/' in ${}"),
      ("${}", "syntax error: bad substitution"), ("${a:=1}", "unsupported modifier (:=) in substitution"),
      ("${a#\\x}", "invalid pattern (\\x) in substitution: invalid escape '\\x'"),
      ("'a", "unexpected end of statement while looking for matching single-quote"),
    ])
  func meaningless(_ word: String, _ reason: String) {
    let fault = #expect(throws: DockerfileWordExpander.ExpansionError.self) {
      try DockerfileWordExpander.expandToString(word, variables: ["a": "1", "empty": ""], escape: "\\")
    }
    #expect(fault?.message == "failed to process \(word.goQuoted): \(reason)")
  }

  @Test("a glob pattern with many wildcards is matched quickly") func stars() throws {
    let value = String(repeating: "a", count: 1_000)
    let word = "${a//" + String(repeating: "*a", count: 50) + "*b/}"
    #expect(try DockerfileWordExpander.expandToString(word, variables: ["a": value], escape: "\\") == value)
  }
}
