import EngineTypes
import SimBase

/// A blocking `EngineClient` built on non-blocking `InFlightHTTPRequest`s.
package final class BlockingEngineClient: EngineClient {
  package typealias ExchangeFactory = (EngineRequest) throws(EngineUnreachableError) -> any InFlightHTTPRequest

  private let waiter: any InterruptibleWaiter
  private let begin: ExchangeFactory

  package init(_ waiter: any InterruptibleWaiter, open: @escaping ExchangeFactory) {
    self.waiter = waiter
    begin = open
  }

  /// Returns a client that adds a header to each request.
  package func adding(_ header: HTTPHeader) -> BlockingEngineClient {
    BlockingEngineClient(waiter) { [begin] request throws(EngineUnreachableError) in
      var request = request
      request.headers.append(header)
      return try begin(request)
    }
  }

  package var now: Timestamp { waiter.date }

  package func sleep(_ duration: Duration) { waiter.sleep(duration) }

  package func send(_ request: EngineRequest) throws(EngineUnreachableError) -> EngineResponse {
    try BlockingEngineStream(exchange: begin(request), waiter: waiter).readWholeResponse()
  }

  package func send(concurrently requests: [EngineRequest]) -> [Result<EngineResponse, EngineUnreachableError>] {
    let exchanges = requests.map { request in Result { () throws(EngineUnreachableError) in try begin(request) } }
    return exchanges.map { exchange in
      Result { () throws(EngineUnreachableError) in
        try BlockingEngineStream(exchange: exchange.get(), waiter: waiter).readWholeResponse()
      }
    }
  }

  package func open(_ request: EngineRequest) throws(EngineUnreachableError) -> any EngineStream {
    try BlockingEngineStream(exchange: begin(request), waiter: waiter)
  }
}

private final class BlockingEngineStream: EngineStream {
  let head: EngineResponse
  private let exchange: any InFlightHTTPRequest
  private let waiter: any InterruptibleWaiter

  /// Creates a stream for a request that has been sent. Blocks until the response's status and headers arrive.
  init(exchange: any InFlightHTTPRequest, waiter: any InterruptibleWaiter) throws(EngineUnreachableError) {
    _ = waiter.waitUnlessInterrupted { exchange.head != nil || exchange.end != nil }
    guard let head = exchange.head else {
      defer { exchange.close() }
      try exchange.end?.get()
      throw EngineUnreachableError(reason: "context canceled")
    }
    self.head = head
    self.exchange = exchange
    self.waiter = waiter
  }

  deinit { exchange.close() }

  func readWholeResponse() throws(EngineUnreachableError) -> EngineResponse {
    var response = head
    while let more = read() { response.body += more }
    try exchange.end?.get()
    return response
  }

  func read() -> [UInt8]? {
    if !waiter.waitUnlessInterrupted(until: { [exchange] in exchange.hasBytes || exchange.end != nil }) { close() }
    return exchange.hasBytes ? exchange.takeBytes() : nil
  }

  func readWithoutBlocking() -> [UInt8]? { exchange.end == nil || exchange.hasBytes ? exchange.takeBytes() : nil }

  func write(_ bytes: [UInt8]) {
    exchange.write(bytes)
    if exchange.isCongested {
      _ = waiter.waitUnlessInterrupted { [exchange] in !exchange.isCongested || exchange.end != nil }
    }
  }

  func closeWriting() { exchange.closeWriting() }
  func close() { exchange.close() }
}
