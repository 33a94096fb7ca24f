import ClusterControl
import Engine
import EngineTypes
import SimBase
import SimKernel
import World

/// The nodes and tasks of a real swarm that one `chaos` command can target. The engines are queried only if the command
/// refers to node roles or tasks.
final class RealSwarmFaultTargetResolver: FaultInjectableCluster {
  let activeFaults: [ActiveFault]
  let targetRNG: SeededRNG
  private let members: [RealSwarmBackend.NodeEngineAssignment]
  private let stopped: [HostID]

  init(_ backend: RealSwarmBackend, lastingFaults: [ActiveFault], draws: UInt32) {
    members = backend.members
    stopped = backend.faults.stoppedHosts
    self.activeFaults = lastingFaults
    targetRNG = SeededRNG(seed: backend.summary.seed, label: "fault/\(draws)")
  }

  private lazy var swarms: [JSON] = machines.map { stopped.contains($0) ? .null : members[$0.index].engine.swarm }

  /// A manager that can reach a quorum, together with that manager's list of swarm nodes.
  private lazy var view: (manager: RemoteEngine, nodes: [JSON])? = machines.lazy.compactMap { [self] host in
    let engine = members[host.index].engine
    guard swarms[host.index]["ControlAvailable"].bool == true else { return nil }
    return (try? engine.sendJSONRequest(method: "GET", path: "/nodes", timeout: .seconds(5)))?.array.map {
      (engine, $0)
    }
  }.first

  var machines: [HostID] { members.indices.map { HostID($0) } }

  func host(named name: String) -> HostID? { members.firstIndex { $0.name == name }.map { HostID($0) } }
  func hostname(of host: HostID) -> String { members[host.index].name }

  func isNodeUp(_ host: HostID) -> Bool { !activeFaults.contains { $0.fault.downedHost == host } }

  func labels(of host: HostID) -> [String] {
    let labels = swarmNodeJSON(of: host).map { [$0["Spec"]["Labels"], $0["Description"]["Engine"]["Labels"]] } ?? []
    return labels.flatMap { $0.fields ?? [] }.map { "\($0.key)=\($0.value.string ?? "")" }
  }

  func role(of host: HostID) -> SwarmRole? {
    guard let node = swarmNodeJSON(of: host) else {
      if swarms[host.index]["LocalNodeState"].string != "active" { return nil }
      return swarms[host.index]["ControlAvailable"].bool == true ? .follower : .worker
    }
    if node["ManagerStatus"].isNull { return .worker }
    return node["ManagerStatus"]["Leader"].bool == true ? .leader : .follower
  }

  func runningTasks(ofService name: String) throws(FaultParser.ParseError) -> [FaultInjectableTask]? {
    guard let manager = view?.manager, let services = try? manager.sendJSONRequest(method: "GET", path: "/services"),
      let tasks = try? manager.sendJSONRequest(method: "GET", path: "/tasks")
    else {
      throw FaultParser.ParseError(reason: "the swarm has no leader, so the nodes of \(name) are unknown")
    }
    guard let service = services.array?.first(where: { $0["Spec"]["Name"].string == name }) else { return nil }
    return (tasks.array ?? []).compactMap { task -> FaultInjectableTask? in
      guard task["ServiceID"] == service["ID"], task["Status"]["State"] == "running", task["DesiredState"] == "running",
        let host = machines.first(where: { swarmNodeJSON(of: $0)?["ID"] == task["NodeID"] })
      else { return nil }
      // The task does not say whether its image has a health check, so that is left to the backend file's command.
      return FaultInjectableTask(
        slot: task["Slot"].int.map { String($0) } ?? hostname(of: host), host: host,
        container: task["Status"]["ContainerStatus"]["ContainerID"].string.flatMap { ContainerID($0) },
        hasHealthCheck: true)
    }
  }

  private func swarmNodeJSON(of host: HostID) -> JSON? {
    let id = swarms[host.index]["NodeID"]
    return view?.nodes.last {
      id.isNull ? $0["Description"]["Hostname"] == members[host.index].engine.firstInfo["Name"] : $0["ID"] == id
    }
  }
}
