import EngineTypes
import SimBase

/// A small engine in memory: it keeps containers, networks, volumes and images, and answers what compose asks.
///
/// Time passes only while a client waits. A container of image `job` ends after a second, with the code in its command.
final class MemoryEngine: EngineClient {
  struct Container {
    var id: String
    var name: String
    var body: JSON
    var state = "created"
    var exitCode: Int64 = 0
    var started: Timestamp?
    var log: [String] = []
  }

  private(set) var requests: [String] = []
  var now = Timestamp(year: 2026, month: 12, day: 18)
  var containers: [Container] = []
  var networks: [(id: String, body: JSON)] = []
  var volumes: [JSON] = []
  var images: [String: String] = ["nginx:alpine": "sha256:aa", "redis:alpine": "sha256:bb", "job": "sha256:cc"]
  var isInSwarm = false
  private var made = 0
  private var events: [String] = []
  private var hearers: [MemoryStream] = []
  private var followers: [(id: String, stream: MemoryStream)] = []

  func sleep(_ duration: Duration) {
    now = now + duration
    for place in containers.indices where containers[place].state == "running" && hasEnded(containers[place]) {
      end(place, code: Int64(containers[place].body["Cmd"][0].string ?? "") ?? 0)
    }
  }

  private func hasEnded(_ container: Container) -> Bool {
    container.body["Image"].string == "job" && now - (container.started ?? now) >= .seconds(1)
  }

  func send(_ request: EngineRequest) -> EngineResponse {
    let (path, query) = Self.taken(request.target)
    if path != "/_ping" { requests.append("\(request.method) \(path)") }
    let body = (try? JSON.parse(request.body)) ?? .null
    return answer(request.method, path.split(separator: "/").map(String.init), query, body)
  }

  func open(_ request: EngineRequest) -> any EngineStream {
    let (path, _) = Self.taken(request.target)
    let parts = path.split(separator: "/").map(String.init)
    if path == "/events" {
      let stream = MemoryStream(head: EngineResponse(status: 200), bytes: nil)
      hearers.append(stream)
      return stream
    }
    if parts.count == 3, parts[2] == "attach" {
      requests.append("POST \(path)")
      let stream = MemoryStream(head: EngineResponse(status: 101), bytes: nil)
      followers.append((parts[1], stream))
      return stream
    }
    var answer = send(request)
    let bytes = answer.body
    answer.body = []
    return MemoryStream(head: answer, bytes: bytes)
  }

  // MARK: Requests

  static func taken(_ target: String) -> (path: String, query: [String: String]) {
    let parts = target.split(separator: "?", maxSplits: 1).map(String.init)
    let path = parts[0].hasPrefix("/v1.") ? String(parts[0].dropFirst(2).drop { $0 != "/" }) : parts[0]
    var query: [String: String] = [:]
    for pair in parts.count > 1 ? parts[1].split(separator: "&") : [] {
      let sides = pair.split(separator: "=", maxSplits: 1).map(String.init)
      query[sides[0]] = unescaped(sides.count > 1 ? sides[1] : "")
    }
    return (unescaped(path), query)
  }

