import EngineTypes
import Experiment
import OSSupport
import SimBase
import SimKernel
import SwarmStore
import World

extension RealSwarmBackend: ExperimentBackend {
  package var faultContext: any FaultInjectableCluster { faults.context }
  package var samplingInterval: Duration { .milliseconds(500) }
  package var haveFaultsHadEffect: Bool { true }
  package var unmodelled: [String] { [] }

  package func missingReplicaCauses(of service: String) -> [String] { [] }
  package func testedRecoveryCommands(of service: String) -> String? { nil }

  package func injectFault(_ timedFault: FaultParser.TimedFault) throws(LabError) {
    try faults.applyFaults([timedFault])
  }

  package func mayHaveLostRequestsSinceLastCall() -> Bool { true }
  package func store(ofLeader host: HostID) -> Store? { nil }

  package func startProbe(_ probe: AvailabilityProbe, at entryNode: HostID) -> any RunningProbe {
    SocketAvailabilityProbe(probe, address: members[entryNode.index].realAddress)
  }

  /// Counts replicas by listing each engine's containers. It cannot detect tasks that are not listening yet.
  package func countReplicas(of services: [String], from observer: HostID) -> ReplicaCounts {
    func fetchList(from host: HostID, path: String) -> [JSON]? {
      (try? members[host.index].engine.sendJSONRequest(method: "GET", path: path, timeout: .seconds(2)))?.array
    }
    let reachable = members.indices.map { HostID($0) }.filter { host in
      !faults.stoppedHosts.contains(host)
        && (host == observer
          || !faults.active.contains { $0.fault == .cut(host) || $0.fault.blocksTraffic(between: host, and: observer) })
    }
    var replicaCounts = ReplicaCounts(services: services.count)
    for container in reachable.flatMap({ fetchList(from: $0, path: "/containers/json") ?? [] })
    where container["State"] == "running" {
      guard let index = services.firstIndex(of: container["Labels"]["com.docker.swarm.service.name"].string ?? "")
      else { continue }
      let status = container["Status"].string ?? ""
      if status.includes("health: starting") {
        replicaCounts.services[index].awaitingHealth += 1
      } else if !status.includes("unhealthy") {
        replicaCounts.services[index].serving += 1
      }
    }
    let leader = fetchList(from: observer, path: "/nodes")?.first { $0["ManagerStatus"]["Leader"] == true }
    replicaCounts.leader = reachable.first {
      members[$0.index].engine.firstInfo["Name"] == leader?["Description"]["Hostname"]
    }
    guard replicaCounts.leader != nil, let objects = fetchList(from: observer, path: "/services?status=true") else {
      return replicaCounts
    }
    for (index, name) in services.enumerated() {
      let service = objects.first { $0["Spec"]["Name"].string == name } ?? .null
      let wanted =
        service["Spec"]["Mode"]["Replicated"]["Replicas"].int
        ?? service["ServiceStatus"]["DesiredTasks"].int.map { max(1, $0) }
      replicaCounts.services[index].desired = Int(wanted ?? 0)
      if ["updating", "rollback_started"].contains(service["UpdateStatus"]["State"].string) {
        replicaCounts.isUpdating = true
      }
    }
    return replicaCounts
  }
}
