import Addresses
import SimBase
import SwarmModel
import SwarmStore

/// Allocates subnets to networks, virtual IPs and published ports to services, and IP addresses to tasks and nodes.
/// A fully allocated task moves from NEW to PENDING.
///
/// **What it decides, and when.** Each relevant store change queues a unit of work. The units run in order, against the
/// current store, whenever the allocator may write:
///
/// - A network is allocated as soon as it appears: the lowest free subnet, its gateway, a VXLAN id per subnet.
/// - A service's ports and virtual addresses follow each change of the service. Its tasks wait for them.
/// - A new task is queued, with the networks that exist at that moment: ingress first, then those of its spec. When the
///   commit is complete, queued tasks get an address on each network, their service's endpoint, and become PENDING.
/// - A node has an address on ingress and on every overlay of its live tasks. It follows each change of the node or of
///   a task on it.
/// - The resources of a removed object or an ended task are freed immediately.
///
/// **A failure** is only logged and leaves the object unchanged: a task stays NEW without an error. It is retried at
/// the end of a commit, if something was freed since the last attempt or over five minutes have passed. A node's
/// address is tried again only at the next change on that node.
///
/// **A new leader** first reserves what the store says is allocated (networks, nodes, services, tasks), then allocates
/// the rest. Cursors begin at the bottom, so the holes of a subnet are filled first.
///
/// **Ordering.** Swarmkit iterates over Go maps. Here tasks are allocated in order of arrival, and networks, services
/// and nodes in ascending order of IDs.
///
/// **Differs from Docker**
/// - Several pieces of work share a transaction, where swarmkit commits one object's allocation at a time; only at a
///   leader's start do the ingress network, the networks, the nodes and the services each have theirs, as in swarmkit.
///   Reading, deciding and writing are one step, so its version conflicts do not occur.
/// - Restoring writes networks, nodes and services again, as swarmkit does, but not tasks that are as they were.
/// - An address obtained for a service that then failed on another network is freed (see `NetworkAllocator`).
/// - While a new leader restores allocations, it gives no service an address on an additional network; swarmkit does,
///   and may hand out an address that is in use.
/// - A service that is removed while a new leader restores, and its tasks, keep what they hold until they are gone; the
///   original may give it to others meanwhile.
///
/// Source: moby/swarmkit `manager/allocator/network.go`, `allocator.go`.
public struct Allocator: LeaderOnlyComponent {
  /// The minimum wait before failed allocations are retried. The retry happens at the first store commit after the
  /// wait. Source: swarmkit's `retryInterval`.
  public static let retryInterval = Duration.minutes(5)
  /// The status message of a fully allocated task. Source: swarmkit's `allocatedStatusMessage`.
  public static let allocatedMessage = "pending task scheduling"

  /// A queued unit of allocator work. Objects that no longer exist when it runs are skipped.
  enum QueuedAllocationStep: Sendable {
    case adoptIngress
    /// Ends the current store transaction, so that the following work is committed separately.
    case boundary
    case network(NetworkID, existingOnly: Bool)
    case node(NodeID, existingOnly: Bool)
    case service(ServiceID, existingOnly: Bool)
    case task(TaskID, existingOnly: Bool)
    case networkCreated(NetworkID)
    case networkRemoved(Shared<Network>)
    case detach(NodeID, from: NetworkID)
    case freeNetwork(Shared<Network>)
    case serviceCreated(ServiceID)
    case serviceUpdated(ServiceID)
    case serviceRemoved(Shared<Service>)
    case nodeChanged(NodeID)
    case nodeRemoved(Shared<Node>)
    case taskNew(TaskID)
    case taskEnded(Shared<SwarmTask>)
    case commit
    case retryNetworks(after: NetworkID?)
    case retryServices(after: ServiceID?)
    case retryTasks(after: UInt64?)
    case settle(retried: Bool)
  }

