import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The folder that holds a lab's Unix sockets.
///
/// This folder is outside the lab's state folder. A marker file in it therefore records which lab owns it, and the
/// names of that lab's sockets. Cleanup removes only those sockets, and then the folder if it is empty.
///
/// The `sockets` file in the state folder also holds this folder's path. That file does not prove ownership, because
/// users may copy or edit it.
public struct LabSocketFolder: Sendable {
  public let folder: String

  /// The path of the control socket. It cannot collide with a node's socket, since no node name begins with a dot.
  public var control: String { folder + "/" + LabSocketFolder.controlName }
  /// The dashboard's socket path in a sandboxed classroom lab, which opens no TCP ports.
  package var page: String { folder + "/" + LabSocketFolder.pageName }
  package var proxy: String { folder + "/" + LabSocketFolder.proxyName }
  /// Returns the path of a node's Engine API socket.
  public func nodeSocketPath(forNode name: String) -> String { folder + "/" + name + ".sock" }
  /// Returns the `DOCKER_HOST` value for a node's Engine API socket.
  public func dockerHost(forNode name: String) -> String { "unix://" + nodeSocketPath(forNode: name) }

  /// Returns a name for the simulated client machine and its socket that differs from all the given node names.
  package static func clientMachineName(avoiding nodes: [String]) -> String {
    ["host", "laptop", "laptop.docker"].first { !nodes.contains($0) } ?? "host.docker"
  }

  private static let controlName = ".control.sock"
  private static let pageName: String = ".page.sock"
  private static let proxyName: String = ".proxy.sock"
  private var markPath: String { folder + "/.lab" }

  /// Rejects socket paths that are too long. The system's limit is 107 bytes, and the real CLI panics beyond it.
  func checkPathLengths(_ plan: LabConfiguration) throws(LabError) {
    let paths = plan.nodes.map { nodeSocketPath(forNode: $0.name) } + [control]
    if let longest = paths.max(by: { $0.utf8.count < $1.utf8.count }), longest.utf8.count > 100 {
      throw .pathTooLong(longest)
    }
  }

  // MARK: Ownership

  /// The marker file. Its lines are the lab folder's path, that folder's `FileIdentity`, and the socket names.
  private struct OwnerMarkerFile {
    var lab: String
    var identity: String
    var names: [String]

    init(lab: LabFolder, names: [String]) {
      self.lab = lab.absolutePath
      identity = FileIdentity(at: lab.path)?.description ?? ""
      self.names = names
    }

    init?(at path: String) {
      guard let bytes = try? Files.read(path) else { return nil }
      let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
      if lines.count < 2 { return nil }
      lab = lines[0]
      identity = lines[1]
      names = lines.dropFirst(2).filter { !$0.contains("/") }
    }

    var bytes: [UInt8] { Array(([lab, identity] + names).joined(separator: "\n").utf8) + [0x0A] }

    /// Returns whether this marker file identifies the given lab as the owner, even if the lab's folder was renamed or
    /// restored from a copy.
    func identifiesOwner(as folder: LabFolder) -> Bool {
      lab == folder.absolutePath || FileIdentity(at: folder.path)?.description == identity
    }

    /// Whether the lab that owns the socket folder still exists at the path stored in this marker file.
    var ownerExists: Bool { FileIdentity(at: lab)?.description == identity }
  }

  /// Returns whether this socket folder belongs to the given lab. While a lab is stopped, another lab with the same
  /// name may take over the folder.
  package func isOwned(by lab: LabFolder) -> Bool { OwnerMarkerFile(at: markPath)?.identifiesOwner(as: lab) == true }

  private static func socketNames(for plan: LabConfiguration) -> [String] {
    plan.machines.map { $0.name + ".sock" } + [controlName] + (plan.isConfined ? [pageName, proxyName] : [])
  }

  /// Records the socket name of a newly added machine in the marker file.
  package func registerMachineSocket(_ name: String, for lab: LabFolder) throws(LabError) {
    guard var mark = OwnerMarkerFile(at: markPath), !mark.names.contains(name + ".sock") else { return }
    mark.names.append(name + ".sock")
    try Files.write(mark.bytes, to: markPath, flushesToDisk: false)
  }

