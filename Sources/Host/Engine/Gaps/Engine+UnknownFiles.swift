import EngineTypes
import Shell
import SimBase
import Workloads

/// Says whether something that a simulated container lacks may be in the real one.
extension Engine {
  /// The folders into which packages install.
  private static let systemFolders: [String] = [
    "/bin/", "/etc/", "/lib/", "/opt/", "/root/.", "/sbin/", "/usr/", "/var/",
  ]
  /// The folders that an image leaves empty.
  private static let runtimeFolders: [String] = [
    "/dev/", "/proc/", "/run/secrets/", "/sys/", "/tmp/", "/var/run/secrets/",
  ]

  mutating func realImageMayHave(_ path: String, in number: ContainerNumber) -> Bool {
    let container: Container = disk.containers[existing: number]
    let mounted: [String] = container.mounts.map { FileTree.normalizedPath($0.target) + "/" }
    if isNodeContainer(number) || (mounted + Self.runtimeFolders).contains(where: (path + "/").hasPrefix) {
      return false
    }
    let skipped: [SkippedCommand] = skippedCommands(in: number)
    if !knowsContents(of: number) || !skipped.allSatisfy(\.onlyManagesPackages) { return true }
    let folder: String = FileTree.parentDirectory(of: path)
    guard hasPackages(number) else {
      // A model has the files of its program, but not all of its folders.
      let program: Substring = lookUpPersonaReadOnly(of: number).name.split(separator: "/").last ?? ""
      let isBeside: Bool = path.split(separator: "/").dropLast().contains { $0.hasPrefix(program) }
      return isBeside && listDirectory(at: folder, of: number) == nil
    }
    if path.includes("/node_modules/") || folder.hasSuffix("/bin") { return true }
    let project: String = container.config.value.workingDirectory
    let isInProject: Bool = project.count > 1 && path.hasPrefix(project + "/")
    return !isInProject && Self.systemFolders.contains(where: path.hasPrefix)
  }

  mutating func realImageMayHave(command word: String, in number: ContainerNumber) -> Bool {
    if word.contains("/") {
      let directory: String = disk.containers[existing: number].config.value.workingDirectory
      return realImageMayHave(FileTree.absolutePath(word, from: directory.isEmpty ? "/" : directory), in: number)
    }
    if NodeAdminCommands.isMistake(word) { return false }
    return isNodeContainer(number) || !knowsContents(of: number) || hasPackages(number)
  }

  /// Returns whether an installer or a build step that the lab has skipped may have supplied a command. A system's
  /// well-known tool is there only if its package was named.
  mutating func mayBeInstalled(_ word: String, in number: ContainerNumber) -> Bool {
    guard hasPackages(number), !isNodeContainer(number), !Persona.isWellKnownTool(word) else { return false }
    return realImageMayHave(command: word, in: number)
  }

  /// Returns whether a server's package may have made a user, as `postgresql` makes `postgres`.
  func mayComeFromPackage(account: String, in number: ContainerNumber) -> Bool {
    let name: Substring = account.prefix { $0 != ":" }
    let installers: [SkippedCommand] = skippedCommands(in: number).filter {
      ["apk", "apt", "apt-get", "dnf", "yum"].contains($0.program)
    }
    return name.count > 3 && installers.contains { $0.operands.dropFirst().contains { $0.hasPrefix(name) } }
  }

  private func knowsContents(of number: ContainerNumber) -> Bool {
    disk.images[disk.containers[existing: number].image].map(knowsContents(of:)) ?? true
  }

  private func hasPackages(_ number: ContainerNumber) -> Bool {
    let installed: [String] = writableLayerFiles(of: number).map(SimulatedPackageManager.installedPackages) ?? []
    return !installed.isEmpty || !skippedCommands(in: number).isEmpty
  }

  private func skippedCommands(in number: ContainerNumber) -> [SkippedCommand] {
    let image: Image? = disk.images[disk.containers[existing: number].image]
    return (image?.buildRecord.skippedCommands ?? []) + (memory.buildSteps[number] ?? [])
  }
}
