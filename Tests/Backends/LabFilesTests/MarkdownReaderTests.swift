import EngineTypes
import SimBase
import Testing

@testable import LabFiles

@Suite struct MarkdownReaderTests {
  /// Writes the tree that the page gets as `kind(children)`.
  private func outline(_ tree: JSON) -> String {
    if let text = tree.string { return text }
    if case .array(let nodes) = tree { return nodes.map(outline).joined() }
    let details = ["target", "text", "anchor"].compactMap { tree[$0].string }.map { $0 + ";" }.joined()
    return "\(tree["kind"].string ?? "")(\(details)\(outline(tree["children"])))"
  }

  private func outline(of markdown: String) -> String {
    outline(MarkdownReader(linksDefinedIn: markdown.textLines).blocks(of: markdown).json)
  }

  @Test(
    "marks style the text between them, and stay text without a partner",
    arguments: [
      ("__a__ **b** _c_ *d* ~~e~~", "strong(a) strong(b) em(c) em(d) del(e)"),
      ("***a*** **a*b*c** **a *b***", "em(strong(a)) strong(aem(b)c) strong(a em(b))"),
      ("**`a`** *[b](c)* **예상:**은", "strong(command(a;)) em(link(c;b)) strong(예상:)은"),
      ("2 * 3 * 4 a_b_c ~/a ~/b **a \\*b\\*", "2 * 3 * 4 a_b_c ~/a ~/b **a *b*"),
      ("`*a* &amp;` ``a`b`` `", "command(*a* &amp;;) command(a`b;) `"),
      ("&rarr; &#65;&#x42; &amp;lt; &#42;a&#42; &nope; a&b", "→ AB &lt; *a* &nope; a&b"),
      ("&#27;&#xD800;", "\u{FFFD}&#xD800;"),
      ("<kbd>a</kbd><br><B onclick=x>b</B><!-- c -->", "kbd(a)br()strong(b)"),
      ("a <script>b</script> <i> <token> &lt;b&gt;", "a <script>b</script> <i> <token> <b>"),
      ("<https://a.example/_b_>", "link(https://a.example/_b_;https://a.example/_b_)"),
    ])
  func readsSpans(markdown: String, expected: String) { #expect(outline(of: markdown) == "p(\(expected))") }

  @Test(
    "lines form blocks",
    arguments: [
      ("One\n===\nTwo\n---\n### Lose it!", "heading(one;One)heading(two;Two)heading(lose-it;Lose it!)"),
      ("a\n\n---\n> b\n> - c", "p(a)hr()blockquote(p(b)list(li(p(c))))"),
      ("- a\nb\n  - c\n\n1. d", "list(li(p(a b)list(li(p(c)))))list(li(p(d)))"),
      ("on port\n80. Then:\n2. a", "p(on port 80. Then:)list(li(p(a)))"),
      ("| a | b |\n|---|---|\n| `c\\|d` | |", "table(tr(td(a)td(b))tr(td(command(c|d;))td()))"),
      ("~~~\n*a*\n~~~\n\n    b", "pre(*a*;)pre(b;)"),
      ("<details><summary>*a*</summary>b</details>c", "fold(summary(em(a))p(b))p(c)"),
      ("<details>\n<details>\n`</details>`\n</details>\na\n</details>", "fold(fold(p(command(</details>;)))p(a))"),
      ("<!-- a\n\nb --> c", "p(c)"),
      ("[a][B] [b][] [b] ![c][b] [d]\n\n[b]: x \"title\"", "p(link(x;a) link(x;b) link(x;b) picture(x;c;) [d])"),
      ("[a]\n```\n[a]: x\n```\n[b]: is no link", "p([a])pre([a]: x;)p([b]: is no link)"),
    ])
  func readsBlocks(markdown: String, expected: String) { #expect(outline(of: markdown) == expected) }

  @Test("a link that is defined anywhere in a lesson holds in its hints, and is checked")
  func sharesLinkDefinitions() throws {
    let document = try LabDocument(
      "See [a].\n```check c\n$ true\nelse: No.\n```\n```hint c\n![b][p]\n```\n[a]: #gone\n[p]: p.gif")
    #expect(document.pictureTargets == ["p.gif"])
    let warnings = MarkdownLinter(document, file: "/missing/a.lab.md") { _ in nil }.warnings
    #expect(warnings.map { $0.split(separator: ":")[1] } == ["1", "7"])
  }

  @Test("a fold can hold a block of commands") func foldsParts() throws {
    let document = try LabDocument("<details>\n```console\n$ true\n```\na\n</details>\nb")
    #expect(outline(document.markdown(ofLines: Set(document.prose), partLines: [3]).json) == "fold(part()p(a))p(b)")
  }

  @Test("an underlined heading does not renumber a lesson's steps") func keepsStepNumbers() throws {
    #expect(try LabDocument("## One\nText\n---\n## Two").sections.map(\.title) == ["One", "Two"])
  }

  @Test("nesting is bounded", arguments: [">", "- ", "<details>", "*a _b ", "<b>", "[", "!["])
  func boundsDepth(opening: String) {
    func depth(_ nodes: [MarkdownNode]) -> Int { nodes.map { 1 + depth($0.children) }.max() ?? 0 }
    let text = String(repeating: opening, count: 100) + String(repeating: "c_ d*</b>](e)", count: 100)
    #expect(depth(MarkdownReader().blocks(of: text)) < 50)
  }
}
