import ClusterControl
import EngineTypes
import LabClient
import LabStore
import OSSupport

/// Says which mounted folders the lab cannot keep current and, once, which files both the user and the lab have changed.
enum MountNoticePrinter {
  static func printNotices(ofDockerHost host: String) {
    let labs = (try? LabFolderLocator.current().labs) ?? []
    for folder in labs where host.hasPrefix("unix://\(folder.sockets.folder)/") { printNotices(of: folder) }
  }

  static func printNotices(of folder: LabFolder) {
    guard Files.exists(folder.mountsPath), let answer = try? LabControlSocketClient(folder).post("/conflicts") else {
      return
    }
    for notice in answer["conflicts"].strings { CommandLineIO.writeError("swarmlab: \(notice).".printable) }
  }
}
