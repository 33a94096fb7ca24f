import Engine
import Shell
import SimBase

/// What the compilers of a stage would have made: they do nothing here, but other stages copy what they leave. Of a published
/// image, such as `composer`, not every program is known either.
struct BuildProducts {
  /// Whether it is a folder with a page or an assembly, as npm and dotnet make it, rather than one program.
  private let isFolder: Bool

  /// nil for an image that was made here, and in which nothing was compiled.
  init?(of image: Image) {
    if !image.isOwn {
      isFolder = false
      return
    }
    let commands = image.history.map(\.createdBy)
    func runs(_ tools: [String]) -> Bool { commands.contains { command in tools.contains(where: command.includes) } }
    isFolder = runs(["npm run", "npm build", "yarn", "pnpm", "npx ", "dotnet publish", "dotnet build"])
    let compilers = [
      "go build", "go install", "cargo build", "gcc ", "g++ ", "make", "mvn ", "mvnw", "gradle", "javac ", "rustc ",
    ]
    if !isFolder, !runs(compilers) { return nil }
  }

  /// Puts a file, or a folder with one, where a copy looks for something that is not there.
  func add(_ sources: [String], to files: inout FileTree, at now: Instant) {
    for source in sources {
      let wanted = PathPattern(FileTree.normal("/" + source))
      let path = FileTree.normal("/" + source.replacing("*", with: "app"))
      let folder = String(path.dropLast(path.split(separator: "/").last?.count ?? 0))
      let isThere = files.exists(path) || ((try? files.list(folder)) ?? []).contains { wanted.matches(folder + $0) }
      if isThere { continue }
      let name = String(path.split(separator: "/").last ?? "")
      let isOneFile = !isFolder || name.contains(".")
      let parent = isOneFile ? folder : path
      try? files.makeDirectory(parent, parents: true, at: now)
      let file = isOneFile ? path : path + "/index.html"
      try? files.write(
        file, Array((isOneFile ? "" : "<h1>\(name)</h1>\n").utf8), mode: isOneFile ? 0o755 : 0o644, at: now)
    }
  }
}