  /// Whether a server is listening on the control socket in this folder.
  private var isServed: Bool { UnixSocketChecker.isListening(control) }

  /// Claims the socket folder for this lab and removes stale sockets.
  ///
  /// Returns false if the folder already belongs to a lab of the same name in another state directory. Also returns
  /// false if unrelated files occupy the socket paths.
  package func tryClaimFolder(for lab: LabFolder, plan: LabConfiguration) throws(LabError) -> Bool {
    let names = LabSocketFolder.socketNames(for: plan)
    if Files.exists(folder) {
      if !Files.isFolderOwnedByCurrentUser(folder) || isServed { return false }
      if let mark = OwnerMarkerFile(at: markPath) {
        if !mark.identifiesOwner(as: lab) && mark.ownerExists { return false }
        _ = try removeSockets(named: mark.names)
      }
    }
    try Files.makeFolder(folder)
    let wanted = Set(names)
    if Files.allEntryNames(in: folder).contains(where: wanted.contains) { return false }
    try Files.write(OwnerMarkerFile(lab: lab, names: names).bytes, to: markPath, flushesToDisk: false)
    return true
  }

  /// Removes the sockets that a killed server of this lab left behind. Returns a report of any unrelated files in the
  /// socket folder. Does nothing if another lab owns the folder.
  func removeStaleSockets(for lab: LabFolder) throws(LabError) -> UndeletedFolder? {
    if !Files.exists(folder) || isServed { return nil }
    if let mark = OwnerMarkerFile(at: markPath) {
      if !mark.identifiesOwner(as: lab) { return nil }
      let remainder = try removeSockets(named: mark.names)
      // The remaining files belong to no known lab.
      try Files.removeFile(markPath)
      return remainder
    }
    return Files.exists(lab.socketsPointerPath) ? UndeletedFolder(folder: folder, names: []) : nil
  }

  /// Removes the Unix socket files that this server process created.
  package func removeOwnSockets(_ plan: LabConfiguration) throws(LabError) {
    _ = try removeSockets(named: OwnerMarkerFile(at: markPath)?.names ?? LabSocketFolder.socketNames(for: plan))
  }

  /// Removes the named sockets. If no unrelated files remain, also removes the folder and its marker file. Otherwise
  /// returns a report of the remaining files.
  private func removeSockets(named names: [String]) throws(LabError) -> UndeletedFolder? {
    for name in names where Files.isSocket(folder + "/" + name) { try Files.removeFile(folder + "/" + name) }
    let others = Files.allEntryNames(in: folder).filter { folder + "/" + $0 != markPath }
    if !others.isEmpty { return UndeletedFolder(folder: folder, names: others.sorted()) }
    try Files.removeFile(markPath)
    return try Files.removeFolderOrListLeftovers(folder)
  }
}

extension LabFolderLocator {
  /// The socket folder of each running lab, plus the parent folder in which new labs create their socket folders.
  package var socketFolders: [String] { [runtime] + labs.filter(\.isRunning).map(\.sockets.folder) }
}

/// Checks whether a process listens on a Unix socket.
package enum UnixSocketChecker {
  /// Returns false only if the system confirms that nothing listens at the path.
  package static func isListening(_ path: String) -> Bool {
    #if canImport(Darwin)
      let type = SOCK_STREAM
    #else
      let type = Int32(SOCK_STREAM.rawValue)
    #endif
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    let bytes = Array(path.utf8)
    if bytes.count >= MemoryLayout.size(ofValue: address.sun_path) { return false }
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
    let file = socket(AF_UNIX, type, 0)
    if file < 0 { return true }
    defer { close(file) }
    // Do not block: a server with a full backlog counts as listening.
    _ = fcntl(file, F_SETFL, O_NONBLOCK)
    let result = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(file, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
      }
    }
    return result == 0 || ![ECONNREFUSED, ENOENT, ENOTDIR, ENOTSOCK].contains(errno)
  }
}
