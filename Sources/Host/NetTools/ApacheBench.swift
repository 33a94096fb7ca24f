import SimBase
import SimSockets

/// Simulates `ab`, the Apache HTTP benchmark, which repeats a request concurrently and reports the timings.
///
/// Each connection starts the next request after its response, and is reused if both sides agree on keep-alive. A
/// refused or reset connection aborts the run, as does a timeout (30 seconds by default).
///
/// Source: Apache httpd `support/ab.c`.
struct ApacheBench: NetProgram {
  /// The state of one HTTP request that is in flight.
  private struct Exchange {
    var start: Instant
    var connected: Instant?
    var sent = Instant.zero
    var answered: Instant?
    var reader = WebMessageReader(isAnswer: true)
    var head: WebMessage?
    var body = 0
  }

  private let options: ApacheBenchOptions
  private var request: [UInt8] = []
  private var report = ApacheBenchReport()
  private var exchanges: SortedMap<Int, Exchange> = [:]
  private var connections = 0
  private var started = 0
  private var address: IPv4Address?
  private var start = Instant.zero
  private var lastActivity = Instant.zero
  private var isOver = false

  init(_ words: ArraySlice<String>) throws(ToolUsageError) { options = try ApacheBenchOptions(words) }

  var nextDeadline: Instant? {
    if address == nil || isOver { return nil }
    return earliest(lastActivity + options.timeout, options.duration.map { start + $0 })
  }

  mutating func step(
    _ event: NetEvent, in context: ProgramEnvironment, at now: Instant, into out: inout Outbox<NetAction>
  ) {
    switch event {
    case .started: prepareBenchmark(context, now, &out)
    case .resolved(_, let answer):
      if case .addresses(let all) = answer, let first = all.first { return startBenchmark(first, now, &out) }
      out.writeError(
        "apr_sockaddr_info_get() for \(options.url.host): \(ToolErrorMessages.lookupFailureMessage(answer)) (670002)")
      out.post(.exit(50))
    case .due:
      if let duration = options.duration, start + duration <= now { return printReportAndExit(now, code: 0, &out) }
      if lastActivity + options.timeout <= now {
        exitWithError("apr_pollset_poll: The timeout specified has expired (70007)", code: 119, &out)
      }
    case .connected(.own(let number)):
      lastActivity = now
      exchanges.update(number) { $0.connected = now }
      sendRequest(number, now, &out)
    case .failed(_, let failure):
      let code: Int32 =
        switch failure {
        case .refused: 111
        case .noRoute: 113
        case .timedOut: 110
        }
      exitWithError(
        "apr_socket_recv: \(ToolErrorMessages.connectFailureMessage(failure, .debian)) (\(code))", code: code, &out)
    case .received(.own(let number), let bytes):
      lastActivity = now
      handleResponseBytes(bytes, number, now, &out)
    case .finished(.own(let number)): finishExchange(number, isKept: false, now, &out)
    case .reset(.own(let number)):
      guard exchanges.contains(number) else { return }
      if !options.ignoresResets {
        return exitWithError("apr_socket_recv: Connection reset by peer (104)", code: 104, &out)
      }
      report.resets += 1
      finishExchange(number, isKept: false, now, &out)
    case .signal(let signal):
      if signal == 2, address != nil { printReportAndExit(now, code: 1, &out) } else { out.exitFromSignal(of: signal) }
    case .input, .inputEnded, .accepted, .connected, .received, .finished, .reset, .echoed, .answered: break
    }
  }

  private mutating func prepareBenchmark(_ context: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>)
  {
    var body: [UInt8]?
    if let file = options.postFile {
      body = context.read(file)
      if body == nil {
        out.writeError("ab: Could not open POST data file (\(file)): No such file or directory")
        return out.post(.exit(2))
      }
    }
    request = options.requestBytes(body)
    out.print(
      """
      This is ApacheBench, Version 2.3 <$Revision: 1923142 $>
      Copyright 1996 Adam Twiss, Zeus Technology Ltd, http://www.zeustech.net/
      Licensed to The Apache Software Foundation, http://www.apache.org/

      """)
    out.write("Benchmarking \(options.url.host) (be patient)" + (progressInterval == nil ? "..." : "\n"))
    if let address = IPv4Address(typed: options.url.host) {
      startBenchmark(address, now, &out)
    } else {
      out.post(.resolve(DNSLookup(options.url.host)))
    }
  }

