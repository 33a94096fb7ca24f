import Compose
import OSSupport
import Shell
import SimBase

/// Follows a tutorial's commands on one machine, to find the files and folders that they expect from the tutorial's folder.
///
/// A path is absolute and on the machine, unless it is called a source, which is relative to the tutorial's folder.
struct TutorialWorkspace {
  enum Need: Equatable {
    case folder(path: String)
    case file(source: String, path: String)
    case tooManyFiles(source: String)
  }

  private static let home = "/root"

  private let folder: TutorialFolder
  /// Where the tutorial expects its folder.
  private var location = home
  private var directory = home
  /// The files that the tutorial writes itself, each with its text if that is known.
  private var written: [String: String] = [:]
  /// The text of the last Compose or stack file that the current command has led to.
  private(set) var lastStackFile: String?
  /// Whether the current command, or a script that it runs, has `docker swarm init`.
  private(set) var formsSwarm: Bool = false
  private var madeFolders: Set<String> = []
  /// Whether the current command builds the images of a Compose file. `stack deploy` does not.
  private var buildsImages = false
  private var needs: [Need] = []
  /// The files that the current command has led to. Scripts may call each other.
  private var visited: Set<String> = []

  init(_ folder: TutorialFolder) { self.folder = folder }

  mutating func noteWrite(of text: String, to name: String) { written[path(of: name)] = text }

  func hasFile(_ name: String) -> Bool {
    written[path(of: name)] != nil || source(of: path(of: name)).map(folder.isFile) == true
  }

  /// Returns what a command needs from the tutorial's folder.
  mutating func follow(_ script: String) -> [Need] {
    (needs, visited, lastStackFile, formsSwarm) = ([], [], nil, false)
    followLine(script.replacing("\\\n", with: " ").prefix { $0 != "\n" })
    return needs
  }

  /// Takes a clone for the tutorial's own repository if the folder, or one above it, has that repository's name.
  /// Returns false for another repository.
  mutating func tryClone(of repository: String, into name: String) -> Bool {
    guard let inner = folder.path(inRepository: repository) else { return false }
    location = path(of: name + "/" + inner)
    return true
  }

  /// Returns the file that a command downloads from the tutorial's own repository, or nil if the folder lacks it.
  mutating func download(repository: String, path: String, to name: String) -> Need? {
    guard let inner = folder.path(inRepository: repository), inner.isEmpty || path.hasPrefix(inner + "/") else {
      return nil
    }
    let source = String(path.dropFirst(inner.count).drop { $0 == "/" })
    guard folder.isFile(source), case .text(let text) = folder.contents(of: source) else { return nil }
    noteWrite(of: text, to: name)
    return .file(source: source, path: self.path(of: name))
  }

  // MARK: Commands

