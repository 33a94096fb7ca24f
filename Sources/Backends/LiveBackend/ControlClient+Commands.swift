import ClusterControl
import DockerCLI
import EngineTypes
import Harm
import InProcessBackend
import LabClient
import OSSupport
import SimBase
import World

extension LabControlSocketClient {
  /// Performs a control command on a running lab.
  package func perform(_ command: ControlCommand, for host: any CLIHost) throws(LabError) -> ControlReply {
    switch command {
    case .fault(let arguments):
      let answer = try post("/chaos", ["words": .stringArray(arguments)])
      if let loss = UnsyncedDataLoss(json: answer["unsynced"]) {
        host.write(Array("swarmlab: the power cut has \(loss.summary).\n".utf8), to: .error)
      }
      for part in answer["missed"].strings {
        host.write(Array("swarmlab: warning: \(part.printable).\n".utf8), to: .error)
      }
      return .fault(FaultOutcome(reply: answer))
    case .listFaults:
      let answer = try get("/chaos")
      if let note = answer["note"].string { host.write(Array("\(note)\n".utf8), to: .error) }
      return .faultTable((answer["rows"].array ?? []).map(\.strings))
    case .clock(.status): return .clock(ClockStatus(try get("/clock")))
    case .clock(.pause): return .clock(ClockStatus(try post("/clock/pause")))
    case .clock(.resume): return .clock(ClockStatus(try post("/clock/resume")))
    case .clock(.speed(let factor)): return .clock(ClockStatus(try post("/clock/speed", ["speed": .double(factor)])))
    case .clock(.advance(let duration)): return .clock(ClockStatus(try advanceClock(by: duration)))
    case .clock(.step(let events)): return .clock(ClockStatus(try post("/clock/step", ["events": .int(events)])))
    case .clock(.rewind(let target)): return .rewound(RewindResult(try rewindClock(target)))
    case .explain(let name): return .explanation(try post("/explain", ["name": .string(name)]))
    case .follow(let request): return .explanation(try post("/explain", request.json))
    case .census: return .census(SwarmCensus(json: try get("/census")))
    case .wait(let duration):
      _ = try post("/wait", ["for": .string("\(duration.nanoseconds)ns")])
      return .done
    case .experiment(let arguments): return .exitCode(try PromptExperiment.run(arguments, in: host))
    case .storm(let arguments): return .exitCode(try ChaosStormOptions.runStormCommand(arguments, in: host))
    case .tool(let arguments, let machine, let query):
      return .exitCode(try runNetworkTool(arguments, at: machine, query: query, for: host))
    }
  }

  func rewindClock(_ target: ControlCommand.RewindTarget) throws(LabError) -> JSON {
    let body: JSON =
      switch target {
      case .by(let duration): ["by": .string("\(duration.nanoseconds)ns")]
      case .to(let instant): ["to": .string("\(instant.nanoseconds)ns")]
      case .undo: ["undo": true]
      case .lastCommand: [:]
      }
    return try post("/clock/rewind", body)
  }

  /// Unless `isStored`, the server answers without waiting for its disk.
  func advanceClock(by duration: Duration, isStored: Bool = true) throws(LabError) -> JSON {
    try post("/clock/advance", ["for": .string("\(duration.nanoseconds)ns"), "stored": .bool(isStored)])
  }

  private func runNetworkTool(
    _ arguments: [String], at location: CommandLocation, query: GapQuery?, for host: any CLIHost
  )
    throws(LabError) -> Int
  {
    var code = Int64?.none
    var isSaved = true
    let node: JSON = location == .laptop ? .null : .string(location.name)
    var body: JSON = ["words": .stringArray(arguments), "node": node, "follow": true]
    if let query { body[field: "gaps"] = .string(query.headerValue) }
    try postStreaming("/run", body: body) { piece in
      if let text = piece["output"].string, !text.isEmpty { host.write(Array(text.utf8), to: .output) }
      if let text = piece["errors"].string, !text.isEmpty { host.write(Array(text.utf8), to: .error) }
      if let path = piece["save"].string {
        isSaved = host.trySaveOutputFile(Base64.decode(piece["content"].string ?? "") ?? [], to: path)
      }
      code = piece["code"].int ?? code
    }
    guard let code else {
      throw .refused("\(arguments.first ?? "the command") was interrupted: the lab has stopped answering.")
    }
    return isSaved ? Int(code) : 1
  }
}
