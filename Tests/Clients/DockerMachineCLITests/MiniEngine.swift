import Crypto
import EngineTypes
import SimBase

/// A small host engine in memory: containers of one network, programs in them, archives of their files.
final class MiniEngine: EngineClient {
  struct Container {
    var name: String
    var body: JSON
    var status = "created"
    /// The time from which a machine's inner engine responds.
    var readyAt = Timestamp(unixNanoseconds: 0)
    var files: [String: [UInt8]] = [:]
    var folders: Set<String> = ["/", "/root", "/tmp"]
  }

  struct Exec {
    var container: String
    var request: JSON
    var input: [UInt8] = []
    var status = 0
  }

  private(set) var now = Timestamp(unixNanoseconds: 1_800_000_000_000_000_000)
  var containers = SortedMap<String, Container>()
  private(set) var execs: [Exec] = []
  /// Maps a machine's address to its published engine endpoint. If this is nil, no port is published.
  var endpoint: ((String) -> (ip: String, port: String))?
  var hasImage = true
  private(set) var pulls: [String] = []
  /// What a program prints and how it ends.
  var program: (Exec) -> (output: String, errors: String, status: Int) = { _ in ("", "", 0) }
  /// If set, the inner engine never starts and reports this error.
  var failure: String?

  func sleep(_ duration: Duration) { now = now + duration }

  func send(_ request: EngineRequest) -> EngineResponse {
    let (path, query) = MiniEngine.parts(of: request.target)
    let document = (try? JSON.parse(request.body)) ?? .null
    switch (request.method, path.first, path.count) {
    case (_, "_ping", _): return EngineResponse(status: 200, headers: [HTTPHeader("Api-Version", "1.51")])
    case ("GET", "networks", 2) where path[1] == "lab": return answer(network)
    case ("POST", "images", _):
      hasImage = true
      pulls.append("\(query["fromImage"] ?? ""):\(query["tag"] ?? "")")
      return EngineResponse(status: 200, body: Array("{\"status\":\"Pulling\"}\n{\"status\":\"Done\"}\n".utf8))
    case ("GET", "exec", 3): return answer(["ExitCode": .int(Int64(execs[Int(path[1]) ?? 0].status))])
    case ("GET", "containers", 2): return answer(.array(containers.map { summary($0.key, $0.value) }))
    case ("POST", "containers", 2): return create(query["name"] ?? "", document)
    case (_, "containers", _):
      guard let id = containers.first(where: { $0.key == path[1] || $0.value.name == path[1] })?.key else {
        return refusal(404, "No such container: \(path[1])")
      }
      return act(request, on: id, path.count > 2 ? path[2] : "", query, document)
    default: return refusal(404, "page not found")
    }
  }

  func open(_ request: EngineRequest) -> any EngineStream {
    let (path, _) = MiniEngine.parts(of: request.target)
    guard path.first == "exec" else {
      var answer = send(request)
      let bytes = answer.body
      answer.body = []
      return MiniStream(head: answer) { _ in bytes }
    }
    let place = Int(path[1]) ?? 0
    return MiniStream(head: EngineResponse(status: 101)) { input in self.run(place, input) }
  }

  // MARK: Containers

  private func create(_ name: String, _ document: JSON) -> EngineResponse {
    if !hasImage { return refusal(404, "No such image: docker:dind") }
    let id = SHA256.hexDigest(name)
    if containers.contains(id) { return refusal(409, "Conflict. The container name \"/\(name)\" is already in use") }
    containers[id] = Container(name: name, body: document)
    return answer(["Id": .string(id), "Warnings": []], status: 201)
  }

  private func act(
    _ request: EngineRequest, on id: String, _ verb: String, _ query: [String: String], _ document: JSON
  ) -> EngineResponse {
    guard var container = containers[id] else { return refusal(404, "No such container") }
    defer { if containers[id] != nil { containers[id] = container } }
    switch (request.method, verb) {
    case ("GET", "json"): return answer(inspected(id, container))
    case ("DELETE", _):
      containers[id] = nil
      return EngineResponse(status: 204)
    case ("POST", "start"), ("POST", "restart"), ("POST", "unpause"):
      let isTaken = containers.contains { $0.key != id && address($0.value) == address(container) }
      if isTaken { return refusal(403, "Address already in use") }
      container.status = failure == nil ? "running" : "exited"
      container.readyAt = now + .milliseconds(300)
      for name in ["ca", "cert", "key"] {
        container.files["/certs/client/\(name).pem"] = Array("\(name) of \(container.name)\n".utf8)
      }
      return EngineResponse(status: 204)
    case ("POST", "stop"), ("POST", "kill"):
      container.status = "exited"
      return EngineResponse(status: 204)
    case ("GET", "logs"):
      let text = Array((failure ?? "").utf8)
      return EngineResponse(status: 200, body: [2, 0, 0, 0, 0, 0, 0, UInt8(text.count)] + text)
    case ("POST", "exec"):
      execs.append(Exec(container: id, request: document))
      return answer(["Id": .string(String(execs.count - 1))], status: 201)
    case (let method, "archive"): return archive(method, query["path"] ?? "", request.body, of: &container)
    default: return refusal(404, "page not found")
    }
  }

