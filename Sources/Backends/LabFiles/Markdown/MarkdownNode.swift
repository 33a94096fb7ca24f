import EngineTypes

/// A node of the tree that `MarkdownReader` makes.
package struct MarkdownNode: Equatable {
  enum Kind: Equatable {
    case text(String)
    case code(String)
    case link(target: String)
    case picture(description: String, target: String)
    /// An opening or closing HTML tag, with its name in lower case. It is shown as text.
    case tag(String)
    case comment
    /// A node that is no more than its children.
    case element(Element)
    case heading(level: Int, anchor: String)
    case codeBlock(lines: [String], info: String)
    /// `start` is nil for a list of bullets.
    case list(start: Int?)
    case fold(isOpen: Bool)
    /// The place of something that is not Markdown, such as a block of commands.
    case part
  }

  /// The raw values are the names of HTML's elements.
  enum Element: String {
    case paragraph = "p"
    case quote = "blockquote"
    case item = "li"
    case row = "tr"
    case cell = "td"
    case rule = "hr"
    case lineBreak = "br"
    case emphasis = "em"
    case deletion = "del"
    case key = "kbd"
    case strong, code, table, summary
  }

  var kind: Kind
  /// The 1-based line on which the node begins.
  var line: Int
  var children: [MarkdownNode] = []
  /// The Markdown of an inline element, or the marker of a list item.
  var source = ""
  var followsBlankLine = false

  var isClosingTag: Bool { source.hasPrefix("</") }

  /// The node and all below it, in reading order.
  var flattened: [MarkdownNode] { [self] + children.flatMap(\.flattened) }

  /// The node as `lesson-markdown.js` reads it.
  fileprivate var json: JSON {
    func object(_ kind: String, _ fields: KeyValuePairs<String, JSON> = [:]) -> JSON {
      let common: KeyValuePairs<String, JSON> = [
        "kind": .string(kind), "line": .int(Int64(line)), "children": children.json,
      ]
      return .object((Array(common) + fields).map { JSON.Field($0.key, $0.value) })
    }
    return switch kind {
    case .text(let text): .string(text)
    case .tag: .string(source)
    case .comment: .string("")
    case .code(let text): object("command", ["text": .string(text)])
    case .link(let target): object("link", ["target": .string(target)])
    case .picture(let text, let target): object("picture", ["text": .string(text), "target": .string(target)])
    case .element(let element): object(element.rawValue)
    case .heading(let level, let anchor): object("heading", ["level": .int(Int64(level)), "anchor": .string(anchor)])
    case .codeBlock(let lines, _): object("pre", ["text": .string(lines.joined(separator: "\n"))])
    case .list(let start): object("list", ["start": start.map { .int(Int64($0)) } ?? .null])
    case .fold(let isOpen): object("fold", ["isOpen": .bool(isOpen)])
    case .part: object("part")
    }
  }
}

extension [MarkdownNode] {
  package var json: JSON { .array(map(\.json)) }
}
