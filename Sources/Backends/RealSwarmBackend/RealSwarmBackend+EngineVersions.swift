import EngineTypes
import LabFiles

extension RealSwarmBackend {
  /// Reports each engine whose version is not the one that a lab file's `engine-version:` asks for.
  package func reportOtherEngineVersions(than document: LabDocument) {
    for member in members {
      let actual: String = member.engine.firstInfo["ServerVersion"].string ?? "of an unknown version"
      guard let wanted = document.engineVersion(ofNode: member.name), EngineVersion(nearestTo: actual) != wanted else {
        continue
      }
      _ = recordSkippedCommand(
        "`engine-version:` asks for Docker \(wanted) on \(member.name), but its real engine is \(actual)",
        changesCluster: true)
    }
  }
}
