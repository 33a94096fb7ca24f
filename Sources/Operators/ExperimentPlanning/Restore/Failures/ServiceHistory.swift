import Causes
import EngineAPI
import EngineTypes
import SimBase
import SwarmModel
import SwarmWorker

/// What the present and ended tasks of a captured service show.
package struct ServiceHistory: Sendable {
  let records: [TaskRecord]
  /// The spec to which a rollback returns; nil if there is none, or the capture lacks it.
  package let previousSpec: ServiceSpec?
  private(set) var failures: [ServiceFailure] = []
  /// By their IDs, the failed tasks that no running task has replaced.
  private let latestFailures: [String?: TaskRecord]
  /// The earlier versions whose tasks have run without failing.
  private var workingVersions: [TaskRecord.Version] = []

  /// `machines` has the name of each node's machine by its captured ID.
  init(
    of service: JSON, spec: ServiceSpec, tasks: [JSON], ended: [JSON], machines: [String: String],
    capturedAt: Timestamp?
  ) {
    previousSpec = service["PreviousSpec"].isNull ? nil : ServiceSpec(examining: service["PreviousSpec"])
    let current = TaskRecord.Version(.current, spec)
    let previous = previousSpec.map { TaskRecord.Version(.previous, $0) }
    records = (tasks + ended).enumerated().compactMap { index, task in
      guard let node = machines[task["NodeID"].string ?? ""] else { return nil }
      return TaskRecord(
        task, node: node, isLatest: index < tasks.count, current: current, previous: previous, capturedAt: capturedAt)
    }
    latestFailures = Dictionary(records.filter { $0.isLatest && $0.hasFailed }.map { ($0.id, $0) }) { $1 }
    let hasUnplacedTask = tasks.contains {
      TaskState(capturedName: $0["Status"]["State"]) < .assigned && $0["DesiredState"] != "shutdown"
    }
    var groups: [[TaskRecord]] = [.current, .previous].map { origin in records.filter { $0.version.origin == origin } }
    // Earlier versions can be told apart only by their images.
    let earlier = records.filter {
      $0.version.origin == .earlier && ![current.image, previous?.image].contains($0.version.image)
    }
    groups += Dictionary(grouping: earlier, by: \.version.image).sorted { $0.key < $1.key }.map(\.value)
    for group in groups {
      if let failure = ServiceFailure(among: group, hasUnplacedTask: hasUnplacedTask && !spec.mode.isJob) {
        failures.append(failure)
      } else if let record = group.first(where: \.hasStarted), record.version.origin != .current {
        workingVersions.append(record.version)
      }
    }
  }

  func record(ofTask id: String?) -> TaskRecord? { latestFailures[id] }

  /// Whether a task of the previous spec has run, and none keeps failing.
  package var hasRunPreviousSpec: Bool { workingVersions.contains { $0.origin == .previous } }

  /// Whether tasks keep failing, or some slot's last task has failed.
  package var isFailing: Bool {
    failures.contains(where: \.isOfCurrentSpec) || !latestFailures.isEmpty
  }

  /// Returns the failure that a new spec may or may not end; nil if there is no such doubt.
  package func failureInDoubt(with spec: ServiceSpec) -> ServiceFailure? {
    let hasWorked = workingVersions.contains { version in
      let known: [TaskSetting] = version.origin == .earlier ? [.image] : TaskSetting.allCases
      return known.allSatisfy { $0.condition(in: spec) == $0.condition(in: version.spec) }
    }
    return hasWorked ? nil : failures.first { $0.isInDoubt(with: spec) }
  }
}
