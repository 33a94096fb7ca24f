import SimBase
import SimSockets

/// The `load` program. It sends requests at a fixed rate, each on a new connection, and counts the responses by status
/// and responding container.
struct LoadGenerator: SimulatedNetworkProgram {
  /// A request in flight.
  private struct PendingRequest: Sendable {
    let began: Instant
    var reader = HTTPMessageReader(isAnswer: true)
    var answerer = ""
  }

  private let plan: LoadTestOptions
  private let request: [UInt8]
  private var address: IPv4Address?
  private var began: Instant?
  private var sent: Int64 = 0
  /// The requests in flight, keyed by sequence number.
  private var pending = SortedMap<Int, PendingRequest>()
  private var report: LoadReport
  private var isOver = false

  init(_ plan: LoadTestOptions) {
    self.plan = plan
    report = LoadReport(plan)
    let host = plan.hostHeader ?? "\(plan.host):\(plan.port)"
    request = Array("GET \(plan.path) HTTP/1.1\r\nHost: \(host)\r\nConnection: close\r\n\r\n".utf8)
  }

  var nextDeadline: Instant? {
    guard address != nil, !isOver else { return nil }
    return earliest(nextSendTime, pending.first.map { $0.value.began + plan.timeout })
  }

  private var nextSendTime: Instant? {
    sent < plan.requests ? began.map { $0 + plan.interval * sent } : nil
  }

  /// Records which container accepted the connection on this socket. The simulation must report this, because the
  /// program cannot see it.
  mutating func recordRespondingContainer(_ containerName: String, on socket: SocketID) {
    if case .outgoing(let number) = socket { pending.update(number) { $0.answerer = containerName } }
  }

  mutating func step(
    _ event: NetworkProgramEvent, in context: ProgramEnvironment, at now: Instant,
    into out: inout Outbox<NetworkProgramAction>
  ) {
    switch event {
    case .started:
      if let known = IPv4Address(plan.host) {
        startSending(to: known, at: now, into: &out)
      } else {
        out.post(.resolve(DNSLookup(plan.host)))
      }
    case .resolved(_, .addresses(let found)) where !found.isEmpty: startSending(to: found[0], at: now, into: &out)
    case .resolved:
      out.post(.write(.error, Array("load: there is no host '\(plan.host)' in this lab\n".utf8)))
      reportAndExit(code: 6, into: &out)
    case .due: sendDueRequests(at: now, into: &out)
    case .connected(let socket):
      if plan.onlyConnects {
        finishRequest(on: socket, outcome: LoadReport.connected, at: now, into: &out)
      } else {
        out.post(.send(socket, request))
      }
    case .received(let socket, let bytes): handleReceivedBytes(bytes, on: socket, at: now, into: &out)
    case .finished(let socket):
      guard case .outgoing(let number) = socket, var request = pending[number] else { return }
      finishRequest(
        on: socket, outcome: request.reader.finishAtEndOfStream().map { $0.start } ?? "cut off", at: now, into: &out)
    case .reset(let socket): finishRequest(on: socket, outcome: "connection reset", at: now, into: &out)
    case .failed(let socket, let failure):
      let reason =
        switch failure {
        case .refused: "connection refused"
        case .noRoute: "no route to host"
        default: "timed out"
        }
      finishRequest(on: socket, outcome: reason, at: now, into: &out)
    case .signal: reportAndExit(code: 130, into: &out)
    case .input, .inputEnded, .accepted, .echoed, .answered: break
    }
  }

  private mutating func startSending(
    to address: IPv4Address, at now: Instant, into out: inout Outbox<NetworkProgramAction>
  ) {
    self.address = address
    began = now
    sendDueRequests(at: now, into: &out)
  }

  private mutating func sendDueRequests(at now: Instant, into out: inout Outbox<NetworkProgramAction>) {
    while let first = pending.first, first.value.began + plan.timeout <= now {
      finishRequest(on: .outgoing(first.key), outcome: "timed out", at: now, into: &out)
    }
    while let due = nextSendTime, due <= now, let address {
      sent += 1
      pending[Int(sent)] = PendingRequest(began: now)
      out.post(.dial(.outgoing(Int(sent)), to: SocketAddress(address, plan.port)))
    }
  }

  private mutating func handleReceivedBytes(
    _ bytes: [UInt8], on socket: SocketID, at now: Instant, into out: inout Outbox<NetworkProgramAction>
  ) {
    guard case .outgoing(let number) = socket, pending.contains(number) else { return }
    // A probe needs only the status, and a response arrives in one piece.
    if plan.listsLosses, bytes.starts(with: "HTTP/1.1 200 ".utf8) {
      return finishRequest(on: socket, outcome: "200", at: now, into: &out)
    }
    let answers = pending.update(number) { request -> [HTTPWireMessage]? in try? request.reader.parse(bytes) } ?? nil
    guard let answers else { return finishRequest(on: socket, outcome: "no HTTP", at: now, into: &out) }
    if let answer = answers.first { finishRequest(on: socket, outcome: answer.start, at: now, into: &out) }
  }

  private mutating func finishRequest(
    on socket: SocketID, outcome: String, at now: Instant, into out: inout Outbox<NetworkProgramAction>
  ) {
    guard case .outgoing(let number) = socket, let request = pending.removeValue(number) else { return }
    out.post(.close(socket))
    // Drop the version from a status line such as `HTTP/1.1 200 OK`.
    let status = outcome.hasPrefix("HTTP/") ? String(outcome.drop { $0 != " " }.dropFirst()) : outcome
    if !plan.listsLosses {
      report.recordOutcome(status, requestNumber: number, responder: request.answerer, latency: now - request.began)
    } else if LoadReport.countsAsLostRequest(status)
      || plan.needsSuccess && (status.hasPrefix("3") || status.hasPrefix("4"))
    {
      out.post(.write(.output, Array("\(number - 1) \(status)\n".utf8)))
    }
    if sent == plan.requests && pending.isEmpty { reportAndExit(code: 0, into: &out) }
  }

  private mutating func reportAndExit(code: Int32, into out: inout Outbox<NetworkProgramAction>) {
    if isOver { return }
    isOver = true
    if code == 6 || plan.listsLosses { return out.post(.exit(code)) }
    out.post(.write(.output, Array(report.text.utf8)))
    for breach in report.breaches { out.post(.write(.error, Array("load: \(breach)\n".utf8))) }
    out.post(.exit(code == 0 && !report.breaches.isEmpty ? 1 : code))
  }
}