  /// The allocation failures since the last call of `takeAllocationFailures()`, for the manager to log. Only the first
  /// 20 are kept.
  var failures: [DaemonLogError] = []
  var networks = NetworkAllocator(pools: DefaultAddressPool.swarm)
  var ports = PortAllocator()
  var ingress: NetworkID?
  /// The tasks to allocate at the end of this commit, in order of arrival.
  var pendingTasks = TaskAllocationQueue()
  /// The tasks whose allocation failed while the current store commit was being handled.
  var failedNow = TaskAllocationQueue()
  /// The tasks whose allocation failed earlier and will be retried.
  var unallocated = TaskAllocationQueue()
  var unallocatedNetworks = SortedMap<NetworkID, AllocationError>()
  /// The services whose allocation failed, with their errors. Each service is stored as the failed attempt left it,
  /// because that attempt may have released some of its ports or addresses.
  var unallocatedServices = SortedMap<ServiceID, (service: Service, reason: AllocationError)>()
  var lastRetry = Instant.zero
  var somethingWasFreed = false

  /// How many live tasks a node has on each overlay network.
  private var taskCountsByNodeAndNetwork = SortedMap<NodeNetworkIDPair, Int>()
  /// The nodes that may lack a network address, or hold one that they no longer need. Any change of a task on such a
  /// node triggers a check of its addresses. Other nodes are checked only when the node changes or needs different
  /// networks.
  var nodesToCheck = SortedMap<NodeID, EmptyMapValue>()
  private var queue: [QueuedAllocationStep] = []
  private var queueHead = 0
  /// A stack of follow-up work, which runs before the rest of the queue.
  private var next: [QueuedAllocationStep] = []

  public init() {}

  /// Returns why a service's allocation failed, or nil if it succeeded or was not attempted.
  public func allocationError(of service: ServiceID) -> AllocationError? { unallocatedServices[service]?.reason }
  /// Returns why a network's allocation failed, or nil if it succeeded or was not attempted.
  public func allocationError(of network: NetworkID) -> AllocationError? { unallocatedNetworks[network] }
  /// Returns why a task's allocation failed, or nil if it succeeded or was not attempted.
  public func allocationError(of task: TaskID) -> AllocationError? {
    unallocated.allocationError(of: task) ?? failedNow.allocationError(of: task)
  }

  // MARK: LeaderComponent

  /// Queues two passes over all objects in the store. The first pass reserves the existing allocations again, and the
  /// second allocates whatever is missing.
  public mutating func start(with store: Store, at now: Instant, rng: inout SeededRNG) {
    networks = NetworkAllocator(pools: Allocator.addressPools(of: store.cluster?.value))
    lastRetry = now
    ingress = store.ingressNetwork?.value.id
    queue = ingress == nil ? [] : [.adoptIngress, .boundary]
    for (_, box) in store.tasks { _ = countTaskReturningNetworksChanged(for: box.value, by: 1) }
    markAllNodesForAddressCheck(in: store)
    for existingOnly in [true, false] {
      queue += store.networks.keys.map { .network($0, existingOnly: existingOnly) } + [.boundary]
      queue += store.nodes.keys.map { .node($0, existingOnly: existingOnly) } + [.boundary]
      queue += store.services.keys.map { .service($0, existingOnly: existingOnly) } + [.boundary]
      for (id, box) in store.tasks where box.value.status.state <= .running {
        // A task without addresses has nothing to restore, one past PENDING without networks nothing to get.
        let hasAddresses = box.value.networks.contains { !$0.addresses.isEmpty }
        if existingOnly && !hasAddresses { continue }
        queue.append(.task(id, existingOnly: existingOnly))
      }
    }
  }

  /// Queues the work that a store event requires, if any.
  public mutating func handleStoreEvent(_ event: StoreEvent, in store: Store, at now: Instant, rng: inout SeededRNG) {
    switch event {
    case .network(nil, let new?):
      if new.value.spec.isIngress { markAllNodesForAddressCheck(in: store) }
      queue.append(.networkCreated(new.value.id))
    case .network(let old?, nil):
      markAllNodesForAddressCheck(in: store)
      queue.append(.networkRemoved(old))
    case .service(nil, let new?): queue.append(.serviceCreated(new.value.id))
    case .service(let old?, nil): queue.append(.serviceRemoved(old))
    case .service(_, let new?):
      if isBusy || !isAllocated(new.value) || ports.endpointLacksHostPorts(new.value) {
        queue.append(.serviceUpdated(new.value.id))
      }
    case .node(let old?, nil): queue.append(.nodeRemoved(old))
    case .node(_, let new?): enqueueNodeIfAddressesMayBeStale(new.value.id, in: store)
    case .task(let old, let new): handleTaskChanged(old: old?.value, new: new, sharedOld: old, in: store)
    case .network, .service, .node, .cluster, .secret, .config, .volume: break
    }
  }

