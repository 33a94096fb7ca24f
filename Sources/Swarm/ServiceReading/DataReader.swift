import ImageCatalog
import SimBase
import SwarmModel

/// Finds the folders and mounts that hold a service's state.
package struct DataReader {
  private let container: ContainerSpec
  private let known: ImageApplication
  private let declaredVolumes: [String]
  private let isBuilt: Bool
  private let codeFolder: String?

  /// Words that mark a bind mount as holding data, rather than code or configuration.
  private static let dataWords: [String] = ["data", "upload", "storage", "media", "files", "db"]
  private static let usualCodeFolders: [String] = ["/app", "/app/src", "/code", "/src", "/usr/src/app"]
  private static let scriptEndings: [String] = [".jar", ".js", ".mjs", ".php", ".py", ".rb"]

  /// `declaredVolumes` are those that were read from the image. `isBuilt` says that the user has its Dockerfile, and
  /// `codeFolder` is that of the user's stack file.
  package init(
    _ container: ContainerSpec, known: ImageApplication, declaredVolumes: [String] = [], isBuilt: Bool = false,
    codeFolder: String? = nil
  ) {
    self.container = container
    self.known = known
    self.declaredVolumes = declaredVolumes
    self.isBuilt = isBuilt
    self.codeFolder = codeFolder
  }

  /// The folder to which the store's own setting, such as `PGDATA`, moves the data.
  package var statedFolder: (setting: String, path: String)? {
    guard let name = known.folderSetting,
      let value = (container.variables + container.options).last(where: { $0.key == name })?.value, value.hasPrefix("/")
    else { return nil }
    let path = cleanPath(value)
    return known.usualFolderPattern.map(path.matches(wildcard:)) == true ? nil : (name, path)
  }

  /// The folders that the image declares with `VOLUME`, except those for logs, caches and the like.
  package var declaredFolders: [String] { declaredVolumes.filter { !Self.isStateless(folder: $0) } }

  /// The folders that are known to hold the state, the main one first.
  package var folders: [String] { statedFolder.map { [$0.path] } ?? known.paths + declaredFolders }

  /// Whether a setting or a file that is not understood may have moved the data of a store out of `folders`.
  package var mayHaveMovedData: Bool {
    if statedFolder != nil { return false }
    guard known.role.isStore, known.pathsSource.kind == .catalogued, !isBuilt, container.command.isEmpty else {
      return true
    }
    let targets = container.mounts.map(\.target)
    let hasConfiguration = (targets + container.injectedPaths).contains { path in
      path.hasPrefix("/etc/") && !path.hasSuffix("time") && !path.hasSuffix("timezone") || path.includes("conf")
    }
    let namesMount = container.settings.contains { setting in
      targets.contains { setting.hasPrefix($0) || setting.includes("=" + $0) || setting.includes(" " + $0) }
    }
    return hasConfiguration || namesMount
  }

  /// The writable mounts on `folders`. If there are none and the data may be elsewhere, the mounts that look like data.
  package var mounts: [Mount] {
    let writable = container.mounts.filter { !$0.readOnly && !Self.isFile($0) }
    let folders = folders
    let listed = writable.filter { mount in folders.contains { $0.isAlongPath(of: mount.target) } }
    if !listed.isEmpty { return listed.filter { known.role.isStore || $0.isVolume || !isUserCode($0) } }
    if known.role.isBackground || known.role == .proxy || !mayHaveMovedData { return [] }
    return writable.filter { mount in
      if Self.isStateless(folder: mount.target) || mount.source.isEmpty { return false }
      return mount.isVolume || Self.looksLikeData(mount)
    }
  }

  /// The folders to which the program can write on its node, apart from those with its code.
  package var writableHostFolders: [String] {
    let binds = container.mounts.filter { $0.kind == .bind && Self.canKeepFiles(on: $0) && !Self.isConfiguration($0) }
    return binds.filter { !holdsCode($0) }.map(\.target).filter { !Self.isStateless(folder: $0) }
  }

  /// Returns whether a folder lies beside the stack file, is mounted where images have their code, or has what is run.
  private func holdsCode(_ mount: Mount) -> Bool {
    if let codeFolder, mount.source.hasPrefix(codeFolder + "/") { return true }
    let target = cleanPath(mount.target)
    return Self.usualCodeFolders.contains(target) || programFiles.contains { $0.isWithin(folder: target) }
  }

  /// The paths of the executable and of the scripts that the command names.
  private var programFiles: [String] {
    let words = container.command + container.args
    // Without an entrypoint of the service's own, the first word may be an argument of the image's.
    let executable = container.command.prefix(1).filter { $0.contains("/") }
    let scripts = words.filter { Self.scriptEndings.contains(where: $0.hasSuffix) }
    return (executable + scripts).map { cleanPath($0.hasPrefix("/") ? $0 : container.dir + "/" + $0) }
  }

  /// Those of `writableHostFolders` that may hold data, because nothing says where the program keeps any.
  package var unexplainedHostFolders: [String] {
    guard known.role == .app, known.paths.isEmpty else { return [] }
    let others = container.mounts.filter { Self.isFile($0) || Self.showsFilesOfNode($0) }.map(\.target)
    return writableHostFolders.filter { !others.contains($0) }
  }

  private func isUserCode(_ mount: Mount) -> Bool {
    codeFolder.map(mount.source.isWithin(folder:)) == true && !Self.looksLikeData(mount)
  }

  private static func looksLikeData(_ mount: Mount) -> Bool {
    let names = [mount.source, mount.target].compactMap { $0.lowercased().split(separator: "/").last }
    return names.contains { name in dataWords.contains { String(name).includes($0) } }
  }

  private static func isFile(_ mount: Mount) -> Bool {
    isConfiguration(mount) || mount.kind == .bind && mount.target.hasSuffix(".json")
  }
}

extension String {
  /// Returns whether this absolute path is the folder or lies below it.
  package func isWithin(folder: String) -> Bool { self == folder || hasPrefix(folder == "/" ? folder : folder + "/") }

  /// Returns whether one of two absolute paths contains the other.
  func isAlongPath(of other: String) -> Bool { isWithin(folder: other) || other.isWithin(folder: self) }
}
