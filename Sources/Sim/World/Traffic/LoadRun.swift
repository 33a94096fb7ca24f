import SimBase
import SimSockets

/// What a load is to be: how many requests, to whom, for how long.
public struct LoadPlan: Sendable, Equatable {
  /// The host, the port and the path that are asked.
  public var host = ""
  /// The port.
  public var port: UInt16 = 80
  /// The path with its query.
  public var path = "/"
  /// Requests per second.
  public var rate: Int64 = 10
  /// For how long they begin.
  public var span = Duration.seconds(10)
  /// How long each may take.
  public var patience = Duration.seconds(5)
  /// Whether the report is JSON.
  public var isJSON = false

  /// Why words are no load.
  public struct Trouble: Error, Sendable, Equatable {
    /// What is wrong and what would be right.
    public var reason: String
  }

  /// How it is used.
  public static let usage = "load http://NODE:PORT/ [--rate N] [--for SPAN] [--timeout SPAN] [--json]"
  /// So many requests keep their times; more would say nothing new.
  static let mostRequests: Int64 = 1_000_000

  /// The words after `load`.
  public init(_ words: [String]) throws(Trouble) {
    var urls: [String] = []
    var rest = words[...]
    while let word = rest.popFirst() {
      let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
      func value() throws(Trouble) -> String {
        guard let value = parts.count > 1 ? parts[1] : rest.popFirst() else {
          throw Trouble(reason: "\(word) needs a value: \(LoadPlan.usage)")
        }
        return value
      }
      switch parts.first ?? "" {
      case "--rate":
        let text = try value()
        guard let rate = Int64(text), rate > 0 else {
          throw Trouble(reason: "--rate takes a number per second, not '\(text)'")
        }
        self.rate = rate
      case "--for": span = try LoadPlan.span(value(), "--for")
      case "--timeout": patience = try LoadPlan.span(value(), "--timeout")
      case "--json": isJSON = true
      case let flag where flag.hasPrefix("-"): throw Trouble(reason: "load has no \(flag): \(LoadPlan.usage)")
      default: urls.append(word)
      }
    }
    guard urls.count == 1, let url = urls.first else { throw Trouble(reason: "load takes one URL: \(LoadPlan.usage)") }
    try read(url)
    if requests > LoadPlan.mostRequests {
      throw Trouble(reason: "that would be \(requests) requests; at most \(LoadPlan.mostRequests) go at a time")
    }
  }

  /// How many requests there will be.
  var requests: Int64 { max(1, span.milliseconds.saturatingMultiply(rate) / 1_000) }

  private static func span(_ text: String, _ flag: String) throws(Trouble) -> Duration {
    guard let span = Duration(span: text), span > .zero else {
      throw Trouble(reason: "\(flag) takes a span of time such as 30s, not '\(text)'")
    }
    return span
  }

  private mutating func read(_ url: String) throws(Trouble) {
    let bare = url.hasPrefix("http://") ? String(url.dropFirst(7)) : url
    if bare.includes("://") { throw Trouble(reason: "only http:// is answered in a lab, not '\(url)'") }
    let authority = bare.prefix { $0 != "/" }
    let parts = authority.split(separator: ":", omittingEmptySubsequences: false)
    guard let name = parts.first, !name.isEmpty, parts.count <= 2,
      let port = parts.count > 1 ? UInt16(parts[1]) : 80
    else { throw Trouble(reason: "'\(url)' is no address: write http://NODE:PORT/") }
    (host, self.port) = (String(name), port)
    path = bare.dropFirst(authority.count).isEmpty ? "/" : String(bare.dropFirst(authority.count))
  }
}

/// Asks for a page again and again at an even pace, each time on a connection of its own, and counts what comes back, by
/// whom: what an update costs its users.
struct LoadRun: NetProgram {
  /// A request under way.
  private struct Shot: Sendable {
    let began: Instant
    var reader = WebMessageReader(isAnswer: true)
    var answerer = ""
  }

  private let plan: LoadPlan
  private var address: IPv4Address?
  private var began: Instant?
  private var sent: Int64 = 0
  /// By number, which is their order.
  private var shots = Table<Int, Shot>()
  private var report: LoadReport
  private var isOver = false

