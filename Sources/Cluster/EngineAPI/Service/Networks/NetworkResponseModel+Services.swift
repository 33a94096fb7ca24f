import Engine
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode

/// A service as `docker network inspect --verbose` shows it. All standalone containers are grouped under one service
/// with an empty name.
struct NetworkInspectServiceEntry: Sendable, Equatable {
  /// A task of the service.
  struct Task: Sendable, Equatable {
    /// The container's name.
    var name: String
    /// The ID of the task's endpoint.
    var endpoint: String
    /// The task's IP address on the network.
    var address: String
    /// The address of the task's node.
    var host: String
  }

  /// The service's name.
  var name: String
  /// The service's virtual IP; `<nil>` if it has none.
  var virtualIP: String
  /// The service's ports on the routing mesh.
  var ports: [String] = []
  /// The firewall mark of the service's load balancer; 0 for standalone containers.
  var mark = 0
  /// The service's running tasks.
  var tasks: [Task] = []
}

extension NetworkResponseModel {
  /// Fills in the services on this network from the tasks of the whole cluster.
  ///
  /// **Differs from Docker:** the existing services get their firewall marks in order of age. Docker instead uses a
  /// counter that includes removed services. Also, standalone containers on other nodes are listed under invented
  /// names.
  mutating func addServices(fromTasks tasks: [Shared<SwarmTask>], nodes: [NodeWithManagerStatus], on node: SwarmNode) {
    let own = EngineNetworkID(id).map { node.engine.networkMembers(of: $0) } ?? []
    var found = SortedMap<String, NetworkInspectServiceEntry>()
    let here = tasks.map(\.value).filter { $0.status.state == .running && networkAddress(of: $0) != nil }
    for task in here.sorted(by: { ($0.meta.createdAt, $0.id) < ($1.meta.createdAt, $1.id) }) {
      guard let address = networkAddress(of: task) else { continue }
      let isPlain = task.serviceID == nil
      let key = isPlain ? "" : task.serviceSpec.value.annotations.name
      var service = found[key] ?? NetworkInspectServiceEntry(name: key, virtualIP: "<nil>")
      if found[key] == nil, !isPlain {
        service.mark = 256 + found.keys.count { !$0.isEmpty }
        if let virtual = task.endpoint?.virtualIPs.first(where: { $0.network.description == id }) {
          service.virtualIP = String(virtual.addr.prefix { $0 != "/" })
        }
        for port in task.endpoint?.ports ?? [] where isIngress && port.mode == .ingress {
          service.ports.append("Target: \(port.targetPort), Publish: \(port.publishedPort)")
        }
      }
      let local = own.first { $0.address.description == address }
      let host = nodes.first { $0.node.value.id == task.nodeID }?.node.value.status.addr ?? ""
      service.tasks.append(
        NetworkInspectServiceEntry.Task(
          name: isPlain ? local?.name ?? String(task.id.description.prefix(12)) : task.name,
          endpoint: local?.endpoint.description ?? endpointID(of: task)?.description ?? "",
          address: address, host: host))
      found[key] = service
    }
    services = found.values
  }

  private func endpointID(of task: SwarmTask) -> EndpointID? {
    guard let container = (task.status.container?.containerID).flatMap({ ContainerID($0) }),
      let network = EngineNetworkID(id)
    else { return nil }
    return EndpointID(of: container, on: network)
  }

  /// A task's address on this network; nil where it has none.
  private func networkAddress(of task: SwarmTask) -> String? {
    let attachment = task.networks.first { $0.network.value.id.description == id }
    return attachment?.addresses.first.map { String($0.prefix { $0 != "/" }) }
  }
}
