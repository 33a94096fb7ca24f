import EngineTypes
import Invariants
import SimBase
import SimKernel
import Simulation
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Simulates the users of a swarm during a storm (a randomized fault test). The users send requests to any running
/// manager without waiting for responses, and remember which requests were acknowledged.
///
/// Extensions in the files `+Requests`, `+Repair` and `+Rescue` hold the requests sent during the storm, the repairs
/// made after it, and the operator's manual interventions. The simulation, not this type, checks that responses are
/// correct.
struct SimulatedSwarmUsers: Sendable {
  /// A request in flight.
  private struct PendingRequest: Sendable {
    var request: RequestID
    /// The HTTP method and path.
    var methodAndPath: String
    var intent: RequestedChange
  }

  /// The purpose of a request, which determines what the simulated users record when the request succeeds.
  enum RequestedChange: Sendable {
    case createService(FaultStormServiceSpec)
    case removeService(String)
    case createNetwork(String)
    case createSecret(String)
    case createConfig(String)
    case other
  }

  /// Whether most service updates use the `start-first` order, which starts a new task before stopping the old one.
  var startsFirst = false
  /// Whether the simulated users also change service dependencies, cluster settings and swarm membership. See
  /// `FaultStormParameters.isWide`.
  var isWide = false
  /// Every unlock key that the cluster has had, oldest first. A locked manager may need any of them.
  private(set) var unlockKeys: [String] = []
  /// How many requests succeeded.
  private(set) var acknowledged = 0
  /// The last requested spec of each service that was, or may have been, created.
  var services = SortedMap<String, FaultStormServiceSpec>()
  /// The services whose creation was acknowledged and whose removal has not been requested.
  private(set) var acknowledgedServices = SortedMap<String, Bool>()
  var networks: [(id: String, name: String)] = []
  var secrets: [(id: String, name: String)] = []
  var configs: [(id: String, name: String)] = []
  /// The last failed request and its error message.
  private(set) var lastRefusal = ""
  /// The last number used to make an object name or a spec change unique.
  var lastNumber: Int64 = 0

  /// Descriptions of the manual interventions made because Docker does not recover by itself.
  var rescues: [String] = []
  /// Whether the swarm has lost its quorum for good under autolock, from which Docker has no way back.
  var isSwarmLost: Bool = false
  /// Services that were removed and are waiting to be recreated.
  var servicesToRecreate: [FaultStormServiceSpec] = []
  /// The time at which each monitored problem began, keyed by the problem's name. The simulated users consult it to
  /// decide when to intervene.
  var since = SortedMap<String, Instant>()

  private var pending: [PendingRequest] = []

  /// Whether every request has been answered or has lost its connection.
  var isIdle: Bool { pending.isEmpty }

  /// Creates the initial objects: a network, a secret, a config and three services.
  mutating func createInitialObjects(in lab: inout Simulation) {
    let first = HostID(0)
    sendRequest(
      method: "POST", path: "/networks/create", body: ["Name": "net", "Driver": "overlay"],
      purpose: .createNetwork("net"), at: first, in: &lab)
    sendRequest(
      method: "POST", path: "/secrets/create", body: ["Name": "key", "Data": "c2VjcmV0"], purpose: .createSecret("key"),
      at: first, in: &lab)
    sendRequest(
      method: "POST", path: "/configs/create", body: ["Name": "conf", "Data": "Y29uZg=="],
      purpose: .createConfig("conf"), at: first, in: &lab)
    lab.advance(by: .seconds(1))
    collectResponses(in: &lab)
    var web = FaultStormServiceSpec("web", .replicated(3))
    web.meshPort = 8080
    web.secret = secrets.first
    web.startsFirst = startsFirst
    var api = FaultStormServiceSpec("api", .replicated(3))
    api.network = networks.first?.id ?? ""
    api.config = configs.first
    api.startsFirst = startsFirst
    var everywhere = FaultStormServiceSpec("agent", .global)
    everywhere.hostPort = 9000
    for service in [web, api, everywhere] { requestServiceCreation(service, at: first, in: &lab) }
    lab.advance(by: .seconds(3))
    collectResponses(in: &lab)
  }

