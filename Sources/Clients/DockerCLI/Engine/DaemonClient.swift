import EngineTypes
import SimBase

/// An Engine API client for one engine. It handles version negotiation, JSON bodies and the CLI's error messages.
///
/// Every command begins with `HEAD /_ping`, which negotiates the API version.
/// Source: docker/docker `client/request.go`, `client/client.go`, `client/ping.go`.
package final class DaemonClient {
  package let address: String?
  /// Whether the connection uses TLS.
  private let usesTLS: Bool
  private var client: (any EngineClient)?
  private var unreachable: EngineUnreachableError?
  /// The negotiated API version.
  package private(set) var version: String = APIVersion.newest.description
  /// The release that the CLI imitates: the oldest one that knows the engine's API, or else the newest.
  private(set) var release: EngineRelease = EngineVersion.default.release
  /// The engine's swarm status from the ping; nil if the engine did not report it or is unreachable.
  package private(set) var swarmStatus: EngineSwarmStatus?

  package init(
    address: String?, host: any CLIHost, usesTLS: Bool = false,
    client connected: () throws(EngineUnreachableError) -> any EngineClient
  ) {
    self.address = address
    self.usesTLS = usesTLS
    do throws(EngineUnreachableError) {
      let client = try connected()
      self.client = client
      let answer = try client.send(EngineRequest("HEAD", "/_ping"))
      swarmStatus = answer.header("Swarm").map { EngineSwarmStatus(header: $0) }
      if let theirs = answer.header("Api-Version"), theirs != version {
        release = (EngineVersion.allCases.first { $0.release.newestAPI >= APIVersion(theirs) } ?? .newest).release
        version = release.newestAPI.description
      }
      if let fixed = host.environmentVariable("DOCKER_API_VERSION"), !fixed.isEmpty {
        version = fixed.hasPrefix("v") ? String(fixed.dropFirst()) : fixed
      } else if let theirs = answer.header("Api-Version"), naturallyPrecedes(theirs, version) {
        version = theirs
      }
    } catch {
      // The error is reported by the command's first real request.
      unreachable = error
    }
  }

  /// Whether the engine answered the ping.
  var isReachable: Bool { unreachable == nil }

  /// The current time on the engine's clock.
  package var now: Timestamp { client?.now ?? Timestamp(unixNanoseconds: 0) }

  /// Sleeps on the engine's clock, which is virtual in a lab.
  package func sleep(_ duration: Duration) { client?.sleep(duration) }

  /// Sends a GET request and returns the parsed JSON response.
  package func get(_ path: String, query: URLQueryParameters = URLQueryParameters()) throws(CLIError) -> JSON {
    try parseJSON(send(method: "GET", path: path, query: query).body)
  }

  /// Sends a GET request and returns the unparsed response body.
  package func getRaw(_ path: String, query: URLQueryParameters = URLQueryParameters()) throws(CLIError) -> [UInt8] {
    try send(method: "GET", path: path, query: query).body
  }

  /// Sends a POST request and returns the parsed JSON response, or `.null` if its body is empty.
  @discardableResult
  package func post(
    _ path: String, query: URLQueryParameters = URLQueryParameters(), body: JSON? = nil, headers: [HTTPHeader] = []
  ) throws(CLIError) -> JSON {
    let answer = try send(method: "POST", path: path, query: query, body: body, headers: headers)
    return answer.body.isEmpty ? .null : try parseJSON(answer.body)
  }

  /// Sends a DELETE request and returns the parsed JSON response, or `.null` if its body is empty.
  @discardableResult
  package func delete(_ path: String, query: URLQueryParameters = URLQueryParameters()) throws(CLIError) -> JSON {
    let answer = try send(method: "DELETE", path: path, query: query)
    return answer.body.isEmpty ? .null : try parseJSON(answer.body)
  }

  /// Sends a request and reads the whole response. Throws for an HTTP error status.
  @discardableResult
  package func send(
    method: String, path: String, query: URLQueryParameters = URLQueryParameters(), body: JSON? = nil,
    bytes: [UInt8]? = nil,
    headers: [HTTPHeader] = []
  ) throws(CLIError) -> EngineResponse {
    let request = makeRequest(method: method, path: path, query: query, body: body, bytes: bytes, headers: headers)
    let client = try connectedClient(for: request)
    let answer: EngineResponse
    do throws(EngineUnreachableError) { answer = try client.send(request) } catch {
      throw connectionError(error, request: request)
    }
    if answer.status >= 400 { throw Self.daemonError(from: answer) }
    return answer
  }

  /// Sends requests without bodies concurrently and returns their results in the same order.
  package func sendConcurrently(_ requests: [(method: String, path: String, query: URLQueryParameters)]) -> [Result<
    JSON, CLIError
  >] {
    let all = requests.map {
      makeRequest(method: $0.method, path: $0.path, query: $0.query, body: nil, bytes: nil, headers: [])
    }
    guard let client, unreachable == nil else {
      return all.map { .failure(connectionError(unreachable ?? EngineUnreachableError(reason: "EOF"), request: $0)) }
    }
    return zip(all, client.send(concurrently: all)).map { request, answer in
      switch answer {
      case .failure(let error): .failure(connectionError(error, request: request))
      case .success(let answer) where answer.status >= 400: .failure(Self.daemonError(from: answer))
      case .success(let answer): .success((try? JSON.parse(answer.body)) ?? .null)
      }
    }
  }

  /// Sends a request and returns its response as a stream. Throws for an HTTP error status.
  package func openStream(
    method: String, path: String, query: URLQueryParameters = URLQueryParameters(), body: JSON? = nil,
    bytes: [UInt8]? = nil,
    headers: [HTTPHeader] = []
  ) throws(CLIError) -> any EngineStream {
    let request = makeRequest(method: method, path: path, query: query, body: body, bytes: bytes, headers: headers)
    let client = try connectedClient(for: request)
    let stream: any EngineStream
    do throws(EngineUnreachableError) { stream = try client.open(request) } catch {
      throw connectionError(error, request: request)
    }
    if stream.head.status >= 400 {
      var answer = stream.head
      while let more = stream.read() { answer.body += more }
      stream.close()
      throw Self.daemonError(from: answer)
    }
    return stream
  }

  private func makeRequest(
    method: String, path: String, query: URLQueryParameters, body: JSON?, bytes: [UInt8]?, headers: [HTTPHeader]
  ) -> EngineRequest {
    var headers = headers
    var bytes = bytes ?? []
    if let body {
      headers.append(HTTPHeader("Content-Type", "application/json"))
      bytes = Array((body.goText + "\n").utf8)
    } else if !bytes.isEmpty, headers.value(of: "Content-Type") == nil {
      headers.append(HTTPHeader("Content-Type", "text/plain"))
    }
    return EngineRequest(method, "/v\(version)\(path)\(query.text)", headers: headers, body: bytes)
  }

  private func parseJSON(_ bytes: [UInt8]) throws(CLIError) -> JSON {
    do throws(JSONError) { return try JSON.parse(bytes) } catch { throw CLIError(error.message) }
  }

  private func connectedClient(for request: EngineRequest) throws(CLIError) -> any EngineClient {
    if let unreachable { throw connectionError(unreachable, request: request) }
    guard let client else { throw connectionError(EngineUnreachableError(reason: "EOF"), request: request) }
    return client
  }

  /// Returns the error for an unreachable engine. Docker's message names the cause only for TLS failures.
  private func connectionError(_ error: EngineUnreachableError, request: EngineRequest) -> CLIError {
    if usesTLS, let address, !error.reason.hasPrefix("dial ") {
      let method = request.method.prefix(1) + request.method.dropFirst().lowercased()
      let url = "https" + address.drop { $0 != ":" } + request.target
      return CLIError("error during connect: \(method) \(url.goQuoted): \(error.reason)")
    }
    return CLIError(
      "Cannot connect to the Docker daemon at \(address ?? EngineAddressParser.standard)."
        + " Is the docker daemon running?")
  }

  private static func daemonError(from response: EngineResponse) -> CLIError {
    let message: String
    if let document = try? JSON.parse(response.body), let text = document["message"].string {
      message = text
    } else {
      message = String(decoding: response.body, as: UTF8.self)
    }
    return CLIError("Error response from daemon: \(message.trimmed())", httpStatus: response.status)
  }
}

