import EngineTypes
import Shell
import SimBase
import SimServers
import SimSockets
import Workloads

/// Gives the containers whose program the lab does not run the best answer that it has.
extension Engine {
  /// Returns the servers of the user's own program, if the container starts one that can be read.
  mutating func servicesOfOwnProgram(in containerNumber: ContainerNumber, persona: Persona)
    -> (services: [ContainerServiceDefinition], mayOpenOtherPorts: Bool)?
  {
    let container = disk.containers[existing: containerNumber]
    let mayHaveSource =
      disk.images[container.image]?.isLocallyCreated == true || container.mounts.contains { $0.kind == .bind }
      || memory.injectedFiles[containerNumber]?.isEmpty == false
    guard mayHaveSource else { return nil }
    // Cache the image's files now, because the program is read through non-mutating code.
    _ = initialFileSystem(of: containerNumber)
    var program = programEnvironment(of: containerNumber)
    // The engine adds variables of its own, such as HOSTNAME.
    let files = writableLayerFiles(of: containerNumber) ?? initialFileSystem(of: containerNumber)
    let user = container.config.value.user.isEmpty ? nil : try? UserIdentity(container.config.value.user, in: files)
    program.environment = environment(
      of: container, tty: false, extraVariables: [], homeDirectory: (user ?? UserIdentity()).home)
    let hosts = Array(generateHostsFile(of: container).utf8)
    program.read = { [read = program.read] path in path == "/etc/hosts" ? hosts : read(path) }
    return persona.servicesOfOwnProgram(in: program, directory: container.config.value.workingDirectory)
  }

  /// Returns the servers of the first page of a common application; none for any other image.
  mutating func servicesOfFirstPage(in containerNumber: ContainerNumber, persona: Persona)
    -> [ContainerServiceDefinition]
  {
    let image = disk.images[disk.containers[existing: containerNumber].image]
    if image?.isLocallyCreated == true { _ = initialFileSystem(of: containerNumber) }
    return persona.servicesOfFirstPage(tag: image?.personaTag ?? "latest", in: programEnvironment(of: containerNumber))
    {
      mayResolveOutsideLab($0, in: containerNumber)
    }
  }

  /// Returns whether the container's settings or the lab's can make a short name that of a server outside the lab.
  private func mayResolveOutsideLab(_ name: String, in containerNumber: ContainerNumber) -> Bool {
    let host: HostConfig = disk.containers[existing: containerNumber].host.value
    if host.dns?.isEmpty == false || host.dnsSearch?.isEmpty == false { return true }
    let entries: [String] = (host.extraHosts ?? []) + config.outsideServers
    return entries.contains { $0.lowercased().split(whereSeparator: ":= ".contains).contains(name.lowercased()[...]) }
  }

  func runsOwnProgram(_ containerNumber: ContainerNumber) -> Bool {
    serversAndWorkers(of: containerNumber).first?.server.isOwnProgram == true
  }

  /// Returns what a model page says about a container.
  func identity(of containerNumber: ContainerNumber) -> ContainerIdentity {
    let container = disk.containers[existing: containerNumber]
    let written = container.config.value.image
    let reference = try? ImageReference(written)
    return ContainerIdentity(
      repository: reference?.familiarName ?? written, tag: reference?.withDefaultTag.tag ?? "",
      imageID: container.image.description, name: container.name,
      isTask: container.task != nil, node: hostname)
  }
}
