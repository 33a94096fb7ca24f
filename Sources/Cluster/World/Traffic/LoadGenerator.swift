import SimBase
import SimSockets

/// The `load` program. It sends requests at a fixed rate, each on a new connection, and counts the responses by status
/// and responding container.
struct LoadGenerator: NetProgram {
  /// A request in flight.
  private struct PendingRequest: Sendable {
    let began: Instant
    var reader = WebMessageReader(isAnswer: true)
    var answerer = ""
  }

  private let plan: LoadPlan
  private let request: [UInt8]
  private var address: IPv4Address?
  private var began: Instant?
  private var sent: Int64 = 0
  /// The requests in flight, keyed by sequence number.
  private var pending = SortedMap<Int, PendingRequest>()
  private var report: LoadReport
  private var isOver = false

  init(_ plan: LoadPlan) {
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
  mutating func recordResponder(_ answerer: String, on socket: SocketNumber) {
    if case .own(let number) = socket { pending.update(number) { $0.answerer = answerer } }
  }

  mutating func step(
    _ event: NetEvent, in context: ProgramEnvironment, at now: Instant, into out: inout Outbox<NetAction>
  ) {
    switch event {
    case .started:
      if let known = IPv4Address(plan.host) {
        startSending(at: known, now, &out)
      } else {
        out.post(.resolve(DNSLookup(plan.host)))
      }
    case .resolved(_, .addresses(let found)) where !found.isEmpty: startSending(at: found[0], now, &out)
    case .resolved:
      out.post(.write(.error, Array("load: there is no host '\(plan.host)' in this lab\n".utf8)))
      finish(6, &out)
    case .due: sendDueRequests(at: now, &out)
    case .connected(let socket):
      if plan.onlyConnects {
        finishRequest(socket, LoadReport.connected, at: now, &out)
      } else {
        out.post(.send(socket, request))
      }
    case .received(let socket, let bytes): handleReceived(bytes, on: socket, at: now, &out)
    case .finished(let socket):
      guard case .own(let number) = socket, var shot = pending[number] else { return }
      finishRequest(socket, shot.reader.finishAtEndOfStream().map { $0.start } ?? "cut off", at: now, &out)
    case .reset(let socket): finishRequest(socket, "connection reset", at: now, &out)
    case .failed(let socket, let failure):
      let reason =
        switch failure {
        case .refused: "connection refused"
        case .noRoute: "no route to host"
        default: "timed out"
        }
      finishRequest(socket, reason, at: now, &out)
    case .signal: finish(130, &out)
    case .input, .inputEnded, .accepted, .echoed, .answered: break
    }
  }

  private mutating func startSending(at address: IPv4Address, _ now: Instant, _ out: inout Outbox<NetAction>) {
    self.address = address
    began = now
    sendDueRequests(at: now, &out)
  }

  private mutating func sendDueRequests(at now: Instant, _ out: inout Outbox<NetAction>) {
    while let first = pending.first, first.value.began + plan.timeout <= now {
      finishRequest(.own(first.key), "timed out", at: now, &out)
    }
    while let due = nextSendTime, due <= now, let address {
      sent += 1
      pending[Int(sent)] = PendingRequest(began: now)
      out.post(.dial(.own(Int(sent)), to: SocketAddress(address, plan.port)))
    }
  }

  private mutating func handleReceived(
    _ bytes: [UInt8], on socket: SocketNumber, at now: Instant, _ out: inout Outbox<NetAction>
  ) {
    guard case .own(let number) = socket, pending.contains(number) else { return }
    // A probe needs only the status, and a response arrives in one piece.
    if plan.listsLosses, bytes.starts(with: "HTTP/1.1 200 ".utf8) { return finishRequest(socket, "200", at: now, &out) }
    let answers = pending.update(number) { shot -> [WebMessage]? in try? shot.reader.parse(bytes) } ?? nil
    guard let answers else { return finishRequest(socket, "no HTTP", at: now, &out) }
    if let answer = answers.first { finishRequest(socket, answer.start, at: now, &out) }
  }

  private mutating func finishRequest(
    _ socket: SocketNumber, _ outcome: String, at now: Instant, _ out: inout Outbox<NetAction>
  ) {
    guard case .own(let number) = socket, let shot = pending.removeValue(number) else { return }
    out.post(.close(socket))
    // Drop the version from a status line such as `HTTP/1.1 200 OK`.
    let status = outcome.hasPrefix("HTTP/") ? String(outcome.drop { $0 != " " }.dropFirst()) : outcome
    if !plan.listsLosses {
      report.record(status, of: number, by: shot.answerer, after: now - shot.began)
    } else if LoadReport.isLoss(status) || plan.needsSuccess && (status.hasPrefix("3") || status.hasPrefix("4")) {
      out.post(.write(.output, Array("\(number - 1) \(status)\n".utf8)))
    }
    if sent == plan.requests && pending.isEmpty { finish(0, &out) }
  }

  private mutating func finish(_ code: Int32, _ out: inout Outbox<NetAction>) {
    if isOver { return }
    isOver = true
    if code == 6 || plan.listsLosses { return out.post(.exit(code)) }
    out.post(.write(.output, Array(report.text.utf8)))
    for breach in report.breaches { out.post(.write(.error, Array("load: \(breach)\n".utf8))) }
    out.post(.exit(code == 0 && !report.breaches.isEmpty ? 1 : code))
  }
}
