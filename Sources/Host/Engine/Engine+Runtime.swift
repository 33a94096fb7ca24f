import EngineTypes
import Shell
import SimBase
import Workloads

/// The checks that the container runtime makes on a container's files and settings before starting its process.
extension Engine {
  /// Throws if a container cannot start for one of these reasons: its user or group is unknown; the log driver or the
  /// kernel refuses a setting; a device or mount subpath is missing; or it would join the namespace of a stopped container.
  ///
  /// Source: moby/moby `daemon/oci_linux.go` (`WithUser`).
  mutating func checkRuntimeSettings(of containerNumber: ContainerNumber, at now: Instant) throws(EngineError) {
    _ = try resolveUser("", of: containerNumber, at: now)
    try checkDevicesExist(of: containerNumber)
    let container = disk.containers[existing: containerNumber]
    try container.checkNameServers()
    try container.host.value.checkLogDriverStarts(for: container.config.value)
    try container.checkKernelSettings()
    try checkSharedNamespacesExist(for: container)
    for mount in container.mounts
    where !mount.details.subpath.isEmpty && !sourceFilesIgnoringSubpath(of: mount).exists(mount.normalizedSubpath) {
      throw .noSuchSubpath((disk.volumes[mount.source]?.mountpoint ?? "") + mount.normalizedSubpath)
    }
  }

  /// Makes those of the checks that concern the node. The real engine makes the others.
  func checkSettings(ofRealContainer containerNumber: ContainerNumber) throws(EngineError) {
    let container = disk.containers[existing: containerNumber]
    try checkDevicesExist(of: containerNumber)
    try container.host.value.checkSysctlsAreNamespaced()
    try checkSharedNamespacesExist(for: container)
  }

  private func checkSharedNamespacesExist(for container: Container) throws(EngineError) {
    for (namespace, mode) in [("IPC", container.host.value.ipcMode), ("PID", container.host.value.pidMode)] {
      if let other = containerNamedInNamespaceMode(mode), !other.state.isRunning {
        throw .sharesWithStopped(namespace: namespace, other.id)
      }
    }
  }

  /// Returns the container named by a namespace mode such as `container:web`.
  func containerNamedInNamespaceMode(_ mode: String) -> Container? {
    mode.hasPrefix("container:") ? try? container(.typed(String(mode.dropFirst("container:".count)))) : nil
  }

  /// Returns the Linux capabilities that a user's processes have in a container.
  ///
  /// The capabilities that bypass file permissions are added when the simulator does not know who owns the container's
  /// files. That is the case for unknown images, and for containers with bind mounts from the simulated client machine.
  func capabilities(of user: UserIdentity, in container: Container, persona: Persona) -> LinuxCapabilities {
    let own = user.userID == 0 ? container.host.value.capabilities : []
    let showsLaptop = config.hostsMachines && container.mounts.contains { $0.kind == .bind }
    return persona.hasRealisticOwners && !showsLaptop ? own : own.union([.overrideModes, .ownAll, .changeOwner])
  }

  private func checkDevicesExist(of containerNumber: ContainerNumber) throws(EngineError) {
    let host = disk.containers[existing: containerNumber].host.value
    if let path = host.blockIO.unknownDevice { throw .noSuchBlockDevice(path) }
    if let device = host.devices?.first(where: { !DeviceMapping.known.contains($0.hostPath) }) {
      throw .noSuchDevice(device.hostPath)
    }
    if let request = host.deviceRequests?.first {
      throw .noDeviceDriver(request.driver, capabilities: request.capabilities)
    }
  }

  /// Returns the user that a container's configuration names, or nil if it names none.
  public mutating func configuredUser(of key: ContainerReference, at now: Instant) throws(EngineError) -> UserIdentity?
  {
    let number = try findContainerNumber(key)
    let name = disk.containers[existing: number].config.value.user
    return name.isEmpty ? nil : try resolveUser(name, of: number, at: now)
  }

  /// Resolves the user that a process runs as: the requested user, or else the container's user. If the image is
  /// unknown to the simulator, any user name is accepted.
  mutating func resolveUser(
    _ requestedUser: String, of containerNumber: ContainerNumber, at now: Instant
  ) throws(EngineError) -> UserIdentity {
    let container = disk.containers[existing: containerNumber]
    let text = requestedUser.isEmpty ? container.config.value.user : requestedUser
    let groups = container.host.value.groupAdd ?? []
    if text.isEmpty && groups.isEmpty || container.isReal { return UserIdentity() }
    let files = checkOutFiles(of: containerNumber, at: now)
    checkInFiles(files, of: containerNumber, at: now)
    do {
      var identity = try text.isEmpty ? UserIdentity() : UserIdentity(text, in: files)
      for group in groups { identity.groups.append(try UserIdentity.resolveGroupID(group, in: files)) }
      return identity
    } catch {
      if !persona(of: containerNumber).value.hasKnownContents { return UserIdentity() }
      if mayComeFromPackage(account: text, in: containerNumber) { return UserIdentity() }
      switch error {
      case .user(let name): throw .unknownUser(name)
      case .group(let name): throw .unknownGroup(name)
      }
    }
  }