  /// Queues the end-of-commit step, which allocates new tasks and retries failures.
  public mutating func didObserveCommit(in store: Store, at now: Instant, rng: inout SeededRNG) {
    let isDue = isRetryDue(at: now)
    if isBusy || isDue && (!unallocated.isEmpty || !unallocatedNetworks.isEmpty || !unallocatedServices.isEmpty) {
      queue.append(.commit)
    } else if isDue {
      lastRetry = now
      somethingWasFreed = false
    }
  }

  /// Whether any allocation work is queued.
  public var wantsToWrite: Bool { isBusy }

  /// Runs queued allocation work until the transaction is full. While a new leader restores allocations, each kind of
  /// object gets its own transaction.
  public mutating func writeChanges(_ tx: inout Transaction, rng: inout SeededRNG) {
    while !tx.isFull, let work = dequeueWork() {
      if case .boundary = work, !tx.changes.isEmpty { return }
      performAllocationWork(work, in: &tx)
    }
  }

  // MARK: The queue

  var isBusy: Bool { queueHead < queue.count || !next.isEmpty }

  func isRetryDue(at now: Instant) -> Bool { somethingWasFreed || now - lastRetry > Allocator.retryInterval }

  /// Pushes follow-up allocation work onto a stack that is processed before the main queue. The work that was pushed
  /// last runs first.
  mutating func pushFollowUpWork(_ work: QueuedAllocationStep) { next.append(work) }

  private mutating func dequeueWork() -> QueuedAllocationStep? {
    if let work = next.popLast() { return work }
    if queueHead == queue.count { return nil }
    defer {
      queueHead += 1
      if queueHead == queue.count {
        queue.removeAll(keepingCapacity: queue.count < 1024)
        queueHead = 0
      }
    }
    return queue[queueHead]
  }

  private mutating func performAllocationWork(_ work: QueuedAllocationStep, in tx: inout Transaction) {
    switch work {
    case .boundary: break
    case .adoptIngress: if let ingress { tryAllocateNetwork(ingress, in: &tx) }
    case .network(let id, let existingOnly): allocateNetworkAtLeaderStart(id, existingOnly: existingOnly, in: &tx)
    case .node(let id, let existingOnly): reconcileNodeAddresses(id, existingOnly: existingOnly, in: &tx)
    case .service(let id, let existingOnly): allocateServiceAtLeaderStart(id, existingOnly: existingOnly, in: &tx)
    case .task(let id, let existingOnly): allocateTaskAtLeaderStart(id, existingOnly: existingOnly, in: &tx)
    case .networkCreated(let id): handleNetworkCreated(id, in: &tx)
    case .networkRemoved(let box): handleNetworkRemoved(box, in: tx)
    case .detach(let node, let network): detachNode(node, from: network, in: &tx)
    case .freeNetwork(let box): freeNetwork(box.value)
    case .serviceCreated(let id): handleServiceCreated(id, in: &tx)
    case .serviceUpdated(let id): handleServiceUpdated(id, in: &tx)
    case .serviceRemoved(let box): handleServiceRemoved(box.value)
    case .nodeChanged(let id): handleNodeChanged(id, in: &tx)
    case .nodeRemoved(let box): handleNodeRemoved(box.value)
    case .taskNew(let id): enqueueTask(id, in: tx)
    case .taskEnded(let box): handleTaskEnded(box.value)
    case .commit: allocateQueuedTasks(in: &tx)
    case .retryNetworks(let after): retryFailedNetworkAllocations(after: after, in: &tx)
    case .retryServices(let after): retryFailedServiceAllocations(after: after, in: &tx)
    case .retryTasks(let after): retryFailedTaskAllocations(after: after, in: &tx)
    case .settle(let retried): finishAllocationRound(didRetryFailedAllocations: retried, at: tx.now)
    }
  }

  // MARK: Observing the store