  private func address(_ container: Container) -> String {
    container.body["NetworkingConfig"]["EndpointsConfig"]["lab"]["IPAMConfig"]["IPv4Address"].string ?? ""
  }

  private func networks(_ container: Container) -> JSON {
    let address = address(container)
    return [
      "lab": [
        "IPAMConfig": ["IPv4Address": .string(address)],
        "IPAddress": .string(container.status == "running" ? address : ""),
      ]
    ]
  }

  private func summary(_ id: String, _ container: Container) -> JSON {
    [
      "Id": .string(id), "Names": [.string("/" + container.name)], "Image": container.body["Image"],
      "NetworkSettings": ["Networks": networks(container)],
    ]
  }

  private func inspected(_ id: String, _ container: Container) -> JSON {
    var ports: JSON = .object([])
    if let endpoint, container.status == "running" {
      let place = endpoint(address(container))
      ports = ["2376/tcp": [["HostIp": .string(place.ip), "HostPort": .string(place.port)]]]
    }
    return [
      "Id": .string(id), "Name": .string("/" + container.name), "State": ["Status": .string(container.status)],
      "Config": ["Image": container.body["Image"], "Labels": container.body["Labels"]],
      "NetworkSettings": ["Ports": ports, "Networks": networks(container)],
    ]
  }

  private var network: JSON {
    let running = containers.filter { $0.value.status == "running" }
    return [
      "Name": "lab", "IPAM": ["Config": [["Subnet": "192.168.99.0/24", "Gateway": "192.168.99.1"]]],
      "Containers": .object(
        running.map { .init($0.key, ["IPv4Address": .string(address($0.value) + "/24")]) }),
    ]
  }

  // MARK: Programs

  private func run(_ place: Int, _ input: [UInt8]) -> [UInt8] {
    execs[place].input = input
    let request = execs[place].request
    var result = program(execs[place])
    if request["Cmd"][0] == "docker" {
      let isReady = containers[execs[place].container].map { $0.readyAt <= now } ?? false
      result = isReady ? ("28.5.2\n", "", 0) : ("", "Cannot connect to the Docker daemon", 1)
    }
    execs[place].status = result.status
    if request["Tty"] == true { return Array(result.output.utf8) }
    return frame(1, result.output) + frame(2, result.errors)
  }

  /// Encodes output as a frame of a multiplexed stream: stream number, length and bytes.
  private func frame(_ stream: UInt8, _ text: String) -> [UInt8] {
    if text.isEmpty { return [] }
    let size = text.utf8.count
    return [stream, 0, 0, 0, 0, 0, UInt8(size >> 8), UInt8(size & 255)] + Array(text.utf8)
  }

  // MARK: Answers

  func answer(_ document: JSON, status: Int = 200) -> EngineResponse {
    EngineResponse(status: status, body: Array(document.text.utf8))
  }

  func refusal(_ status: Int, _ message: String) -> EngineResponse {
    answer(["message": .string(message)], status: status)
  }

  /// The path without its version, in its parts, and the query.
  private static func parts(of target: String) -> (path: [String], query: [String: String]) {
    let halves = target.split(separator: "?", maxSplits: 1)
    let path = halves[0].split(separator: "/").map(String.init)
    var query: [String: String] = [:]
    for field in (halves.count > 1 ? halves[1] : "").split(separator: "&") {
      let pair = field.split(separator: "=", maxSplits: 1).map(String.init)
      query[pair[0]] = pair.count > 1 ? pair[1].replacing("%2F", with: "/").replacing("%3A", with: ":") : ""
    }
    return (path.first?.hasPrefix("v1.") == true ? Array(path.dropFirst()) : path, query)
  }
}

/// A connection that responds once the client has finished writing, or when it reads.
final class MiniStream: EngineStream {
  let head: EngineResponse
  private var input: [UInt8] = []
  private var answer: (([UInt8]) -> [UInt8])?

  init(head: EngineResponse, answer: @escaping ([UInt8]) -> [UInt8]) {
    self.head = head
    self.answer = answer
  }

  func read() -> [UInt8]? {
    defer { answer = nil }
    return answer.map { $0(input) }
  }

  func write(_ bytes: [UInt8]) { input += bytes }
  func closeWriting() {}
  func close() {}
}
