import SimBase

/// Converts one Markdown page of another platform, and appends it to a lesson.
struct PageConverter {
  struct Page {
    /// The page's path inside `folder`.
    var path: String
    var folder: ConfinedFolder
    /// The page's lines without front matter, at their original indices.
    var lines: ArraySlice<String>
    /// The level that the page's highest headings get.
    var topHeadingLevel = 2
    /// The name of the page's check, if it has one. Its folded tips and solution then become hints and a solution.
    var exercise: String?
    /// Whether `T2` names the second host, and not a second terminal of the first.
    var terminalsAreHosts = false
    /// Nil unless the page is an ordinary tutorial. It is empty if the user has named no machines.
    var tutorialNodeNames: [String]?
  }

  let page: Page
  let reader: MarkdownReader
  /// The link targets that lead to the page's headings.
  let anchors: Set<String>
  let index: TutorialIndex
  var lesson: ImportedLesson
  /// The lines that have not been converted yet.
  var rest: ArraySlice<String>
  /// The place in the page that is being converted, such as `step1.md:12`.
  private(set) var origin = ""
  /// Nil unless the page is an ordinary tutorial.
  var machines: TutorialMachines?
  /// Whether the tutorial has a `docker swarm init` of its own.
  var formsSwarm: Bool = false
  var hasJoined: Bool = false
  var takesInlineCommands: Bool = false
  /// The tutorial's last command, if it opens or shows a file. The next block may have the contents.
  var editorCommand: String?
  /// The commands since the last heading that run on the manager only because nothing names their machine.
  var unplacedOrigins: [String] = []
  /// Whether a command since the last heading needs a manager, which shows where the reader is typing.
  var isSectionOnManager: Bool = false
  var placeholders: TutorialPlaceholders = TutorialPlaceholders()
  /// The workspace of each node that a tutorial has used.
  var workspaces: [Int: TutorialWorkspace] = [:]
  /// The paths on each node for which the tutorial's folder has been read.
  var carriedPaths: [Int: Set<String>] = [:]
  /// Whether shell blocks are commands, because the page marks none as such.
  private let runsShellBlocks: Bool
  private let headingShift: Int
  /// The lesson's block at which the outermost open `<details>` element begins.
  private var detailsStart: Int?
  private var detailsDepth = 0

  static func convert(_ page: Page, into lesson: inout ImportedLesson) {
    let entries = page.tutorialNodeNames == nil ? [] : tutorialEntries(in: page.lines)
    lesson.checkCommandCount(entries.count)
    if lesson.excess != nil { return }
    var converter = PageConverter(page, lesson: lesson)
    if let names = page.tutorialNodeNames { converter.beginTutorial(nodeNames: names, blockEntries: entries) }
    while !converter.rest.isEmpty, converter.lesson.excess == nil { converter.convertNextBlock() }
    converter.listUnplacedCommands()
    converter.closeDetails()
    lesson = converter.lesson
  }

  private init(_ page: Page, lesson: ImportedLesson) {
    self.page = page
    reader = MarkdownReader(linksDefinedIn: Array(Self.removingCode(from: page.lines)))
    let headings = Self.headings(in: page.lines)
    anchors = Set(headings.map { "#" + LinkTarget.anchor(ofHeading: $0.title) })
    index = TutorialIndex(page.lines)
    self.lesson = lesson
    rest = page.lines
    runsShellBlocks = !page.lines.contains(where: CodeAction.isMarked)
    // A single `#` heading is a title, and does not divide the page.
    let levels = headings.map(\.level).sorted()
    headingShift = page.topHeadingLevel - (levels.dropFirst(levels.contains(1) ? 1 : 0).first ?? 1)
  }

  private mutating func convertNextBlock() {
    let start = rest.startIndex
    let line = rest[start].trimmed()
    origin = "\(page.path):\(start + 1)"
    if line.isEmpty || MarkdownReader.linkDefinition(in: rest[start]) != nil {
      rest.removeFirst()
    } else if let block = ForeignCodeBlock(consuming: &rest) {
      convertCode(block, firstLine: start + 2)
    } else if machines != nil, let block = ForeignCodeBlock(consumingIndented: &rest) {
      convertCode(block, firstLine: start + 1)
    } else if let (level, title) = Self.takeHeading(from: &rest) {
      listUnplacedCommands()
      let shifted = min(6, max(page.topHeadingLevel, level + headingShift))
      if title != lesson.title {
        convertParagraph(String(repeating: "#", count: shifted) + " " + title, firstLine: start + 1)
      }
    } else if Self.beginsQuiz(line) {
      convertQuiz()
    } else if line.hasPrefix("<pre") {
      convertPreformattedText()
    } else if line.hasPrefix("<!--") {
      _ = takeText(through: "-->")
    } else if line.hasPrefix("<style") || line.hasPrefix("<script") {
      _ = takeText(through: line.hasPrefix("<style") ? "</style>" : "</script>")
      addNotice("a style sheet or script is left out")
    } else {
      convertProse()
    }
  }

  private mutating func convertProse() {
    let start = rest.startIndex
    let line = rest[start].trimmed()
    if line.hasPrefix("<details"), detailsStart == nil { detailsStart = lesson.blocks.count }
    var lines = [rest.removeFirst()]
    while let next = rest.first, !Self.endsParagraph(next), lines.last?.includes("</details>") == false {
      lines.append(rest.removeFirst())
    }
    convertParagraph(lines.joined(separator: "\n"), firstLine: start + 1)
    convertInlineCommands(in: lines.joined(separator: "\n"))
    guard detailsStart != nil else { return }
    detailsDepth += lines.count { $0.includes("<details") } - lines.count { $0.includes("</details>") }
    if detailsDepth <= 0 { closeDetails() }
  }

