import OSSupport
import SimBase

extension MarkdownReader {
  /// The HTML tags that style the text between them.
  static let styleTags: [String: MarkdownNode.Element] = [
    "b": .strong, "strong": .strong, "i": .emphasis, "em": .emphasis, "code": .code, "kbd": .key,
  ]

  /// Reads the text of one paragraph, heading or cell.
  package func spans(of text: String, line: Int = 1) -> [MarkdownNode] {
    EmphasisNester(elements(of: text, line: line)).nodes
  }
}

/// Nests a paragraph's elements by the marks and tags that style them. A mark without a partner stays text.
///
/// **Differs from CommonMark:** punctuation beside a mark does not matter, because Korean writes `**예상:**은`.
private struct EmphasisNester {
  private(set) var nodes: [MarkdownNode] = []
  /// The indices of the nodes that are unclosed marks or tags.
  private var openers: [Int] = []

  /// Bounds the depth of the tree.
  private static let maximumOpeners = 8

  init(_ elements: [MarkdownNode]) {
    for (index, var element) in elements.enumerated() {
      switch element.kind {
      case .text(let text):
        appendText(text, line: element.line, isFirst: index == 0, isLast: index == elements.count - 1)
        continue
      case .tag(let name) where MarkdownReader.styleTags[name] != nil:
        appendStyleTag(element, named: name)
        continue
      case .tag("br"): element.kind = .element(.lineBreak)
      case .code(let code): element.kind = .code(code.replacing("\n", with: " "))
      case .link(let target):
        let address = MarkdownNode(kind: .text(target), line: element.line)
        element.children = element.children.isEmpty ? [address] : EmphasisNester(element.children).nodes
      default: break
      }
      nodes.append(element)
    }
  }

  private mutating func appendText(_ text: String, line: Int, isFirst: Bool, isLast: Bool) {
    let isPlain = !text.hasAny(of: "\\&*_~\n\r") && !text.includes("\0")
    if isPlain { return nodes.append(MarkdownNode(kind: .text(text), line: line)) }
    var rest = text[...]
    var plain = ""
    // The paragraph's edges count as blanks, and other elements as punctuation.
    var previous: Character = isFirst ? " " : "."
    while let character = rest.popFirst() {
      defer { previous = character }
      if character == "\\", let next = rest.first, next.isASCII, next.isPunctuation || next.isSymbol {
        plain.append(rest.removeFirst())
      } else if character == "&", let decoded = HTMLEntity.take(from: &rest) {
        plain += decoded
      } else if "*_~".contains(character) {
        let mark = String(character) + rest.prefix { $0 == character }
        rest = rest.dropFirst(mark.count - 1)
        nodes.append(MarkdownNode(kind: .text(plain), line: line))
        plain = ""
        appendMark(mark, between: previous, and: rest.first ?? (isLast ? " " : "."), line: line)
      } else {
        plain.append(character.isNewline ? " " : character)
      }
    }
    nodes.append(MarkdownNode(kind: .text(plain), line: line))
  }

  private mutating func appendMark(_ run: String, between previous: Character, and next: Character, line: Int) {
    func isPartOfName(_ neighbour: Character) -> Bool { run.first == "_" && (neighbour.isLetter || neighbour.isNumber) }
    let isMark = run.first == "~" ? run.count == 2 : run.count <= 3
    let canOpen = isMark && !next.isWhitespace && !isPartOfName(previous)
    let canClose = isMark && !previous.isWhitespace && !isPartOfName(next)
    var mark = run
    func isPartner(_ opening: String) -> Bool {
      // In `**a*b*c**`, the first single star opens, and does not close half of the double one.
      opening.first == mark.first && !(canOpen && opening.count + mark.count == 3)
    }
    while canClose, !mark.isEmpty, let index = openers.last(where: { isPartner(nodes[$0].source) }) {
      let count = min(2, mark.count, nodes[index].source.count)
      let unused = String(nodes[index].source.dropLast(count))
      let style: MarkdownNode.Element = count == 2 ? .strong : .emphasis
      close(index, as: run.first == "~" ? .deletion : style)
      if !unused.isEmpty {
        nodes.insert(MarkdownNode(kind: .text(unused), line: line, source: unused), at: index)
        openers.append(index)
      }
      mark.removeLast(count)
    }
    if !mark.isEmpty { append(MarkdownNode(kind: .text(mark), line: line, source: mark), opens: canOpen) }
  }

  private mutating func appendStyleTag(_ tag: MarkdownNode, named name: String) {
    guard tag.isClosingTag, let style = MarkdownReader.styleTags[name],
      let index = openers.last(where: { nodes[$0].kind == tag.kind })
    else { return append(tag, opens: !tag.isClosingTag) }
    close(index, as: style)
  }

  private mutating func append(_ node: MarkdownNode, opens: Bool) {
    if opens { openers = openers.suffix(Self.maximumOpeners - 1) + [nodes.count] }
    nodes.append(node)
  }

  /// Replaces an opener, and all that follows it, by one styled node.
  private mutating func close(_ index: Int, as style: MarkdownNode.Element) {
    let styled = MarkdownNode(kind: .element(style), line: nodes[index].line, children: Array(nodes[(index + 1)...]))
    nodes.replaceSubrange(index..., with: [styled])
    openers.removeAll { $0 >= index }
  }
}