  private mutating func followLine(_ line: Substring) {
    let start = directory
    let plain = line.replacing(/\$\(pwd\)|`pwd`|\$\{?PWD\}?/, with: ".").replacing(/(?:^|\s)#.*/, with: "")
    for command in plain.split(whereSeparator: ";&|".contains) {
      let words = command.replacing(">", with: " > ").split { $0.isWhitespace || "\"'()".contains($0) }
      followCommand(Array(words.map(String.init).drop { $0 == "sudo" }))
    }
    if line.hasPrefix("(") { directory = start }
  }

  private mutating func followCommand(_ words: [String]) {
    guard let program = words.first else { return }
    if program == "cd" { return changeDirectory(to: words.dropFirst().first ?? Self.home) }
    if words.starts(with: ["docker", "swarm", "init"]), !words.contains("--help") { formsSwarm = true }
    if program == "mkdir" { return madeFolders.formUnion(words.dropFirst().map { path(of: $0) }) }
    for (sign, name) in zip(words, words.dropFirst()) where sign == ">" { written[path(of: name)] = "" }
    if program == "docker", words.prefix(3).contains("build"), words[1] != "compose" { return followBuild(words) }
    let isCompose = program == "docker-compose" || words.starts(with: ["docker", "compose"])
    let implied = isCompose && !words.contains("-f") ? ComposeFileLocator.names : []
    buildsImages = isCompose
    let hasFormedSwarm = formsSwarm
    for name in implied + words.flatMap(Self.possiblePaths) { use(name, from: directory) }
    // A command such as `chmod +x init.sh` needs a script, but does not run it.
    if !program.contains("/"), !["sh", "bash", "source", "."].contains(program) { formsSwarm = hasFormedSwarm }
  }

  private mutating func changeDirectory(to name: String) {
    if name.contains("$") { return }
    // The text may ask for the clone in words.
    let first = String(name.split(separator: "/").first ?? "")
    if location == Self.home, !madeFolders.contains(path(of: first)), !folder.isFolder(first) {
      _ = tryClone(of: first, into: first)
    }
    directory = path(of: name)
    if directory == Self.home { return }
    let leadsToFolder = (location + "/").hasPrefix(directory + "/") && directory.hasPrefix(Self.home + "/")
    if leadsToFolder || source(of: directory).map(folder.isFolder) == true { needs.append(.folder(path: directory)) }
  }

  private mutating func followBuild(_ words: [String]) {
    let pairs = Array(zip(words, words.dropFirst()))
    let contexts = pairs.filter { !["-t", "--tag"].contains($0.0) }.map { path(of: $0.1) }
    guard let context = contexts.last(where: { source(of: $0).map(folder.isFolder) == true }) else { return }
    let dockerfile = pairs.first { ["-f", "--file"].contains($0.0) }.map { path(of: $0.1) }
    useBuildContext(context, dockerfile: dockerfile ?? context + "/Dockerfile")
  }

  // MARK: Files

  /// Notes the file or folder that a word may name. A bare word such as `nginx` names no folder.
  private mutating func use(_ name: String, from base: String) {
    let path = path(of: name, from: base)
    if name.contains("/"), path != location { useFolder(path) }
    guard let text = useFile(path) else { return }
    if path.hasSuffix(".yml") || path.hasSuffix(".yaml") {
      followComposeFile(text, in: FileTree.parentDirectory(of: path))
    } else if path.hasSuffix(".sh") || text.hasPrefix("#!") {
      let start = directory
      for line in Self.joinedLines(of: text) { followLine(line) }
      directory = start
    }
  }

  private mutating func followComposeFile(_ text: String, in base: String) {
    if text.includes("services:") { lastStackFile = text }
    for line in Self.joinedLines(of: text.replacing(/\$\{?PWD\}?/, with: directory)) where !line.hasPrefix("#") {
      let words = line.split { $0.isWhitespace || "\"'[]{}".contains($0) }.map(String.init)
      if words.count == 2, ["build:", "context:"].contains(words[0]) {
        let context = path(of: words[1], from: base)
        if buildsImages { useBuildContext(context, dockerfile: context + "/Dockerfile") }
      } else {
        for name in words.flatMap(Self.possiblePaths) { use(name, from: base) }
      }
    }
  }

  /// Notes a Dockerfile and what it copies.
  private mutating func useBuildContext(_ context: String, dockerfile: String) {
    guard let text = useFile(dockerfile), let contextSource = source(of: context) else { return }
    let ignored = folder.dockerIgnoreFile(in: contextSource)
    for name in Self.copiedNames(inDockerfile: text) {
      let copied = path(of: "./" + name, from: context)
      // Only a Dockerfile in the folder shows that it is a project's, and not the place where a page was saved.
      if copied == location, written[dockerfile] != nil { continue }
      let isPattern = PathPattern.containsGlobCharacters(copied)
      let pattern = PathPattern(isPattern ? copied : "**")
      useFolder(isPattern ? FileTree.parentDirectory(of: copied) : copied) {
        pattern.matches($0) && !ignored.excludes(String($0.dropFirst(context.count)))
      }
      _ = useFile(copied)
    }
  }

  private static func copiedNames(inDockerfile text: String) -> [Substring] {
    joinedLines(of: text).filter { $0.contains(/(?i)^(?:copy|add)\s/) && !$0.includes("--from") }.flatMap { line in
      line.split { $0.isWhitespace || "\"[],".contains($0) }.filter { !$0.hasPrefix("--") }.dropFirst().dropLast()
    }
  }

  /// Returns the text of a file that the tutorial has, unless the command has led to it before.
  private mutating func useFile(_ path: String) -> String? {
    guard visited.insert(path).inserted else { return nil }
    if let text = written[path] { return text }
    guard let source = source(of: path), folder.isFile(source) else { return nil }
    needs.append(.file(source: source, path: path))
    guard case .text(let text) = folder.contents(of: source) else { return nil }
    return text
  }

  /// Notes the files below a folder, apart from documents.
  private mutating func useFolder(_ path: String, where isWanted: (_ path: String) -> Bool = { _ in true }) {
    guard let source = source(of: path), folder.isFolder(source) else { return }
    guard let files = folder.files(below: source) else { return needs.append(.tooManyFiles(source: source)) }
    for file in files where !file.hasSuffix(".md") {
      let path = location + "/" + file
      if written[path] == nil, isWanted(path) { needs.append(.file(source: file, path: path)) }
    }
  }

  // MARK: Paths

  private func path(of name: String, from base: String? = nil) -> String {
    let homeMark = ["~", "$HOME"].first(where: name.hasPrefix)
    let expanded = homeMark.map { Self.home + name.dropFirst($0.count) } ?? name
    return FileTree.absolutePath(expanded, from: base ?? directory)
  }

  /// Returns nil for a path outside the tutorial's folder, or inside a folder that the tutorial makes itself.
  private func source(of path: String) -> String? {
    guard (path + "/").hasPrefix(location + "/") else { return nil }
    let isMade = madeFolders.contains { $0.count > location.count && (path + "/").hasPrefix($0 + "/") }
    return isMade ? nil : String(path.dropFirst(location.count + 1))
  }

  /// Splits a word such as `./site:/srv` or `source=./site,target=/srv`.
  private static func possiblePaths(in word: String) -> [String] {
    word.split(whereSeparator: "=:,<@".contains).map(String.init)
  }

  private static func joinedLines(of text: String) -> [Substring] {
    text.replacing("\\\n", with: " ").split(separator: "\n").map { $0.drop(while: \.isWhitespace) }
  }
}
