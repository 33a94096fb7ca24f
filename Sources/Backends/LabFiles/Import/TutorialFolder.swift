import OSSupport
import SimBase

/// The files beside a tutorial. A lesson is made to be shared, so this gives no hidden file and no private key.
struct TutorialFolder {
  /// A file's text, or the reason why a lesson does not get it.
  enum Contents {
    case text(String)
    case withheld(reason: String)
  }

  static let maximumFileCount = 200

  private let folder: ConfinedFolder
  private let pathComponents: [String]
  private let ignored: DockerIgnoreFile

  init(_ folder: ConfinedFolder) {
    self.folder = folder
    pathComponents = (ConfinedFolder.realPath(folder.path) ?? "").split(separator: "/").map(String.init)
    let rules = Self.readRules(at: ".gitignore", in: folder).textLines.map { $0.trimmed() }
    // Git's rules apply at every depth, unless they begin with a slash.
    let anchored = rules.map { $0.isEmpty || $0.contains(/^[#!\/]/) ? $0 : "**/" + $0 }
    ignored = DockerIgnoreFile(anchored.joined(separator: "\n"))
  }

  /// Takes any bytes, as git does. A comment in another encoding must not bring ignored files into a lesson.
  private static func readRules(at path: String, in folder: ConfinedFolder) -> String {
    String(unicodeConfigFile: (try? folder.read(path, maximumMiB: 1)) ?? [])
  }

  /// Returns the folder's path in a repository, or nil if neither it nor a folder above it has the repository's name.
  func path(inRepository repository: String) -> String? {
    // GitHub's archives add the branch to the name.
    let names = ["", "-main", "-master"].map { repository.lowercased() + $0 }
    let index = pathComponents.lastIndex { names.contains($0.lowercased()) }
    return index.map { pathComponents[($0 + 1)...].joined(separator: "/") }
  }

  func isFolder(_ path: String) -> Bool { (try? folder.resolve(path)).map(Files.isFolder) == true }

  func isFile(_ path: String) -> Bool { (try? folder.resolve(path)).map(Files.isRegularFile) == true }

  func dockerIgnoreFile(in path: String) -> DockerIgnoreFile {
    DockerIgnoreFile(Self.readRules(at: "./\(path)/.dockerignore", in: folder))
  }

  func contents(of path: String) -> Contents {
    do {
      // The resolved path counts, because a symbolic link can lead to a hidden file.
      let components = try folder.resolve(path).split(separator: "/").dropFirst(pathComponents.count)
      if components.contains(where: { $0.hasPrefix(".") }) { return .withheld(reason: "hidden files may hold secrets") }
      if ignored.excludes(components.joined(separator: "/")) {
        return .withheld(reason: ".gitignore names it")
      }
      let text = try folder.readText(path)
      if text.includes("PRIVATE KEY") { return .withheld(reason: "it holds a private key") }
      // The command that writes the file adds two lines.
      let limit = ShellSnippet.maximumLineCount - 2
      return text.textLines.count > limit ? .withheld(reason: "it has more than \(limit) lines") : .text(text)
    } catch { return .withheld(reason: error.description) }
  }

  /// Returns the files below a folder that are neither hidden nor ignored, or nil if there are too many.
  func files(below path: String) -> [String]? {
    var files: [String] = []
    var pending = [path]
    var visited: Set<String> = []
    while let next = pending.popLast() {
      if files.count + pending.count > Self.maximumFileCount { return nil }
      guard let resolved = try? folder.resolve(next), Files.isFolder(resolved) else {
        files.append(next)
        continue
      }
      // A symbolic link can lead back to a folder above it.
      guard visited.insert(resolved).inserted else { continue }
      let entries = Files.visibleEntryNames(in: resolved).sorted().map { next.isEmpty ? $0 : next + "/" + $0 }
      pending += entries.filter { !ignored.excludes($0) }
    }
    return files.sorted()
  }
}
