import ArgumentParser
import Control
import Dashboard
import LabStore
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Writes a lab's history into one file.
struct Report: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "report", abstract: "Write a lab's history as one HTML file to scrub through.",
    discussion: "The history is that since the lab's last start. The lab may run or be stopped; it is not disturbed.")

  @OptionGroup var lab: LabOption
  @Argument(help: ArgumentHelp("The file to write.", valueName: "file.html")) var file: String?
  @Flag(help: "Print the history as JSON instead.") var json = false
  @Option(help: ArgumentHelp("A lab's folder, instead of its name.", valueName: "folder")) var from: String?
  /// The instant that the lab has reached, in nanoseconds: its server knows that better than its folder.
  @Option(help: .private) var reach: Int64?

  func validate() throws {
    if json == (file != nil) { throw ValidationError("Name a file to write, such as report.html, or say --json.") }
    if let file, ![".html", ".htm"].contains(where: file.lowercased().hasSuffix), !OutputFile(path: file).isStream {
      throw ValidationError("'\(file)' does not end in .html, so a browser would not show it. Try \(file).html.")
    }
  }

  func run() throws {
    let history = try TimelineReplay(from ?? lab.existing().path, reaching: reach.map(Instant.init(nanoseconds:))) {
      Terminal.progress($0)
    }
    Terminal.progress("")
    guard let file else { return Terminal.put(history.json + [0x0A], STDOUT_FILENO) }
    let page = DashboardPage.report(history.json)
    let output = OutputFile(path: file)
    try output.write(page)
    for remark in history.remarks { Terminal.complain(remark) }
    if output.isStream { return }
    Terminal.say("Wrote \(file) (\(page.count >> 10) KiB). It opens in a browser and needs nothing else.")
  }
}
