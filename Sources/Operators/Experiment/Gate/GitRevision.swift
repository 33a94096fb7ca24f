import Applications
import DockerCLI
import OSSupport
import ServiceReading
import SimBase

/// The files of one commit and its submodules. Those that git calls unchanged, or does not track, are taken as they are now.
final class GitRevision: EarlierFiles {
  /// What a file of the work tree was in the commit.
  enum Origin: Equatable {
    case samePath
    case renamed(from: String)
    case added
    /// git ignores it, or it is outside the repository.
    case untracked
  }

  private struct Entry {
    let git: Git
    let objectName: String
    let size: Int
    let isLink: Bool
  }

  /// The files that describe the experiment, which both versions share.
  var sharedPaths: [String] = []
  /// The files that the work tree no longer has, and that were not renamed.
  private(set) var deletedPaths: [String] = []
  /// A changed submodule from which something was read, although this clone lacks its earlier commit.
  private(set) var neededSubmodule: String?

  private let git: Git
  /// The commit's files. All paths are absolute, and lead through no link.
  private var entries: [String: Entry] = [:]
  private var changedPaths: Set<String> = []
  private var addedPaths: [String] = []
  private var renames: [(old: String, new: String, isExact: Bool)] = []
  private var missingSubmodules: [String] = []

  /// Linux follows at most this many links.
  private static let linkLimit: Int = 40

  init(_ commit: String, in git: Git) throws(ExperimentError) {
    self.git = git
    try load(commit, in: git)
  }

  func origin(of written: String) -> Origin {
    let path = followingLinks(in: written)
    noteMissingSubmodule(of: path)
    if entries[path] != nil { return .samePath }
    if let rename = renames.first(where: { $0.new == path }) { return .renamed(from: rename.old) }
    if addedPaths.contains(where: path.isWithin) { return .added }
    return path.isWithin(folder: git.folder) && !git.ignores(path) ? .added : .untracked
  }

  /// Returns where a file is in the commit, relative to the repository's root.
  func pathInRepository(of written: String) -> String {
    String(followingLinks(in: written).trimmingPrefix(git.folder + "/"))
  }

  func file(at written: String, atMost limit: Int) -> EarlierFile {
    if sharedPaths.contains(where: written.isWithin) { return .sameAsNow }
    let path = followingLinks(in: written)
    noteMissingSubmodule(of: path)
    guard let entry = entries[path] else { return addedPaths.contains(where: path.isWithin) ? .absent : .sameAsNow }
    if entry.size > limit { return .absent }
    // A file's line ends can differ from those of a fresh checkout, although git sees no change.
    let twin = changedPaths.contains(path) ? renames.first { $0.old == path && $0.isExact }?.new : path
    if let twin, let content = try? Files.read(twin) { return .content(content) }
    // The filters give the line ends, and the decrypted content, that a checkout would have.
    return (try? entry.git.run(["cat-file", "--filters", entry.objectName])).map(EarlierFile.content) ?? .absent
  }

  func folder(at written: String) -> [String]? {
    if sharedPaths.contains(where: written.isWithin) { return nil }
    let start = followingLinks(in: written) + "/"
    let names = entries.keys.filter { $0.hasPrefix(start) }.map {
      String($0.dropFirst(start.count).prefix { $0 != "/" })
    }
    return names.isEmpty ? nil : Set(names).sorted()
  }

  private func load(_ commit: String, in git: Git) throws(ExperimentError) {
    let lines = try git.list(["ls-tree", "-r", "-l", "-z", commit], separator: "\0")
    try loadChanges(since: commit, in: git)
    for line in lines {
      // A line has the mode, the kind, the object and its size, and after a tab the path.
      guard let (text, name) = line.splitOnce("\t"), case let facts = text.split(separator: " "), facts.count == 4
      else { continue }
      let path = git.folder + "/" + name
      if let size = Int(facts[3]) {
        entries[path] = Entry(git: git, objectName: "\(commit):\(name)", size: size, isLink: facts[0] == "120000")
        continue
      }
      let isLoaded = Files.exists(path + "/.git") && (try? load(String(facts[2]), in: Git(folder: path))) != nil
      if !isLoaded, changedPaths.contains(path) { missingSubmodules.append(path) }
    }
  }

  private func loadChanges(since commit: String, in git: Git) throws(ExperimentError) {
    let settings = ["-c", "core.fileMode=false", "-c", "diff.autoRefreshIndex=true"]
    let diff = ["diff", "--name-status", "--find-renames", "--ignore-submodules=untracked", "-z", commit, "--"]
    var words = try git.list(settings + diff, separator: "\0")[...]
    while let status = words.popFirst(), let name = words.popFirst() {
      let path = git.folder + "/" + name
      changedPaths.insert(path)
      if status == "A" { addedPaths.append(path) }
      if status == "D" { deletedPaths.append(path) }
      guard status.hasPrefix("R"), let newName = words.popFirst() else { continue }
      renames.append((path, git.folder + "/" + newName, status == "R100"))
      addedPaths.append(git.folder + "/" + newName)
    }
  }

  private func noteMissingSubmodule(of path: String) {
    neededSubmodule = neededSubmodule ?? missingSubmodules.first(where: path.isWithin)
  }

  /// Follows the commit's links, and those of this machine wherever the commit has nothing.
  private func followingLinks(in path: String, atMost limit: Int = linkLimit) -> String {
    var start = ""
    for name in path.split(separator: "/") where limit > 0 {
      start += "/" + name
      guard let target = target(ofLink: start) else { continue }
      let resolved = (target.hasPrefix("/") ? target : start + "/../" + target) + path.dropFirst(start.count)
      return followingLinks(in: cleanPath(resolved), atMost: limit - 1)
    }
    return path
  }

  private func target(ofLink path: String) -> String? {
    if let entry = entries[path] {
      return entry.isLink ? entry.git.firstLine(["cat-file", "blob", entry.objectName]) : nil
    }
    let real = Files.resolvingSymlinks(path)
    if real == path { return nil }
    let wasFolder = entries.keys.contains { $0.hasPrefix(path + "/") }
    return wasFolder ? nil : real
  }
}