  init(_ plan: LoadPlan) {
    self.plan = plan
    report = LoadReport(plan)
  }

  var nextDeadline: Instant? {
    guard address != nil, !isOver else { return nil }
    return earliest(nextShot, shots.first.map { $0.value.began + plan.patience })
  }

  private var nextShot: Instant? {
    sent < plan.requests ? began.map { $0 + .nanoseconds(1_000_000_000 / plan.rate) * sent } : nil
  }

  /// The world knows who has taken a connection.
  mutating func note(_ answerer: String, on socket: SocketNumber) {
    if case .own(let number) = socket { shots.update(number) { $0.answerer = answerer } }
  }

  mutating func step(_ event: NetEvent, in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>) {
    switch event {
    case .started:
      if let known = IPv4Address(plan.host) {
        begin(at: known, now, &out)
      } else {
        out.post(.resolve(NameQuestion(plan.host)))
      }
    case .resolved(_, .addresses(let found)) where !found.isEmpty: begin(at: found[0], now, &out)
    case .resolved:
      out.post(.write(.error, Array("load: there is no host '\(plan.host)' in this lab\n".utf8)))
      finish(6, &out)
    case .due: fire(at: now, &out)
    case .connected(let socket):
      let head = "GET \(plan.path) HTTP/1.1\r\nHost: \(plan.host):\(plan.port)\r\nConnection: close\r\n\r\n"
      out.post(.send(socket, Array(head.utf8)))
    case .received(let socket, let bytes): received(bytes, on: socket, at: now, &out)
    case .finished(let socket):
      guard case .own(let number) = socket, var shot = shots[number] else { return }
      end(socket, shot.reader.end().map { $0.start } ?? "cut off", at: now, &out)
    case .reset(let socket): end(socket, "connection reset", at: now, &out)
    case .failed(let socket, let failure):
      end(
        socket, failure == .refused ? "connection refused" : failure == .noRoute ? "no route to host" : "timed out",
        at: now, &out)
    case .signal: finish(130, &out)
    case .input, .inputEnded, .accepted, .echoed, .answered: break
    }
  }

  private mutating func begin(at address: IPv4Address, _ now: Instant, _ out: inout Outbox<NetOrder>) {
    (self.address, began) = (address, now)
    fire(at: now, &out)
  }

  private mutating func fire(at now: Instant, _ out: inout Outbox<NetOrder>) {
    while let first = shots.first, first.value.began + plan.patience <= now {
      end(.own(first.key), "timed out", at: now, &out)
    }
    while let due = nextShot, due <= now, let address {
      sent += 1
      shots[Int(sent)] = Shot(began: now)
      out.post(.dial(.own(Int(sent)), to: SocketAddress(address, plan.port)))
    }
  }

  private mutating func received(
    _ bytes: [UInt8], on socket: SocketNumber, at now: Instant, _ out: inout Outbox<NetOrder>
  ) {
    guard case .own(let number) = socket, shots.contains(number) else { return }
    let answers = shots.update(number) { shot -> [WebMessage]? in try? shot.reader.take(bytes) } ?? nil
    guard let answers else { return end(socket, "no HTTP", at: now, &out) }
    if let answer = answers.first { end(socket, answer.start, at: now, &out) }
  }

  private mutating func end(_ socket: SocketNumber, _ outcome: String, at now: Instant, _ out: inout Outbox<NetOrder>) {
    guard case .own(let number) = socket, let shot = shots.removeValue(number) else { return }
    out.post(.close(socket))
    // `HTTP/1.1 200 OK` says what matters after its version.
    let words = outcome.hasPrefix("HTTP/") ? String(outcome.drop { $0 != " " }.dropFirst()) : outcome
    report.count(words, by: shot.answerer, after: now - shot.began)
    if sent == plan.requests && shots.isEmpty { finish(0, &out) }
  }

  private mutating func finish(_ code: Int32, _ out: inout Outbox<NetOrder>) {
    if isOver { return }
    isOver = true
    if code != 6 { out.post(.write(.output, Array(report.text.utf8))) }
    out.post(.exit(code))
  }
}
