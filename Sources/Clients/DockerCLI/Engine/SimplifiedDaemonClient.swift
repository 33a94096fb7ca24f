import EngineTypes
import SimBase

/// A simplified `DaemonClient` for CLIs in other modules, with the same version negotiation and error messages.
package struct SimplifiedDaemonClient {
  /// The query parameters of a request.
  package typealias QueryParameters = KeyValuePairs<String, String>

  private let engine: DaemonClient

  /// Pings the engine at `address` (nil for the host's default). If it is unreachable, the first request throws.
  package init(address: String?, host: any CLIHost) {
    engine = DaemonClient(address: address, host: host) { () throws(EngineUnreachableError) in
      try host.makeEngineClient(for: address)
    }
  }

  /// The current time on the engine's clock.
  package var now: Timestamp { engine.now }

  /// Sleeps on the engine's clock, which is virtual in a lab.
  package func sleep(_ duration: Duration) { engine.sleep(duration) }

  /// Sends a GET request and returns the parsed JSON response.
  package func get(_ path: String, query parameters: QueryParameters = [:]) throws(CLIError) -> JSON {
    try engine.get(path, query: makeQuery(parameters))
  }

  /// Sends a POST request and returns the parsed JSON response, or `.null` if its body is empty.
  @discardableResult
  package func post(_ path: String, query parameters: QueryParameters = [:], body: JSON? = nil) throws(CLIError) -> JSON
  {
    try engine.post(path, query: makeQuery(parameters), body: body)
  }

  /// Sends a DELETE request.
  package func delete(_ path: String, query parameters: QueryParameters = [:]) throws(CLIError) {
    try engine.delete(path, query: makeQuery(parameters))
  }

  /// Sends a HEAD request and returns the response, or nil for a 404.
  package func head(_ path: String, query parameters: QueryParameters) throws(CLIError) -> EngineResponse? {
    do throws(CLIError) {
      return try engine.send(method: "HEAD", path: path, query: makeQuery(parameters))
    } catch {
      if error.isNotFound { return nil }
      throw error
    }
  }

  /// Sends a PUT request with `bytes` as its body.
  package func put(_ path: String, query parameters: QueryParameters, bytes: [UInt8]) throws(CLIError) {
    try engine.send(method: "PUT", path: path, query: makeQuery(parameters), bytes: bytes)
  }

  /// Sends a GET request and returns the response as a stream.
  package func openStream(_ path: String, query parameters: QueryParameters) throws(CLIError) -> any EngineStream {
    try engine.openStream(method: "GET", path: path, query: makeQuery(parameters))
  }

  /// Sends a GET request and reads the streamed response to its end.
  package func download(_ path: String, query parameters: QueryParameters) throws(CLIError) -> [UInt8] {
    readAll(try openStream(path, query: parameters))
  }

  /// Pulls an image without printing progress. Throws if the progress stream reports an error.
  package func pullImage(_ image: String, tag: String) throws(CLIError) {
    let progress = readAll(
      try engine.openStream(method: "POST", path: "/images/create", query: ["fromImage": image, "tag": tag]))
    for line in progress.split(separator: UInt8(ascii: "\n")) {
      if let failure = (try? JSON.parse(Array(line)))?["error"].string { throw CLIError(failure) }
    }
  }

  /// Sends a POST request and upgrades the connection to a bidirectional stream.
  package func openHijackedStream(_ path: String, body: JSON) throws(CLIError) -> any EngineStream {
    let headers = [HTTPHeader("Connection", "Upgrade"), HTTPHeader("Upgrade", "tcp")]
    return try engine.openStream(method: "POST", path: path, body: body, headers: headers)
  }

  private func readAll(_ stream: any EngineStream) -> [UInt8] {
    defer { stream.close() }
    var bytes: [UInt8] = []
    while let more = stream.read() { bytes += more }
    return bytes
  }

  private func makeQuery(_ parameters: QueryParameters) -> URLQueryParameters {
    var query = URLQueryParameters()
    for (key, value) in parameters { query[key] = value }
    return query
  }
}
