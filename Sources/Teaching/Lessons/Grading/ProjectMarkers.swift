import Compose
import SimBase

/// The files by which a project is known: those that the deploying command reads.
struct ProjectMarkers {
  /// The relative paths of which a project has at least one. None if the command does not show what it reads.
  /// That of a folder ends in a slash.
  let paths: [String]

  static let defaultScripts: [String] = ["run.sh", "deploy.sh"]

  /// `command` is the one that deploys a project, if the assignment has any.
  init(command: String?) {
    guard let command else {
      paths = Self.defaultScripts
      return
    }
    let steps: [Step] = Self.steps(of: command)
    var named: [String] = steps.flatMap { step in step.namedFiles.map { cleanPath(step.folder + $0) } }
    if let last = steps.last, let source = last.copiedFolder, Self.isPlainPath(source) {
      named.append(cleanPath(last.folder + source) + "/")
    }
    let implied: [String] = steps.flatMap { step in step.impliedFiles.map { cleanPath(step.folder + $0) } }
    paths = named.isEmpty ? implied : named
  }

  private static func isPlainPath(_ word: String) -> Bool { word.wholeMatch(of: /[\w.][\w\/.-]*/) != nil }

  /// Returns the simple commands, up to a change into a folder that is unknown or outside the project. They also end with
  /// one that copies a folder's contents, since the files that are named after it may come from there.
  private static func steps(of command: String) -> [Step] {
    var steps: [Step] = []
    // The working folder of each open subshell.
    var folders: [String] = ["./"]
    for match in command.matches(of: /[()]|[^();&|\n]+/) {
      let words: [String] = match.0.split { $0.isWhitespace || "<>'\"=".contains($0) }.map(String.init)
      let folder: String = folders[folders.count - 1]
      // A keyword such as `do`, or `sh -c`, may come before the change.
      let change: [String] = Array(words.drop { !["cd", "pushd", "popd"].contains($0) })
      switch words.first {
      case "(": folders.append(folder)
      case ")": if folders.count > 1 { folders.removeLast() }
      case _ where !change.isEmpty:
        guard change.count == 2, isPlainPath(change[1]) else { return steps }
        folders[folders.count - 1] = folder + change[1] + "/"
      default:
        let step: Step = Step(words: words, folder: folder)
        steps.append(step)
        if step.copiedFolder != nil { return steps }
      }
    }
    return steps
  }

  private struct Step {
    let words: [String]
    /// The working folder, which ends in a slash.
    let folder: String

    /// The script that it runs, and each word with a file's extension.
    var namedFiles: [String] {
      let isScript: Bool = words.first?.hasPrefix("./") == true
      let isShell: Bool = ["sh", "bash"].contains(words.first)
      let script: String? = isScript ? words.first : isShell ? words.dropFirst().first : nil
      return words.filter { word in
        word.wholeMatch(of: /(\.\/)?\w[\w\/.-]*/) != nil && (word == script || word.contains(/\.[A-Za-z]+$/))
      }
    }

    /// The project's folder whose contents it copies or moves, such as `app` in `cp app/* .` or `cp -r app/. .`.
    var copiedFolder: String? {
      guard words.contains(where: ["cp", "mv", "rsync"].contains) else { return nil }
      let outside: [String] = ["/", "~", "..", "$HOME"]
      let sources: [String] = words.dropLast().filter { !outside.contains(where: $0.hasPrefix) }
      let folders: [Substring] = sources.compactMap { $0.wholeMatch(of: /(.+)\/(?:\.|[^\/]*\*[^\/]*)/)?.1 }
      return folders.first { $0 != "." }.map(String.init)
    }

    /// What Compose and a build read from the working folder, unless an option says otherwise.
    var impliedFiles: [String] {
      if words.contains(where: ["-f", "--file", "--project-directory"].contains) { return [] }
      if words.contains("compose") || words.contains("docker-compose") { return ComposeFileLocator.names }
      return words.contains("build") && words.contains(".") ? ["Dockerfile"] : []
    }
  }
}
