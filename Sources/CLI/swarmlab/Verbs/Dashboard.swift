import ArgumentParser
import Control
import EngineTypes
import LabClient
import LabStore
import LiveBackend
import OSSupport

/// Opens a lab's page.
struct Dashboard: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "dashboard", abstract: "Print the address of a lab's live page, and open it in your browser.")

  @OptionGroup var lab: LabOption
  @Flag(help: "Only print the address. That is also all that happens without a terminal or a screen.") var noOpen =
    false
  @Argument(help: "A lab file to show beside the terminals; the lab remembers it.") var file: String?

  func run() throws {
    let address = try Dashboard.address(of: lab.existing())
    try file.map(LabSources.lesson)?.remember(in: lab.existing())
    Terminal.say(address)
    if !noOpen, Terminal.isInteractive, let opener = Dashboard.opener.flatMap(Terminal.path) {
      _ = try ChildProcess.start(opener, [opener, address], files: [nil, nil, nil])
    }
  }

  /// Where the page of a running lab is.
  static func address(of folder: LabFolder) throws -> String {
    guard let address = try ControlClient(folder).get("/status")["dashboard"].string else {
      throw LabError.refused(
        "lab \(folder.name) is served by an older swarmlab, which has no dashboard: `swarmlab stop`, then `swarmlab up`."
      )
    }
    return address
  }

  private static var opener: String? {
    #if canImport(Darwin)
      "open"
    #else
      ["DISPLAY", "WAYLAND_DISPLAY"].contains { Terminal.environment($0) != nil } ? "xdg-open" : nil
    #endif
  }
}
