import LabFiles
import LabStore
import OSSupport

/// Where in a lesson a student is.
struct LessonPosition {
  private let document: LabDocument
  private let done: Set<Int>
  /// The index of the lesson item that the student should do next.
  ///
  /// Students may do items out of order. The index is therefore the point that best separates the completed items from
  /// the remaining ones. Listings and waits may be left out.
  let index: Int

  init(in document: LabDocument, done: Set<Int>) {
    self.document = document
    self.done = done
    var best = (index: 0, lead: 0)
    var lead = 0
    for (index, item) in document.items.enumerated() {
      switch item {
      case .command, .file: lead += done.contains(index) ? 2 : item.isPrerequisite ? -1 : 0
      case .check: lead += done.contains(index) ? 1 : 0
      case .solution, .wrong: break
      }
      if lead > best.lead { best = (index + 1, lead) }
    }
    index = best.index
  }

  /// Reads the position of a lab. Returns nil if its progress is damaged, or belongs to other commands.
  init?(of folder: LabFolder, in lesson: Lesson) {
    if Files.exists(folder.progressPath), !ProgressFileChecksum.isIntact(in: folder) { return nil }
    let progress = StoredLessonProgress(of: folder).progress
    guard progress.done.isEmpty || progress.lesson == lesson.commandHash else { return nil }
    self.init(in: lesson.document, done: progress.done)
  }

  /// The index of the next command, file or check.
  var nextItem: Int {
    let next = document.items.indices.dropFirst(index).first { index in
      switch document.items[index] {
      case .command, .file, .check: true
      case .solution, .wrong: false
      }
    }
    return next ?? document.items.count
  }

  /// The 1-based number of the section that the lab has reached.
  var sectionNumber: Int { sectionNumber(ofItem: nextItem) }

  /// The 1-based number of the furthest section in which the student has changed the lab, or is about to.
  var furthestSectionNumber: Int {
    let items = document.items
    func countsAsWork(_ index: Int) -> Bool {
      if case .check = items[index] { return true }
      return items[index].isPrerequisite && items[index].command?.isSetup != true
    }
    guard let last = items.indices.last(where: { done.contains($0) && countsAsWork($0) }) else { return sectionNumber }
    let next = items.indices.dropFirst(last + 1).first(where: countsAsWork) ?? items.count
    return max(sectionNumber, sectionNumber(ofItem: next))
  }

  private func sectionNumber(ofItem item: Int) -> Int {
    (document.sections.lastIndex { $0.firstItem <= item } ?? 0) + 1
  }
}

extension Lesson {
  /// Returns whether a lab's stored progress shows that its student has come to a 1-based section, or is damaged.
  package func mayHaveReachedSection(_ number: Int, in folder: LabFolder) -> Bool {
    if Files.exists(folder.progressPath), !ProgressFileChecksum.isIntact(in: folder) { return true }
    return LessonPosition(of: folder, in: self)?.furthestSectionNumber ?? 0 >= number
  }
}

extension RunnableLabItem {
  /// Whether later parts of the lesson may depend on this item.
  var isPrerequisite: Bool {
    switch self {
    case .command(let command): command.changesLab
    case .file: true
    case .check, .solution, .wrong: false
    }
  }
}

extension LabCommand {
  /// Splits a script into words, ignoring quotes, line continuations and a comment.
  static func words(of script: String) -> [Substring] {
    script.filter { $0 != "'" && $0 != "\"" }.split { $0.isWhitespace || $0 == "\\" }.prefix { $0 != "#" }
  }

  /// Returns whether a script is recognisably a listing or a plain request, on which nothing later depends.
  static func onlyReads(_ script: String) -> Bool {
    let words = words(of: script)
    if [">", "&&", ";", "xargs"].contains(where: { script.contains($0) }) { return false }
    switch words.first {
    case "docker":
      return !Set(words.prefix(3)).isDisjoint(with: ["info", "inspect", "list", "logs", "ls", "ps", "services"])
    case "swarmlab": return words.dropFirst().first == "explain"
    case "curl": return !words.contains { $0.hasPrefix("-X") || $0 == "-d" || $0.hasPrefix("--data") }
    default: return ["cat", "ls", "monitor", "ping"].contains(words.first)
    }
  }

  var changesLab: Bool {
    !Self.onlyReads(script)
      && !["swarmlab wait ", "swarmlab clock advance ", "sleep "].contains(where: script.hasPrefix)
  }
}
