import EngineTransport
import EngineTypes
import SimBase

/// Translates between the host names and addresses of a lab file and those of real engines, so that the file runs
/// unchanged. What containers print is not translated.
struct HostNameTranslator {
  var hostnames: [String: String] = [:]
  var addresses: [String: String] = [:]

  var inverse: HostNameTranslator {
    func inverted(_ map: [String: String]) -> [String: String] {
      Dictionary(map.map { ($1, $0) }, uniquingKeysWith: min)
    }
    return HostNameTranslator(hostnames: inverted(hostnames), addresses: inverted(addresses))
  }

  func translateNamesAndAddresses(_ request: EngineRequest) -> EngineRequest {
    var (request, call) = (request, ParsedEngineRequest(request))
    if let body = call.body, !body.isNull { request.body = Array(translateNamesAndAddresses(body).text.utf8) }
    if call.kind == .nodes, call.path.count > 1, let real = hostnames[call.path[1]] {
      request.target.replace("/nodes/" + call.path[1], with: "/nodes/" + real, maxReplacements: 1)
    }
    return request
  }

  /// Translates the host names and addresses in a JSON value. Host names are translated only in fields that identify
  /// nodes, because a name such as `manager` can also be a role.
  func translateNamesAndAddresses(_ json: JSON, key: String = "", parent: JSON = .null) -> JSON {
    switch json {
    case .array(let elements): return .array(elements.map { translateNamesAndAddresses($0, key: key) })
    case .object(let fields):
      return .object(fields.map { JSON.Field($0.key, translateNamesAndAddresses($0.value, key: $0.key, parent: json)) })
    case .string(let text):
      if key == "Hostname" && !parent["Engine"].isNull || key == "Name" && !parent["Swarm"].isNull {
        return .string(hostnames[text] ?? text)
      }
      if key == "Constraints", let match = text.wholeMatch(of: /(\s*node\.hostname\s*[=!]=\s*)(\S+)\s*/) {
        return .string(match.1 + (hostnames[String(match.2)] ?? String(match.2)))
      }
      guard addresses.keys.contains(where: text.includes) else { return json }
      return .string(text.replacing(/[0-9]+(?:\.[0-9]+){3}/) { addresses[String($0.0)] ?? String($0.0) })
    default: return json
    }
  }
}

/// An Engine API exchange that translates real host names and addresses in the JSON response, line by line.
final class HostNameRewritingHTTPExchange: InFlightHTTPRequest {
  private let inner: any InFlightHTTPRequest
  private let map: HostNameTranslator
  /// Whether the request keeps running after its client disconnects. The backend then still learns which objects the
  /// request created, and can remove them later.
  private let outlivesClient: Bool
  private var partial: [UInt8] = []
  private var ready: [UInt8] = []
  /// The most recent JSON line of the response.
  private(set) var answer: JSON = .null

  init(_ inner: any InFlightHTTPRequest, by map: HostNameTranslator, outlivesClient: Bool) {
    self.inner = inner
    self.map = map
    self.outlivesClient = outlivesClient
  }

  var head: EngineResponse? { inner.head }
  var isCongested: Bool { inner.isCongested }

  var hasBytes: Bool {
    if ready.isEmpty { _ = translateReceivedLines() }
    return !ready.isEmpty
  }

  var end: Result<Void, EngineUnreachableError>? { inner.end == nil ? nil : translateReceivedLines() }

  func takeBytes() -> [UInt8] { hasBytes ? exchange(&ready, with: []) : [] }
  func write(_ bytes: [UInt8]) { inner.write(bytes) }
  func closeWriting() { inner.closeWriting() }
  func close() { if !outlivesClient { inner.close() } }

  private func translateReceivedLines() -> Result<Void, EngineUnreachableError>? {
    let end = inner.end
    let bytes = inner.takeBytes()
    guard inner.head?.header("Content-Type")?.hasPrefix("application/json") == true else {
      ready += bytes
      return end
    }
    partial += bytes
    if end == nil, !bytes.contains(0x0A) { return nil }
    let whole = end == nil ? (partial.lastIndex(of: 0x0A) ?? 0) + 1 : partial.count
    ready += partial[..<whole].split(separator: 0x0A, omittingEmptySubsequences: false).map { line -> [UInt8] in
      guard let json = try? JSON.parse(Array(line)) else { return Array(line) }
      answer = map.translateNamesAndAddresses(json)
      return answer == json ? Array(line) : Array(answer.text.utf8)
    }.joined(separator: [0x0A])
    partial.removeFirst(whole)
    return end
  }
}
