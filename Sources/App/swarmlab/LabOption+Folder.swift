import ArgumentParser
import ClusterControl
import LabClient
import LabStore
import OSSupport

extension LabNameOption {
  /// Returns the lab's folder, whether or not the lab exists.
  func labFolder() throws -> LabFolder {
    try LabNameRules.validate(name, objectKind: "lab")
    if givenName == nil { LabOfDocker.warnIfNotStandard() }
    return try LabFolderLocator.current().labFolder(named: name)
  }

  /// Returns the lab's folder, and throws if the lab does not exist.
  func existingLabFolder() throws -> LabFolder {
    try labFolder().folders.existingLab(named: name)
  }

  /// Returns the folder of a running lab. Creates an empty lab if none has this name.
  func findOrCreateRunningLab() throws -> LabFolder {
    let folder = try labFolder()
    do {
      if !folder.exists {
        try LabUpCommand.parse(["--name", name, "--empty"]).startLabServer { _, _, _ in
          CommandLineIO.writeError(
            "Made lab \(name), with only the laptop. `\(CommandLineIO.program) down\(nameArgument)` deletes it.")
        }
      }
    } catch LabError.alreadyRunning {
      // Another shell was quicker.
    }
    try folder.waitUntilStarted()
    try folder.checkRunning()
    return folder
  }

  /// Connects to the lab's control socket, and throws if the lab is not running.
  func makeControlClient() throws -> LabControlSocketClient {
    let folder = try existingLabFolder()
    return try LabControlSocketClient(folder, observer: PausedClockWarningPrinter.makePausedClockObserver(of: folder))
  }
}
