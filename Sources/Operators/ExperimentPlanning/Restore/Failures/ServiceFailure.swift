import Causes
import Engine
import ServiceReading
import SimBase
import SwarmModel
import SwarmWorker

/// A way in which the tasks of one version of a service keep failing, other than for the lack of a `TaskNeed`.
package struct ServiceFailure: Sendable {
  /// The last task that failed in this way.
  private let example: TaskRecord
  /// The machines on which tasks fail; nil if none has worked anywhere.
  private let nodes: [String]?
  private let hasRunningTask: Bool

  /// A program that fails after more than this has worked, and its end says nothing about the next task.
  private static let longestLifetime: Duration = .hours(1)

  /// Examines the tasks of one version. Returns nil if they work, or have worked since they last failed.
  init?(among records: [TaskRecord], hasUnplacedTask: Bool) {
    let isRunning = records.contains { $0.state == .running }
    let slots = Dictionary(grouping: records, by: \.slot).sorted { $0.key < $1.key }.map(\.value)
    let failed = slots.flatMap { Self.tellingFailures(inSlot: $0, needsRepetition: isRunning || hasUnplacedTask) }
    guard let last = failed.min(by: { $0.age < $1.age }) else { return nil }
    let alike = failed.filter { $0.failure?.kind == last.failure?.kind }
    let isAtStart = last.hasFailedAtStart
    let provingTime: Duration = isAtStart ? .zero : (alike.map { $0.age - $0.statusAge }.max() ?? .zero) * 2
    let working = records.filter { record in
      switch record.state {
      case .running: record.statusAge >= provingTime
      case .shutdown: record.hasStarted && record.lifetime >= provingTime && record.statusAge < last.statusAge
      case .complete where ServiceLifetime(of: record.version.spec) == .periodic: record.statusAge < last.statusAge
      default: record.state == .complete && record.version.spec.mode.isJob
      }
    }
    example = last
    hasRunningTask = isRunning
    if working.isEmpty {
      nodes = nil
      return
    }
    let suspects = alike.filter { record in
      let lasts = record.isRecent || record.failure?.kind == .portInUse
      return lasts && !working.contains { $0.node == record.node }
    }
    let failing = Dictionary(grouping: suspects, by: \.node).filter { isAtStart || $0.value.count > 1 }
    if failing.isEmpty { return nil }
    nodes = failing.keys.sorted()
  }

  /// Returns the failures of a slot that say something about its next task. A program also ends when its node or engine
  /// does, so one exit proves nothing while another task runs or waits for a node.
  private static func tellingFailures(inSlot records: [TaskRecord], needsRepetition: Bool) -> [TaskRecord] {
    let failed = records.filter { record in
      record.hasFailed && record.lackedNeed == nil && record.lifetime < longestLifetime
        && (record.failure == nil || record.failure?.kind.likelyCauses != nil)
    }
    // A node that comes back reports the end of tasks that were replaced long ago.
    let exits = failed.filter { record in
      !record.hasFailedAtStart && !records.contains { $0.age < record.age && $0.age > record.statusAge + .seconds(5) }
    }
    let lifetimes = exits.map(\.lifetime).sorted()
    let isRepeated = exits.count > 2 || exits.count == 2 && lifetimes[1] < lifetimes[0] * 2 + .seconds(10)
    return failed.filter(\.hasFailedAtStart) + (isRepeated || !needsRepetition ? exits : [])
  }

  private var kind: TaskFailure.Kind? { example.failure?.kind }
  private var knowsOnlyImage: Bool { example.version.origin == .earlier }
  private var likelyCauses: [TaskSetting] { knowsOnlyImage ? [.image] : kind?.likelyCauses ?? TaskSetting.allCases }
  private var possibleCauses: [TaskSetting] { knowsOnlyImage ? [.image] : kind?.possibleCauses ?? TaskSetting.allCases }

  var isOfCurrentSpec: Bool { example.version.origin == .current }
  package var error: String { example.error }

  /// A report line that says how a lab repeats the failure.
  var note: String {
    let place = nodes.map { " on " + $0.joined(separator: ", ") } ?? ""
    let causes = likelyCauses == TaskSetting.allCases ? ["its container's settings"] : likelyCauses.map(\.words)
    return "its tasks fail\(place) (\(error)); here they do until a change of \(causes.joined(separator: " or "))"
  }

  private func differs(_ spec: ServiceSpec, inAnyOf settings: [TaskSetting]) -> Bool {
    settings.contains { $0.condition(in: spec) != $0.condition(in: example.version.spec) }
  }

  /// Returns whether the tasks of a spec fail in a lab.
  package func isLikely(with spec: ServiceSpec) -> Bool { !differs(spec, inAnyOf: likelyCauses) }

  /// Returns whether a spec has a change that may or may not end the failure.
  func isInDoubt(with spec: ServiceSpec) -> Bool {
    // The failure of an earlier version may have come from another setting than its image.
    if knowsOnlyImage { return isLikely(with: spec) }
    if !isOfCurrentSpec, !isLikely(with: spec) { return false }
    guard differs(spec, inAnyOf: possibleCauses), !differs(spec, inAnyOf: kind?.certainCauses ?? []) else {
      return false
    }
    if kind == .unhealthy { return spec.task.container?.healthcheck?.test.first != "NONE" }
    let liftsLimit = differs(spec, inAnyOf: [.memory]) && spec.task.resources?.limits?.memoryBytes ?? 0 == 0
    return !(kind == .killed && liftsLimit)
  }

  /// Returns the rules with which a lab's agents repeat the failure.
  func rules(of service: String, presuming repair: Presumptions.Repair?) -> [CapturedFailure] {
    func rule(_ settings: [TaskSetting], of spec: ServiceSpec) -> CapturedFailure {
      var rule = CapturedFailure(effect, conditions: settings.map { $0.condition(in: spec) })
      rule.service = service
      rule.nodes = nodes
      rule.error = example.errorWithoutStage
      rule.exitCode = Int32(clamping: max(1, example.exitCode ?? 1))
      rule.lifetime = example.lifetime
      return rule
    }
    let likely = rule(likelyCauses, of: example.version.spec)
    switch repair {
    case nil: return [likely]
    case .works?: return knowsOnlyImage ? [] : [rule(possibleCauses, of: example.version.spec)]
    case .fails(let spec)?: return [likely, rule(TaskSetting.allCases, of: spec)]
    }
  }

  private var effect: CapturedFailure.Effect {
    switch kind {
    case .unhealthy?: hasRunningTask ? .turnsUnhealthy : .neverHealthy
    case .killed?, .nonZeroExit?: .exits
    default: example.state == .rejected ? .rejected : .notStarted
    }
  }
}

extension TaskRecord {
  /// The error that a lab shows for the task. It has the kind of the real one.
  var error: String {
    guard let kind = failure?.kind, kind.isAfterStart, let exitCode, exitCode != 0 else {
      return (state == .failed ? "starting container failed: " : "") + errorWithoutStage
    }
    return "task: non-zero exit (\(exitCode))" + (kind == .unhealthy ? ": " + kind.errorPhrase : "")
  }

  fileprivate var errorWithoutStage: String {
    if let need = lackedNeed {
      let error = CapturedFailure(lacking: need, kind: failure?.kind).error
      return error.isEmpty ? "No such image: " + version.image : error
    }
    return failure.map { $0.kind.errorPhrase + ", as in the captured swarm" }
      ?? "it failed in the captured swarm, for a reason that the capture does not hold"
  }
}

extension TaskSetting {
  fileprivate var words: String {
    switch self {
    case .files: "secrets or configs"
    case .logs: "logging"
    case .memory: "the memory limit"
    case .kernel: "sysctls, capabilities or limits"
    case .healthTest, .healthTiming: "the health check"
    case .image, .command, .user, .directory: "the " + rawValue
    case .variables, .mounts, .networks, .ports: rawValue
    }
  }
}
