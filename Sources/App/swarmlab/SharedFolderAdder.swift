import ClusterControl
import EngineTypes
import LabClient
import LabStore
import SimBase

/// Gives an existing lab with real containers the folders of `up --share`.
struct SharedFolderAdder {
  private let folder: LabFolder
  private let options: RealContainerOptions
  private let plan: LabConfiguration
  private let settings: RealContainerSettings

  /// Returns nil if no folder is given, or there is no such lab.
  init?(_ folder: LabFolder, options: RealContainerOptions) {
    guard !options.share.isEmpty, options.containers != .simulated, let plan = try? folder.readConfiguration(),
      let settings = plan.real
    else { return nil }
    self.folder = folder
    self.options = options
    self.plan = plan
    self.settings = settings
  }

  var newFolders: [String] { options.share.filter { !settings.shared.contains($0) } }

  func addFolders() throws {
    let folders = settings.shared + newFolders
    var changed = plan
    changed.real?.shared = folders
    if !options.areWanted { options.warnOfExposingShares(in: settings, of: folder) }
    let control: LabControlSocketClient? = folder.isRunning ? try LabControlSocketClient(folder) : nil
    try folder.saveConfiguration(changed)
    _ = try control?.post("/share", ["folders": .stringArray(folders)])
  }
}
