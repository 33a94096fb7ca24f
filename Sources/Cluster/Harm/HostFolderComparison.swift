import Timeline
import ServiceReading
import SimBase
import SwarmModel
import SwarmStore

/// Finds the folders of a node that a change takes away from an unknown program.
///
/// No spec shows whether such a program keeps data, code or settings there, so each loss rests on a premise.
package struct HostFolderComparison {
  private let before: [ServiceSpec]
  private let after: [ServiceSpec]
  /// The names of the services that run, or have run to their end. One that never started has written nothing.
  private let working: [String]

  package init(before: Store, after: Store) {
    self.before = before.specsWithReplicas
    self.after = after.specsWithReplicas
    let tasks = before.tasks.values.map(\.value).filter { [.running, .complete].contains($0.status.state) }
    working = tasks.map(\.serviceSpec.value.name)
  }

  /// `folders` returns the paths in a service's container at which it can write to its node.
  package func losses(folders: (_ service: String) -> [String]) -> [Loss] {
    before.filter { working.contains($0.name) }.compactMap { old in
      let mounts = (old.task.container?.mounts ?? []).filter { folders(old.name).contains(cleanPath($0.target)) }
      guard !mounts.isEmpty, let new = successor(of: old) else { return nil }
      var loss = Loss(.dataLost, of: new.name)
      loss.premise = Self.premise(about: mounts, of: old, in: new)
      return loss.premise == nil ? nil : loss
    }
  }

  /// Returns nil if the new version has all the folders. A service that is free to move shows that they are shared.
  private static func premise(about mounts: [Mount], of old: ServiceSpec, in new: ServiceSpec) -> Loss.Premise? {
    let dropped = mounts.filter { new.task.container?.hasFiles(of: $0) != true }.map(\.source)
    if dropped.isEmpty { return new.rulesOutNodes(of: old) ? Loss.Premise(shared: cleanPath(mounts[0].source)) : nil }
    let fact = "\(new.name) can do without what it has written to \(dropped.englishList)"
    return Loss.Premise(key: "disposable:" + new.name, fact: fact)
  }

  private func successor(of old: ServiceSpec) -> ServiceSpec? {
    after.first { $0.name == old.name } ?? after.first { $0.isRenamed(from: old, before: before, after: after) }
  }
}
