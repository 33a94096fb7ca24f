import SimBase
import Testing

@testable import ExperimentReports
@testable import Scenarios

@Suite struct JUnitReportTests {
  @Test func everySuiteAndCaseHasItsCountsAndTime() {
    let cases: [JUnitReport.TestCase] = [
      .init(name: "a", time: .milliseconds(7), outcome: .passed),
      .init(name: "b", time: .milliseconds(1_250), outcome: .failure("wrong", details: "why")),
      .init(name: "c", time: .zero, outcome: .error("unknown")),
    ]
    let skipped = JUnitReport.TestCase(name: "d", time: .zero, outcome: .skipped("not here"))
    let report = JUnitReport(suites: [
      .init(name: "one", className: "x", time: .seconds(61), cases: cases, output: "text"),
      .init(name: "two", className: "y", time: .milliseconds(20), cases: [skipped]),
    ])
    #expect(
      report.xml == """
        <?xml version="1.0" encoding="UTF-8"?>
        <testsuites tests="4" failures="1" errors="1" skipped="1" time="61.020">
          <testsuite name="one" tests="3" failures="1" errors="1" skipped="0" time="61.000">
            <testcase classname="x" name="a" time="0.007"></testcase>
            <testcase classname="x" name="b" time="1.250"><failure message="wrong">why</failure></testcase>
            <testcase classname="x" name="c" time="0.000"><error message="unknown"/></testcase>
            <system-out>text</system-out>
          </testsuite>
          <testsuite name="two" tests="1" failures="0" errors="0" skipped="1" time="0.020">
            <testcase classname="y" name="d" time="0.000"><skipped message="not here"/></testcase>
          </testsuite>
        </testsuites>

        """)
  }

  @Test func noTextOfAUserBreaksTheXML() {
    let text = "<&\"]]>\u{0}\u{1b}\u{ffff}"
    let outcomes: [JUnitReport.Outcome] = [.failure(text, details: text), .error(text), .skipped(text)]
    let cases = outcomes.map { JUnitReport.TestCase(name: text, time: .zero, outcome: $0) }
    let xml = JUnitReport(suites: [.init(name: text, className: text, time: .zero, cases: cases, output: text)]).xml
    let parts = xml.split(separator: "&lt;&amp;&#34;]]&gt;\u{fffd}\u{fffd}\u{fffd}")
    #expect(parts.count == 13)
    #expect(!parts.joined().contains("&"))
  }

  @Test func theTimeOfARunArrivesFromAShard() {
    var result = SeedResult()
    result.runs = [ScenarioResult()]
    result.runs[0].runTime = .milliseconds(30)
    #expect(SeedResult(archived: result.archived())?.runs.map(\.runTime) == [.milliseconds(30)])
  }
}
