import Applications
import ArgumentParser
import DockerCLI
import ExperimentPlanning
import ExperimentReports

/// The options with which an experiment writes a baseline, or is compared with one.
struct BaselineOptions: ParsableArguments {
  @Option(help: ArgumentHelp("Fail only for what is new or worse than in this baseline.", valueName: "file"))
  var baseline: String?
  @Option(
    help: ArgumentHelp("Accept the stack's present weaknesses, and record them in this baseline.", valueName: "file"))
  var writeBaseline: String?

  var path: String? { baseline ?? writeBaseline }

  func validate() throws {
    if baseline != nil, writeBaseline != nil { throw ValidationError("Give --baseline or --write-baseline, not both.") }
  }

  /// Reads the baseline before anything runs, so that a wrong file is refused at once, and never replaced. Returns nil if
  /// there is none yet.
  func read(for plans: [ExperimentPlan], in host: any CLIHost, reading input: ExperimentInputReader)
    throws(ExperimentError) -> Baseline?
  {
    guard let path else { return nil }
    if plans.count > 1 { throw .badInput("a baseline describes one stack; leave out `variants`.") }
    if plans[0].isReal { throw .badInput("a baseline needs the simulator's repeatable times; leave out --backend.") }
    if host.fileExists(host.absolutePath(path)) { return try Baseline(file: path, reading: input) }
    if baseline != nil { throw .badInput("there is no baseline \(path); make it with --write-baseline \(path).") }
    return nil
  }

  /// Writes the baseline if that is asked for, and judges the report by it.
  func apply(_ stored: Baseline?, to report: inout ExperimentReport, in host: any CLIHost) throws(ExperimentError) {
    guard let writeBaseline else {
      if let stored { report.judge(against: stored) }
      return
    }
    let recorded = try Baseline(of: report, replacing: stored)
    do { try host.replaceFile(host.absolutePath(writeBaseline), contents: Array(recorded.yaml.utf8)) } catch {
      throw .cannotTell("cannot write \(writeBaseline): \(error.reason).")
    }
    host.write(
      Array("Wrote \(writeBaseline). Say there why you accept each weakness, and commit it.\n".utf8), to: .error)
    report.judge(against: recorded, keepsAccepted: true)
  }
}
