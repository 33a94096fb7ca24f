import ArgumentParser
import DockerCLI
import EngineTypes
import LabFiles
import OSSupport
import SimBase

/// The options and logic of `swarmlab experiment`, shared by the terminal, lab files and the dashboard.
package struct ExperimentRunOptions: ParsableArguments {
  @OptionGroup package var options: ExperimentOptions
  @ArgumentParser.Option(parsing: .unconditional, help: "The number of seeds. (default: 10, or 1 with --backend)")
  var seeds: Int?
  @ArgumentParser.Option(parsing: .unconditional, help: "The first seed. The others follow it.") package
    var seed: UInt32 = 1
  @ArgumentParser.Option(
    parsing: .unconditional,
    help: "The number of seeds that run at once. (default: one for each core, or with --on for each node)")
  package var jobs: Int?
  @Flag(help: "Print JSON.") var json: Bool = false
  @ArgumentParser.Option(help: ArgumentHelp("Write JUnit XML with one test case for each scenario.", valueName: "file"))
  var junit: String?
  @ArgumentParser.Option(help: ArgumentHelp("Write CSV with one line for each probe of each run.", valueName: "file"))
  var csv: String?
  @ArgumentParser.Option(help: ArgumentHelp("Write a self-contained HTML report with timelines.", valueName: "file"))
  var html: String?

  package init() {}

  package func validate() throws {
    do {
      _ = try ExperimentOptions.validateRange(of: seeds, flag: "--seeds", in: ExperimentSpec.seedCounts)
      _ = try ExperimentOptions.validateRange(of: jobs, flag: "--jobs", in: 1...1_024)
    } catch { throw ValidationError(error.reason) }
  }

  /// Plans the experiment, runs it by calling `run`, and writes its reports. Returns the exit code.
  ///
  /// `openCommand` maps a scenario's title and a seed to the command that opens that run as a lab, or to "" for none.
  package func runAndReport(
    in host: any CLIHost, reading input: ExperimentInputReader, usesRealEngines isReal: Bool = false,
    openCommand: (String, UInt64) -> String,
    run: ([ExperimentPlan], _ seeds: [UInt64]) throws -> [SeedResult]
  ) throws -> Int32 {
    let files = [(junit, \ExperimentReport.junit), (csv, \.csv), (html, \.html)].compactMap { path, text in
      path.map { ($0, text) }
    }
    for (path, _) in files
    where host.isFolder(host.absolutePath(path)) || !host.isFolder(parentFolder(host.absolutePath(path))) {
      throw ExperimentError.badInput("\(path) cannot be written: name a file in a folder that exists.")
    }
    let plans = try options.makePlans(reading: input, usesRealEngines: isReal)
    let count = seeds ?? plans[0].spec.seeds ?? (isReal ? 1 : 10)
    let report = ExperimentReport(
      plans: plans, results: try run(plans, (0..<count).map { UInt64(seed) + UInt64($0) }), command: openCommand)
    host.write(Array((json ? report.json.text + "\n" : report.text).utf8), to: .output)
    for (path, text) in files {
      do { try host.writeFile(host.absolutePath(path), contents: Array(report[keyPath: text].utf8)) } catch {
        throw ExperimentError.cannotTell("cannot write \(path): \(error.reason).")
      }
    }
    return report.verdict.exitCode
  }
}

extension ExperimentError {
  package var labError: LabError {
    if case .badInput = self { .malformed(reason.printable) } else { .undecided(reason.printable) }
  }
}
