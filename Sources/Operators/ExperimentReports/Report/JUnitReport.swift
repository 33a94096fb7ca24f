import SimBase

/// Test results as JUnit XML, for experiments, plans and lab files.
///
/// Every suite and test case has a `time`, since dorny/test-reporter shows NaN without one.
package struct JUnitReport {
  package enum Outcome {
    case passed
    case failure(String, details: String)
    /// The test gave no verdict, or something besides it went wrong.
    case error(String)
    case skipped(String)
  }

  package struct TestCase {
    let name: String
    /// The real time that it took.
    let time: Duration
    let outcome: Outcome

    package init(name: String, time: Duration, outcome: Outcome) {
      self.name = name
      self.time = time
      self.outcome = outcome
    }
  }

  package struct Suite {
    let name: String
    /// The `classname` of its test cases, by which CI systems group them.
    let className: String
    /// The real time from its start to its end. Its cases may have run side by side.
    let time: Duration
    let cases: [TestCase]
    let output: String?

    package init(name: String, className: String, time: Duration, cases: [TestCase], output: String? = nil) {
      self.name = name
      self.className = className
      self.time = time
      self.cases = cases
      self.output = output
    }
  }

  private let suites: [Suite]

  /// `suites` have run one after the other.
  package init(suites: [Suite]) { self.suites = suites }

  package var xml: String {
    let time: Duration = suites.reduce(Duration.zero) { $0 + $1.time }
    var lines: [String] = [
      #"<?xml version="1.0" encoding="UTF-8"?>"#,
      "<testsuites \(Self.totals(of: suites.flatMap(\.cases), time: time))>",
    ]
    for suite in suites {
      lines.append(
        "  <testsuite name=\"\(suite.name.markupEscaped)\" \(Self.totals(of: suite.cases, time: suite.time))>")
      for test in suite.cases {
        let names = "classname=\"\(suite.className.markupEscaped)\" name=\"\(test.name.markupEscaped)\""
        lines.append(
          "    <testcase \(names) \(Self.attribute(of: test.time))>\(Self.element(of: test.outcome))</testcase>")
      }
      if let output = suite.output { lines.append("    <system-out>\(output.markupEscaped)</system-out>") }
      lines.append("  </testsuite>")
    }
    lines.append("</testsuites>")
    return lines.joined(separator: "\n") + "\n"
  }

  private static func totals(of cases: [TestCase], time: Duration) -> String {
    var (failures, errors, skips) = (0, 0, 0)
    for test in cases {
      switch test.outcome {
      case .passed: break
      case .failure: failures += 1
      case .error: errors += 1
      case .skipped: skips += 1
      }
    }
    return "tests=\"\(cases.count)\" failures=\"\(failures)\" errors=\"\(errors)\" skipped=\"\(skips)\" "
      + attribute(of: time)
  }

  /// The time is in seconds, with three decimals.
  private static func attribute(of time: Duration) -> String {
    "time=\"\(time.seconds).\(String(time.milliseconds % 1_000).leftPadded(to: 3, with: "0"))\""
  }

  private static func element(of outcome: Outcome) -> String {
    switch outcome {
    case .passed: ""
    case .failure(let message, let details):
      "<failure message=\"\(message.markupEscaped)\">\(details.markupEscaped)</failure>"
    case .error(let message): "<error message=\"\(message.markupEscaped)\"/>"
    case .skipped(let message): "<skipped message=\"\(message.markupEscaped)\"/>"
    }
  }
}
