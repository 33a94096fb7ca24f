import Applications
import ImageCatalog
import ServiceReading
import SimBase
import SwarmModel

extension SettingJudge {
  /// No database server starts with less memory.
  private static let leastDatabaseMemory: Int64 = 32 << 20

  /// Returns the harm that the specs themselves show in a deciding change, as a predicate; nil if they show none.
  func evidentHarm(of rule: SettingRule) -> String? {
    let isDatabase = description.role == .database
    switch rule {
    case .image:
      guard let (old, new) = changedMajorVersion, description.state == .data else { return nil }
      return "may not open its data with version \(new), after version \(old) wrote it"
    case .file, .mount:
      let path = key.hasPrefix("/") ? key : (change.path.hasSuffix("Secrets") ? "/run/secrets/" : "/") + key
      return isRemoved && namesMissingFile(path, mayBeFolder: rule == .mount)
        ? "still names \(path), which it no longer gets" : nil
    case .fileContent: return newErrorOfGuessedProxy.map { "may not start with its new \(key): \($0)" }
    case .readOnly:
      let holdsData = description.paths.contains(key)
      let hasNoScratchSpace =
        change.setting.entryID == nil && container.mounts.allSatisfy { description.paths.contains($0.target) }
      return isDatabase && (holdsData || hasNoScratchSpace) ? "is a database, and can no longer write its files" : nil
    case .memoryLimit:
      return isDatabase && newNumber ?? .max < Self.leastDatabaseMemory
        ? "is a database, and has only \(change.after ?? "") of memory" : nil
    default: return nil
    }
  }

  /// A path outside `/run` may now be in the image, unless the image has stayed the same and the path is a file's.
  private func namesMissingFile(_ path: String, mayBeFolder: Bool) -> Bool {
    let secrets = container.secrets.compactMap(\.file?.name).map { $0.hasPrefix("/") ? $0 : "/run/secrets/" + $0 }
    let given =
      secrets + container.configs.compactMap(\.file?.name).map { cleanPath("/" + $0) } + container.mounts.map(\.target)
    let words = (container.env + container.command + container.args).flatMap {
      $0.split { " \t\n=;,()\"'".contains($0) }
    }
    let cannotBeInImage = path.hasPrefix("/run/") || !mayBeFolder && old.task.container?.image == container.image
    return cannotBeInImage && words.contains(path[...]) && !given.contains(where: path.isWithin)
  }
}
