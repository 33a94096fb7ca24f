import ArgumentParser
import DockerCLI
import EngineTypes
import LabFiles
import OSSupport
import SimBase

/// The options and logic of `swarmlab experiment`, shared by the terminal, lab files and the dashboard.
package struct ExperimentRunOptions: ParsableArguments {
  enum ReportFormat: String, CaseIterable, ExpressibleByArgument {
    case summary, table, markdown
  }

  @OptionGroup package var options: ExperimentDefinitionOptions
  @ArgumentParser.Option(parsing: .unconditional, help: "The number of seeds. (default: 10, or 1 with --backend)")
  var seeds: Int?
  @ArgumentParser.Option(parsing: .unconditional, help: "The first seed. The others follow it.") package
    var seed: UInt32 = 1
  @ArgumentParser.Option(
    parsing: .unconditional,
    help: "The number of runs at the same time. (default: one for each core, or with --on for each node)")
  package var jobs: Int?
  @ArgumentParser.Option(help: "The layout of the report. (default: summary on a terminal, otherwise table)")
  var format: ReportFormat?
  @Flag(help: "Print JSON.") var json: Bool = false
  @Flag(help: "Print what was inferred about the application as an experiment file, and run no scenario.")
  var describe: Bool = false
  @ArgumentParser.Option(
    help: ArgumentHelp(
      "Write the remedies that helped as an override file for `docker stack deploy`.", valueName: "file"))
  var fix: String?
  @ArgumentParser.Option(help: ArgumentHelp("Write JUnit XML with one test case for each scenario.", valueName: "file"))
  var junit: String?
  @ArgumentParser.Option(help: ArgumentHelp("Write CSV with one line for each probe of each run.", valueName: "file"))
  var csv: String?
  @ArgumentParser.Option(help: ArgumentHelp("Write a self-contained HTML report with timelines.", valueName: "file"))
  var html: String?

  package init() {}

  package func validate() throws {
    do {
      _ = try ExperimentDefinitionOptions.validateRange(of: seeds, flag: "--seeds", in: ExperimentSpec.seedCounts)
      _ = try ExperimentDefinitionOptions.validateRange(of: jobs, flag: "--jobs", in: 1...1_024)
    } catch { throw ValidationError(error.reason) }
    if json, format != nil { throw ValidationError("Give --json or --format, not both.") }
    if describe, json || format != nil || [junit, csv, html, fix].contains(where: { $0 != nil }) {
      throw ValidationError("--describe prints YAML and runs no scenario; leave out the flags for reports.")
    }
  }

  /// Plans the experiment, runs it by calling `run`, and writes its reports. Returns the exit code.
  ///
  /// `openCommand` maps a scenario's title and a seed to the command that opens that run as a lab, or to "" for none.
  /// `simulate` runs plans on this machine, to try remedies and to describe the application.
  package func runAndReport(
    in host: any CLIHost, reading input: ExperimentInputReader, usesRealEngines isReal: Bool = false,
    openCommand: (String, UInt64) -> String, simulate: PlanSimulator,
    run: ([ExperimentPlan], _ seeds: [UInt64]) throws -> [SeedResult]
  ) throws -> Int32 {
    let outputPaths = [junit, csv, html, fix].compactMap { $0 }
    for path in outputPaths
    where host.isFolder(host.absolutePath(path)) || !host.isFolder(parentFolder(host.absolutePath(path))) {
      throw ExperimentError.badInput("\(path) cannot be written: name a file in a folder that exists.")
    }
    let plans = try options.makePlans(reading: input, usesRealEngines: isReal && !describe)
    if let path = fix, plans[0].spec.stacks.flatMap(\.files).map(input.absolutePath).contains(input.absolutePath(path))
    {
      throw ExperimentError.badInput("--fix \(path) would replace a file of the stack: name a new file.")
    }
    if describe {
      host.write(
        Array(try plans[0].applicationDescriptionYAML(seed: UInt64(seed), simulate: simulate).utf8), to: .output)
      return 0
    }
    let count = seeds ?? plans[0].spec.seeds ?? (isReal ? 1 : 10)
    var report = ExperimentReport(
      plans: plans, results: try run(plans, (0..<count).map { UInt64(seed) + UInt64($0) }), command: openCommand)
    report.testRemedies(with: simulate)
    host.write(Array(text(of: report, for: host).utf8), to: .output)
    if let junit { try write(report.junit, to: junit, in: host) }
    if let csv { try write(report.csv, to: csv, in: host) }
    if let html { try write(report.html, to: html, in: host) }
    if let fix { try write(report.overrideFile(checkedWith: simulate), to: fix, in: host) }
    return report.verdict.exitCode
  }

  private func text(of report: ExperimentReport, for host: any CLIHost) -> String {
    if json { return report.json.text + "\n" }
    return switch format ?? (host.isTerminal(.output) ? .summary : .table) {
    case .summary: report.summary(width: min(120, host.terminalSize?.columns ?? 120))
    case .table: report.text
    case .markdown: report.markdown
    }
  }

  private func write(_ text: String, to path: String, in host: any CLIHost) throws(ExperimentError) {
    do { try host.writeFile(host.absolutePath(path), contents: Array(text.utf8)) } catch {
      throw .cannotTell("cannot write \(path): \(error.reason).")
    }
  }
}

extension ExperimentError {
  package var labError: LabError {
    if case .badInput = self { .malformed(reason.printable) } else { .undecided(reason.printable) }
  }
}
