import Applications
import ImageCatalog
import ServiceReading
import SimBase
import SwarmManager
import SwarmModel

extension CatalogedService {
  /// Returns the node's folders to which the single, pinned task of an unknown program can write. They may be
  /// why it is pinned.
  package func foldersOfPinnedProgram(describedAs description: ServiceDescription) -> [String] {
    if description.evidence[.state]?.kind == .stated { return [] }
    let guess = descriptionWithoutName ?? description
    guard guess.role == .app, guess.state == .stateless else { return [] }
    let namesHost = service.constraints.contains { $0.key == "node.hostname" && $0.op == .equal }
    guard namesHost || !service.requiredLabels.isEmpty else { return [] }
    guard service.spec.mode == .replicated(replicas: 1) else { return [] }
    return data.writableHostFolders
  }
}
