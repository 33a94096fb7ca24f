import Applications
import Causes
import ExperimentPlanning
import Harm
import ServiceReading
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore
import World

/// What a planned command did to the swarm in one run.
package struct SwarmChanges: Sendable {
  /// Docker's error, if the command failed.
  package var commandError: String?
  package var objects: [ObjectChange] = []
  package var doubts: [SettingDoubt] = []
  package var tasks: [TaskChange] = []
  package var dataLeftBehind: [DataLeftBehind] = []
  /// The reasons why the swarm does not reach the state that it was given, by the name of their service.
  package var problems: [Cause] = []
  /// The services whose tasks were already starting, restarting or being updated.
  package var unstableServices: [String] = []
  /// The error of each service whose failures are not the command's doing.
  package var lastingFailures: SortedMap<String, String> = [:]
  /// The services whose spec has changed, and whose waiting task found a node only afterwards.
  package var servicesWithOldPendingTasks: [String] = []
  /// The specs of the tasks that were given to nodes.
  package var placements: [SpecPlacement] = []
  /// The time until the last change; nil if the swarm had not settled at the end of the run.
  package var duration: Duration?
}

/// Follows the leader's store during a dry run. Unlike `ScenarioMonitor`, it also sees new services and jobs.
struct SwarmChangeTracker {
  /// Whether an update is in progress, or a task is starting.
  private(set) var isBusy: Bool = false
  /// When the tasks of each service last changed. The key nil stands for the services and nodes themselves.
  private var lastChanges: [ServiceID?: Duration] = [:]
  private var commandError: String?
  private let before: Store
  private var latest: Store
  /// The specs that the command wrote, which an automatic rollback may replace later.
  private var afterCommand: Store
  /// For each service, the specs of the tasks that nodes have got since the command, and those nodes.
  private var assignments: [ServiceID: [(spec: Shared<ServiceSpec>, nodes: Set<NodeID>)]] = [:]

  init(from store: Store) {
    before = store
    latest = store
    afterCommand = store
  }

  /// The IDs of the nodes that the command has drained or removed.
  var withdrawnNodeIDs: [String] {
    let withdrawn = before.nodes.values.map(\.value).filter { node in
      node.spec.availability != .drain && afterCommand.nodes[node.id]?.value.spec.availability ?? .drain == .drain
    }
    return withdrawn.map(\.id.description)
  }

  mutating func recordCommand(error: String?) {
    commandError = error
    afterCommand = latest
  }

  mutating func sample(_ store: Store, at time: Duration) {
    let previous = exchange(&latest, with: store)
    if !store.services.sharesStorage(with: previous.services) || !store.nodes.sharesStorage(with: previous.nodes) {
      lastChanges[nil] = time
    } else if store.tasks.sharesStorage(with: previous.tasks) {
      return
    }
    store.tasks.forEachChange(since: previous.tasks) { _, old, new in
      if old?.value.status.state != new?.value.status.state { lastChanges[(new ?? old)?.value.serviceID] = time }
      let wasUnstarted = old?.value.status.state ?? .new < .running
      if let task = new?.value, wasUnstarted, task.status.state >= .assigned { recordAssignment(of: task) }
    }
    isBusy = store.services.contains { $0.value.value.isUpdating } || store.tasks.contains { $0.value.value.isStarting }
  }

  private mutating func recordAssignment(of task: SwarmTask) {
    guard let service = task.serviceID, let node = task.nodeID else { return }
    if let index = assignments[service]?.firstIndex(where: { $0.spec.value == task.serviceSpec.value }) {
      assignments[service]?[index].nodes.insert(node)
    } else {
      assignments[service, default: []].append((task.serviceSpec, [node]))
    }
  }

  /// Returns the calls, the folders and the tolerance of faults that the command has taken away.
  func losses(in application: ApplicationDescription, hasQuorum: Bool) -> [Loss] {
    CallComparison(before: before, after: afterCommand).losses { application[$0].dependencies.map(\.service) }
      + HostFolderComparison(before: before, after: afterCommand).losses { application[$0].possiblePaths }
      + (hasQuorum ? ToleranceLoss(before: before, after: latest).losses : [])
  }

