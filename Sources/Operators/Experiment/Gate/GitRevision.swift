import Applications
import DockerCLI
import OSSupport
import ServiceReading
import SimBase

/// The user's `git`, in one folder. It is asked only to read.
struct Git {
  let folder: String

  /// Returns git's output, or throws its message.
  func run(_ arguments: [String]) throws(ExperimentError) -> [UInt8] {
    let result: (hasSucceeded: Bool, output: [UInt8])
    do { result = try ChildProcess.run(["git", "--no-optional-locks", "-C", folder] + arguments) } catch {
      throw .cannotTell("\(error)")
    }
    if result.hasSucceeded { return result.output }
    throw .badInput(
      "--against needs git, and a stack in a repository: " + String(decoding: result.output, as: UTF8.self).trimmed())
  }

  /// Returns the parts of git's output.
  func list(_ arguments: [String], separator: Unicode.Scalar = "\n") throws(ExperimentError) -> [String] {
    try run(arguments).split(separator: UInt8(ascii: separator)).map { String(decoding: $0, as: UTF8.self) }
  }

  func ignores(_ path: String) -> Bool { (try? run(["check-ignore", "--quiet", "--", path])) != nil }
}

/// The files of one commit. Those that git does not track, such as secrets, are taken as they are now.
struct GitRevision: EarlierFiles {
  private let git: Git
  private let commit: String
  /// The commit's files by their absolute paths.
  private var entries: [String: (size: Int, isLink: Bool)] = [:]
  private let trackedNow: Set<String>
  /// The files that describe the experiment, which both versions share.
  var sharedPaths: [String] = []

  init(_ revision: String, ofRepositoryAt folder: String) throws(ExperimentError) {
    let root = cleanPath(folder + "/" + (try Git(folder: folder).list(["rev-parse", "--show-cdup"]).first ?? ""))
    git = Git(folder: root)
    guard !revision.hasPrefix("-"), let commit = try? git.list(["rev-parse", "--verify", revision + "^{commit}"]).first
    else {
      let isShallow = try git.list(["rev-parse", "--is-shallow-repository"]) == ["true"]
      let remedy =
        isShallow
        ? "This is a shallow clone: run `git fetch --unshallow`, or check out with `fetch-depth: 0` on GitHub or `GIT_DEPTH: 0` on GitLab."
        : "Name a commit, tag or branch, such as HEAD~1 or origin/main, and fetch it first."
      throw .badInput("--against \(revision): git does not know this revision. \(remedy)")
    }
    self.commit = commit
    trackedNow = Set(try git.list(["ls-files", "-z"], separator: "\0").map { root + "/" + $0 })
    for line in try git.list(["ls-tree", "-r", "-l", "-z", commit], separator: "\0") {
      guard let (facts, path) = line.splitOnce("\t"), let size = Int(facts.split(separator: " ").last ?? "") else {
        continue
      }
      entries[root + "/" + path] = (size, facts.hasPrefix("120000"))
    }
  }

  func has(_ path: String) -> Bool { entries[followingLinks(in: path)] != nil }

  /// The keys of the `Swarmlab-Accept:` lines in the messages of the commits since this one.
  var acceptedKeys: [String] {
    let lines = (try? git.list(["log", "--format=%B", commit + "..HEAD", "--"])) ?? []
    let values = lines.compactMap { $0.splitOnce(":") }.filter { $0.before.trimmed().lowercased() == "swarmlab-accept" }
    return values.flatMap { $0.after.split { $0.isWhitespace || $0 == "," }.map(String.init) }
  }

  func file(at written: String, atMost limit: Int) -> EarlierFile {
    if sharedPaths.contains(where: written.isWithin) { return .sameAsNow }
    let path = followingLinks(in: written)
    guard let entry = entries[path] else { return trackedNow.contains(path) && path == written ? .absent : .sameAsNow }
    // The filters give the line ends, and the decrypted content, that a checkout would have.
    guard entry.size <= limit, let content = try? git.run(["cat-file", "--filters", objectName(of: path)]) else {
      return .absent
    }
    return .content(content)
  }

  func folder(at written: String) -> [String]? {
    if sharedPaths.contains(where: written.isWithin) { return nil }
    let start = followingLinks(in: written) + "/"
    let names = entries.keys.filter { $0.hasPrefix(start) }.map {
      String($0.dropFirst(start.count).prefix { $0 != "/" })
    }
    return names.isEmpty ? nil : Set(names).sorted()
  }

  private func objectName(of path: String) -> String { "\(commit):\(path.dropFirst(git.folder.count + 1))" }

  private func followingLinks(in path: String, atMost limit: Int = 8) -> String {
    var start = ""
    for name in path.split(separator: "/") where limit > 0 {
      start += "/" + name
      guard entries[start]?.isLink == true,
        let target = try? git.list(["cat-file", "blob", objectName(of: start)]).first
      else { continue }
      let resolved = (target.hasPrefix("/") ? target : start + "/../" + target) + path.dropFirst(start.count)
      return followingLinks(in: cleanPath(resolved), atMost: limit - 1)
    }
    return path
  }
}
