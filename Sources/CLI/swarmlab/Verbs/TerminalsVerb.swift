import ArgumentParser
import LabStore
import LiveBackend
import OSSupport

/// What a lab's server starts for the terminals of a page. It inherits the lab's folder as its working directory.
struct TerminalsVerb: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "desk", abstract: "Serve the terminals of a page; the lab starts this.", shouldDisplay: false)

  func run() throws {
    try TerminalServer(.ofWorkingDirectory()) { Terminal.put($0, 1) }.serve { readLine() }
  }
}

extension LabFolder {
  /// The lab of a process that its server has started. A relative SWARMLAB_HOME would mean another folder from here.
  static func ofWorkingDirectory() throws -> LabFolder {
    let path = Terminal.resolved(".")
    let folders = LabFolders(state: Files.folder(of: path), runtime: try LabFolders.current().runtime)
    return folders.lab(String(path.split(separator: "/").last ?? ""))
  }
}
