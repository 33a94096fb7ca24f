import ImageCatalog
import Shell
import SimBase
import Workloads

/// Keeps the stand-in of a catalogued image off the ports on which its real program does not listen.
extension Engine {
  /// The ports that people take a web server to have.
  private static let usualWebPorts: [UInt16] = [80, 443, 3000, 5000, 8000, 8080]
  /// A larger file is no configuration.
  private static let largestSettingsFileBytes: Int = 256 << 10

  /// Returns those of a container's published or checked ports on which its program may listen.
  func portsThatMayBeOpen(among asked: [ContainerPort], in number: ContainerNumber) -> [ContainerPort] {
    guard !asked.isEmpty, let own = cataloguedPorts(of: number) else { return asked }
    // A Dockerfile often leaves out a port for peers or metrics, which is published beside the main one.
    let hasOwnPort: Bool = asked.contains { own.contains($0.number) }
    return asked.filter { port in
      if own.contains(port.number) { return true }
      if hasOwnPort, !Self.usualWebPorts.contains(port.number) { return true }
      return isNamedBySetting(port.number, of: number)
    }
  }

  /// Returns nil unless the container runs its image's own program, whose Dockerfile the catalogue was checked against.
  private func cataloguedPorts(of number: ContainerNumber) -> [UInt16]? {
    let container: Container = disk.containers[existing: number]
    guard standInBehavior(of: number) == nil, !config.behavesAsInFormat1, let image = disk.images[container.image],
      !image.isLocallyCreated, !config.library.value.userPersonas.contains(where: { $0.name == image.persona }),
      let profile = ImageCatalog.profile(for: image.persona, tag: image.personaTag ?? "latest"),
      profile.config.source.kind == .catalogued, !profile.config.tcpPorts.isEmpty
    else { return nil }
    let persona: Persona = lookUpPersonaReadOnly(of: number)
    let first: String = container.config.value.commandLine.first ?? ""
    let isOtherProgram: Bool = first.contains("/") || persona.hasTool(named: first) || persona.isListedTool(first)
    if isOtherProgram, first != persona.config.command?.first { return nil }
    return profile.config.tcpPorts + image.config.exposedPorts.map(\.number)
  }

  /// Returns whether a number occurs in a container's variables, command, configs, secrets or mounted files.
  private func isNamedBySetting(_ port: UInt16, of number: ContainerNumber) -> Bool {
    let container: Container = disk.containers[existing: number]
    let digits: [UInt8] = Array(String(port).utf8)
    func namesPort(_ bytes: [UInt8]) -> Bool {
      bytes.count <= Self.largestSettingsFileBytes
        && bytes.split { !(48...57).contains($0) }.contains { $0.elementsEqual(digits) }
    }
    let settings: [String] = container.config.value.env + container.config.value.commandLine
    if settings.contains(where: { namesPort(Array($0.utf8)) }) { return true }
    if (memory.injectedFiles[number] ?? []).contains(where: { namesPort($0.bytes) }) { return true }
    return container.mounts.contains { mount in
      let files: FileTree = mountSourceFiles(of: mount)
      return files.paths.contains { path in (try? files.read(path)).map(namesPort) == true }
    }
  }
}