  private mutating func closeDetails() {
    guard let start = detailsStart.take() else { return }
    detailsDepth = 0
    convertDetails(startingAt: start)
  }

  // MARK: Code

  private mutating func convertCode(_ block: ForeignCodeBlock, firstLine: Int) {
    if !block.isClosed { addNotice("this code block is never closed, so it takes the rest of the page") }
    if machines != nil { return convertTutorialCode(block.unindented, firstLine: firstLine) }
    let holdsCommands = block.isShell || (block.isPlain && ShellSnippet.looksLikeCommands(block.lines))
    let isOffered = block.action?.copies ?? runsShellBlocks
    if block.terminal != nil || block.action?.executes == true || (holdsCommands && isOffered) {
      return addCommands(block.lines, node: block.terminal ?? node(for: block.action), firstLine: firstLine)
    }
    if holdsCommands { addNotice("this code block stays text, because it is not marked to be run") }
    if block.action?.copies == true { addNotice("this {{copy}} block stays text, because it is not a command") }
    addCodeAsText(block.lines, language: block.languageAsText)
  }

  mutating func addCodeAsText(_ lines: [String], language: String = "text") {
    let text = lesson.replacingHostVariables(in: CodeFence.enclose(lines, info: language))
    lesson.blocks.append(.markdown(text))
  }

  mutating func addCommands(_ lines: [String], node: Int, firstLine: Int) {
    for (index, script) in ShellSnippet.commands(in: lines) {
      if lesson.excess != nil { return }
      lesson.addAdaptedCommand(script, node: node, role: .visible, origin: "\(page.path):\(firstLine + index)")
    }
  }

  func node(for action: CodeAction?) -> Int {
    if let host = action?.number(after: "host") { return host }
    return page.terminalsAreHosts && action?.number(after: "t") == 2 ? 2 : 1
  }

  /// Converts a `<pre>` element. With `data-filename`, Katacoda copies its text into that file.
  private mutating func convertPreformattedText() {
    let firstLine = rest.startIndex + 1
    let element = takeText(through: "</pre>")
    let tag = String(element.prefix { $0 != ">" })
    let code = String(element.dropFirst(tag.count + 1).drop { $0 == "\n" })
    let lines = HTMLText.decode(code.replacing("<code>", with: "").replacing("</code>", with: "")).textLines
    let target = HTMLText.attribute("data-target", in: tag) ?? "replace"
    guard let path = HTMLText.attribute("data-filename", in: tag) else {
      guard target == "clipboard", ShellSnippet.looksLikeCommands(lines) else { return addCodeAsText(lines) }
      return addCommands(lines, node: 1, firstLine: firstLine)
    }
    guard target == "replace" || target == "append" else {
      addNotice("the edit of \(path) (\(target)) stays text: students must make it themselves")
      return addCodeAsText(lines)
    }
    let text = lesson.replacingHostVariables(in: lines.map { $0 + "\n" }.joined())
    let script = ShellSnippet.writeCommand(text: text, path: path, appends: target == "append")
    lesson.addCommand(script, node: 1, role: .visible, origin: origin)
  }

  // MARK: Lines

  mutating func addNotice(_ message: String) { lesson.addNotice(message, at: origin) }

  /// Removes the text up to and including a closing mark, and returns what stands before the mark.
  private mutating func takeText(through closingMark: String) -> String {
    var text = ""
    while let line = rest.first {
      if let mark = line.firstRange(of: closingMark) {
        rest[rest.startIndex] = String(line[mark.upperBound...])
        return text + line[..<mark.lowerBound]
      }
      text += rest.removeFirst() + "\n"
    }
    addNotice("\(closingMark) is missing, so this element takes the rest of the page")
    return text
  }

  private static func endsParagraph(_ line: String) -> Bool {
    let text = line.trimmed()
    let openings = ["```", "~~~", "<pre", "<!--", "<style", "<script", "<details"]
    if MarkdownReader.linkDefinition(in: line) != nil { return true }
    if line.includes("```"), line.trimmingPrefix(ForeignCodeBlock.listMarker).starts(with: /```[^`]*$/) { return true }
    return text.isEmpty || headingLevel(of: line) != nil || beginsQuiz(text) || openings.contains(where: text.hasPrefix)
  }

  private static func headingLevel(of line: String) -> Int? {
    let level = line.prefix { $0 == "#" }.count
    return (1...6).contains(level) ? level : nil
  }

  private static func takeHeading(from rest: inout ArraySlice<String>) -> (level: Int, title: String)? {
    guard let line = rest.first else { return nil }
    if let level = headingLevel(of: line) { return (level, rest.removeFirst().dropFirst(level).trimmed()) }
    guard let level = rest.dropFirst().first.flatMap(MarkdownReader.level(ofUnderline:)),
      !line.hasPrefix("<"), !MarkdownReader.endsParagraph(line, after: ":")
    else { return nil }
    rest.removeFirst(2)
    return (level, line.trimmed())
  }

  static func headings(in lines: ArraySlice<String>) -> [(level: Int, title: String)] {
    var headings: [(level: Int, title: String)] = []
    var rest = removingCode(from: lines)
    while !rest.isEmpty {
      if let heading = takeHeading(from: &rest) { headings.append(heading) } else { rest.removeFirst() }
    }
    return headings
  }

  /// Replaces each code block by an empty line.
  private static func removingCode(from lines: ArraySlice<String>) -> ArraySlice<String> {
    var prose: ArraySlice<String> = []
    var rest = lines
    while !rest.isEmpty { prose.append(ForeignCodeBlock(consuming: &rest) == nil ? rest.removeFirst() : "") }
    return prose
  }
}