extension JSON {
  /// The JSON text as Go's encoder writes it, with `<`, `>` and `&` escaped.
  package var goText: String {
    var writer = JSONWriter(escapingHTML: true)
    writer.writeValue(self)
    return String(decoding: writer.bytes, as: UTF8.self)
  }
}

/// A URL query, encoded with its keys sorted as Go does.
package struct URLQueryParameters: ExpressibleByDictionaryLiteral {
  private var fields = SortedMap<String, String>()
  /// Parameters that may occur more than once.
  private var repeated = SortedMap<String, [String]>()

  package init() {}
  package init(dictionaryLiteral elements: (String, String)...) { fields = SortedMap(elements) }

  package subscript(key: String) -> String? {
    get { fields[key] }
    set { fields[key] = newValue }
  }

  /// Adds the query parameter `key` once for each of the values.
  package mutating func append(_ key: String, values: [String]) {
    if !values.isEmpty { repeated[key, default: []] += values }
  }

  /// The encoded query with its leading `?`; empty if there are no parameters.
  package var text: String {
    let single = fields.map { (key: $0.key, values: [$0.value]) }
    let all = (single + repeated.map { (key: $0.key, values: $0.value) }).sorted { $0.key < $1.key }
    let pairs = all.flatMap { field in field.values.map { "\(queryEscaped(field.key))=\(queryEscaped($0))" } }
    return pairs.isEmpty ? "" : "?" + pairs.joined(separator: "&")
  }
}

/// The filters of a list request, encoded as Docker's Go client sends them.
package struct APIListFilters {
  private var fields = SortedMap<String, SortedMap<String, Bool>>()

  package init() {}
  package init(_ pairs: (String, String)...) { for (key, value) in pairs { add(key: key, value: value) } }

  package var isEmpty: Bool { fields.isEmpty }

  package mutating func add(key: String, value: String) { fields[key, default: SortedMap()][value] = true }

  package func contains(_ key: String) -> Bool { fields.contains(key) }
  package func values(forKey key: String) -> [String] { fields[key]?.keys ?? [] }
  package mutating func remove(_ key: String) { fields.removeValue(key) }

  /// A query with the `filters` parameter, or an empty query if there are no filters.
  package var query: URLQueryParameters {
    var query = URLQueryParameters()
    if !isEmpty { query["filters"] = text }
    return query
  }

  /// All filters as key-value pairs.
  package var pairs: [(key: String, value: String)] {
    fields.flatMap { field in field.value.keys.map { (field.key, $0) } }
  }

  package var text: String {
    JSON.object(
      fields.map { .init($0.key, .object($0.value.map { .init($0.key, .bool($0.value)) })) }
    ).text
  }
}
