import SimBase
import SimSockets

// The second half of a curl transfer: sending the request, reading the response and finishing.

extension Curl {
  mutating func handleConnected(_ context: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>) {
    connectDeadline = nil
    facts.connected = now
    facts.connects += 1
    facts.local.ip = facts.remote.map { $0.ip.isLoopback ? $0.ip : context.addresses.first ?? $0.ip } ?? .any
    if options.isVerbose, let remote = facts.remote {
      let end = "\(peer.host) (\(remote.ip) port \(remote.port))"
      out.writeError("* Established connection to \(end) from \(facts.local.ip) port \(facts.local.port) ")
    }
    sendRequest(context, now, &out)
  }

  mutating func sendRequest(_ context: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>) {
    stage = .answering
    reader = WebMessageReader(isAnswer: true, answersHead: options.isHead)
    let isPlain = isRedirected || options.putsDataInURL
    let read = { [input] (name: String) in name == "-" ? input : context.read(name) }
    let form = isPlain ? nil : options.multipartForm(to: url)
    let body = isPlain ? nil : form.map { $0.encodeBody(read) } ?? options.buildRequestData(read)
    if form != nil, body == nil { return failTransfer(.noFile, now, &out) }
    let head = options.requestHead(of: url, body: body, form: form, isRedirected: isRedirected)
    facts.method = String(head.prefix { $0 != " " })
    facts.requestSize += head.utf8.count + (body?.count ?? 0)
    facts.uploaded = body?.count ?? 0
    facts.sent = now
    facts.answered = nil
    out.post(.send(.own(connection), Array(head.utf8) + (body ?? [])))
    guard options.isVerbose else { return }
    for line in head.replacing("\r\n", with: "\n").split(separator: "\n", omittingEmptySubsequences: false).dropLast() {
      out.writeError("> \(line)\r")
    }
    if let body, !body.isEmpty {
      if !(isTerminal && sink.isStandard) { out.writeError("} [\(body.count) bytes data]") }
      out.writeError("* upload completely sent off: \(body.count) bytes")
    } else {
      out.writeError("* Request completely sent off")
    }
  }
}

extension Curl {
  mutating func handleResponseBytes(
    _ bytes: [UInt8], _ context: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>
  ) {
    facts.answered = facts.answered ?? now
    for part in reader.parseParts(bytes) {
      switch part {
      case .head(let head):
        handleResponseHead(head, now, &out)
        if stage != .answering { return }
      case .body(let bytes):
        if location != nil { continue }
        facts.downloaded += bytes.count
        if options.isVerbose, !(isTerminal && sink.isStandard) { out.writeError("{ [\(bytes.count) bytes data]") }
        writeToDestination(bytes, &out)
      case .end: return finishResponse(context, now, &out)
      case .failure(let failure): return failTransfer(failure == .notHTTP ? .notHTTP : .malformed, now, &out)
      }
    }
  }

  private mutating func writeToDestination(_ bytes: ArraySlice<UInt8>, _ out: inout Outbox<NetAction>) {
    if sink.isStandard { out.post(.write(.output, Array(bytes))) } else { sink.append(bytes) }
  }

  private mutating func handleResponseHead(_ head: WebMessage, _ now: Instant, _ out: inout Outbox<NetAction>) {
    let status = head.status ?? 0
    // With -f, curl stops before the empty line that ends the headers.
    let isRefused = status >= 400 && options.failsOnHTTPError
    let lines = [head.start] + head.headers.map { "\($0.name): \($0.value)" } + (isRefused ? [] : [""])
    if options.isVerbose {
      if head.start.hasPrefix("HTTP/1.0") { out.writeError("* HTTP 1.0, assume close after body") }
      for line in lines { out.writeError("< \(line)\r") }
    }
    let text = lines.map { $0 + "\r\n" }.joined()
    if options.includesHead { writeToDestination(Array(text.utf8)[...], &out) }
    if options.headFile == "-" { out.write(text) }
    if status / 100 == 1 { return }
    facts.status = status
    facts.headers = head.headers
    facts.headSize = reader.headSize
    facts.version = head.start.hasPrefix("HTTP/1.0") ? "1" : "1.1"
    facts.type = head.header("Content-Type") ?? ""
    facts.expected = options.isHead ? nil : head.header("Content-Length").flatMap { Int($0) }
    isKept = head.keepsAlive
    if let next = head.header("Location"), status / 100 == 3 {
      if options.follows {
        location = next
        if !options.isHead, options.isVerbose { out.writeError("* Ignoring the response-body") }
      } else {
        facts.redirectURL = url.resolvingRedirect(next).text
      }
    }
    if isRefused { return failTransfer(.httpError(status), now, &out) }
    if status >= 400, options.failsWithBody { statusError = .httpError(status) }
  }

