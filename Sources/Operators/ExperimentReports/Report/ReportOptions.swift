import Applications
import ArgumentParser
import Capture
import DockerCLI
import EngineTypes
import ExperimentPlanning
import LabFiles
import OSSupport
import SimBase

/// The options with which `experiment` and `plan` choose the formats of their report.
package struct ReportOptions: ParsableArguments {
  package enum Format: String, CaseIterable, ExpressibleByArgument {
    case summary, table, markdown, json
  }

  @Option(
    help: "The layout of the report. (default: summary)")
  var format: Format?
  @Flag(help: "Print JSON.") var json: Bool = false
  @Option(
    help: ArgumentHelp("Write JUnit XML with one test case for each scenario and expectation.", valueName: "file"))
  var junit: String?
  @Option(help: ArgumentHelp("Write CSV with one line for each probe of each run.", valueName: "file"))
  var csv: String?
  @Option(help: ArgumentHelp("Write a self-contained HTML report with timelines.", valueName: "file"))
  var html: String?

  /// The files to write.
  package var paths: [String] { [junit, csv, html].compactMap { $0 } }
  package var isAnySet: Bool { json || format != nil || !paths.isEmpty }

  package init() {}

  package func validate() throws {
    if json, format ?? .json != .json { throw ValidationError("Give --json or --format, not both.") }
  }

  /// Throws if a report, or the file at `otherPath`, cannot be written. A long run would otherwise be lost.
  package func checkPaths(and otherPath: String? = nil, in host: any CLIHost) throws(ExperimentError) {
    for path in paths + [otherPath].compactMap({ $0 }) {
      let absolute = host.absolutePath(path)
      if host.isFolder(absolute) || !host.isFolder(parentFolder(absolute)) {
        throw .badInput("\(path) cannot be written: name a file in a folder that exists.")
      }
      if let obstacle = host.obstacleToWriting(absolute) {
        throw .cannotTell("cannot write \(path): \(obstacle). Name another file, or run as the folder's owner.")
      }
    }
  }

  /// Prints the report, and writes its files. `elapsed` is the time that the command has taken.
  package func write(_ report: ExperimentReport, elapsed: Duration, in host: any CLIHost) throws(ExperimentError) {
    let hidden = HiddenVariables(of: report.plans)
    func masked(_ text: String) -> String { hidden.masking(text, escapes: [\.markupEscaped, \.markdownEscaped]) }
    let text =
      switch json ? .json : format ?? .summary {
      case .json: report.json.mapStrings { hidden.masking($0) }.text + "\n"
      case .summary: masked(report.summary(width: min(120, host.terminalSize?.columns ?? 120)))
      case .table: masked(report.text)
      case .markdown: masked(report.markdown)
      }
    host.write(Array(text.utf8), to: .output)
    if let junit { try Self.write(masked(report.junit(elapsed: elapsed)), to: junit, in: host) }
    if let csv { try Self.write(masked(report.csv), to: csv, in: host) }
    if let html { try Self.write(masked(report.html), to: html, in: host) }
  }

  package static func write(_ text: String, to path: String, in host: any CLIHost) throws(ExperimentError) {
    do { try host.writeFile(host.absolutePath(path), contents: Array(text.utf8)) } catch {
      throw .cannotTell("cannot write \(path): \(error.reason).")
    }
  }
}
