import Deadlines
import EngineTypes
import SimBase
import Testing

@testable import EngineTransport
@testable import LabServer
@testable import LabStore
@testable import OSSupport

@Suite struct ExplanationQueueTests {
  private let lab: TestLab
  /// Each signal lets one explanation begin its trials.
  private let gate: BinarySemaphore = BinarySemaphore()

  init() throws {
    lab = try TestLab(nodes: 2, managers: 1, isReal: true)
    try lab.onLoop { [gate] server in
      server.explanations.job = { [explain = server.explanations.job] subject, copy, isCancelled in
        gate.wait()
        return try explain(subject, copy, isCancelled)
      }
    }
  }

  /// Asks for an explanation, and returns the connection once the lab has queued the request.
  private func requestExplanation(of subject: String) throws -> SocketConnection {
    let countBefore = try lab.onLoop { $0.explanations.count }
    let body = #"{"name":"\#(subject)"}"#
    let head = "POST /explain HTTP/1.1\r\nHost: swarmlab\r\nConnection: close\r\nContent-Length: \(body.utf8.count)"
    let connection = try SocketConnection(to: EngineAddress("unix://" + lab.folder.sockets.control))
    try connection.write(Array((head + "\r\n\r\n" + body).utf8))
    try eventually("the request is queued") { try lab.onLoop { $0.explanations.count } > countBefore }
    return connection
  }

  private func finishCancelledExplanation() throws {
    gate.signal()
    try eventually("the thread ends") { try lab.onLoop { !$0.explanations.isBusy } }
  }

  @Test("a lab answers and changes while an explanation is pending, and explanations are answered in order")
  func answersMeanwhile() throws {
    let first = try requestExplanation(of: "node2")
    let second = try requestExplanation(of: "nothing")
    #expect(try lab.client().send(EngineRequest("GET", "/_ping")).status == 200)
    #expect(try lab.control("POST", "/chaos", ["words": ["power-cut", "node2"]]).status == 200)
    #expect(try lab.onLoop { $0.explanations.count } == 2)
    gate.signal()
    #expect(first.readAllText().contains("Nothing needs doing."), "the copy was made before the fault")
    gate.signal()
    #expect(second.readAllText().hasPrefix("HTTP/1.1 404"))
  }

  @Test("a disconnect cancels an explanation, and the next client gets its own answer") func disconnect() throws {
    let first = try requestExplanation(of: "node1")
    first.hangUp()
    try eventually("the request is cancelled") { try lab.onLoop { $0.explanations.count } == 0 }
    try finishCancelledExplanation()
    let second = try requestExplanation(of: "node2")
    gate.signal()
    #expect(second.readAllText().contains("Node node2 is a worker"))
  }

  @Test("a rewind ends a pending explanation with an error") func rewind() throws {
    try lab.onLoop { [folder = lab.folder] in $0.enableRewind(in: folder) }
    #expect(try lab.control("POST", "/clock/advance", ["for": "10s"]).status == 200)
    let pending = try requestExplanation(of: "node2")
    #expect(try lab.control("POST", "/clock/rewind", ["by": "5s"]).status == 200)
    #expect(pending.readAllText().contains("the lab was rewound"))
    try finishCancelledExplanation()
  }

  @Test("a lab stops without waiting for a pending explanation") func stop() throws {
    let pending = try requestExplanation(of: "node2")
    try lab.onLoop { try $0.shutDownAndPersist() }
    #expect(pending.readAllText().contains("the lab is stopping"))
    try finishCancelledExplanation()
  }
}