  /// Completes, retries or fails the transfer after the server has closed the connection.
  mutating func handleConnectionClosed(
    isReset: Bool, _ context: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>
  ) {
    isKept = false
    if isReused, reader.isUntouched, let remote = facts.remote {
      // The server closed a reused connection before responding, so retry on a new one.
      return openConnection(remote.ip, now, &out)
    }
    if isReset { return failTransfer(.reset, isGone: true, now, &out) }
    if reader.mayEnd { return finishResponse(context, now, &out) }
    if reader.isUntouched || facts.status == 0 { return failTransfer(.empty, now, &out) }
    failTransfer(reader.missing.map { .responseTruncated(by: $0) } ?? .cutChunk, now, &out)
  }

  /// Keeps or closes the connection after a complete response, and follows a redirect if there is one.
  private mutating func finishResponse(_ context: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>) {
    let host = "\(peer.host):\(peer.port ?? 80)"
    if isKept {
      idle.append(IdleConnection(number: connection, place: host, remote: facts.remote))
      if options.isVerbose { out.writeError("* Connection #\(connection) to host \(host) left intact") }
    } else {
      out.post(.close(.own(connection)))
      if options.isVerbose { out.writeError("* shutting down connection #\(connection)") }
    }
    connection = -1
    guard let location else { return finishTransfer(statusError, now, &out) }
    if facts.redirections == options.followLimit {
      return finishTransfer(.tooManyRedirects(options.followLimit), now, &out)
    }
    facts.redirections += 1
    facts.redirected = now
    url = url.resolvingRedirect(location)
    // A redirected POST becomes a GET, except for 307 and 308.
    if facts.status <= 303 { isRedirected = true }
    if options.isVerbose { out.writeError("* Issue another request to this URL: '\(url.text)'") }
    requestCurrentURL(context, now, &out)
  }

  // MARK: The end of a transfer

  /// Ends a transfer with an error, and closes its connection unless `isConnectionClosed` is true.
  mutating func failTransfer(
    _ fault: CurlError, isGone: Bool = false, _ now: Instant, _ out: inout Outbox<NetAction>
  ) {
    if connection >= 0, !isGone { out.post(.close(.own(connection))) }
    if options.isVerbose {
      out.writeError("* \(fault.text)")
      if connection >= 0 { out.writeError("* closing connection #\(connection)") }
    }
    connection = -1
    finishTransfer(fault, now, &out)
  }

  private mutating func finishTransfer(_ fault: CurlError?, _ now: Instant, _ out: inout Outbox<NetAction>) {
    connectDeadline = nil
    deadline = nil
    facts.end = now
    if showsMeter { out.writeError(CurlProgressMeter.formatStatusLine(facts, at: now)) }
    if let fault, options.showsErrors { out.writeError("curl: (\(fault.code)) \(fault.text)") }
    if retriesLeft > 0, let reason = retryReason(fault) { return scheduleRetry(reason, now, &out) }
    if let path = sink.path, path != "/dev/null", fault == nil || !sink.content.isEmpty {
      out.post(.save(path: path, sink.content))
    }
    sink.removeAll()
    code = fault?.code ?? 0
    if let format = options.writeOut {
      for part in facts.expandWriteOut(format, code: code, message: fault?.text ?? "") where !part.text.isEmpty {
        out.post(.write(part.output, Array(part.text.utf8)))
      }
    }
    stage = .between
  }

  private func retryReason(_ fault: CurlError?) -> String? {
    guard let fault else { return CurlError.httpError(facts.status).reason }
    let isRefusal = fault.code == 7
    if let reason = fault.reason, !isRefusal || options.retriesRefused { return reason }
    return options.retriesAll ? "(retrying all errors)" : nil
  }

  /// Schedules a retry, after `Retry-After` or `--retry-delay` if given, otherwise with exponential backoff.
  private mutating func scheduleRetry(_ reason: String, _ now: Instant, _ out: inout Outbox<NetAction>) {
    let asked = facts.headers.first { $0.name.lowercased() == "retry-after" }.flatMap { Int64($0.value) }
    let pause = asked.map { .seconds(max(0, min($0, 86_400))) } ?? options.retryDelay ?? retryPause
    retryPause = min(retryPause * 2, .minutes(10))
    if !options.isSilent {
      let seconds = pause == .seconds(1) ? "1 second" : "\(pause.seconds) seconds"
      let tries = retriesLeft == 1 ? "1 retry" : "\(retriesLeft) retries"
      out.writeError("Warning: Problem \(reason). Retrying in \(seconds). \(tries) left.")
    }
    retriesLeft -= 1
    stage = .pausing
    wake = now + pause
  }
}
