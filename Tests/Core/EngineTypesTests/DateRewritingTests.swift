import SimBase
import Testing

@testable import EngineTypes

@Suite struct DateRewritingTests {
  let epoch = VirtualTimeEpoch(zero: Timestamp(unixNanoseconds: 1_800_000_000_500_000_000))

  func rewritten(_ target: String) -> String {
    RequestDateRewriter.convertingDatesToVirtualTime(in: EngineRequest("GET", target), epoch: epoch).target
  }

  @Test(
    "dates in a query are rewritten as seconds since the simulation's epoch",
    arguments: [
      ("/events?since=1800000010&until=1800000012.25", "/events?since=9.500000000&until=11.750000000"),
      (
        "/containers/x/logs?stdout=1&since=1800000001.000000001&tail=all",
        "/containers/x/logs?stdout=1&since=0.500000001&tail=all"
      ),
      // Before the world began: everything for `since`, nothing for `until`.
      ("/events?since=1700000000", "/events?since=0.000000000"),
      ("/events?until=1800000000", "/events?until=-0.500000000"),
      ("/events?since=1700000000&until=1800000000", "/events?since=-0.500000000&until=-0.500000000"),
    ])
  func query(from: String, to: String) { #expect(rewritten(from) == to) }

  @Test(
    "a query value that is not a date is left unchanged",
    arguments: [
      "/events?since=0", "/events?since=", "/events?until=soon", "/nodes?x=1800000010", "/sinceandso", "/events?since",
      "/images/prune?filters=%7B%22until%22%3A%7B%2224h%22%3Atrue%7D%7D",
      "/containers/json?filters=%7B%22since%22%3A%7B%22web%22%3Atrue%7D%7D",
    ])
  func untouched(target: String) { #expect(rewritten(target) == target) }

  @Test("absolute dates in a prune filter are shifted in both filter encodings, and durations are not")
  func filters() throws {
    for json in [#"{"until":{"1800000010":true}}"#, #"{"until":["1800000010","2h"],"label":["a=b"]}"#] {
      let target = rewritten("/containers/prune?filters=" + PercentEncoding.encode(json))
      let value = try #require(target.split(separator: "=").last)
      let moved = PercentEncoding.decodeText(value, plusIsSpace: true)
      #expect(moved == json.replacing("1800000010", with: "9.500000000"))
    }
  }
}
