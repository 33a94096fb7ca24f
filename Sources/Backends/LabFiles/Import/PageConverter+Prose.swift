import OSSupport
import SimBase

extension PageConverter {
  /// The Markdown for HTML tags whose opening and closing tags are replaced alike.
  private static let tagReplacements: [String: String] = [
    "b": "**", "strong": "**", "i": "*", "em": "*", "code": "`", "tt": "`",
    "p": "", "div": "", "span": "", "center": "", "ul": "", "ol": "", "hr": "",
  ]

  /// Converts a paragraph. Its inline commands follow it as a block, or replace it if it has no other text.
  mutating func convertParagraph(_ source: String, firstLine: Int) {
    var elements = reader.elements(of: replacingTemplateSyntax(in: source), line: firstLine)[...]
    var commands: [(code: String, node: Int, line: Int)] = []
    var text = ""
    var hasProse = false
    while let element = elements.popFirst() {
      let converted = markdown(for: element)
      text += converted
      if case .code(let code) = element.kind, let action = Self.takeAction(from: &elements) {
        if action.executes || (action.copies && ShellSnippet.looksLikeCommands([code])) {
          commands.append((code, node(for: action), element.line))
          continue
        }
        if let name = action.words.first { addNotice("the action {{\(name)}} of `\(code.prefix(80))` is left out") }
      }
      hasProse = hasProse || (element.kind != .tag("br") && !converted.trimmed().isEmpty)
    }
    // Backticks that are left at the beginning of a line would open a block in the lab file.
    let lines = text.textLines.map { $0.hasPrefix("```") ? " " + $0 : $0 }
    if hasProse { lesson.blocks.append(.markdown(lines.joinedWithoutOuterBlankLines)) }
    for command in commands {
      addCommands(command.code.textLines, node: command.node, firstLine: command.line)
    }
  }

  private static func takeAction(from elements: inout ArraySlice<MarkdownNode>) -> CodeAction? {
    guard var text = elements.first?.source[...], let action = CodeAction(consuming: &text) else { return nil }
    elements[elements.startIndex].source = String(text)
    return action
  }

  /// Replaces host variables, links in HTML, and kramdown's attributes, which include Play with Docker's port links.
  private mutating func replacingTemplateSyntax(in source: String) -> String {
    var text = lesson.replacingHostVariables(in: source)
    if text.includes("<a ") {
      text.replace(/(<a [^<>]*>)([^<]*)<\/a>/) { match in
        HTMLText.attribute("href", in: String(match.1)).map { "[\(match.2)](\($0))" } ?? String(match.2)
      }
    }
    guard text.includes("{:") else { return text }
    text.replace(/\]\(([^()]*)\)((?:\{:[^{}]*\})+)/) { match -> String in
      guard let port = HTMLText.attribute("data-port", in: String(match.2)) else { return "](\(match.1))" }
      let node = HTMLText.attribute("data-term", in: String(match.2))?.last?.wholeNumberValue ?? 1
      return "](http://\(lesson.nodeName(node)):\(port)\(match.1))"
    }
    return text.replacing(/\{:[^{}]*\}/, with: "")
  }

  private mutating func markdown(for element: MarkdownNode) -> String {
    switch element.kind {
    case .link where element.source.hasPrefix("<"): return element.source
    case .code(let code): return code.contains("`") ? element.source : "`\(code)`"
    case .picture(let description, let target): return convertPicture(description: description, target: target)
    case .link(let target):
      return convertLink(label: element.children.map { markdown(for: $0) }.joined(), target: target)
    case .tag("img"):
      let description = HTMLText.attribute("alt", in: element.source) ?? ""
      return convertPicture(description: description, target: HTMLText.attribute("src", in: element.source) ?? "")
    case .tag("li"): return element.isClosingTag ? "" : "- "
    case .tag(let name):
      if MarkdownLinter.renderedTags.contains(name) { return element.source }
      if Self.tagReplacements[name] == nil { addNotice("the HTML tag <\(name)> is left out") }
      return Self.tagReplacements[name] ?? ""
    default:
      if element.source.hasAny(of: "{["),
        ["{%", "{{exec", "{{copy", "{{TRAFFIC", "[[HOST", "[[KATACODA"].contains(where: element.source.includes)
      {
        addNotice("a template tag or variable in this paragraph stays as it is")
      }
      return HTMLText.decode(element.source)
    }
  }

  private mutating func convertLink(label: String, target: String) -> String {
    if (1...lesson.nodeCount).contains(where: { target.hasPrefix("http://\(lesson.nodeName($0)):") }) {
      addNotice("the link to \(target) is now text: students open ports from the dashboard, or with curl")
      return "\(label) (`\(target)`)"
    }
    if LinkTarget(target).isWebURL { return "[\(label)](\(target))" }
    if anchors.contains(target) { return "[\(label)](\(target))" }
    addNotice("the link to \(target) is left out, because it works only on the original site")
    return label
  }

  private mutating func convertPicture(description: String, target: String) -> String {
    if LinkTarget(target).isWebURL {
      addNotice("the picture \(target) is now a link, because nothing is downloaded")
      return "[\(description.isEmpty ? "Picture" : description)](\(target))"
    }
    let besidePage = Files.parentFolder(of: page.path) + "/" + target
    // Katacoda serves a scenario's assets at /USER/scenarios/NAME/assets/.
    let asset = target.hasPrefix("/") ? target.firstRange(of: "assets/").map { target[$0.lowerBound...] } : nil
    var reason: LessonFileError = .missing
    for candidate in [besidePage, "./" + (asset ?? target[...])] {
      do {
        let picture = try LabPicture(target: candidate, inFolder: page.folder.path)
        return "![\(description)](\(lesson.addPicture(picture)))"
      } catch {
        if candidate == besidePage || (reason == .missing && error != .outsideFolder) { reason = error }
      }
    }
    addNotice("the picture \(target.prefix(200)) is left out: \(reason)")
    return description
  }
}

/// Reads the little HTML that tutorials contain.
enum HTMLText {
  private static let entities: KeyValuePairs<String, String> = [
    "&lt;": "<", "&gt;": ">", "&quot;": "\"", "&#39;": "'", "&nbsp;": " ", "&amp;": "&",
  ]

  static func decode(_ text: String) -> String {
    guard text.hasAny(of: "&") else { return text }
    return entities.reduce(text) { $0.replacing($1.key, with: $1.value) }
  }

  static func attribute(_ name: String, in tag: String) -> String? {
    guard let assignment = tag.firstRange(of: name + "=") else { return nil }
    let value = tag[assignment.upperBound...]
    guard let quote = value.first, "\"'".contains(quote) else { return String(value.prefix { !" >}".contains($0) }) }
    return String(value.dropFirst().prefix { $0 != quote })
  }
}