  private mutating func handleTaskChanged(
    old: SwarmTask?, new: Shared<SwarmTask>?, sharedOld oldBox: Shared<SwarmTask>?, in store: Store
  ) {
    let hasLost = old.map { countTaskReturningNetworksChanged(for: $0, by: -1) } ?? false
    let hasGained = new.map { countTaskReturningNetworksChanged(for: $0.value, by: 1) } ?? false
    let moved = hasLost || hasGained
    guard let box = new ?? oldBox else { return }
    let task = box.value
    if new == nil || task.status.state > .running {
      // A task that had already ended has no addresses left to free.
      let wasAlive = old.map { $0.status.state <= .running } ?? true
      if wasAlive && (!task.networks.isEmpty || old?.status.state == .new) { queue.append(.taskEnded(box)) }
      if let node = task.nodeID, moved || nodesToCheck.contains(node) {
        enqueueNodeIfAddressesMayBeStale(node, in: store)
      }
      return
    }
    if let node = task.nodeID, moved || nodesToCheck.contains(node) {
      enqueueNodeIfAddressesMayBeStale(node, in: store)
    }
    if task.status.state < .pending { queue.append(.taskNew(task.id)) }
  }

  /// Queues a node for reallocation if it may lack an address that it needs, or hold an address that it does not need.
  private mutating func enqueueNodeIfAddressesMayBeStale(_ id: NodeID, in store: Store) {
    guard let node = store.nodes[id]?.value else { return }
    if isBusy || !hasRequiredAddresses(node) {
      queue.append(.nodeChanged(id))
    } else {
      nodesToCheck[id] = nil
    }
  }

  private mutating func markAllNodesForAddressCheck(in store: Store) {
    for (id, _) in store.nodes { nodesToCheck[id] = EmptyMapValue() }
  }

  /// Returns whether a node has an allocated address on the ingress network and on each overlay network of its tasks,
  /// and on no other network.
  func hasRequiredAddresses(_ node: Node) -> Bool {
    var wanted: [NetworkID] = []
    for (key, _) in taskCountsByNodeAndNetwork.entries(from: NodeNetworkIDPair(node.id, NetworkID(raw: 0))) {
      if key.node != node.id { break }
      wanted.append(key.network)
    }
    if let ingress, !wanted.contains(ingress) { wanted.append(ingress) }
    guard node.attachments.count == wanted.count else { return false }
    return node.attachments.allSatisfy {
      wanted.contains($0.network.value.id) && networks.isAllocated($0, of: node.id)
    }
  }

  /// Updates the per-network task counts of the task's node: adds `delta` for each overlay network that the task uses.
  /// Returns true if the node now needs a different set of networks.
  private mutating func countTaskReturningNetworksChanged(for task: SwarmTask, by delta: Int) -> Bool {
    guard let node = task.nodeID, task.status.state <= .running else { return false }
    var changed = false
    for attachment in task.networks where attachment.network.value.isOverlay {
      let key = NodeNetworkIDPair(node, attachment.network.value.id)
      let sum = (taskCountsByNodeAndNetwork[key] ?? 0) + delta
      taskCountsByNodeAndNetwork[key] = sum == 0 ? nil : sum
      if sum == 0 || sum == delta { changed = true }
    }
    return changed
  }

  /// Returns the cluster's address pools, or Docker's default pools if it has none. The cluster's subnet size does not
  /// apply to the default pools.
  private static func addressPools(of cluster: Cluster?) -> [DefaultAddressPool] {
    guard let cluster, !cluster.defaultAddressPool.isEmpty else { return DefaultAddressPool.swarm }
    return cluster.defaultAddressPool.compactMap { text in
      guard let block = IPv4AddressWithPrefix(text)?.subnet, (block.prefixLength...32).contains(Int(cluster.subnetSize))
      else {
        return nil
      }
      return DefaultAddressPool(block, subnetLength: Int(cluster.subnetSize))
    }
  }
}

extension Network {
  /// Whether this is an overlay network, on which nodes need a load balancer address.
  ///
  /// Source: moby/swarmkit `network.go` (`isOverlayNetwork`).
  var isOverlay: Bool { driverState?.name == "overlay" || spec.driver?.name == "overlay" }
}
