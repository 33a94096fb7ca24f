import ClusterControl
import SimBase
import SimKernel
import World

/// Watches a scenario: keeps the probes on a surviving node, and records lost requests and missing replicas.
final class ScenarioMonitor {
  struct LostRequest {
    let time: Duration
    let outcome: ProbeFailure
  }

  private struct ActiveProbe {
    let entry: HostID
    let began: Duration
    let running: any RunningProbe
  }

  /// The node from which the cluster is observed. It is the first node that no fault has affected, and managers are
  /// preferred.
  private(set) var observer: HostID = HostID(0)
  private(set) var replicaCounts: ReplicaCounts
  /// The lost requests of each probe.
  private(set) var losses: [[LostRequest]]
  /// For each service, the periods during which a task received traffic before its server was listening.
  private var notListeningTimes: [[Outage]]
  /// The last time at which the cluster was disrupted. A disruption is a lost request, a missing replica, a missing
  /// leader, or a recovery in progress.
  private(set) var lastDisruption: Duration = .zero
  private(set) var lastLoss: Duration?
  /// For each service, the periods during which the service was down while a new task waited to pass its health check.
  private var healthWaits: [[Outage]]
  private let application: ApplicationDescription
  private let backend: any ExperimentBackend
  private let steady: SteadyState
  private let began: Instant
  private var senders: [ActiveProbe?]
  private var services: [ScenarioResult.AvailabilityMeasurement]
  private var desired: [Int]
  private var avoided: Set<HostID>?
  private var lastSample: Duration = .zero
  private let names: [String]

  init(of steady: SteadyState, application: ApplicationDescription, on backend: any ExperimentBackend) {
    self.application = application
    self.steady = steady
    self.backend = backend
    began = backend.now
    names = steady.replicas.keys
    desired = steady.replicas.values
    services = names.map { ScenarioResult.AvailabilityMeasurement(name: $0, service: $0) }
    senders = steady.probes.map { _ in nil }
    losses = steady.probes.map { _ in [] }
    notListeningTimes = names.map { _ in [] }
    healthWaits = names.map { _ in [] }
    replicaCounts = backend.countReplicas(of: names, from: observer)
  }

  var elapsed: Duration { backend.now - began }
  var isAtFullStrength: Bool { !services.contains(where: \.endsShort) }
  /// Whether a recovery or an update is in progress.
  var isProgressing: Bool {
    replicaCounts.isUpdating || replicaCounts.services.contains { $0.notListening + $0.awaitingHealth > 0 }
  }

  /// Returns whether a task of a service is starting, or any update is in progress.
  func isRecovering(_ service: String) -> Bool {
    guard let counts = names.firstIndex(of: service).map({ replicaCounts.services[$0] }) else { return false }
    return replicaCounts.isUpdating || counts.notListening + counts.awaitingHealth > 0
  }

  func periodsNotListening(of service: String) -> [Outage] {
    names.firstIndex(of: service).map { notListeningTimes[$0] } ?? []
  }

  /// Returns the longest time for which a service was down while a new task waited for its health check.
  func longestHealthWait(of service: String) -> Duration {
    names.firstIndex(of: service).flatMap { healthWaits[$0].map { $0.end - $0.start }.max() } ?? .zero
  }

  /// Returns whether a service has no task that serves requests. For a member of a clustered data store, returns
  /// whether the store has lost its quorum.
  private func isDown(_ service: String) -> Bool {
    let description = application[service]
    if description.members.isEmpty { return servingReplicaCount(service) == 0 }
    return description.members.reduce(0) { $0 + servingReplicaCount($1) } < description.quorum
  }

  func servingReplicaCount(_ service: String) -> Int {
    names.firstIndex(of: service).map { replicaCounts.services[$0].serving } ?? 0
  }

  /// Starts the probes, or moves them away from nodes that a fault is about to hit, as a load balancer would.
  func startOrMoveProbes(avoiding affectedNodes: Set<HostID>) {
    if exchange(&avoided, with: affectedNodes) == affectedNodes { return }
    observer = backend.firstNodeNames.indices.map { HostID($0) }.first { !affectedNodes.contains($0) } ?? observer
    collectLostRequests()
    for (index, probe) in steady.probes.enumerated() {
      let entry = steady.probeTargetNode(of: probe, excluding: affectedNodes, on: backend)
      if let sender = senders[index], !affectedNodes.contains(sender.entry) || sender.entry == entry { continue }
      senders[index]?.running.stop()
      senders[index] = ActiveProbe(entry: entry, began: elapsed, running: backend.startProbe(probe, at: entry))
    }
  }

  func sampleAvailability() {
    let previous = lastSample
    let now = elapsed
    replicaCounts = backend.countReplicas(of: names, from: observer)
    lastSample = now
    for (index, count) in replicaCounts.services.enumerated() {
      desired[index] = count.desired ?? desired[index]
      services[index].endsShort = count.serving < desired[index]
      services[index].endsInOutage = isDown(names[index]) && desired[index] > 0
      if services[index].endsShort { services[index].shortages.appendOrExtendOutage(from: previous, to: now) }
      if services[index].endsInOutage { services[index].outages.appendOrExtendOutage(from: previous, to: now) }
      if count.serving == 0, count.awaitingHealth > 0 {
        healthWaits[index].appendOrExtendOutage(from: previous, to: now)
      }
      if count.notListening > 0 { notListeningTimes[index].appendOrExtendOutage(from: previous, to: now) }
    }
    collectLostRequests()
    if !isAtFullStrength || isProgressing || replicaCounts.leader == nil { lastDisruption = now }
  }

  private func collectLostRequests() {
    for (index, sender) in senders.enumerated() {
      guard let sender else { continue }
      for (number, outcome) in sender.running.takeLostRequests() {
        losses[index].append(
          LostRequest(time: sender.began + steady.probes[index].interval * Int64(number), outcome: outcome))
        lastDisruption = elapsed
        lastLoss = elapsed
      }
    }
  }

  func stopProbes() { for sender in senders { sender?.running.stop() } }

  /// Waits for the requests in flight, and returns the measurements.
  func finishMeasurements() throws(ExperimentError) -> ScenarioResult {
    var result = ScenarioResult()
    result.window = lastSample
    result.services = services
    result.gaps = steady.gaps
    result.unmeasured = steady.unmeasured
    try backend.advanceTime(until: backend.now + (steady.probes.map(\.timeout).max() ?? .zero))
    collectLostRequests()
    for (probe, all) in zip(steady.probes, losses) {
      let times = all.map(\.time).filter { $0 < lastSample }
      let outages = Outage.groupIntoOutages(lossTimes: times, requestInterval: probe.interval)
      result.ports.append(
        ScenarioResult.AvailabilityMeasurement(
          name: probe.name, service: probe.routedTo ?? probe.service, outages: outages,
          endsInOutage: outages.last.map { lastSample - $0.end < .seconds(1) } ?? false,
          requests: Int((lastSample + probe.interval - .nanoseconds(1)).nanoseconds / probe.interval.nanoseconds),
          lost: times.count))
    }
    return result
  }
}

extension [Outage] {
  fileprivate mutating func appendOrExtendOutage(from start: Duration, to end: Duration) {
    if last?.end == start { self[count - 1].end = end } else { append(Outage(start: start, end: end)) }
  }
}
