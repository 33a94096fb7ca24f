import Control
import DockerCLI
import EngineTypes
import InProcessBackend
import LabClient
import OSSupport
import SimBase

extension ControlClient {
  /// Performs a control command on a running lab.
  package func perform(_ command: ControlCommand, for host: any CLIHost) throws(LabError) -> JSON {
    switch command {
    case .fault(let words): try post("/chaos", ["words": .strings(words)])
    case .listFaults: try get("/chaos")
    case .clock(.status): try get("/clock")
    case .clock(.pause): try post("/clock/pause")
    case .clock(.resume): try post("/clock/resume")
    case .clock(.speed(let factor)): try post("/clock/speed", ["speed": .double(factor)])
    case .clock(.advance(let span)): try advance(by: span)
    case .clock(.step(let events)): try post("/clock/step", ["events": .int(events)])
    case .clock(.rewind(let target)): try rewind(target)
    case .explain(let name): try post("/explain", ["name": .string(name)])
    case .wait(let span): try post("/wait", ["for": .string("\(span.nanoseconds)ns")])
    case .experiment(let words): ["code": .int(try SeedRunner.run(words, atPrompt: host))]
    case .storm(let words): ["code": .int(try StormCommand.run(words, atPrompt: host))]
    case .tool(let words, let place): try run(words, at: place, for: host)
    }
  }

  func rewind(_ target: ControlCommand.Rewind) throws(LabError) -> JSON {
    let body: JSON =
      switch target {
      case .by(let span): ["by": .string("\(span.nanoseconds)ns")]
      case .to(let instant): ["to": .string("\(instant.nanoseconds)ns")]
      case .undo: ["undo": true]
      case .lastCommand: [:]
      }
    return try post("/clock/rewind", body)
  }

  func advance(by span: Duration) throws(LabError) -> JSON {
    try post("/clock/advance", ["for": .string("\(span.nanoseconds)ns")])
  }

  private func run(_ words: [String], at place: LabPlace, for host: any CLIHost) throws(LabError) -> JSON {
    var (code, isSaved) = (Int64?.none, true)
    let node: JSON = place == .laptop ? .null : .string(place.name)
    try follow("/run", ["words": .strings(words), "node": node, "follow": true]) { piece in
      if let text = piece["output"].string, !text.isEmpty { host.write(Array(text.utf8), to: .output) }
      if let text = piece["errors"].string, !text.isEmpty { host.write(Array(text.utf8), to: .error) }
      if let path = piece["save"].string {
        isSaved = host.save(Base64.bytes(piece["content"].string ?? "") ?? [], to: path)
      }
      code = piece["code"].int ?? code
    }
    guard let code else {
      throw .refused("\(words.first ?? "the command") was cut short: the lab has stopped answering.")
    }
    return ["code": .int(isSaved ? code : 1)]
  }
}
