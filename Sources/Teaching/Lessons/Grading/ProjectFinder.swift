import Archives
import OSSupport
import SimBase

/// Finds the project in a submission: beside a report, in a learning platform's folder, or in an inner archive.
struct ProjectFinder {
  struct Find {
    /// The folders and archives that lead to it; empty for the submission itself.
    let place: String
    let submission: Submission
  }

  /// The relative paths of which a project has at least one.
  private let markers: [String]
  private let codePage: CodePage?
  /// A clause for each inner archive that cannot be opened.
  private(set) var obstacles: [String] = []
  private var openedArchiveCount: Int = 0

  private static let mostArchives: Int = 8
  private static let unreadableExtensions: [String] = [".7z", ".rar", ".alz", ".egg"]
  /// The members that mark a zip file as a document: that of Office Open XML, and that of OpenDocument and EPUB.
  private static let documentMembers: [String] = ["/[Content_Types].xml", "/mimetype"]

  init(markers: [String], codePage: CodePage?) {
    self.markers = markers
    self.codePage = codePage
  }

  /// Returns the outermost projects. Copies with the same files count once.
  mutating func findProjects(in project: StudentProject, at place: String = "") -> [Find] {
    let folders: [String] = markedFolders(of: project)
    if folders == [""] { return [Find(place: place, submission: .project(project))] }
    var finds: [Find] = folders.map { Find(place: place + $0, submission: .project(project.contents(of: $0))) }
    for item in project.items where !item.path.isWithin(anyOf: folders) {
      guard case .file(let bytes) = item.kind else { continue }
      finds += findProjects(inFile: bytes, at: place + item.path)
    }
    return finds.reduce(into: []) { kept, find in
      if !kept.contains(where: { $0.submission.hasSameFiles(as: find.submission) }) { kept.append(find) }
    }
  }

  private func markedFolders(of project: StudentProject) -> [String] {
    let paths: [String] = project.items.filter { !$0.isDirectory }.map(\.path)
    let all: Set<String> = Set(
      markers.flatMap { marker in paths.compactMap { Self.folder(having: marker, along: $0) } })
    return all.filter { folder in !all.contains { folder.hasPrefix($0 + "/") } }.sorted()
  }

  /// Returns the outermost folder on a file's path that has the marker, in any letter case.
  private static func folder(having marker: String, along path: String) -> String? {
    let wanted: String = "/" + marker.lowercased()
    for slash in path.indices where path[slash] == "/" {
      let rest: String = path[slash...].lowercased()
      let isMarked: Bool = marker.hasSuffix("/") ? rest.hasPrefix(wanted) : rest == wanted
      if isMarked { return String(path[..<slash]) }
    }
    return nil
  }

  private mutating func findProjects(inFile bytes: [UInt8], at place: String) -> [Find] {
    if Self.unreadableExtensions.contains(where: place.lowercased().hasSuffix) {
      obstacles.append("\(place.dropFirst()) is neither a zip file nor a tar file")
    }
    guard Submission.isPacked(bytes), !Self.isDocument(bytes) else { return [] }
    openedArchiveCount += 1
    do throws(LabError) {
      if openedArchiveCount > Self.mostArchives {
        throw .refused("only \(Self.mostArchives) inner archives are opened.")
      }
      let inner: Submission = try Submission.open(bytes, codePage: codePage)
      guard case .project(let project) = inner else { return [Find(place: place, submission: inner)] }
      return findProjects(in: project, at: place)
    } catch {
      let reason: String = "\(error)"
      obstacles.append("\(place.dropFirst()) was not read: \(reason.dropLast(reason.hasSuffix(".") ? 1 : 0))")
      return []
    }
  }

  /// A report or a presentation holds no project, so neither their number nor their size may put a grade in doubt.
  private static func isDocument(_ bytes: [UInt8]) -> Bool {
    guard ZipArchive.isArchive(bytes), let archive = try? ZipArchive(bytes) else { return false }
    return archive.members.contains { documentMembers.contains($0.path) }
  }
}

extension Submission {
  fileprivate func hasSameFiles(as other: Submission) -> Bool {
    guard case .project(let one) = self, case .project(let another) = other else { return false }
    let lists: [[TarArchive.Item]] = [one, another].map {
      $0.items.filter { !$0.isDirectory }.sorted { $0.path < $1.path }
    }
    return lists[0].elementsEqual(lists[1]) { $0.path == $1.path && $0.kind == $1.kind }
  }
}
