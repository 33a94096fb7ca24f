import Applications
import Capture
import Causes
import Engine
import EngineTypes
import ServiceReading
import Shell
import SimBase
import SwarmModel
import SwarmWorker

/// What a copy of a captured swarm takes for granted, in place of what the capture shows or makes likely.
package struct Presumptions: Sendable {
  package enum Presence: Sendable {
    case present, absent
    /// An image that the node gets only with the service's login.
    case behindLogin
  }

  package enum Repair: Sendable {
    /// Any change that may end the service's failure does.
    case works
    /// This spec fails as the captured one did.
    case fails(ServiceSpec)
  }

  /// For each need, its presence by the name of a machine.
  package var needs: [TaskNeed: [String: Presence]] = [:]
  /// By the name of a service.
  package var repairs: [String: Repair] = [:]

  package init() {}

  package mutating func set(_ need: TaskNeed, _ presence: Presence, on nodes: [String]) {
    for node in nodes { needs[need, default: [:]][node] = presence }
  }
}

/// Which nodes of a captured swarm are known to meet a need, because a task ran there, or to lack it, because one was
/// rejected. The latest task decides. Anything else is unknown.
package struct NodeKnowledge: Sendable {
  private struct Observation: Sendable {
    let isPresent: Bool
    let age: Duration
  }

  /// The names of all machines.
  package let nodes: [String]
  private var observations: [TaskNeed: [String: Observation]] = [:]
  /// The needs for whose lack tasks have failed, each with the kind of that failure.
  private var failureKinds: [TaskNeed: TaskFailure.Kind] = [:]
  /// The needs for whose lack some slot has no running task.
  private var stillLacked: Set<TaskNeed> = []

  /// `managerImages` are the images that the machine `manager` has.
  init(nodes: [String], records: [TaskRecord], manager: String?, managerImages: [String]) {
    self.nodes = nodes
    for record in records {
      for need in record.metNeeds {
        // The image of a running container cannot be removed.
        var age = record.age
        if case .image = need, record.state == .running { age = .zero }
        observe(need, on: record.node, Observation(isPresent: true, age: age))
      }
      guard let need = record.lackedNeed else { continue }
      // Registries, servers and collectors come back by themselves, whereas folders do not appear.
      guard record.isRecent || record.failure?.kind == .bindSourceMissing else { continue }
      observe(need, on: record.node, Observation(isPresent: false, age: record.age))
      failureKinds[need] = record.failure?.kind
      if record.isLatest { stillLacked.insert(need) }
    }
    for need in managerImages.compactMap(TaskNeed.init(image:)) {
      if let manager { observe(need, on: manager, Observation(isPresent: true, age: .zero)) }
    }
  }

  private mutating func observe(_ need: TaskNeed, on node: String, _ observation: Observation) {
    if let known = observations[need]?[node], known.age < observation.age { return }
    observations[need, default: [:]][node] = observation
  }

  /// The needs that some node is known to lack.
  package var lackedNeeds: [TaskNeed] { failureKinds.keys.sorted { $0.condition < $1.condition } }

  /// Returns for each node whether it meets a need. The nodes for which that is unknown are left out.
  package func presence(of need: TaskNeed) -> [String: Bool] {
    var result = (observations[need] ?? [:]).mapValues(\.isPresent)
    guard case .bindSource(let path) = need else { return result }
    // A Linux machine has its standard folders, and the parents of any path that it has.
    var holders = EnginePersistentState.freshMachine.exists(path) ? nodes : []
    for (other, byNode) in observations {
      guard case .bindSource(let inner) = other, inner.isWithin(folder: path) else { continue }
      holders += byNode.filter(\.value.isPresent).keys
    }
    for node in holders where result[node] == nil { result[node] = true }
    return result
  }

  /// Returns whether a copy gives a need to the nodes for which it is unknown. It does not while tasks are still failing
  /// for its lack, as a task's history is too short to show every node that was tried.
  package func isLikelyPresent(_ need: TaskNeed) -> Bool { !stillLacked.contains(need) }

  /// Returns each need that some nodes of a copy lack, with those nodes.
  func lacks(presuming presumptions: Presumptions) -> [(need: TaskNeed, failure: CapturedFailure)] {
    let needs = Set(lackedNeeds + presumptions.needs.keys).sorted { $0.condition < $1.condition }
    return needs.flatMap { need -> [(need: TaskNeed, failure: CapturedFailure)] in
      let known = presence(of: need)
      let isLikely = isLikelyPresent(need)
      let presumed = presumptions.needs[need] ?? [:]
      let groups = Dictionary(grouping: nodes) { presumed[$0] ?? (known[$0] ?? isLikely ? .present : .absent) }
      return [Presumptions.Presence.absent, .behindLogin].compactMap { presence in
        guard let nodes = groups[presence] else { return nil }
        var failure = CapturedFailure(lacking: need, kind: failureKinds[need])
        failure.nodes = nodes
        if presence == .behindLogin { failure.effect = .needsLogin }
        return (need, failure)
      }
    }
  }
}

extension CapturedFailure {
  /// Creates the failure of the tasks that have a need, with Docker's words for it.
  init(lacking need: TaskNeed, kind: TaskFailure.Kind?) {
    self.init(.notStarted, conditions: [need.condition])
    switch need {
    case .image(let reference):
      effect = kind == .loginDenied ? .needsLogin : .notPulled
      if let kind, kind != .imageNotFound { error = "\(reference.familiarName): \(kind.errorPhrase)" }
    case .bindSource(let path):
      effect = .rejected
      error = "invalid mount config for type \"bind\": bind source path does not exist: \(path)"
    case .volume(let name, let driver, _):
      error =
        kind == .pluginMissing ? "error looking up volume plugin \(driver)" : "error while mounting volume '\(name)'"
    case .logs(let driver, let collector):
      let target = collector.map { ": \($0) does not answer" } ?? ""
      error =
        kind == .pluginMissing
        ? "error looking up logging plugin \(driver)" : "failed to initialize logging driver \(driver)\(target)"
    }
  }
}
