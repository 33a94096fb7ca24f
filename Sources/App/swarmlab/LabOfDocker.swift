import DockerCLI
import EngineTransport
import LabClient
import LabStore
import OSSupport

/// The lab at which the shell's `docker` points, where a command without `--name` means another.
enum LabOfDocker {
  /// Nil if docker points at the standard lab, or at none.
  static let otherName: String? = {
    let settings = DockerClientSettings()
    guard let folders = try? LabFolderLocator.current(),
      folders.labs.contains(where: { $0.name != LabNameRules.standard }),
      let host = try? settings.endpoint(ofContext: settings.currentContext()).host,
      let name = folders.labOwningDockerHost(host)?.name
    else { return nil }
    return name == LabNameRules.standard ? nil : name
  }()

  /// Says so on standard error, once in a process.
  static func warnIfNotStandard() { _ = warning }

  private static let warning: Void = {
    guard let otherName else { return }
    CommandLineIO.writeError(
      "swarmlab: this command acts on lab \(LabNameRules.standard), but docker points at lab \(otherName). "
        + "For that one, add --name \(otherName).")
  }()
}
