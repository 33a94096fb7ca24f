import EngineTypes
import SimBase

/// An error that prevented a swarm from being set up.
public struct SwarmSetupError: Error, Sendable, Equatable {
  /// A human-readable description of the failure.
  public var reason: String
}

/// The client through which `SwarmSetup` reaches a lab's engines, either in process or through a server.
public protocol SwarmSetupClient {
  /// Sends a request to a node's engine and waits for the response; nil if none arrives.
  mutating func sendAndWait(toNode node: Int, request: EngineRequest) -> EngineResponse?
  /// Sends several requests concurrently and waits for all responses.
  mutating func sendAllAndWait(_ requests: [(node: Int, request: EngineRequest)]) -> [EngineResponse?]
  /// Waits briefly before the next poll.
  mutating func waitBeforeNextPoll()
}

/// Sets up a swarm with the requests that a user's commands would send: init, join, and wait until all nodes are Ready.
/// The first nodes become the managers.
///
/// Managers join one at a time, because each join changes the Raft membership. Workers join concurrently.
public struct SwarmSetup {
  let nodes: [(name: String, address: String)]
  let managers: Int
  /// Fields of `POST /swarm/init` that override its defaults.
  public var initSettings: [JSON.Field] = []
  /// The node labels to set, by host name.
  public var labels: SortedMap<String, SortedMap<String, String>> = [:]

  /// Describes a swarm of these nodes. There must be at least one manager.
  public init(_ nodes: [(name: String, address: String)], managers: Int) {
    precondition(managers > 0 && managers <= nodes.count, "a swarm needs at least one manager")
    self.nodes = nodes
    self.managers = managers
  }

  /// Creates the swarm, joins all nodes and waits until they are Ready.
  public func run(through client: inout some SwarmSetupClient) throws(SwarmSetupError) {
    let defaults: JSON = [
      "ListenAddr": "0.0.0.0:2377", "AdvertiseAddr": .string(nodes[0].address), "SubnetSize": 24, "Spec": [:],
    ]
    let kept = (defaults.fields ?? []).filter { field in !initSettings.contains { $0.key == field.key } }
    let creation = JSON.object(kept + initSettings)
    try requireSuccess(
      client.sendAndWait(toNode: 0, request: Simulation.makeRequest("POST", "/swarm/init", creation)),
      operation: "swarm init on \(nodes[0].name)")
    let swarm = try requireSuccess(
      client.sendAndWait(toNode: 0, request: Simulation.makeRequest("GET", "/swarm")), operation: "the join tokens")
    let tokens = ((try? JSON.parse(swarm.body)) ?? .null)["JoinTokens"]
    for node in 1..<managers {
      try requireSuccess(
        client.sendAndWait(toNode: node, request: makeJoinRequest(forNode: node, token: tokens["Manager"])),
        operation: "swarm join of \(nodes[node].name)")
    }
    let workers = Array(managers..<nodes.count)
    let answers = client.sendAllAndWait(workers.map { ($0, makeJoinRequest(forNode: $0, token: tokens["Worker"])) })
    for (node, answer) in zip(workers, answers) {
      try requireSuccess(answer, operation: "swarm join of \(nodes[node].name)")
    }
    try awaitReady(through: &client)
    for (name, labels) in labels {
      let operation: String = "node update of \(name)"
      let answer = client.sendAndWait(toNode: 0, request: Simulation.makeRequest("GET", "/nodes/\(name)"))
      let body: [UInt8] = try requireSuccess(answer, operation: operation).body
      let update = Self.labelUpdate(of: (try? JSON.parse(body)) ?? .null, labels: labels)
      let request: EngineRequest = Simulation.makeRequest("POST", update.path, update.spec)
      try requireSuccess(client.sendAndWait(toNode: 0, request: request), operation: operation)
    }
  }

  /// Returns the request that gives labels to a new node, which `node` describes as the Engine API does.
  public static func labelUpdate(of node: JSON, labels: SortedMap<String, String>) -> (path: String, spec: JSON) {
    let spec: JSON = [
      "Role": node["Spec"]["Role"], "Availability": node["Spec"]["Availability"],
      "Labels": .object(labels.map { JSON.Field($0.key, .string($0.value)) }),
    ]
    return ("/nodes/\(node["ID"].string ?? "")/update?version=\(node["Version"]["Index"].int ?? 0)", spec)
  }

  private func awaitReady(through client: inout some SwarmSetupClient) throws(SwarmSetupError) {
    var ready = 0
    for _ in 0..<1200 {
      if let answer = client.sendAndWait(toNode: 0, request: Simulation.makeRequest("GET", "/nodes")),
        answer.status == 200,
        let seen = (try? JSON.parse(answer.body))?.array
      {
        ready = seen.count { $0["Status"]["State"].string == "ready" }
        let reachable = seen.count { $0["ManagerStatus"]["Reachability"].string == "reachable" }
        if ready == nodes.count && reachable == managers { return }
      }
      client.waitBeforeNextPoll()
    }
    throw SwarmSetupError(reason: "only \(ready) of \(nodes.count) nodes became Ready in time")
  }

  private func makeJoinRequest(forNode node: Int, token: JSON) -> EngineRequest {
    Simulation.makeRequest(
      "POST", "/swarm/join",
      [
        "ListenAddr": "0.0.0.0:2377", "AdvertiseAddr": .string(nodes[node].address),
        "RemoteAddrs": [.string("\(nodes[0].address):2377")], "JoinToken": token,
      ])
  }

  @discardableResult
  private func requireSuccess(_ response: EngineResponse?, operation: String) throws(SwarmSetupError) -> EngineResponse
  {
    guard let response else { throw SwarmSetupError(reason: "\(operation): no answer") }
    if response.status < 300 { return response }
    let message = (try? JSON.parse(response.body))?["message"].string
    throw SwarmSetupError(reason: "\(operation): \(message ?? "status \(response.status)")")
  }
}
