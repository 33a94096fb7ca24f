import ServiceReading
import SimBase
import SwarmModel
import SwarmStore
import Timeline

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
    before.filter { working.contains($0.name) }.flatMap { old -> [Loss] in
      let mounts = (old.task.container?.mounts ?? []).filter { folders(old.name).contains(cleanPath($0.target)) }
      guard !mounts.isEmpty, let new = successor(of: old) else { return [] }
      return Self.premises(about: mounts, of: old, in: new).map { Loss(dataOf: new.name, unless: $0) }
    }
  }

  /// Returns what must hold for nothing to be lost. A service that is free to move shows that its folders are shared.
  private static func premises(about mounts: [Mount], of old: ServiceSpec, in new: ServiceSpec) -> [Loss.Premise] {
    let kept = mounts.filter { new.task.container?.hasFiles(of: $0) == true }
    let shared = new.rulesOutNodes(of: old) ? kept.map { Loss.Premise(shared: cleanPath($0.source)) } : []
    let dropped = mounts.filter { !kept.contains($0) }.map(\.source)
    if dropped.isEmpty { return shared }
    return [Loss.Premise(disposable: dropped, of: new.name)] + shared
  }

  private func successor(of old: ServiceSpec) -> ServiceSpec? {
    after.first { $0.name == old.name } ?? after.first { $0.isRenamed(from: old, before: before, after: after) }
  }
}

extension Loss {
  /// The loss of folders that may hold no data.
  package init(ofFolders folders: [String], of service: String) {
    self.init(dataOf: service, unless: Premise(disposable: folders, of: service))
  }
}

extension Loss.Premise {
  fileprivate init(disposable folders: [String], of service: String) {
    self.init(
      key: "disposable:" + service, fact: "\(service) can do without what it has written to \(folders.englishList)")
  }
}
