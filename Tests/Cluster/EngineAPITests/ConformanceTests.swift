import Engine
import EngineAPI
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode
import SwarmStore
import Testing

/// Replays recorded requests against a swarm with the recorded objects, and compares the responses: status, fields,
/// field order, and which fields are null or omitted.
@Suite struct ConformanceTests {
  /// The recorded requests, except those for engine-local objects, which this module does not handle.
  private static let rows = RecordedSwarm.rows.filter { row in
    switch (row.request.method, row.request.target) {
    case ("GET", "/version"), ("GET", "/info"), ("DELETE", "/networks/bridge"): false
    case ("POST", "/networks/local-net/connect"): false
    case ("POST", "/networks/create"): row.status == 409
    default: true
    }
  }

  @Test("each API response matches the one recorded from a real engine", arguments: rows)
  func answers(row: RecordedSwarm.Row) throws {
    let answer = answer(to: row)
    #expect(answer.status == row.status)
    let bytes = answer.responseWithCalendarDates(using: .fixed).body
    if row.request.target == "/_ping" {
      #expect(String(decoding: bytes, as: UTF8.self) == row.answer.string)
      return
    }
    if row.answer.string == "" {
      #expect(bytes.isEmpty)
      return
    }
    #expect(bytes.last == UInt8(ascii: "\n"))
    #expect(answer.headerValue(named: "Content-Type") == "application/json")
    #expect(try JSON.parse(bytes).text == row.answer.text)
  }

  private func answer(to row: RecordedSwarm.Row) -> SimulatedAPIResponse {
    let standing: NodeSwarmStatus = row.node == 2 ? .worker : .manager
    switch EngineRouter.route(row.request).call {
    case .answered(let answer): return answer
    case .ping: return .pingResponse(swarmHeaderValue: "active/manager", isHEADRequest: false)
    case .control(let request, let shape):
      if let refusal = standing.notManagerError { return .errorResponse(refusal) }
      return SimulatedAPIResponse(ask(request), as: shape)
    case .managerRefusal(let error): return .errorResponse(standing.notManagerError ?? error)
    case .swarm(.unlock): return .errorResponse(standing.unlockError ?? .malformedUnlockKey)
    case .swarm: return .errorResponse(.alreadyInSwarm)
    case .network(let call): return answer(to: call)
    default: preconditionFailure("\(row) is not for the swarm")
    }
  }

  private func ask(_ request: ControlAPIRequest) -> Result<ControlAPIReply, APIError> {
    var api = ControlAPI()
    api.showsDefaultPool = false
    var rng = SeededRNG(seed: 1, label: "conformance")
    let swarm = RecordedSwarm.whole
    api.submitRequest(callID: ControlAPICallID(1), request: request, raft: swarm.raft, in: swarm.store, rng: &rng)
    var tx = Transaction(swarm.store, version: 200, at: .zero)
    if api.wantsToWrite { api.writeChanges(&tx, rng: &rng) }
    guard let answer = api.takeResponses().first else { preconditionFailure("\(request) would have changed the swarm") }
    return answer.result
  }

  private func answer(to call: NetworkAPICall) -> SimulatedAPIResponse {
    let swarm = RecordedSwarm.whole
    let resolution = NetworkNameResolver(local: swarm.local, swarm: swarm.store.networks.values)
    do throws(APIError) {
      switch call {
      case .list(let filter):
        guard case .success(.networks(let networks)) = ask(filter.control) else { return .emptyResponse(500) }
        let mine = swarm.local.filter { $0.scope == "local" }.map { view in
          var listed = view
          listed.containers = []
          return listed
        }
        return .networkListResponse(
          (networks.map { NetworkResponseModel($0.value) } + mine).filter { filter.matches($0) })
      case .inspect(let term, let scope, _):
        return .networkResponse(try resolution.findNetworkToInspect(term, scope: scope))
      case .remove(let term):
        let network = try resolution.findUniqueNetwork(term)
        return SimulatedAPIResponse(ask(.removeNetwork(network.id)), as: .noContent)
      case .create(let creation): return SimulatedAPIResponse(ask(creation.control), as: .networkCreated)
      case .connect, .disconnect, .prune: preconditionFailure("not recorded")
      }
    } catch {
      return .errorResponse(error)
    }
  }

  @Test("version and info have the recorded fields in the recorded order") func systemFields() throws {
    let version = try JSON.parse(
      SimulatedAPIResponse.versionResponse(of: .init()).responseWithCalendarDates(using: .fixed).body)
    #expect(keys(version) == keys(RecordedSwarm.answer("/version")))
    #expect(version["Components"].array?.map(keys) == RecordedSwarm.answer("/version")["Components"].array?.map(keys))
    #expect(
      keys(version["Components"][0]["Details"]) == keys(RecordedSwarm.answer("/version")["Components"][0]["Details"]))
    var info = DockerInfoResponse()
    info.swarm.state = .active
    info.swarm.isManager = true
    let swarm = RecordedSwarm.whole
    info.swarm.nodeID = swarm.raft.members[0].node
    info.swarm.remoteManagers = swarm.raft.members.map { .init(node: $0.node, address: $0.address) }
    info.swarm.summary = DockerInfoSwarmSummary(
      cluster: try #require(swarm.store.cluster), nodes: 3, managers: swarm.raft.members.count)
    let ours = try JSON.parse(SimulatedAPIResponse.infoResponse(info).responseWithCalendarDates(using: .fixed).body)
    let theirs = RecordedSwarm.answer("/info")
    // The recorded engines had cgroup v1.
    #expect(keys(ours) == keys(theirs).filter { $0 != "KernelMemoryTCP" })
    // Versions before 1.50 get more, and all of it by name.
    let older = try JSON.parse(
      SimulatedAPIResponse.infoResponse(info, for: APIVersion("1.44")).responseWithCalendarDates(using: .fixed).body)
    #expect(keys(older) == keys(older).sorted() && keys(older).contains("BridgeNfIptables"))
    #expect(older["FirewallBackend"].isNull && older["Containerd"].isNull)
    #expect(keys(older["RegistryConfig"]).contains("AllowNondistributableArtifactsCIDRs"))
    #expect(keys(ours["Swarm"]) == keys(theirs["Swarm"]))
    for part in ["Cluster", "Warnings", "LocalNodeState", "ControlAvailable", "Nodes", "Managers"] {
      #expect(ours["Swarm"][part].text == theirs["Swarm"][part].text)
    }
    #expect(ours["Warnings"] == theirs["Warnings"])
    for part in ["Plugins", "RegistryConfig", "FirewallBackend", "Containerd"] {
      #expect(keys(ours[part]) == keys(theirs[part]))
    }
  }

  private func keys(_ json: JSON) -> [String] { (json.fields ?? []).map(\.key) }

  @Test("every recorded spec is unchanged after decoding and re-encoding") func specsRoundTrip() throws {
    for recorded in RecordedSwarm.answer("/services").array ?? [] {
      var service = Service()
      service.spec = Shared(decodedSpec(recorded["Spec"]))
      let answer = SimulatedAPIResponse(.success(.service(Shared(service))), as: .object)
      #expect(
        try JSON.parse(answer.responseWithCalendarDates(using: .fixed).body)["Spec"].text == recorded["Spec"].text)
    }
  }
}
