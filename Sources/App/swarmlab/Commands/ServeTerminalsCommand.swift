import ArgumentParser
import LabStore
import Lessons
import OSSupport

/// The hidden command that a lab's server runs for a dashboard's terminals. Its working directory is the lab's folder.
struct ServeTerminalsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "desk", abstract: "Serve the terminals of a dashboard. The lab's server runs this.",
    shouldDisplay: false)

  func run() throws {
    try DashboardTerminalServer(.ofWorkingDirectory()) { Terminal.write($0, toDescriptor: 1) }.serveRequests {
      readLine()
    }
  }
}

extension LabFolder {
  /// Returns the lab whose folder is the current working directory. A lab server's child processes use this, because a
  /// relative SWARMLAB_HOME would resolve to the wrong place for them.
  static func ofWorkingDirectory() throws -> LabFolder {
    let path = Terminal.resolvingSymlinks(".")
    let folders = LabFolders(state: Files.parentFolder(of: path), runtime: try LabFolders.current().runtime)
    return folders.labFolder(named: String(path.split(separator: "/").last ?? ""))
  }
}
