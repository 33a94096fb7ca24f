import EngineTransport
import EngineTypes
import Foundation
import Testing

/// What needs no browser; `Tests/Browser` has the rest.
@Suite struct PageTests {
  let command: Command
  init() throws { command = try Command() }

  @Test("up names the page, and its feed, its history and the report tell of a kill")
  func feed() throws {
    let up = try command.run("up", "--workers", "1", "--seed", "7")
    let address = try command.run("dashboard").out
    #expect(up.out.contains("Dashboard: \(address)"))
    let (_, place, key) = try #require(address.firstMatch(of: /http:..(127.0.0.1:\d+)(.\w{24}.)/)).output
    let client = try BlockingClient(host: "tcp://\(place)")
    #expect(try client.send(EngineRequest("GET", "/events")).status == 403)

    let feed = try client.open(EngineRequest("GET", key + "events"))
    #expect(try command.run("chaos", "kill", "worker1").code == 0)
    var heard = ""
    while !heard.contains("worker1 is killed"), let more = feed.read() {
      heard += String(decoding: more, as: UTF8.self)
    }
    #expect(heard.matches(of: /event: (\w+)/).prefix(3).map(\.1) == ["lab", "scene", "clock"])
    let history = try BlockingClient(host: "tcp://\(place)").send(EngineRequest("GET", key + "history"))
    #expect(try JSON.parse(history.body)["frames"].text.contains("worker1 is killed"))

    #expect(try command.run("stop").code == 0)
    #expect(try command.run("dashboard").code == 1)
    #expect(try command.run("report", command.home + "/REPORT.HTML").code == 0)
    #expect(try String(contentsOfFile: command.home + "/REPORT.HTML", encoding: .utf8).contains("worker1 is killed"))
  }

  @Test("a report overwrites nothing but a page")
  func refusals() throws {
    let notes = try command.run("report", command.home + "/notes.md")
    #expect(notes.code == 64 && notes.error.contains("does not end in .html"))
    #expect(try command.run("report").code == 64)
    #expect(try command.run("report", command.home + "/x.html").error.contains("no lab is called lab"))
  }
}
