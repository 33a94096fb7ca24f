import OSSupport
import SimBase

/// Finds what the dashboard cannot show in a lesson's text: missing pictures, dead links and HTML.
package final class MarkdownLinter {
  /// The HTML elements that the dashboard renders.
  static let renderedTags: Set<String> = ["details", "summary", "br", "kbd"]

  private let document: LabDocument
  private let file: String
  private let readBuiltInFile: (_ name: String) -> [UInt8]?
  private lazy var ownAnchors: HeadingAnchors = HeadingAnchors(of: document)
  /// The anchors of the lessons that links have led to, by path.
  private var linkedAnchors: [String: HeadingAnchors] = [:]
  /// How many more dead links get a suggestion, for which each is compared with all headings.
  private var remainingSuggestions: Int = 20
  private var folder: String { Files.parentFolder(of: file) }

  package init(_ document: LabDocument, file: String, readBuiltInFile: @escaping (_ name: String) -> [UInt8]?) {
    self.document = document
    self.file = file
    self.readBuiltInFile = readBuiltInFile
  }

  /// One line for each problem, with its file and line.
  package var warnings: [String] {
    let problems: [LabFileError] = document.markdownNodes.compactMap { element in
      problem(with: element).map { LabFileError(line: element.line, $0) }
    }
    return problems.map { "\(file):\($0.line): warning: \($0.message)".printable }
  }

  private func problem(with element: MarkdownNode) -> String? {
    switch element.kind {
    case .tag(let name):
      if Self.renderedTags.contains(name) || MarkdownReader.styleTags[name] != nil || element.isClosingTag {
        return nil
      }
      return "the HTML tag <\(name)> will be shown as text: write Markdown instead"
    case .picture(_, let target):
      if target.hasSuffix(".svg"), readBuiltInFile(target) != nil { return nil }
      do { _ = try LabPicture(target: target, inFolder: folder) } catch {
        return "the picture \(target) will not be shown: \(error)"
      }
      return nil
    case .link(let target):
      return problem(withLinkTo: LinkTarget(target)).map { "the link to \(target) will not work: \($0)" }
    default: return nil
    }
  }

  private func problem(withLinkTo target: LinkTarget) -> String? {
    if target.isWebURL { return nil }
    if target.path.isEmpty { return problem(withAnchor: target.fragment, in: ownAnchors) }
    guard !target.isURL, target.path.lowercased().hasSuffix(".lab.md") else {
      return "a link can lead to an http or https URL, to a #heading, or to another lesson's .lab.md file"
    }
    if let anchors = linkedAnchors[target.path] { return problem(withAnchor: target.fragment, in: anchors) }
    let bytes: [UInt8]
    do { bytes = try ConfinedFolder(path: folder).read(target.path, maximumMiB: 1) } catch {
      guard let builtIn = readBuiltInFile(target.path) else { return error.description }
      bytes = builtIn
    }
    do {
      let anchors = HeadingAnchors(of: try LabDocument(LabFileText(bytes: bytes)))
      linkedAnchors[target.path] = anchors
      return problem(withAnchor: target.fragment, in: anchors)
    } catch {
      return "its line \(error.line) is invalid: \(error.message)"
    }
  }

  private func problem(withAnchor anchor: String, in anchors: HeadingAnchors) -> String? {
    if anchor.isEmpty || anchors.all.contains(anchor.lowercased()) { return nil }
    remainingSuggestions -= 1
    let suggestion = remainingSuggestions < 0 ? nil : closestMatch(to: anchor, among: anchors.inOrder)
    return "there is no such heading" + (suggestion.map { "; did you mean #\($0)?" } ?? "")
  }
}

private struct HeadingAnchors {
  let inOrder: [String]
  let all: Set<String>

  init(of lesson: LabDocument) {
    inOrder = lesson.markdown(ofLines: Set(lesson.prose)).flatMap(\.flattened).compactMap {
      if case .heading(_, let anchor) = $0.kind { anchor } else { nil }
    }
    all = Set(inOrder)
  }
}
