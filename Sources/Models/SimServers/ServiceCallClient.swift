import EngineTypes
import SimBase
import SimSockets

/// Performs service calls: resolves the host, tries its addresses in order, sends the request and reads one response.
///
/// Each call uses a new connection, so a load balancer distributes calls individually. A call's ID is its socket
/// number. A call ends with a result, with a failure, or by `cancelCall`.
struct ServiceCallClient: Sendable {
  /// A response parser for the call's protocol.
  private enum ResponseParser: Sendable {
    case web(HTTPMessageReader)
    /// Parses a Redis reply. If `takesLast` is true, only the last element of an array reply becomes the result.
    /// `BLPOP` needs this, because it replies with the list's name followed by the element.
    case redis(RedisProtocolParser, takesLast: Bool, awaitsLogin: Bool)
    case line([UInt8])
  }

  private struct InFlightServiceCall: Sendable {
    var host: DNSLookup?
    var port: UInt16
    var addresses: ArraySlice<IPv4Address>
    var question: [UInt8]
    var reader: ResponseParser
    var deadline: Instant
    var probeRequestID: Int?
    var hostName: String = ""
  }

  private enum Ending {
    case answered([UInt8])
    case failed(String)
  }

  /// A finished call; `result` is nil if it failed.
  struct CallResult {
    var call: Int
    var result: [UInt8]?
    /// Which call has failed, and why.
    var error: String = ""
  }

  private var calls: SortedMap<Int, InFlightServiceCall> = [:]
  private var last: Int
  private let lookupKind: DNSLookup.QueryType

  /// Creates a client whose call IDs start after `lastCallID`. If one program has two clients, give them different ID
  /// ranges and lookup kinds, so that each can recognize its own events.
  init(lastCallID: Int = 0, lookupKind: DNSLookup.QueryType = .host) {
    last = lastCallID
    self.lookupKind = lookupKind
  }

  /// The earliest timeout of the calls in flight. A linear search is enough, because there are few.
  var nextDeadline: Instant? { calls.isEmpty ? nil : calls.reduce(.distantFuture) { min($0, $1.value.deadline) } }

  /// Starts a call and returns its ID, or nil if its URL or address is invalid.
  mutating func startCallReturningID(
    _ call: OutgoingServiceRequest, templateContext context: TemplateRenderingContext,
    into out: inout Outbox<NetworkProgramAction>
  ) -> Int? {
    let host: String
    let question: [UInt8]
    let reader: ResponseParser
    var usualPort: UInt16 = 80
    switch call.question {
    case .web(let method, let url, let body):
      let text = context.renderString(url)
      guard text.hasPrefix("http://") else { return nil }
      let rest = text.dropFirst(7)
      host = String(rest.prefix { $0 != "/" && $0 != "?" })
      let path = String(rest.dropFirst(host.count))
      question = ServiceCallClient.encodeHTTPRequest(
        method: method, path: path, host: host, body: body.map { context.render($0) })
      reader = .web(HTTPMessageReader(isAnswer: true, answersHead: method == "HEAD"))
    case .redis(let address, let arguments):
      host = context.renderString(address)
      usualPort = 6379
      let password = context.render(call.redisPassword)
      let login = password.isEmpty ? [] : RedisReply.array([.bulk(Array("AUTH".utf8)), .bulk(password)]).bytes
      question = login + RedisReply.array(arguments.map { .bulk(context.render($0)) }).bytes
      let name = arguments.first.map { context.renderString($0).uppercased() }
      reader = .redis(RedisProtocolParser(), takesLast: name == "BLPOP" || name == "BRPOP", awaitsLogin: !login.isEmpty)
    case .rows(let address, let line):
      host = context.renderString(address)
      usualPort = 5432
      // Strip control characters, so that a client's value cannot inject another line.
      question = context.render(line).filter { $0 >= 32 } + [10]
      reader = .line([])
    case .connection(let address, let greeting): (host, question, reader) = (address, Array(greeting.utf8), .line([]))
    case .dockerAPI(let path):
      last += 1
      calls[last] = InFlightServiceCall(
        port: 0, addresses: [], question: [], reader: .line([]), deadline: context.now + call.timeout)
      out.post(.ask(.outgoing(last), EngineRequest("GET", path), streams: false))
      return last
    }
    let parts = host.split(separator: ":")
    guard let name = parts.first, let port = parts.count > 1 ? UInt16(parts[1]) : usualPort else { return nil }
    last += 1
    var began = InFlightServiceCall(
      host: nil, port: port, addresses: [], question: question, reader: reader, deadline: context.now + call.timeout,
      probeRequestID: context.programEnvironment.probeRequest?.id, hostName: String(name))
    if let address = IPv4Address(String(name)) {
      out.post(.dial(.outgoing(last), to: SocketAddress(address, port)))
    } else {
      let question = DNSLookup(String(name), lookupKind)
      // One DNS query serves all calls that are waiting for the same name.
      let isPending = calls.contains { $0.value.host == question && $0.value.probeRequestID == began.probeRequestID }
      if !isPending { out.post(.resolve(question)) }
      began.host = question
    }
    calls[last] = began
    return last
  }

  /// Cancels a call and closes its connection.
  mutating func cancelCall(_ callID: Int, into out: inout Outbox<NetworkProgramAction>) {
    if let left = calls.removeValue(callID), left.host == nil { out.post(.close(.outgoing(callID))) }
  }

