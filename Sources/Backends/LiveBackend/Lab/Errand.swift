import EngineTransport
import EngineTypes
import LabClient
import LabStore
import Scenario
import SimBase

/// One program's dealings with the lab, which another thread can break off wherever they wait.
final class Errand {
  let lab: RunningLab
  /// Whether it may still change things after ^C, as `compose up` stops its containers. Others have a second for a last
  /// look and a last word.
  var tidiesUp = false
  private(set) var isInterrupted = false
  /// Whether nobody waits for it any more.
  private(set) var isAbandoned = false
  fileprivate var hangUps: [Int: () -> Void] = [:]
  fileprivate var lastConnection = 0
  private let start: (date: Timestamp, instant: Instant)

  init(in lab: RunningLab) { (self.lab, start) = (lab, (lab.date, lab.now)) }

  /// Asks an engine for facts; null where it has none within two seconds.
  static func get(_ path: String, at place: LabPlace, in lab: RunningLab) -> JSON {
    let errand = Errand(in: lab)
    var facts: JSON?
    lab.baton.start {
      facts = (try? JSON.parse(errand.engine(of: place).send(EngineRequest("GET", path)).body)) ?? .null
    }
    lab.baton.wait(atMost: .seconds(2)) { facts != nil }
    errand.abandon()
    return facts ?? .null
  }

  func engine(of place: LabPlace) throws(EngineUnreachable) -> any EngineClient {
    Client(of: self, host: try lab.host(of: place))
  }

  /// The lab's control socket.
  var control: any EngineClient { Client(of: self, host: "unix://" + lab.folder.sockets.control) }

  /// A date that goes with virtual time, so that a program sees a jump as time that has passed.
  fileprivate var date: Timestamp {
    Timestamp(unixNanoseconds: start.date.unixNanoseconds + (lab.now - start.instant).nanoseconds)
  }

  /// Waits in virtual time.
  func sleep(_ span: Duration) {
    if isInterrupted {
      lab.baton.wait(atMost: min(span, .milliseconds(200)))
      return lab.readClock()
    }
    lab.readClock()
    lab.askers -= 1
    lab.wait(until: lab.now + span) { isInterrupted }
    lab.askers += 1
  }

  fileprivate func allows(_ request: EngineRequest) -> Bool {
    !isAbandoned
      && (!isInterrupted || tidiesUp || request.method == "GET" || request.target.hasSuffix("/kill?signal=INT"))
  }

  func interrupt() {
    isInterrupted = true
    if tidiesUp { return }
    for hangUp in hangUps.values { hangUp() }
    lab.baton.start { [self] in
      lab.baton.wait(atMost: .seconds(1)) { isAbandoned }
      abandon()
    }
  }

  func abandon() {
    (isInterrupted, isAbandoned) = (true, true)
    for hangUp in hangUps.values { hangUp() }
  }
}

/// A socket of the lab, with a connection for each request.
private final class Client: EngineClient {
  private let errand: Errand
  private let host: String
  private var baton: Baton { errand.lab.baton }

  init(of errand: Errand, host: String) { (self.errand, self.host) = (errand, host) }

  var now: Timestamp { errand.date }
  func sleep(_ duration: Duration) { errand.sleep(duration) }

  func send(_ request: EngineRequest) throws(EngineUnreachable) -> EngineResponse {
    let stream = try open(request)
    defer { stream.close() }
    var answer = stream.head
    while let more = stream.read() { answer.body += more }
    return answer
  }

  func send(together requests: [EngineRequest]) -> [Result<EngineResponse, EngineUnreachable>] {
    var answers = [Result<EngineResponse, EngineUnreachable>?](repeating: nil, count: requests.count)
    var waiting = requests.indices
    for _ in requests.prefix(32) {
      baton.start {
        while let next = waiting.popFirst() {
          answers[next] = Result { () throws(EngineUnreachable) in try self.send(requests[next]) }
        }
      }
    }
    baton.wait { answers.allSatisfy { $0 != nil } }
    return answers.compactMap { $0 }
  }

  func open(_ request: EngineRequest) throws(EngineUnreachable) -> any EngineStream {
    if !errand.allows(request) { throw EngineUnreachable(reason: "context canceled") }
    let request = try request.fromDesk()
    errand.lastConnection += 1
    let (socket, number) = (try SocketClient(host: host), errand.lastConnection)
    socket.opening = { [errand, baton] hangUp in
      baton.holding {
        errand.hangUps[number] = hangUp
        if !errand.allows(request) { hangUp() }
      }
    }
    let stream = try baton.aside { () throws(EngineUnreachable) in try socket.open(request) }
    return Stream(stream, baton) { [errand] in errand.hangUps[number] = nil }
  }
}

/// A stream that lets the others run while it waits.
private final class Stream: EngineStream {
  private let inner: any EngineStream
  private let baton: Baton
  private let closed: () -> Void

  init(_ inner: any EngineStream, _ baton: Baton, closed: @escaping () -> Void) {
    (self.inner, self.baton, self.closed) = (inner, baton, closed)
  }

  var head: EngineResponse { inner.head }
  func read() -> [UInt8]? { baton.aside { inner.read() } }
  func readNow() -> [UInt8]? { baton.aside { inner.readNow() } }
  func write(_ bytes: [UInt8]) { baton.aside { inner.write(bytes) } }
  func closeWriting() { inner.closeWriting() }

  func close() {
    inner.close()
    closed()
  }
}
