import EngineTypes
import SimBase
import SwarmModel
import SwarmStore

/// Answers read-only control API requests from the current store.
struct ControlAPIReadHandler {
  let store: Store
  let raft: RaftMembershipView
  let showsDefaultPool: Bool

  /// Returns the reply to a read request, or nil if the request is a write.
  func answerIfReadOnly(to request: ControlAPIRequest) throws(APIError) -> ControlAPIReply? {
    let lookup = StoreObjectNameResolver(store: store)
    switch request {
    case .getNode(let text): return .node(nodeWithManagerStatus(try lookup.findNode(text)))
    case .listNodes(let filter):
      return .nodes(
        objectsToFilter(in: store.nodes, idPrefixes: filter.idPrefixes).filter { filter.includes($0.value) }.map(
          nodeWithManagerStatus))
    case .getService(let text, let insertDefaults):
      let service = try lookup.findService(text)
      return .service(insertDefaults ? Shared(service.value.withDefaults) : service)
    case .listServices(let filter, let withStatus):
      return .services(listServices(matching: filter, includingTaskCounts: withStatus))
    case .getTask(let text): return .task(try lookup.findTask(text))
    case .listTasks(let filter): return .tasks(try listTasks(matching: filter, resolver: lookup))
    case .getNetwork(let text): return .network(try lookup.findNetwork(text))
    case .listNetworks(let filter):
      return .networks(
        objectsToFilter(in: store.networks, idPrefixes: filter.idPrefixes).filter { filter.includes($0.value) })
    case .getSecret(let text): return .secret(try lookup.findSecret(text))
    case .listSecrets(let filter):
      return .secrets(
        store.secrets.values.filter {
          !$0.value.isInternal && filter.includes(id: $0.value.id.description, annotations: $0.value.annotations)
        })
    case .getConfig(let text): return .config(try lookup.findConfig(text))
    case .listConfigs(let filter):
      return .configs(
        store.configs.values.filter { filter.includes(id: $0.value.id.description, annotations: $0.value.annotations) })
    case .getVolume(let text): return .volume(try lookup.findVolume(text))
    case .listVolumes: return .volumes(store.volumes.values)
    case .getCluster: return .cluster(try clusterWithDefaultAddressPool())
    case .getUnlockKey: return .unlockKey(try clusterWithDefaultAddressPool().value.unlockKey)
    case .summarize:
      let managers = store.nodes.keys.count { raft.member(on: $0) != nil }
      return .summary(
        DockerInfoSwarmSummary(
          cluster: try clusterWithDefaultAddressPool(), nodes: store.nodes.count, managers: managers))
    case .updateNode, .removeNode, .createService, .updateService, .removeService, .removeTask, .createNetwork,
      .removeNetwork, .createSecret, .updateSecret, .removeSecret, .createConfig, .updateConfig, .removeConfig,
      .createVolume, .updateVolume, .removeVolume, .updateCluster, .initializeCluster, .attachNetwork, .detachNetwork:
      return nil
    }
  }

  private func nodeWithManagerStatus(_ node: Shared<Node>) -> NodeWithManagerStatus {
    NodeWithManagerStatus(node, manager: raft.member(on: node.value.id))
  }

  private func listServices(matching filter: ServiceListFilter, includingTaskCounts withStatus: Bool)
    -> [ServiceWithTaskCounts]
  {
    objectsToFilter(in: store.services, idPrefixes: filter.idPrefixes).filter { filter.includes($0.value) }.map {
      service in
      ServiceWithTaskCounts(service, status: withStatus ? ServiceTaskCounts(of: service.value, in: store) : nil)
    }
  }

  /// Lists the tasks that match a filter. The filter's services and nodes, given by ID or name, must exist.
  private func listTasks(matching filter: TaskListFilter, resolver: StoreObjectNameResolver) throws(APIError)
    -> [Shared<
      SwarmTask
    >]
  {
    var services: [ServiceID] = []
    for text in filter.services { services.append(try resolver.findService(text).value.id) }
    var nodes: [NodeID] = []
    for text in filter.nodes { nodes.append(try resolver.findNode(text).value.id) }
    // The narrowest index first: a progress display asks for one service's tasks five times a second.
    let candidates: [Shared<SwarmTask>]
    if !services.isEmpty {
      candidates = mergeTaskLists(services.map { store.tasks(of: $0) })
    } else if !nodes.isEmpty {
      candidates = mergeTaskLists(nodes.map { store.tasks(on: $0) })
    } else {
      candidates = self.objectsToFilter(in: store.tasks, idPrefixes: filter.idPrefixes)
    }
    return candidates.filter { filter.includes($0.value, serviceIDs: services, nodeIDs: nodes, in: store) }
  }

  /// Merges task lists into one list sorted by ID, without duplicates.
  private func mergeTaskLists(_ lists: [[Shared<SwarmTask>]]) -> [Shared<SwarmTask>] {
    if lists.count == 1 { return lists[0] }
    return SortedMap(lists.joined().map { ($0.value.id, $0) }).values
  }

  /// Returns the objects that a list request has to check against its filter. With exactly one ID prefix, only the
  /// objects with that prefix are returned. Otherwise the whole table is returned.
  private func objectsToFilter<Object: StoreObject>(
    in table: SortedMap<ID<Object.Tag>, Shared<Object>>, idPrefixes prefixes: [String]
  ) -> [Shared<Object>] {
    prefixes.count == 1 ? StoreObjectNameResolver.findObjects(in: table, idPrefix: prefixes[0]) : table.values
  }

  private func clusterWithDefaultAddressPool() throws(APIError) -> Shared<Cluster> {
    guard let cluster = store.cluster else { throw .notInSwarm }
    if !showsDefaultPool || !cluster.value.defaultAddressPool.isEmpty { return cluster }
    var shown = cluster.value
    shown.defaultAddressPool = ["10.0.0.0/8"]
    shown.subnetSize = 24
    return Shared(shown)
  }
}
