import Dashboard
import LabStore
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Tells other commands the address of a running `up --listen`. Behind `docker run -p`, no other can be reached.
package struct LabGatewayAddress {
  private let folder: LabFolder
  private var path: String { "\(folder.folders.runtime)/\(folder.name).gateway" }

  package init(of folder: LabFolder) { self.folder = folder }

  /// Nil if the lab has no gateway.
  package var dashboardURL: String? {
    let words = String(decoding: (try? Files.read(path)) ?? [], as: UTF8.self).split(separator: " ")
    guard words.count == 2, let process = Int32(words[0]), kill(process, 0) == 0 else { return nil }
    return DashboardAddress.stored(in: folder).map { "\(words[1])/lab/\($0.key)/" }
  }

  func announce(_ url: String) throws(LabError) {
    try Files.write(Array("\(CurrentProcess.pid) \(url)".utf8), to: path, flushesToDisk: false)
  }

  func withdraw() throws(LabError) { try Files.removeFile(path) }
}
