import ArgumentParser
import LabStore
import LiveBackend

/// What a lab's server starts for the terminals of a page. It inherits the lab's folder as its working directory.
struct TerminalsVerb: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "desk", abstract: "Serve the terminals of a page; the lab starts this.", shouldDisplay: false)

  func run() throws {
    // Not by the environment: a relative SWARMLAB_HOME means another folder from here.
    let path = Terminal.resolved(".").split(separator: "/").map(String.init)
    let folders = LabFolders(
      state: "/" + path.dropLast().joined(separator: "/"), runtime: try LabFolders.current().runtime)
    try TerminalServer(folders.lab(path.last ?? "")) { Terminal.put($0, 1) }.serve { readLine() }
  }
}
