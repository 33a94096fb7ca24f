import ArgumentParser
import EngineTypes
import Harm
import SimBase
import Testing

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios

/// Tests the conclusions from measurements. `Tests/Integration/real_experiment.py` takes them from real programs.
@Suite struct RealProgramTests {
  private static let stack = """
    services:
      front: {image: acme/front, ports: ["80:8000"], depends_on: [prices]}
      prices: {image: acme/prices}
      ledger: {image: acme/ledger}
    """
  private static let unavailable = RequestOutcome.response(status: 503, phrase: "<b>Down</b>")
  private let input: ExperimentInputReader
  private let plan: ExperimentPlan

  init() throws {
    var files = RecordedExperimentInput()
    files.workingDirectory = "/app"
    files.files["/app/stack.yml"] = Array(Self.stack.utf8)
    input = ExperimentInputReader(files)
    let arguments = ["-c", "stack.yml", "--managers", "1", "--workers", "0", "--fault", "kill-task one(s_ledger)"]
    plan = try ExperimentDefinitionOptions.parse(arguments).makePlans(reading: input)[0]
  }

  private func correct(calls: [(String, String)], answersWithout: KeyValuePairs<String, RequestOutcome?>) throws
    -> DescriptionCorrection
  {
    var measured = MeasuredApplication()
    measured.connections = calls.map { ObservedConnection(from: $0, to: $1, port: 9_000) }
    measured.startups["s_ledger"] = .init(times: [.seconds(7), .seconds(30)], ports: [9_000])
    measured.absences = answersWithout.map {
      .init(services: [$0.key], answers: [.init(probe: plan.probes[0], outcomes: [$0.value])])
    }
    return try DescriptionCorrection(of: plan, by: measured, reading: input)
  }

  @Test("the corrected YAML has a hidden need and the measured start-up time, and drops a false need") func yaml()
    throws
  {
    let correction = try correct(
      calls: [("s_front", "s_ledger")], answersWithout: ["s_ledger": Self.unavailable, "s_prices": nil])
    #expect(correction.differences.map(\.kind) == [.missingNeed, .falseNeed, .startup])
    let yaml = try correction.corrected.applicationDescriptionYAML(
      seed: 1, notes: correction.notes, simulate: TestExperiment.simulate)
    let application = try TestExperiment(file: yaml, files: ["stack.yml": Self.stack]).plan.application
    #expect(application["s_front"].needs == ["s_ledger"])
    #expect(application["s_ledger"].startup == .seconds(7))
  }

  @Test("a need behind another service is given to the one that connects, and a call back is no need") func chain()
    throws
  {
    let correction = try correct(
      calls: [("s_front", "s_prices"), ("s_prices", "s_ledger"), ("s_ledger", "s_front")],
      answersWithout: ["s_front": .refused, "s_ledger": Self.unavailable, "s_prices": Self.unavailable])
    let needs = ["s_front", "s_prices", "s_ledger"].map { correction.corrected.application[$0].needs }
    #expect(needs == [["s_prices"], ["s_ledger"], []])
    #expect(correction.differences.map(\.kind) == [.missingCall, .missingNeed, .startup])
  }

  @Test("a redirect does not disprove a need, and an outage without a connection is reported") func noEvidence() throws
  {
    let correction = try correct(
      calls: [], answersWithout: ["s_prices": .response(status: 302, phrase: "Found"), "s_ledger": .timedOut])
    #expect(correction.corrected.application["s_front"].needs == ["s_prices"])
    #expect(correction.differences.map(\.kind) == [.unexplainedOutage, .startup])
  }

  @Test("every format reports the differences, and a program's answer stays text") func formats() throws {
    let correction = try correct(calls: [("s_front", "s_ledger")], answersWithout: ["s_ledger": Self.unavailable])
    let plans = [correction.corrected]
    var report = ExperimentReport(plans: plans, results: TestExperiment.simulate(plans, seeds: [1])) { _, _ in "" }
    report.addRealPrograms([correction], descriptions: [""], sharedFolders: [])
    let texts = [report.text, report.summary(width: 200), report.csv, report.json.text]
    let markups = [report.markdown, report.html, report.junit(elapsed: .zero)]
    for text in texts + markups {
      #expect(text.includes("listens after 7.0 s, not 2.0 s") && !text.includes("stand-in"))
    }
    for text in markups { #expect(!text.includes("<b>Down")) }
  }

  @Test("a server serves once it listens on its published port, and a service without clients at once") func counting()
  {
    let observer = RealProgramObserver(of: plan)
    func count(_ service: String, ports: [UInt16], uptime: Duration = .seconds(1)) -> [Int] {
      var task = RunningTaskSample()
      task.service = service
      task.containerID = "\(ports)"
      task.uptime = uptime
      task.listenDelays = SortedMap(ports.map { ($0, .seconds(1)) })
      var counts = ReplicaCounts(services: 1)
      counts.services[0].serving = 1
      observer.record([task])
      observer.subtractTasksNotListening(from: &counts, of: [service])
      return [counts.services[0].serving, counts.services[0].notListening]
    }
    #expect(count("s_ledger", ports: []) == [1, 0])
    #expect(count("s_front", ports: [9_100]) == [0, 1])
    #expect(count("s_front", ports: [8_000]) == [1, 0])
    #expect(count("s_front", ports: [], uptime: .minutes(3)) == [0, 0])
    #expect(count("s_prices", ports: [], uptime: .minutes(3)) == [1, 0])
  }
}
