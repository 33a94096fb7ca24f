import EngineTypes
import ImageCatalog
import Shell
import SimBase
import SimServers
import Workloads

/// The reasons why a container exits before its program runs: an image for another architecture, or a setting that
/// the image's entrypoint refuses.
extension Engine {
  /// Replaces the program of a starting container with one that prints the error and exits, if a check fails.
  mutating func applyStartChecks(to containerNumber: ContainerNumber, at now: Instant) {
    if config.library.value.enforcesStartChecks, let message = legacyClientStartError(of: containerNumber) {
      return failAtStart(containerNumber, message: message, exitCode: 1)
    }
    if config.library.value.enforcesStartChecks, startsNginxAsDaemon(containerNumber) {
      memory.running[existing: containerNumber].simulated?.launch = .program(
        Shared(SimulatedProgram(ending: .exit(0), onStop: .none)))
      return
    }
    let imageID = disk.containers[existing: containerNumber].image
    let needsChecks = disk.images.read(imageID) {
      $0.architecture != nil || ImageCatalog.profile(for: $0.persona)?.model.startChecks != nil
    }
    guard needsChecks == true, let image = disk.images[imageID], !image.isReal,
      !memory.buildSteps.contains(containerNumber), capturedRunningReason(of: containerNumber) == nil
    else { return }
    guard canExecute(image) else {
      let program = disk.containers[existing: containerNumber].config.value.commandLine.first ?? ""
      let folder = program.contains("/") ? "" : program.hasSuffix(".sh") ? "/usr/local/bin/" : "/bin/"
      return failAtStart(containerNumber, message: "exec \(folder)\(program): exec format error", exitCode: 255)
    }
    guard var checker = makeStartChecker(for: containerNumber, image: image) else { return }
    let isEnforced =
      config.library.value.enforcesStartChecks && ImageCatalog.profile(for: image.persona)?.match != .namesake
    do {
      try checker.check(at: VirtualTimeEpoch.fixed.date(at: now))
      if isEnforced, let marker = checker.newDataMarker { initializeDataFolder(of: containerNumber, marker, at: now) }
    } catch {
      if isEnforced { return failAtStart(containerNumber, message: error.message, exitCode: 1) }
      memory.running[existing: containerNumber].simulated?.substitutions.notes.append(
        "it runs here, but its real image would exit with these settings: \(error.summary)")
    }
  }

  /// Returns nil unless the container runs its server through the entrypoint that the catalogue describes.
  private mutating func makeStartChecker(for containerNumber: ContainerNumber, image: Image) -> ImageStartChecker? {
    guard let profile = ImageCatalog.profile(for: image.persona, tag: image.personaTag),
      let rules = profile.model.startChecks.map(ImageStartRules.init),
      !config.library.value.userPersonas.contains(where: { $0.name == image.persona })
    else { return nil }
    let container = disk.containers[existing: containerNumber]
    let settings = container.config.value
    // In a stored lab, `bitnami/mysql` may have the persona of `mysql`, whose entrypoint it lacks.
    if let reference = try? ImageReference(settings.image), reference.lastComponent == image.persona,
      !image.isLocallyCreated, ![image.persona, "library/" + image.persona].contains(reference.path)
    {
      return nil
    }
    let original = persona(ofImage: image.id).value.config
    let entrypoint = original.entrypoint ?? []
    let command = Array(settings.commandLine.dropFirst(entrypoint.count))
    guard settings.commandLine.starts(with: entrypoint), command == original.command || rules.apply(toCommand: command)
    else { return nil }
    let replacesEntrypoint =
      image.isLocallyCreated && initialFileSystem(of: containerNumber).exists("/usr/local/bin/docker-entrypoint.sh")
    if replacesEntrypoint {
      return nil
    }
    return ImageStartChecker(
      rules, profile: profile, settings: settings.env + command,
      mountTargets: container.mounts.map { FileTree.normalizedPath($0.target) }
    ) { [self] path in
      let bytes = readFile(at: path, in: containerNumber)
      if bytes == nil, listDirectory(at: path, of: containerNumber)?.isEmpty == false { return "" }
      return bytes.map { String(decoding: $0, as: UTF8.self) }
    }
  }

  private mutating func initializeDataFolder(
    of containerNumber: ContainerNumber, _ marker: Persona.File, at now: Instant
  ) {
    let isBesideAccounts: Bool =
      FileTree.parentDirectory(of: marker.path) == FileTree.parentDirectory(of: DatabaseAccounts.path)
    let accounts: String? = isBesideAccounts ? DatabaseAccounts.file(for: programEnvironment(of: containerNumber)) : nil
    var files = checkOutFiles(of: containerNumber, at: now)
    defer { checkInFiles(files, of: containerNumber, at: now) }
    do throws(FileError) {
      try files.makeDirectory(FileTree.parentDirectory(of: marker.path), createsParents: true, at: now)
      try files.write(marker.path, contents: Array(marker.text.utf8), at: now)
      if let accounts { try files.write(DatabaseAccounts.path, contents: Array(accounts.utf8), at: now) }
    } catch {
      failAtStart(containerNumber, message: "could not create \(marker.path.goQuoted): \(error.message)", exitCode: 1)
    }
  }

  private mutating func failAtStart(_ containerNumber: ContainerNumber, message: String, exitCode: Int32) {
    let program = SimulatedProgram(prologue: [.writeError(message)], ending: .exit(exitCode), onStop: .none)
    memory.running[existing: containerNumber].simulated?.launch = .program(Shared(program))
  }
}
