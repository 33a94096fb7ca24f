import EngineTypes
import Shell
import SimBase
import SimServers
import Workloads

/// Keeps a guess from doing harm. An image such as `me/nginx` is taken for nginx, but may have a configuration, a command
/// or a whole program of its own. Where the model would fail for lack of those, a generic server stands in.
extension Engine {
  func hasGuessedImage(_ containerNumber: ContainerNumber) -> Bool { guessedOriginal(of: containerNumber) != nil }

  func guessedImageGap(of containerNumber: ContainerNumber) -> Gap? {
    guessedOriginal(of: containerNumber).map {
      Gap(.guessedImage, "its image is guessed to be a copy of \($0); if it is not, lock it or give it a persona")
    }
  }

  /// Returns why the end of a service's main process says nothing about the real image; nil if it does.
  func guessThatEndedCommand(of containerNumber: ContainerNumber, exitCode: Int32) -> String? {
    guard let original = guessedOriginal(of: containerNumber) else { return nil }
    let isServer = !lookUpPersonaReadOnly(of: containerNumber).services.isEmpty
    if !isServer, runsDefaultCommand(containerNumber) { return "that of \(original) ends at once" }
    return gapThatEndedStartScript(of: containerNumber, exitCode: exitCode)
  }

  /// Returns why a failed health check says nothing about the real image: it asks the guessed program, or needs a tool
  /// that the model lacks.
  func guessThatFailedHealthCheck(_ probe: HealthProbe, of containerNumber: ContainerNumber, exitCode: Int32) -> String?
  {
    guard let original = guessedOriginal(of: containerNumber) else { return nil }
    let settings = disk.containers[existing: containerNumber].config.value
    let words = probe.command.flatMap { $0.split(separator: " ") }.map(String.init)
    let persona = lookUpPersonaReadOnly(of: containerNumber)
    let restsOnGuess =
      !settings.portsOfHealthCheck.isEmpty || persona.binaries.flatMap(\.names).contains(where: words.contains)
      || [126, 127].contains(exitCode) || probe.missingFeature != nil
    return restsOnGuess ? "its image is only guessed to be \(original)" : nil
  }

  /// Lets a generic server answer where the image's own configuration may: on all other ports of a program that the user
  /// has not configured, and in place of a proxy that cannot start with the files that the lab knows.
  mutating func addServersForWrongGuess(to containerNumber: ContainerNumber) {
    let container = disk.containers[existing: containerNumber]
    if let error = loadedReverseProxyConfig(of: containerNumber)?.error {
      memory.running[existing: containerNumber].simulated?.services = []
      memory.running[existing: containerNumber].simulated?.substitutions.startReason = error.trimmed()
    } else if loadedReverseProxyConfig(of: containerNumber) != nil {
      let paths: [String] = lookUpPersonaReadOnly(of: containerNumber).proxyKind?.usualPaths ?? []
      let isMounted: Bool = container.mounts.contains { mount in
        let target: String = FileTree.normalizedPath(mount.target) + "/"
        return paths.contains { target.hasPrefix($0 + "/") || $0.hasPrefix(target) }
      }
      let hasFiles: Bool = isMounted || memory.injectedFiles[containerNumber]?.isEmpty == false
      if hasFiles || !runsDefaultCommand(containerNumber) { return }
    }
    memory.running[existing: containerNumber].simulated?.services.addFallbackHTTPServers(on: [Self.anyPort])
  }

  private func guessedOriginal(of containerNumber: ContainerNumber) -> String? {
    runsOnRealDocker(containerNumber) ? nil : lookUpPersonaReadOnly(of: containerNumber).guessedOriginal
  }

  private func runsDefaultCommand(_ containerNumber: ContainerNumber) -> Bool {
    let defaults = lookUpPersonaReadOnly(of: containerNumber).config
    let commandLine = disk.containers[existing: containerNumber].config.value.commandLine
    return commandLine == (defaults.entrypoint ?? []) + (defaults.command ?? [])
  }
}