  /// Advances the calls in flight with a network or timer event, and returns those that finished, in order.
  mutating func step(
    _ event: NetworkProgramEvent, in context: ProgramEnvironment, at now: Instant,
    into out: inout Outbox<NetworkProgramAction>
  )
    -> [CallResult]
  {
    switch event {
    case .resolved(let question, let answer):
      var failed: [CallResult] = []
      for (number, call) in calls
      where call.host == question && context.mayAdvanceWork(ofProbeRequest: call.probeRequestID) {
        if case .addresses(let addresses) = answer { calls[existing: number].addresses = addresses[...] }
        calls[existing: number].host = nil
        if !tryConnectToNextAddress(callID: number, into: &out) {
          failed.append(finishCall(callID: number, as: .failed("no such host")))
        }
      }
      return failed
    case .connected(.outgoing(let number)):
      guard let call = calls[number] else { break }
      if call.question.isEmpty {
        out.post(.close(.outgoing(number)))
        return [finishCall(callID: number, as: .answered([]))]
      }
      out.post(.send(.outgoing(number), call.question))
    case .failed(.outgoing(let number), let failure):
      if calls.contains(number), !tryConnectToNextAddress(callID: number, into: &out) {
        return [finishCall(callID: number, as: .failed(Self.reason(for: failure)))]
      }
    case .received(.outgoing(let number), let bytes):
      guard calls.contains(number) else { break }
      if let answer = ServiceCallClient.parseCallResultIfComplete(bytes, with: &calls[existing: number].reader) {
        out.post(.close(.outgoing(number)))
        return [finishCall(callID: number, as: answer)]
      }
    case .finished(.outgoing(let number)):
      guard let call = calls[number] else { break }
      out.post(.close(.outgoing(number)))
      if case .web(var reader) = call.reader, let answer = reader.finishAtEndOfStream() {
        return [finishCall(callID: number, as: Self.ending(with: answer))]
      }
      return [finishCall(callID: number, as: .failed("unexpected EOF"))]
    case .reset(.outgoing(let number)):
      if calls.contains(number) { return [finishCall(callID: number, as: .failed("connection reset by peer"))] }
    case .answered(.outgoing(let number), let response):
      guard calls.contains(number) else { break }
      let missingSocket: JSON = ["message": "connect ENOENT /var/run/docker.sock"]
      return [finishCall(callID: number, as: .answered(response?.body ?? Array(missingSocket.text.utf8)))]
    case .due:
      let late = calls.filter { $0.value.deadline <= now }.map(\.key)
      for number in late where calls[number]?.host == nil { out.post(.close(.outgoing(number))) }
      return late.map { finishCall(callID: $0, as: .failed(Self.reason(for: .timedOut))) }
    default: break
    }
    return []
  }

  private mutating func finishCall(callID: Int, as ending: Ending) -> CallResult {
    guard let call = calls.removeValue(callID) else { return CallResult(call: callID) }
    return switch ending {
    case .answered(let result): CallResult(call: callID, result: result)
    case .failed(let reason): CallResult(call: callID, error: "call to \(call.hostName):\(call.port) failed: \(reason)")
    }
  }

  private static func reason(for failure: ConnectFailure) -> String {
    switch failure {
    case .refused: "connection refused"
    case .noRoute: "no route to host"
    case .timedOut: "i/o timeout"
    }
  }

  /// Connects to the call's next address. Returns false if none is left.
  private mutating func tryConnectToNextAddress(callID: Int, into out: inout Outbox<NetworkProgramAction>) -> Bool {
    guard let address = calls[existing: callID].addresses.popFirst() else { return false }
    out.post(.dial(.outgoing(callID), to: SocketAddress(address, calls[existing: callID].port)))
    return true
  }

  /// Parses more response bytes. Returns nil while the response is incomplete.
  private static func parseCallResultIfComplete(_ bytes: [UInt8], with parser: inout ResponseParser) -> Ending? {
    switch parser {
    case .web(var web):
      guard let answers = try? web.parse(bytes) else { return .failed("malformed response") }
      parser = .web(web)
      return answers.first { ($0.status ?? 0) >= 200 }.map(ending)
    case .redis(var redis, let takesLast, let awaitsLogin):
      guard let replies = try? redis.parse(bytes) else { return .failed("malformed response") }
      parser = .redis(redis, takesLast: takesLast, awaitsLogin: awaitsLogin && replies.isEmpty)
      for case .error(let message) in replies { return .failed(message) }
      let reply = replies.dropFirst(awaitsLogin ? 1 : 0).first
      if takesLast, case .array(let parts)? = reply { return .answered(parts.last?.text ?? []) }
      return reply?.text.map(Ending.answered)
    case .line(var line):
      line += bytes
      parser = .line(line)
      guard let end = line.firstIndex(of: 10) else { return nil }
      return line.starts(with: "ERROR".utf8)
        ? .failed(String(decoding: line[..<end], as: UTF8.self)) : .answered(Array(line[..<end]))
    }
  }

  private static func ending(with response: HTTPWireMessage) -> Ending {
    if (response.status ?? 500) >= 400 { return .failed(response.start) }
    // Drop the trailing newline, because the result is embedded in another page.
    return .answered(response.body.last == 10 ? response.body.dropLast() : response.body)
  }

  private static func encodeHTTPRequest(method: String, path: String, host: String, body: [UInt8]?) -> [UInt8] {
    let target = path.hasPrefix("/") ? path : "/" + path
    var request = HTTPWireMessage(
      start: "\(method) \(target) HTTP/1.1",
      headers: [.init("Host", host), .init("User-Agent", "Go-http-client/1.1"), .init("Connection", "close")])
    if let body {
      let isJSON = body.first == UInt8(ascii: "{") || body.first == UInt8(ascii: "[")
      request.headers.append(.init("Content-Type", isJSON ? "application/json" : "application/x-www-form-urlencoded"))
      request.headers.append(.init("Content-Length", String(body.count)))
      request.body = body
    }
    return request.bytes
  }
}