  private static func unescaped(_ text: String) -> String {
    var result: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "%"), let value = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) {
        result.append(value)
        rest = rest.dropFirst(2)
      } else {
        result.append(byte == UInt8(ascii: "+") ? 32 : byte)
      }
    }
    return String(decoding: result, as: UTF8.self)
  }

  private func reply(_ json: JSON, _ status: Int = 200) -> EngineResponse {
    EngineResponse(status: status, headers: [HTTPHeader("Api-Version", "1.51")], body: Array(json.text.utf8))
  }

  private func refuse(_ status: Int, _ text: String) -> EngineResponse { reply(["message": .string(text)], status) }

  private func answer(_ method: String, _ parts: [String], _ query: [String: String], _ body: JSON) -> EngineResponse {
    switch (method, parts.first ?? "", parts.count) {
    case (_, "_ping", _): return reply(.null)
    case (_, "info", _): return reply(["Swarm": ["LocalNodeState": isInSwarm ? "active" : "inactive"]])
    case ("POST", "build", _):
      images[query["t"] ?? ""] = "sha256:built"
      return EngineResponse(status: 200, body: Array("{\"stream\":\"Successfully built\\n\"}\n".utf8))
    case (_, "images", _): return image(method, parts.dropFirst().joined(separator: "/"), query)
    case (_, "networks", _): return network(method, Array(parts.dropFirst()), query, body)
    case (_, "volumes", _): return volume(method, Array(parts.dropFirst()), body)
    case ("GET", "containers", 2) where parts[1] == "json":
      return reply(.array(containers.filter { isWanted($0, query) }.map(summary)))
    case ("POST", "containers", 2): return create(query["name"] ?? "", body)
    case (_, "containers", _): return container(method, parts[1], parts.count > 2 ? parts[2] : "", query)
    default: return refuse(404, "page not found")
    }
  }

  private func image(_ method: String, _ rest: String, _ query: [String: String]) -> EngineResponse {
    if rest == "create" {
      let name = (query["fromImage"] ?? "").replacing("docker.io/library/", with: "") + ":" + (query["tag"] ?? "")
      if name.hasPrefix("nosuch") { return refuse(404, "manifest for \(name) not found: manifest unknown") }
      images[name] = "sha256:dd"
      return EngineResponse(status: 200, body: Array("{\"status\":\"Pulling\"}\n".utf8))
    }
    if rest.hasSuffix("/push") {
      let lines =
        "{\"status\":\"The push refers to repository [x]\"}\n{\"status\":\"latest: digest: sha256:1 size: 2\"}\n"
      return EngineResponse(status: 200, body: Array(lines.utf8))
    }
    let name = rest.replacing("/json", with: "")
    guard let id = images[name] ?? images[name + ":latest"] else { return refuse(404, "No such image: \(name)") }
    return reply(["Id": .string(id), "Config": .object([])])
  }

  // MARK: Networks and volumes

  private func holds(_ labels: JSON, _ query: [String: String]) -> Bool {
    let filters = (try? JSON.parse(Array((query["filters"] ?? "{}").utf8))) ?? .null
    return (filters["label"].fields ?? []).allSatisfy { filter in
      let sides = filter.key.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      guard let value = labels[sides[0]].string else { return false }
      return sides.count == 1 || value == sides[1]
    }
  }

  private func network(
    _ method: String, _ parts: [String], _ query: [String: String], _ body: JSON
  ) -> EngineResponse {
    func full(_ network: (id: String, body: JSON)) -> JSON {
      let users = containers.filter {
        $0.state == "running" && networkNames($0).contains(network.body["Name"].string ?? "")
      }
      return [
        "Id": .string(network.id), "Name": network.body["Name"], "Labels": network.body["Labels"],
        "Containers": .object(users.map { .init($0.id, .object([])) }),
      ]
    }
    if parts.isEmpty { return reply(.array(networks.filter { holds($0.body["Labels"], query) }.map(full))) }
    if parts[0] == "create" {
      made += 1
      networks.append(("net\(made)", body))
      return reply(["Id": .string("net\(made)")], 201)
    }
    guard let place = networks.firstIndex(where: { $0.id == parts[0] || $0.body["Name"].string == parts[0] }) else {
      return refuse(404, "network \(parts[0]) not found")
    }
    if method == "DELETE" { networks.remove(at: place) }
    return method == "GET" ? reply(full(networks[place])) : reply(.null, 204)
  }

  private func volume(_ method: String, _ parts: [String], _ body: JSON) -> EngineResponse {
    if parts.first == "create" {
      volumes.append(body)
      return reply(body, 201)
    }
    if parts.isEmpty { return reply(["Volumes": .array(volumes)]) }
    guard let place = volumes.firstIndex(where: { $0["Name"].string == parts[0] }) else {
      return refuse(404, "get \(parts[0]): no such volume")
    }
    if method == "DELETE" { volumes.remove(at: place) }
    return method == "GET" ? reply(volumes[place]) : reply(.null, 204)
  }

  // MARK: Containers

  private func networkNames(_ container: Container) -> [String] {
    (container.body["NetworkingConfig"]["EndpointsConfig"].fields ?? []).map(\.key)
  }

  private func isWanted(_ container: Container, _ query: [String: String]) -> Bool {
    (query["all"] == "1" || container.state == "running") && holds(container.body["Labels"], query)
  }

  private func summary(_ container: Container) -> JSON {
    let host = container.body["HostConfig"]
    let ports = (host["PortBindings"].fields ?? []).map { port -> JSON in
      let target = port.key.split(separator: "/").map(String.init)
      return [
        "IP": "0.0.0.0", "PrivatePort": .int(Int64(target[0]) ?? 0),
        "PublicPort": .int(Int64(port.value[0]["HostPort"].string ?? "") ?? 0), "Type": .string(target[1]),
      ]
    }
    let binds = (host["Binds"].array ?? []).compactMap { $0.string?.split(separator: ":").first.map(String.init) }
    let attached = networkNames(container).map { name in
      JSON.Field(name, ["NetworkID": .string(networks.first { $0.body["Name"].string == name }?.id ?? "")])
    }
    return [
      "Id": .string(container.id), "Names": [.string("/" + container.name)], "Image": container.body["Image"],
      "Command": "run", "Created": .int(now.unixNanoseconds / 1_000_000_000 - 4), "State": .string(container.state),
      "Status": .string(container.state == "running" ? "Up 3 seconds" : "Exited (\(container.exitCode)) 3 seconds ago"),
      "Labels": container.body["Labels"], "Ports": .array(ports),
      "NetworkSettings": ["Networks": .object(attached)],
      "Mounts": .array(binds.map { ["Type": "volume", "Name": .string($0), "Driver": "local"] }),
    ]
  }

  private func create(_ name: String, _ body: JSON) -> EngineResponse {
    if containers.contains(where: { $0.name == name }) { return refuse(409, "Conflict. The container name is in use") }
    made += 1
    let id = String(repeating: "0", count: 60) + String(1000 + made)
    containers.append(Container(id: String(id.reversed()), name: name, body: body))
    return reply(["Id": .string(String(id.reversed())), "Warnings": []], 201)
  }

  private func end(_ place: Int, code: Int64) {
    (containers[place].state, containers[place].exitCode) = ("exited", code)
    let container = containers[place]
    for follower in followers where follower.id == container.id { follower.stream.end() }
    tell("die", container, [.init("exitCode", .string(String(code)))])
  }

  private func tell(_ action: String, _ container: Container, _ more: [JSON.Field] = []) {
    let attributes = (container.body["Labels"].fields ?? []) + [.init("name", .string(container.name))] + more
    let event: JSON = [
      "Type": "container", "Action": .string(action),
      "Actor": ["ID": .string(container.id), "Attributes": .object(attributes)],
      "timeNano": .int(now.unixNanoseconds),
    ]
    for hearer in hearers { hearer.add(Array((event.text + "\n").utf8)) }
  }

  private func container(
    _ method: String, _ id: String, _ action: String, _ query: [String: String]
  ) -> EngineResponse {
    guard let place = containers.firstIndex(where: { $0.id == id || $0.name == id }) else {
      return refuse(404, "No such container: \(id)")
    }
    switch (method, action) {
    case ("DELETE", ""): containers.remove(at: place)
    case (_, "json"): return reply(inspected(containers[place]))
    case (_, "start"):
      (containers[place].state, containers[place].started) = ("running", now)
      tell("start", containers[place])
      say(place)
    case (_, "stop"), (_, "kill"): if containers[place].state == "running" { end(place, code: 0) }
    case (_, "rename"): containers[place].name = query["name"] ?? ""
    case (_, "logs"):
      return EngineResponse(status: 200, body: containers[place].log.flatMap { Self.frame($0 + "\n") })
    case (_, "wait"): return reply(["StatusCode": .int(containers[place].exitCode)])
    case (_, "top"): return reply(["Titles": ["PID", "CMD"], "Processes": [["1", "run"]]])
    default: break
    }
    return reply(.null, 204)
  }

  private func say(_ place: Int) {
    let line = "hello from \(containers[place].body["Labels"]["com.docker.compose.service"].string ?? "")"
    containers[place].log.append(line)
    for follower in followers where follower.id == containers[place].id { follower.stream.add(Self.frame(line + "\n")) }
  }

  static func frame(_ text: String) -> [UInt8] {
    let bytes = Array(text.utf8)
    return [1, 0, 0, 0, 0, 0, UInt8(bytes.count / 256), UInt8(bytes.count % 256)] + bytes
  }

  private func inspected(_ container: Container) -> JSON {
    var state: [JSON.Field] = [
      .init("Status", .string(container.state)), .init("Running", .bool(container.state == "running")),
      .init("ExitCode", .int(container.exitCode)),
    ]
    if !container.body["Healthcheck"].isNull {
      let isHealthy = now - (container.started ?? now) >= .seconds(1)
      let isSick = container.body["Healthcheck"]["Test"][1].string == "false"
      state.append(.init("Health", ["Status": isSick ? "unhealthy" : isHealthy ? "healthy" : "starting"]))
    }
    return [
      "Id": .string(container.id), "Name": .string("/" + container.name), "State": .object(state),
      "Config": [
        "Labels": container.body["Labels"], "Tty": false, "Healthcheck": container.body["Healthcheck"],
        "Cmd": container.body["Cmd"],
      ],
    ]
  }
}

/// A streaming response, whose body is available at once or arrives over time.
final class MemoryStream: EngineStream {
  let head: EngineResponse
  private var bytes: [UInt8] = []
  private var isOpen: Bool

  /// Creates a complete response, or one that stays open if `bytes` is nil.
  init(head: EngineResponse, bytes: [UInt8]?) {
    self.head = head
    self.bytes = bytes ?? []
    isOpen = bytes == nil
  }

  func add(_ more: [UInt8]) { bytes += more }
  func end() { isOpen = false }

  func read() -> [UInt8]? {
    defer { bytes = [] }
    return bytes.isEmpty ? nil : bytes
  }

  func readWithoutBlocking() -> [UInt8]? {
    defer { bytes = [] }
    return bytes.isEmpty && !isOpen ? nil : bytes
  }

  func write(_ bytes: [UInt8]) {}
  func closeWriting() {}
  func close() { isOpen = false }
}
