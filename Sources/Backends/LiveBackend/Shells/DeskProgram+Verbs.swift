import DockerCLI
import EngineTypes
import Scenario
import SimBase
import World

/// What goes over the control socket: `swarmlab` at a prompt, and the tools that run inside the world.
extension DeskProgram {
  static let verbs = ["chaos", "clock", "load", "wait"]
  static let clockVerbs = ["advance", "pause", "resume", "speed", "status", "step"]

  private static var help: String {
    let faults = FaultParser.verbs.map { "chaos \($0.word) \($0.usage)".padded(to: 38) + $0.sentence }
    let others = ["chaos ls", "clock " + clockVerbs.joined(separator: "|"), LoadPlan.usage, "wait SPAN"]
    return (faults + others).map { "swarmlab \($0)\n" }.joined()
  }

  /// Does one of the lab's own verbs. They always mean this lab.
  func runVerb(_ words: [String]) -> Int {
    let rest = Array(words.dropFirst())
    if words.first == "help" || words.contains("--help") { return say(DeskProgram.help) }
    if onlyLooks, words.first != "load", words.first != "wait", words != ["chaos", "ls"] {
      return say("swarmlab \(words.joined(separator: " ")): a check only looks\n", status: 64)
    }
    lab.verbs += words.prefix(1)
    defer { if let own = words.first.flatMap(lab.verbs.firstIndex) { lab.verbs.remove(at: own) } }
    switch words.first {
    case "chaos" where rest == ["ls"]:
      return ask("/chaos", nil) { FaultParser.text(ofListing: ($0["rows"].array ?? []).map(\.texts)) }
    case "chaos": return ask("/chaos", ["words": .texts(rest)]) { _ in "" }
    case "clock": return clock(rest)
    case "load":
      do { _ = try LoadPlan(rest) } catch { return say("swarmlab load: \(error.reason)\n", status: 64) }
      return runInTheWorld(words, at: .laptop)
    case "wait":
      guard rest.count == 1, let span = Duration(span: rest[0]), span >= .zero else {
        return say("swarmlab wait: it takes a span of time, such as 5s or 1m30s\n", status: 64)
      }
      errand.sleep(span)
      return 0
    default:
      let known = DeskProgram.verbs.joined(separator: ", ")
      return say("swarmlab: the verbs at this prompt are \(known). Run the others in your own terminal.\n", status: 64)
    }
  }

  private func clock(_ words: [String]) -> Int {
    let (verb, value) = (words.first ?? "status", words.dropFirst().joined(separator: " "))
    let body: JSON?
    switch verb {
    case "status" where value.isEmpty: body = nil
    case "pause" where value.isEmpty, "resume" where value.isEmpty: body = [:]
    case "advance": body = ["for": .string(value)]
    case "step": body = ["events": .int(value.isEmpty ? 1 : Int64(value) ?? 0)]
    case "speed":
      let speed = Double(value.hasSuffix("x") ? String(value.dropLast()) : value) ?? 0
      body = ["speed": .double(speed.isFinite ? speed : 0)]
    default: return say("swarmlab clock: try status, pause, resume, speed 10, advance 5m or step\n", status: 64)
    }
    return ask(body == nil ? "/clock" : "/clock/" + verb, body) { clock in
      let pace = clock["paused"].bool == true ? "paused" : "\(clock["speed"].text)x wall time"
      return "virtual time \(clock["now"].string ?? "?") s, \(pace)\n"
    }
  }

  /// Runs `ping`, `curl` and their like on a node, or beside the nodes.
  func runInTheWorld(_ words: [String], at place: LabPlace) -> Int {
    let node: JSON = place == .laptop ? .null : .string(place.name)
    var code = 1
    let status = ask("/run", ["words": .texts(words), "node": node, "follow": true]) { piece in
      write(Array((piece["errors"].string ?? "").utf8), to: .error)
      code = piece["code"].int.map(Int.init) ?? code
      return piece["output"].string ?? ""
    }
    return status == 0 ? code : status
  }

  /// Asks the control socket, with a body by POST, and shows each line of its answer.
  private func ask(_ path: String, _ body: JSON?, show: (JSON) -> String) -> Int {
    let request = EngineRequest(
      body == nil ? "GET" : "POST", path, headers: [HTTPHeader("Host", "swarmlab")],
      body: Array((body?.text ?? "").utf8))
    guard let stream = try? errand.control.open(request) else {
      return say("swarmlab: the lab does not answer\n", status: 1)
    }
    defer { stream.close() }
    var lines = JSONLines()
    while let bytes = stream.read() {
      for answer in lines.take(bytes) {
        if let refusal = answer["message"].string {
          return say("swarmlab: \(refusal)\n", status: stream.head.status == 400 ? 64 : 1)
        }
        _ = say(show(answer))
      }
    }
    return 0
  }
}