  /// Collects the responses that have arrived for pending requests, and records each success or error.
  mutating func collectResponses(in lab: inout Simulation) {
    var waiting: [PendingRequest] = []
    for one in pending {
      if !lab.hasResponseEnded(one.request) {
        waiting.append(one)
        continue
      }
      let head = lab.waitForResponseHead(of: one.request, deadline: lab.now)
      let body = lab.readResponseBody(one.request, deadline: lab.now) ?? []
      lab.closeRequest(one.request)
      let json = (try? JSON.parse(body)) ?? .null
      if let status = head?.status, status < 300 {
        recordSuccess(of: one.intent, responseBody: json)
      } else {
        lastRefusal = "\(one.methodAndPath): \(json["message"].string ?? "no answer")"
      }
    }
    pending = waiting
    if isWide, let key = committedStore(in: lab)?.cluster?.value.unlockKey, !key.isEmpty, !unlockKeys.contains(key) {
      unlockKeys.append(key)
    }
  }

  /// Returns the swarm's committed state; nil before the first commit.
  func committedStore(in lab: Simulation) -> Store? {
    guard let cluster = lab.world.hosts.lazy.compactMap({ lab.world[$0].clusterID }).first else { return nil }
    return lab.checker?.committedStore(of: cluster)
  }

  func clusterCapacity(in lab: Simulation) -> SchedulableCapacity {
    SchedulableCapacity(of: lab.world, committedStore(in: lab))
  }

  // MARK: Sending requests

  /// Sends an API request and tracks it until its response arrives.
  mutating func sendRequest(
    method: String, path: String, body: JSON?, purpose intent: RequestedChange = .other, at host: HostID,
    in lab: inout Simulation
  ) {
    let request = lab.startStreamingRequest(Simulation.makeRequest(method, path, body), at: host)
    pending.append(PendingRequest(request: request, methodAndPath: "\(method) \(path)", intent: intent))
  }

  /// Requests a new service and returns it. Replicas and constraints that the cluster cannot satisfy are dropped first.
  @discardableResult
  mutating func requestServiceCreation(
    _ requestedService: FaultStormServiceSpec, at host: HostID, in lab: inout Simulation
  )
    -> FaultStormServiceSpec
  {
    let service = clusterCapacity(in: lab).serviceReducedToFit(requestedService)
    sendRequest(
      method: "POST", path: "/services/create", body: service.json, purpose: .createService(service), at: host, in: &lab
    )
    return service
  }

  /// Requests a service update, after reducing the spec to fit the cluster's capacity. Returns the spec that was sent,
  /// or nil if the service no longer exists.
  @discardableResult
  mutating func requestServiceUpdate(
    _ requestedService: FaultStormServiceSpec, at host: HostID, in lab: inout Simulation
  )
    -> FaultStormServiceSpec?
  {
    guard let known = committedStore(in: lab)?.service(named: requestedService.name)?.value else { return nil }
    let service = clusterCapacity(in: lab).serviceReducedToFit(requestedService)
    services[service.name] = service
    sendRequest(
      method: "POST", path: "/services/\(service.name)/update?version=\(known.meta.version)", body: service.json,
      at: host, in: &lab)
    return service
  }

  /// Requests the removal of a service.
  mutating func requestServiceRemoval(named name: String, at host: HostID, in lab: inout Simulation) {
    acknowledgedServices[name] = nil
    sendRequest(
      method: "DELETE", path: "/services/\(name)", body: nil, purpose: .removeService(name), at: host, in: &lab)
  }

  /// Forgets which services were created successfully, so that the final check no longer requires them to exist.
  mutating func forgetAcknowledgedServices() { acknowledgedServices.removeAll() }

  /// Requests a change to a node's spec.
  mutating func requestNodeUpdate(
    _ node: Node, at host: HostID, in lab: inout Simulation, changingSpec change: (inout NodeSpec) -> Void
  ) {
    var spec = node.spec
    change(&spec)
    let labels = spec.annotations.labels.map { JSON.Field($0.key, .string($0.value)) }
    let body: JSON = [
      "Role": .string(spec.desiredRole == .manager ? "manager" : "worker"),
      "Availability": .string(spec.availability.apiName), "Labels": .object(labels),
    ]
    sendRequest(
      method: "POST", path: "/nodes/\(node.id)/update?version=\(node.meta.version)", body: body, at: host, in: &lab)
  }

  private mutating func recordSuccess(of intent: RequestedChange, responseBody json: JSON) {
    acknowledged += 1
    let id = json["ID"].string ?? json["Id"].string ?? ""
    switch intent {
    case .createService(let service):
      services[service.name] = service
      acknowledgedServices[service.name] = true
    case .removeService(let name): services[name] = nil
    case .createNetwork(let name): networks.append((id, name))
    case .createSecret(let name): secrets.append((id, name))
    case .createConfig(let name): configs.append((id, name))
    case .other: break
    }
  }
}
