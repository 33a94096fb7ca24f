import SimBase
import SwarmModel

/// A node's readiness, task count and unreserved CPU and memory, which the scheduler reads for every placement. These
/// fields are stored apart from `SchedulerNodeState`, so that scanning thousands of nodes touches little memory.
struct NodeSchedulingCapacity: Sendable {
  /// Whether the node's state is READY and its availability is active, so that it accepts new tasks.
  var isReady: Bool
  /// Whether tasks have failed on the node recently.
  var hasFailures = false
  /// The number of tasks that are desired to run.
  var active: Int32 = 0
  /// The unreserved CPU, in billionths of a core.
  var nanoCPUs: Int64
  /// The unreserved memory, in bytes.
  var memoryBytes: Int64

  /// Creates the resource record of a node that has no tasks yet.
  init(_ node: Node) {
    isReady = node.status.state == .ready && node.spec.availability == .active
    nanoCPUs = node.description?.resources.nanoCPUs ?? 0
    memoryBytes = node.description?.resources.memoryBytes ?? 0
  }

  mutating func reserve(_ reservation: Resources) {
    nanoCPUs -= reservation.nanoCPUs
    memoryBytes -= reservation.memoryBytes
  }

  mutating func release(_ reservation: Resources) {
    nanoCPUs += reservation.nanoCPUs
    memoryBytes += reservation.memoryBytes
  }
}

/// The scheduler's state for one node: its store object, tasks, generic resources and host ports. The most frequently
/// read fields are kept separately, in `NodeSchedulingCapacity`.
///
/// Source: moby/swarmkit `manager/scheduler/nodeinfo.go`.
struct SchedulerNodeState: Sendable {
  var node: Shared<Node>
  /// The node's tasks, with their assigned generic resources.
  var tasks = SortedMap<TaskID, TaskWithPlacement>()
  /// The node's unclaimed generic resources.
  var generic: [GenericResource]
  /// The host-mode ports that the node's tasks use.
  private(set) var hostPorts: [HostPort] = []
  /// The node's recent task failures. Entries older than five minutes may not have been dropped yet.
  var failures = TaskFailureHistory()

  /// Creates the state of a node without tasks.
  init(_ node: Shared<Node>) {
    self.node = node
    generic = node.value.description?.resources.generic ?? []
  }

  mutating func reservePorts(_ ports: [HostPort]) {
    for port in ports where !hostPorts.contains(port) { hostPorts.append(port) }
  }

  mutating func releasePorts(_ ports: [HostPort]) {
    for port in ports { hostPorts.removeAll { $0 == port } }
  }
}

/// The times of recent task failures on a node, by service and spec version.
///
/// Source: moby/swarmkit `nodeinfo.go` (`taskFailed`, `countRecentFailures`).
struct TaskFailureHistory: Sendable {
  /// How long a failure counts against a node. Source: `monitorFailures`.
  static let window = Duration.minutes(5)
  /// The number of recent task failures from which the scheduler prefers other nodes. Source: swarmkit's `maxFailures`.
  static let limit = 5

  private struct ServiceFailureTimes: Sendable {
    var service: ServiceID
    var specVersion: UInt64
    var instants: [Instant]
  }

  private var histories: [ServiceFailureTimes] = []

  /// Records a task failure for this service and spec version, and drops expired failures.
  mutating func recordFailure(of service: ServiceID, specVersion: UInt64, at now: Instant) {
    for index in histories.indices { histories[index].instants.removeAll { now - $0 >= TaskFailureHistory.window } }
    histories.removeAll { $0.instants.isEmpty }
    if let index = histories.firstIndex(where: { $0.service == service && $0.specVersion == specVersion }) {
      histories[index].instants.append(now)
    } else {
      histories.append(ServiceFailureTimes(service: service, specVersion: specVersion, instants: [now]))
    }
  }

  /// Returns how many tasks of this service and spec version failed in the last five minutes.
  func recentFailureCount(of service: ServiceID, specVersion: UInt64, at now: Instant) -> Int {
    let history = histories.first { $0.service == service && $0.specVersion == specVersion }
    return history?.instants.count { now - $0 <= TaskFailureHistory.window } ?? 0
  }
}
