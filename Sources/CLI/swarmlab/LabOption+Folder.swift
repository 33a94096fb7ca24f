import ArgumentParser
import Control
import LabClient
import LabStore
import OSSupport

extension LabOption {
  /// The lab's folder, whether the lab is there or not.
  func folder() throws -> LabFolder {
    try LabName.check(name, "lab")
    return try LabFolders.current().lab(name)
  }

  /// The folder of a lab that is there.
  func existing() throws -> LabFolder {
    try LabName.check(name, "lab")
    return try LabFolders.current().existing(name)
  }

  /// The folder of a lab that runs. Where there is no such lab, an empty one is made.
  func runningOrNew() throws -> LabFolder {
    let folder = try folder()
    if !folder.isThere {
      try Up.parse(["--name", name, "--empty"]).start { _, _, _ in
        Terminal.complain("Made lab \(name), with only the laptop. `\(Terminal.program) down\(typed)` removes it.")
      }
    }
    try folder.checkRuns()
    return folder
  }

  /// A client of a lab that runs.
  func client() throws -> ControlClient {
    let folder = try existing()
    return try ControlClient(folder, observer: PausedClockNotice.observer(of: folder))
  }
}
