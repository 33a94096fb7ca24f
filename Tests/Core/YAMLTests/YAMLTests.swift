import Testing

@testable import YAML

/// Formats a YAML value on one line, with every string quoted.
private func show(_ node: YAMLNode) -> String {
  switch node.content {
  case .scalar(let text, _): "\"" + text.replacing("\n", with: "\\n") + "\""
  case .sequence(let elements): "[" + elements.map(show).joined(separator: " ") + "]"
  case .mapping(let pairs): "{" + pairs.map { show($0.key) + ":" + show($0.value) }.joined(separator: " ") + "}"
  }
}

private func read(_ bytes: [UInt8]) -> [String] {
  var documents: [String] = []
  do throws(YAMLError) {
    var stream = try YAMLDocumentParser(bytes)
    while let node = try stream.next() { documents.append(show(node)) }
  } catch {
    documents.append(error.message)
  }
  return documents
}

private func read(_ text: String) -> String { read(Array(text.utf8)).joined(separator: "; ") }

/// Every expected text was given by go-yaml v3, by way of `docker stack config`, or by libyaml.
@Suite("YAML")
struct YAMLTests {
  @Test(
    "block collections, flow collections and all scalar styles are parsed",
    arguments: [
      ("a:\n- 1\n- b: c\n  d: e\n-\n  - f\n- - g\n  - h\n", #"{"a":["1" {"b":"c" "d":"e"} ["f"] ["g" "h"]]}"#),
      ("a: {b: 1, c: [2, 3,], d, 'e':f}  # why\n", #"{"a":{"b":"1" "c":["2" "3"] "d":"" "e":"f"}}"#),
      ("[a: b, ? c : d, e]", #"[{"a":"b"} {"c":"d"} "e"]"#), ("? a\n: b\n? [c]\n", #"{"a":"b" ["c"]:""}"#),
      ("a: b\n   c\n  d\n\n  e # f\nk: http://x:80/#y\n", #"{"a":"b c d\ne" "k":"http://x:80/#y"}"#),
      ("'a''b': \"\\x41\\u00e9\\\n  c  \n\n  d\"\n", "{\"a'b\":\"A\u{E9}c\\nd\"}"),
      ("a: |\n  x\n   y\n\n  z\n\nb: >-\n  p\n  q\n\n   r\n  s\n\n", #"{"a":"x\n y\n\nz\n" "b":"p q\n\n r\ns"}"#),
      ("a: |2-\n    x\n   y\nb: >+ # c\n  z\n\n", #"{"a":"  x\n y" "b":"z\n\n"}"#),
      ("a:\n  b:\nc: ~\nd: ''", #"{"a":{"b":""} "c":"~" "d":""}"#),
      ("a:\r\n- b\r\n- |\r\n  c\r\n", #"{"a":["b" "c\n"]}"#),
    ])
  func forms(text: String, shown: String) { #expect(read(text) == shown) }

  @Test(
    "multiple documents, anchors, merge keys and tags are parsed",
    arguments: [
      ("--- a\n--- \n...\n---\n- b\n", #""a"; ""; ["b"]"#), ("# nothing\n", ""),
      ("%TAG !e! tag:e.org,1:\n---\n!e!x a", #""a""#),
      (
        "x: &a {p: 1, q: 2}\ny:\n  <<: *a\n  q: 3\nz: *a",
        #"{"x":{"p":"1" "q":"2"} "y":{"q":"3" "p":"1"} "z":{"p":"1" "q":"2"}}"#
      ),
      ("- &a {p: 1}\n- &b {p: 2, r: 3}\n- {<<: [*a, *b]}", #"[{"p":"1"} {"p":"2" "r":"3"} {"p":"1" "r":"3"}]"#),
    ])
  func documents(text: String, shown: String) { #expect(read(text) == shown) }

  @Test(
    "a syntax error has go-yaml's message and line number",
    arguments: [
      ("a: b\n\tc: d\n", "yaml: line 2: found a tab character that violates indentation"),
      ("a:\n\tc: d\n", "yaml: line 2: found character that cannot start any token"),
      ("a: b: c\n", "yaml: mapping values are not allowed in this context"),
      ("a: *nope\n", "yaml: unknown anchor 'nope' referenced"),
      ("a: &a [*a]", "yaml: anchor 'a' value contains itself"),
      ("s:\n  w:\n    i: n\n    p: [\"80:80\"\n    c: x\n", "yaml: line 3: did not find expected ',' or ']'"),
      ("s:\n  e:\n    - A=1\n    B: 2\n", "yaml: line 2: did not find expected '-' indicator"),
      ("s:\n  w:\n    p:\n      - \"80:80\n", "yaml: line 4: found unexpected end of stream"),
      ("a: `x`\n", "yaml: found character that cannot start any token"),
      ("a\u{1}", "yaml: control characters are not allowed"),
      ("%YAML 1.2\n---\na", "yaml: found incompatible YAML document"),
      ("a: !x!y z", "yaml: found undefined tag handle"),
      (
        "a: 1\nb: 2\na: 3\nb: 4\na: 5\nc: {d: 1, d: 2}\n",
        """
        yaml: unmarshal errors:
          line 3: mapping key "a" already defined at line 1
          line 5: mapping key "a" already defined at line 1
          line 4: mapping key "b" already defined at line 2
          line 5: mapping key "a" already defined at line 3
        """
      ),
      ("<<: a", "yaml: map merge requires map or sequence of maps as the value"),
    ])
  func faults(text: String, message: String) { #expect(read(text) == message) }

  @Test("files with a byte order mark or in UTF-16 are parsed, and invalid bytes are reported")
  func encodings() {
    let text = "a: \u{E9}\u{1F600}\r\n"
    let shown = ["{\"a\":\"\u{E9}\u{1F600}\"}"]
    #expect(read([0xEF, 0xBB, 0xBF] + Array(text.utf8)) == shown)
    #expect(read([0xFF, 0xFE] + text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }) == shown)
    #expect(read([0xFE, 0xFF] + text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }) == shown)
    #expect(read([0x61, 0x3A, 0x20, 0xE9, 0x0A]) == ["yaml: incomplete UTF-8 octet sequence"])
  }

  @Test("YAML that would exhaust memory or the stack is rejected")
  func bounds() {
    #expect(read(String(repeating: "[", count: 100_000)) == "yaml: exceeded max depth of 100")
    let laughs = (1..<12).map { "a\($0): &a\($0) [\(String(repeating: "*a\($0 - 1),", count: 9))]\n" }.joined()
    #expect(read("a0: &a0 ha\n" + laughs) == "yaml: document contains excessive aliasing")
  }

  @Test(
    "an unquoted scalar resolves to the same type as in go-yaml",
    arguments: [
      ("", .null), ("~", .null), ("True", .bool(true)), ("yes", .text("yes")), ("0440", .int(288)), ("0o17", .int(15)),
      ("08", .double(8)), ("-0x1F", .int(-31)), ("1_000", .int(1000)), ("1.10", .double(1.1)), ("0.3", .double(0.3)),
      ("0", .int(0)), ("0x", .text("0x")), ("-.5e3", .double(-500)),
      ("1e3", .double(1000)), ("80:80", .text("80:80")), ("1.2.3", .text("1.2.3")), ("+", .text("+")),
      (".", .text(".")),
      ("18446744073709551615", .text("18446744073709551615")), ("2020-1-02", .date("2020-01-02 00:00:00 +0000 UTC")),
      ("2020-01-02 3:04:05", .date("2020-01-02 03:04:05 +0000 UTC")), ("2020-01", .text("2020-01")),
      ("2020-02-31", .text("2020-02-31")),
    ] as [(String, YAMLScalar)])
  func scalars(text: String, value: YAMLScalar) { #expect(YAMLScalar(plain: text) == value) }

  @Test("an explicit tag sets a scalar's type")
  func tags() throws {
    func scalar(_ text: String) throws -> YAMLScalar? {
      try YAMLDocumentParser.firstDocument(in: Array(text.utf8))?.resolvedScalar()
    }
    #expect(try scalar("!!str 12") == .text("12"))
    #expect(try scalar("!!float 3") == .double(3))
    #expect(try scalar("!!int '3'") == .int(3))
    #expect(try scalar("!!binary aGFsbG8=") == .text("hallo"))
    #expect(try scalar("!own 12") == .text("12"))
    #expect(throws: YAMLError("cannot decode !!str `abc` as a !!int", line: 1)) { try scalar("!!int abc") }
  }
}
