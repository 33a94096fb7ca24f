import OSSupport
import SimBase

/// Reads a single Markdown file: a Play with Docker post, one step of a scenario, or a tutorial with shell blocks.
struct PostReader {
  private let folder: ConfinedFolder
  /// The file's path inside `folder`.
  private let relativePath: String
  private let lines: [String]

  init(path: String) throws(LabError) {
    let file = ConfinedFolder.realPath(path) ?? path
    let parent = Files.parentFolder(of: file)
    let name = String(file.split(separator: "/").last ?? "")
    // A Jekyll site keeps its pictures beside the folder of its posts.
    let isInSite = parent.hasSuffix("/_posts")
    folder = ConfinedFolder(path: isInSite ? Files.parentFolder(of: parent) : parent)
    relativePath = isInSite ? "_posts/" + name : name
    do { lines = try folder.readText(relativePath).textLines } catch {
      if error == .notText { throw .refused("cannot import \(path): \(error). Name a Markdown file, saved as UTF-8.") }
      throw .refused("cannot import \(path): \(error). Name a Markdown file, or a scenario's folder.")
    }
  }

  /// `nodeNames` are the machines of an ordinary tutorial; none to take them from its text.
  func read(into lesson: inout ImportedLesson, nodeNames: [String]) {
    lesson.excess = PageLimits.excess(in: self.lines[...])
    if lesson.excess != nil { return }
    let lines = self.lines.map(Self.removingLiquidTags)
    var body = lines[...]
    if lines.first?.trimmed() == "---", let end = lines.dropFirst().firstIndex(where: { $0.trimmed() == "---" }) {
      readFrontMatter(lines[1..<end], into: &lesson)
      body = lines[(end + 1)...]
    }
    if lesson.title.isEmpty {
      let headings = PageConverter.headings(in: body.prefix { !$0.hasPrefix("```") })
      lesson.title = headings.first { $0.level == 1 }?.title ?? relativePath
    }
    if body.contains(where: { $0.includes("`{{exec") }) { lesson.nodeNamePrefix = ScenarioReader.nodeNamePrefix }
    var page = PageConverter.Page(path: relativePath, folder: folder, lines: body)
    if !body.contains(where: CodeAction.isMarked), lesson.nodeCount == 1 { page.tutorialNodeNames = nodeNames }
    PageConverter.convert(page, into: &lesson)
  }

  private func readFrontMatter(_ lines: ArraySlice<String>, into lesson: inout ImportedLesson) {
    var unusedKeys: [String] = []
    for line in lines where line.first?.isLetter == true {
      let key = String(line.prefix { $0 != ":" })
      let value = FrontMatterSetting.removingQuotes(line.dropFirst(key.count + 1).trimmed())
      switch (key, Int(value)) {
      case ("layout", _): break
      case ("title", _): lesson.title = value
      case ("author", _) where !value.isEmpty: lesson.blocks.append(.markdown("By \(value)"))
      case ("terms", let count?) where (1...ImportedLesson.maximumNodeCount).contains(count): lesson.nodeCount = count
      default: unusedKeys.append(key)
      }
    }
    lesson.addNotice(unusedSettings: unusedKeys, at: relativePath)
  }

  /// Removes the tags with which a post protects Docker's `{{…}}` templates from Jekyll, and the site's address.
  private static func removingLiquidTags(from line: String) -> String {
    guard line.hasAny(of: "{"), line.includes("{%") || line.includes("{{") else { return line }
    let plain = line.replacing(/\{%-? *(?:end)?raw *-?%\}|\{\{ *site\.(?:base)?url *\}\}/, with: "")
    return plain.replacing(/\{\{ *"(\{\{[^"]*)" *\}\}/) { $0.1 }
  }
}
