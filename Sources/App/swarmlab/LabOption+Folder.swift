import ArgumentParser
import ClusterControl
import LabClient
import LabStore
import OSSupport

extension LabOption {
  /// Returns the lab's folder, whether or not the lab exists.
  func folder() throws -> LabFolder {
    try LabName.validate(name, "lab")
    return try LabFolders.current().lab(name)
  }

  /// Returns the lab's folder, and throws if the lab does not exist.
  func existing() throws -> LabFolder {
    try LabName.validate(name, "lab")
    return try LabFolders.current().existingLab(name)
  }

  /// Returns the folder of a running lab. Creates an empty lab if none has this name.
  func runningOrNew() throws -> LabFolder {
    let folder = try folder()
    if !folder.exists {
      try Up.parse(["--name", name, "--empty"]).start { _, _, _ in
        Terminal.writeError(
          "Made lab \(name), with only the laptop. `\(Terminal.program) down\(nameArgument)` removes it.")
      }
    }
    try folder.checkRunning()
    return folder
  }

  /// Connects to the lab's control socket, and throws if the lab is not running.
  func client() throws -> ControlClient {
    let folder = try existing()
    return try ControlClient(folder, observer: PausedClockNotice.observer(of: folder))
  }
}