  /// The number of requests between progress messages; nil if none are printed.
  private var progressInterval: Int? { options.isQuiet || options.count <= 150 ? nil : max(100, options.count / 10) }

  private mutating func startBenchmark(_ address: IPv4Address, _ now: Instant, _ out: inout Outbox<NetAction>) {
    self.address = address
    start = now
    lastActivity = now
    for _ in 0..<options.concurrency { openConnection(now, &out) }
  }

  private mutating func openConnection(_ now: Instant, _ out: inout Outbox<NetAction>) {
    guard started < options.count, let address else { return }
    started += 1
    exchanges[connections] = Exchange(start: now)
    out.post(.dial(.own(connections), to: SocketAddress(address, options.url.port ?? 80)))
    connections += 1
  }

  private mutating func sendRequest(_ number: Int, _ now: Instant, _ out: inout Outbox<NetAction>) {
    let isHead = options.isHead
    exchanges.update(number) { exchange in
      exchange.sent = now
      exchange.reader = WebMessageReader(isAnswer: true, answersHead: isHead)
    }
    out.post(.send(.own(number), request))
  }

  private mutating func handleResponseBytes(
    _ bytes: [UInt8], _ number: Int, _ now: Instant, _ out: inout Outbox<NetAction>
  ) {
    let isWhole = exchanges.update(number) { exchange in
      exchange.answered = exchange.answered ?? now
      for part in exchange.reader.parseParts(bytes) {
        switch part {
        case .head(let head): exchange.head = head
        case .body(let bytes): exchange.body += bytes.count
        case .end, .failure: return true
        }
      }
      return false
    }
    guard isWhole == true else { return }
    let isKept = options.keepsAlive && exchanges[number]?.head?.keepsAlive == true
    if !isKept { out.post(.close(.own(number))) }
    finishExchange(number, isKept: isKept, now, &out)
  }

  /// Records a response and starts the next request, on the same connection or a new one.
  private mutating func finishExchange(_ number: Int, isKept: Bool, _ now: Instant, _ out: inout Outbox<NetAction>) {
    guard let exchange = exchanges.removeValue(number), !isOver else { return }
    recordStatistics(exchange, now)
    if isKept { report.keepAliveCount += 1 }
    if let interval = progressInterval, report.done % interval == 0 {
      out.writeError("Completed \(report.done) requests")
    }
    if report.done == options.count { return printReportAndExit(now, code: 0, &out) }
    guard isKept, started < options.count else { return openConnection(now, &out) }
    started += 1
    exchanges[number] = Exchange(start: now, connected: now)
    sendRequest(number, now, &out)
  }

  private mutating func recordStatistics(_ exchange: Exchange, _ now: Instant) {
    let connected = exchange.connected ?? now
    report.connect.add(connected - exchange.start)
    report.processing.add(now - connected)
    report.waiting.add(exchange.answered.map { $0 - exchange.sent } ?? .zero)
    report.total.add(now - exchange.start)
    report.headBytes += exchange.reader.headSize
    report.bodyBytes += exchange.body
    if let head = exchange.head {
      if report.server.isEmpty { report.server = head.header("Server") ?? "" }
      if (head.status ?? 0) / 100 != 2 { report.non2xxCount += 1 }
    }
    if report.length == nil { report.length = exchange.body }
    if report.length != exchange.body, !options.isVariable { report.wrongLengths += 1 }
  }

  private mutating func exitWithError(_ reason: String, code: Int32, _ out: inout Outbox<NetAction>) {
    isOver = true
    out.writeError(reason)
    if report.done > 0 { out.print("Total of \(report.done) requests completed") }
    out.post(.exit(code))
  }

  private mutating func printReportAndExit(_ now: Instant, code: Int32, _ out: inout Outbox<NetAction>) {
    isOver = true
    if progressInterval == nil { out.print("..done") } else { out.writeError("Finished \(report.done) requests") }
    out.write(report.formatReport(options, after: now - start))
    out.post(.exit(code))
  }
}