  func changes(of plan: ExperimentPlan, from steady: SteadyState, harm: HarmRecord, lostNodes: Set<String>)
    -> SwarmChanges
  {
    let hasQuorum = !harm.contains(.quorumLost, of: "")
    let application = plan.application
    let capturedKinds = plan.restore?.failureKinds ?? [:]
    var changes = SwarmChanges(commandError: commandError)
    changes.objects = ObjectChange.changes(
      from: before, to: afterCommand, showsHarmlessValues: plan.spec.showsHarmlessValues)
    let review = SettingReview(
      before: before, after: afterCommand, application: application, restore: plan.restore,
      jointChanges: CallComparison(before: before, after: afterCommand).jointChanges,
      wasServing: steady.replicas.contains)
    changes.doubts = changes.objects.flatMap(review.doubts(about:))
    if !hasQuorum {
      let evidence = "The swarm loses its quorum: no task is replaced, and no command works"
      changes.problems.append(Cause(.lostQuorum, of: .swarm, evidence: evidence))
    }
    var hasSettled = hasQuorum
    var lastChange = lastChanges[nil] ?? .zero
    for id in Set(before.services.keys + latest.services.keys).sorted() {
      let comparison = ServiceTaskComparison(
        id: id, before: before, after: latest, unrecordedLostNodes: hasQuorum ? [] : lostNodes)
      let tasks = comparison.changes
      guard let name = tasks.first?.service ?? latest.services[id]?.value.name else { continue }
      changes.placements += (assignments[id] ?? []).map {
        SpecPlacement($0.spec.value, nodes: $0.nodes, before: before, after: latest, machines: steady.nodeNames)
      }
      let hadLastingTask = steady.replicas.contains(name)
      if comparison.keepsFailingAsBefore(
        tasks, hadLastingTask: hadLastingTask, capturedKinds: capturedKinds[name] ?? [])
      {
        changes.lastingFailures[name] = tasks.first { $0.kind == .failing }?.reason ?? "its tasks end"
        continue
      }
      if isRoutineRun(tasks, of: id) { continue }
      lastChange = max(lastChange, lastChanges[id] ?? .zero)
      changes.tasks += tasks
      if !tasks.isEmpty, comparison.wasUnstable, capturedKinds[name] == nil { changes.unstableServices.append(name) }
      changes.dataLeftBehind += DataLeftBehind.find(in: comparison, changes: tasks, application: application)
      guard let service = latest.services[id]?.value else { continue }
      if comparison.placesTaskOfEarlierVersion { changes.servicesWithOldPendingTasks.append(name) }
      if let (kind, evidence) = problem(of: service, tasks: tasks, harm: harm) {
        changes.problems.append(Cause(kind, of: .service(name), evidence: evidence))
      }
      let isStarting = latest.tasks(of: id).contains { $0.value.isStarting || $0.value.awaitsRestart }
      let keepsFailing = tasks.contains { $0.kind == .failing && $0.newNode != nil }
      if !tasks.isEmpty, service.isUpdating || isStarting || keepsFailing { hasSettled = false }
    }
    changes.problems.sort { $0.subject.service < $1.subject.service }
    if hasSettled { changes.duration = lastChange }
    return changes
  }

  /// A periodic job goes on running without the command, unless that changes it or takes away its nodes.
  private func isRoutineRun(_ tasks: [TaskChange], of id: ServiceID) -> Bool {
    guard let spec = before.services[id]?.value.spec.value, spec == latest.services[id]?.value.spec.value else {
      return false
    }
    if tasks.contains(where: { $0.kind == .unplaced || $0.kind == .failing }) { return false }
    return ServiceLifetime(of: spec) == .periodic && withdrawnNodeIDs.isEmpty
  }

  private func problem(of service: Service, tasks: [TaskChange], harm: HarmRecord)
    -> (kind: Cause.Kind, evidence: String)?
  {
    let stored = latest.tasks(of: service.id).map(\.value)
    let failed = stored.filter { !before.tasks.contains($0.id) && !$0.status.error.isEmpty }
    let cause = failed.map { ": " + $0.status.error }.min() ?? ""
    if harm.contains(.updatePaused, of: service.name) {
      return (.updateFailed, "The update of \(service.name) fails and is paused\(cause)")
    }
    if harm.contains(.updateRolledBack, of: service.name) {
      return (.updateFailed, "The update of \(service.name) fails and is rolled back\(cause)")
    }
    if harm.contains(.updateEndless, of: service.name), stored.contains(where: { $0.isWanted && $0.isUnplaced }) {
      return (.updateStuck, "The update of \(service.name) never ends, as a new task cannot be placed")
    }
    let wasPeriodic = before.services[service.id].map { ServiceLifetime(of: $0.value.spec.value) } == .periodic
    if wasPeriodic, !service.spec.value.restartsForEver, harm.contains(.serviceDown, of: service.name) {
      return (.notRestarted, "\(service.name) runs periodically, and its new restart policy puts an end to that")
    }
    if tasks.contains(where: { $0.kind == .failing }) {
      return (.tasksFail, "New tasks of \(service.name) do not stay up")
    }
    let isDown = !stored.contains { $0.isWanted && !$0.isUnplaced }
    return isDown && tasks.contains { $0.kind == .unplaced }
      ? (.noSuitableNode, "No task of \(service.name) can run") : nil
  }
}
