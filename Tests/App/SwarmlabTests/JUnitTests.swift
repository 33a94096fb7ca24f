import Foundation
import Testing

@Suite struct JUnitTests {
  /// Runs a script that writes `r.xml`. Returns the file, its times in their order, and the seconds that the script took.
  private func report(of script: String) throws -> (xml: String, times: [Double], seconds: Double) {
    let start = Date()
    let xml = try Command().script(script + "\ncat r.xml").out
    let seconds = Date().timeIntervalSince(start)
    let times = xml.matches(of: /<test(?:suites|suite|case) [^>]*time="(\d+\.\d{3})">/).compactMap { Double($0.1) }
    return (xml, times, seconds)
  }

  @Test func aLabFileHasATestCaseWithItsRealTimeForEachCommand() throws {
    let (xml, times, seconds) = try report(
      of: #"""
        printf -- '---\nnodes: [node1]\n---\n```console\n$ sleep 20; echo a\na\n$ echo "<b>"\nc\n```\n' >one.lab.md
        swarmlab lab run one.lab.md --junit r.xml >&2 || true
        """#)
    #expect(xml.contains(#"<testsuites tests="2" failures="1" errors="0" skipped="0""#))
    #expect(xml.contains(/name="line 5: sleep 20; echo a" time="[0-9.]+"><\/testcase>/))
    #expect(xml.contains("+ &lt;b&gt;"))
    try #require(times.count == 4)
    let (total, suite, first, second) = (times[0], times[1], times[2], times[3])
    #expect(first > 0)
    #expect(abs(first + second - suite) < 0.005)
    #expect(total == suite && total <= seconds)
  }

  @Test func aScenarioHasTheRealTimeOfItsRuns() throws {
    let (_, times, seconds) = try report(
      of: """
        echo 'services: {web: {image: nginx, ports: ["80:80"]}}' >stack.yml
        swarmlab experiment -c stack.yml --fault 'kill-task s_web.1' --expect recovered --seeds 2 --jobs 1 --junit r.xml >&2
        """)
    try #require(times.count == 4)
    let (total, suite, scenario, expectation) = (times[0], times[1], times[2], times[3])
    #expect(scenario > 0 && scenario <= suite)
    #expect(expectation == 0)
    #expect(total == suite && total <= seconds)
  }
}
