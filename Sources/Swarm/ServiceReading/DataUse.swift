import ImageCatalog
import SimBase
import SwarmModel

/// Where a service keeps data that must last.
package struct DataUse: Sendable {
  /// The folders in the container.
  package var folders: [String]
  /// Whether a second task would corrupt or split the data.
  package var isSingleWriter: Bool
  /// How far the data reaches, if the user or a measurement says more than the mounts do.
  package var scope: StorageScope?

  package init(folders: [String], isSingleWriter: Bool, scope: StorageScope? = nil) {
    self.folders = folders
    self.isSingleWriter = isSingleWriter
    self.scope = scope
  }

  /// Reads it from the catalogue. Returns nil unless the service is a known store, or a known program with a place to save.
  package init?(catalogued spec: ServiceSpec) {
    guard let container = spec.task.container, let known = container.profileOfServer?.application else { return nil }
    let mounted = known.paths.filter { !container.mounts(holding: $0).isEmpty }
    guard !mounted.isEmpty || known.state == .data && known.role.isStore else { return nil }
    let isMember = known.clusterSettings.contains { pattern in
      (container.args + container.env).contains { $0.matches(wildcard: pattern) }
    }
    self.init(folders: mounted, isSingleWriter: known.role.isStore && known.isSingleWriter != false && !isMember)
  }
}

extension ContainerSpec {
  /// Returns the writable mounts in a folder, or else the innermost one around it.
  package func mounts(holding folder: String) -> [Mount] {
    let writable = mounts.filter { !$0.readOnly }
    let inside = writable.filter { cleanPath($0.target).isWithin(folder: folder) }
    if !inside.isEmpty { return inside }
    let around = writable.filter { folder.isWithin(folder: cleanPath($0.target)) }
    return around.max { $0.target.count < $1.target.count }.map { [$0] } ?? []
  }
}

extension String {
  /// Returns whether this absolute path is the folder or lies below it.
  package func isWithin(folder: String) -> Bool { self == folder || hasPrefix(folder == "/" ? folder : folder + "/") }
}