  /// Resolves a container's command line to the program to run. Throws if the image has no such executable.
  mutating func resolveCommand(of containerNumber: ContainerNumber, at now: Instant) throws(EngineError)
    -> ResolvedCommand
  {
    let config = disk.containers[existing: containerNumber].config.value
    do throws(CommandLaunchError) {
      return try resolveCommandLine(
        config.commandLine, in: containerNumber, workingDirectory: config.workingDirectory, isMainProcess: true, at: now
      )
    } catch {
      throw .launch(error)
    }
  }

  /// Resolves a command line to the program to run, looking first at the image's built-in simulated commands and then
  /// at the container's files.
  mutating func resolveCommandLine(
    _ commandLine: [String], in containerNumber: ContainerNumber, workingDirectory directory: String,
    isMainProcess isMain: Bool = false, isExec: Bool = false,
    at now: Instant
  ) throws(CommandLaunchError) -> ResolvedCommand {
    let own = disk.containers[existing: containerNumber].config.value.workingDirectory
    // The container's own working directory is created automatically.
    if !isMain, !["", "/", own].contains(directory) {
      let files = checkOutFiles(of: containerNumber, at: now)
      checkInFiles(files, of: containerNumber, at: now)
      if !files.isDirectory(directory) { throw .noWorkingDirectory(directory) }
    }
    if !isMain, isNodeContainer(containerNumber), NodeAdminCommands.parseAdminCommand(commandLine) != nil {
      return .command(commandLine)
    }
    let persona = personaForNewProcess(in: containerNumber).value
    let script = isMain ? persona.scriptArgument(in: commandLine) : nil
    var refusal = CommandLaunchError.notOnPath("")
    if script == nil {
      do throws(CommandLaunchError) { return try persona.resolveCommand(commandLine, isMainProcess: isMain) } catch {
        refusal = error
      }
    }
    let files = checkOutFiles(of: containerNumber, at: now)
    checkInFiles(files, of: containerNumber, at: now)
    if let script {
      let path = FileTree.absolutePath(script, from: directory.isEmpty ? "/" : directory)
      // Node's entrypoint takes a word for a script only if it is no command.
      let isFirstWord: Bool =
        commandLine.count > 1 && commandLine[1] == script && persona.wrappers.contains(commandLine[0])
      if isFirstWord, !files.exists(path), !script.hasSuffix("js"), mayBeInstalled(script, in: containerNumber) {
        return .command(Array(commandLine.dropFirst()))
      }
      return .program(persona.simulatedProgram(forMainScript: path, fileExists: files.exists(path)))
    }
    let environment = disk.containers[existing: containerNumber].config.value.env
    var commandLine = commandLine
    // Follow `#!` lines; the interpreter may itself be a script.
    for _ in 0..<4 {
      guard let first = commandLine.first,
        let path = files.findExecutable(named: first, environment: environment, in: directory)
      else { break }
      if files.isDirectory(path) { throw .directory(first) }
      guard let entry = files.entry(path), case .file(let bytes) = entry.content else { break }
      if entry.mode & 0o111 == 0 { throw .notExecutable(first) }
      let interpreter = FileTree.parseShebang(of: bytes)
      if interpreter.isEmpty { return .program(persona.fallbackProgram) }
      commandLine = interpreter + [path] + commandLine.dropFirst()
      if let launch = try? persona.resolveCommand(commandLine, isMainProcess: isMain) { return launch }
    }
    // The image's own tools are no files, and are known by their absolute paths.
    if case .noSuchFile(let path) = refusal, path == commandLine.first, !path.hasPrefix("/") {
      commandLine[0] = FileTree.absolutePath(path, from: directory.isEmpty ? "/" : directory)
      if let launch = try? persona.resolveCommand(commandLine, isMainProcess: isMain) { return launch }
    }
    let unwrapped: [String] = persona.commandLineAfterEntrypoint(commandLine)
    if isUnmodelledTool(unwrapped.first ?? "", in: containerNumber, isExec: isExec) { return .command(unwrapped) }
    throw refusal
  }
}

extension FileTree {
  /// Returns the path of an executable, searching `PATH` for a bare name; nil if it is not found.
  fileprivate func findExecutable(named name: String, environment: [String], in directory: String) -> String? {
    if name.contains("/") {
      let path = FileTree.absolutePath(name, from: directory)
      return exists(path) ? path : nil
    }
    return findProgram(named: name, on: (environment.last { $0.hasPrefix("PATH=") } ?? Persona.usualPath).dropFirst(5))
  }

  /// Returns the interpreter and argument on a script's `#!` line; empty if there is no such line.
  fileprivate static func parseShebang(of bytes: [UInt8]) -> [String] {
    guard bytes.starts(with: "#!".utf8) else { return [] }
    let line = String(decoding: bytes.dropFirst(2).prefix { $0 != 10 }, as: UTF8.self)
    return line.split(separator: " ", maxSplits: 1).map { $0.trimmed() }
  }
}
