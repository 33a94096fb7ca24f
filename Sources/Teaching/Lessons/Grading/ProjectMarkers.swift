import Compose
import SimBase

/// The files by which a project is known: those that the deploying command reads.
struct ProjectMarkers {
  /// The relative paths of which a project has at least one. None if the command does not show what it reads.
  let paths: [String]

  static let defaultScripts: [String] = ["run.sh", "deploy.sh"]

  /// `command` is the one that deploys a project, if the assignment has any.
  init(command: String?) {
    guard let command else {
      paths = Self.defaultScripts
      return
    }
    let steps: [Step] = Self.steps(of: command)
    let named: [String] = steps.flatMap { step in step.namedFiles.map { cleanPath(step.folder + $0) } }
    let implied: [String] = steps.flatMap { step in step.impliedFiles.map { cleanPath(step.folder + $0) } }
    paths = named.isEmpty ? implied : named
  }

  /// Returns the simple commands, up to a change into a folder that is unknown or outside the project.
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
        guard change.count == 2, change[1].wholeMatch(of: /[\w.][\w\/.-]*/) != nil else { return steps }
        folders[folders.count - 1] = folder + change[1] + "/"
      default: steps.append(Step(words: words, folder: folder))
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

    /// What Compose and a build read from the working folder, unless an option says otherwise.
    var impliedFiles: [String] {
      if words.contains(where: ["-f", "--file", "--project-directory"].contains) { return [] }
      if words.contains("compose") || words.contains("docker-compose") { return ComposeFileLocator.names }
      return words.contains("build") && words.contains(".") ? ["Dockerfile"] : []
    }
  }
}
