import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The folder of a lab's sockets.
///
/// It lies where sessions look for it, not in the lab's own folder. So it bears a mark, which says whose it is and what has
/// been put there: that much is removed again, by name and only where it is a socket, and the folder goes if nothing else
/// is in it. What a lab's file `sockets` says is no proof: people copy and edit files.
public struct LabSockets: Sendable {
  /// The folder that they are in.
  public let folder: String

  /// The socket for the lab's own verbs. No node's name begins with a dot.
  public var control: String { folder + "/" + LabSockets.controlName }
  /// The dashboard and the proxy of a confined lab, which has no ports.
  package var page: String { folder + "/" + LabSockets.pageName }
  package var proxy: String { folder + "/" + LabSockets.proxyName }
  /// The socket of a node's Engine API.
  public func node(_ name: String) -> String { folder + "/" + name + ".sock" }
  /// The socket of a node's Engine API, as `DOCKER_HOST` names it.
  public func host(_ name: String) -> String { "unix://" + node(name) }

  /// What the socket of the laptop's own Docker is called, and that machine beside the lab's nodes.
  package static func laptopName(besides nodes: [String]) -> String {
    ["host", "laptop", "laptop.docker"].first { !nodes.contains($0) } ?? "host.docker"
  }

  private static let controlName = ".control.sock"
  private static let pageName: String = ".page.sock"
  private static let proxyName: String = ".proxy.sock"
  private var markPath: String { folder + "/.lab" }

  /// Refuses paths that clients would choke on: the system takes 107 bytes, the real CLI panics on one.
  func check(_ plan: LabPlan) throws(LabError) {
    let paths = plan.nodes.map { node($0.name) } + [control]
    if let longest = paths.max(by: { $0.utf8.count < $1.utf8.count }), longest.utf8.count > 100 {
      throw .pathTooLong(longest)
    }
  }

  // MARK: Whose it is

  /// The mark: a line for the lab's folder, one for what tells it from a copy, then the sockets' names.
  private struct Mark {
    var lab: String
    var identity: String
    var names: [String]

    init(lab: LabFolder, names: [String]) {
      self.lab = lab.address
      identity = FileIdentity(at: lab.path)?.description ?? ""
      self.names = names
    }

    init?(at path: String) {
      guard let bytes = try? Files.read(path) else { return nil }
      let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
      if lines.count < 2 { return nil }
      (lab, identity, names) = (lines[0], lines[1], lines.dropFirst(2).filter { !$0.contains("/") })
    }

    var bytes: [UInt8] { Array(([lab, identity] + names).joined(separator: "\n").utf8) + [0x0A] }

    /// Whether it is this lab's: its folder may have been renamed, or brought back to its place from a copy.
    func isOf(_ folder: LabFolder) -> Bool {
      lab == folder.address || FileIdentity(at: folder.path)?.description == identity
    }

    /// Whether the lab that it names is still where it was.
    var isKept: Bool { FileIdentity(at: lab)?.description == identity }
  }

  /// Whether the sockets here are this lab's. While a lab does not run, another of its name may take their place.
  package func belong(to lab: LabFolder) -> Bool { Mark(at: markPath)?.isOf(lab) == true }

  private static func names(_ plan: LabPlan) -> [String] {
    plan.machines.map { $0.name + ".sock" } + [controlName] + (plan.isConfined ? [pageName, proxyName] : [])
  }

  /// Takes a name for a machine that has come to the lab.
  package func add(_ name: String, for lab: LabFolder) throws(LabError) {
    guard var mark = Mark(at: markPath), !mark.names.contains(name + ".sock") else { return }
    mark.names.append(name + ".sock")
    try Files.write(mark.bytes, to: markPath, synced: false)
  }

  /// Whether a server listens here.
  private var isServed: Bool { SocketProbe.isListening(control) }

  /// Makes the folder this lab's, and clears away what a killed server left there. False where it is not to be had:
  /// another lab has it, of the same name in another home, or something else has the names.
  package func take(for lab: LabFolder, _ plan: LabPlan) throws(LabError) -> Bool {
    let names = LabSockets.names(plan)
    if Files.exists(folder) {
      if !Files.isOwnFolder(folder) || isServed { return false }
      if let mark = Mark(at: markPath) {
        if !mark.isOf(lab) && mark.isKept { return false }
        _ = try sweep(mark.names)
      } else if Files.exists(control) {
        _ = try sweep(names)  // Builds before the mark left none.
      }
    }
    try Files.makeFolder(folder)
    let wanted = Set(names)
    if Files.allNames(in: folder).contains(where: wanted.contains) { return false }
    try Files.write(Mark(lab: lab, names: names).bytes, to: markPath, synced: false)
    return true
  }

  /// Removes what this lab's server left here, if it was killed. What stays is told, unless it is another lab's.
  func clear(for lab: LabFolder) throws(LabError) -> Remainder? {
    if !Files.exists(folder) || isServed { return nil }
    if let mark = Mark(at: markPath) {
      if !mark.isOf(lab) { return nil }
      let remainder = try sweep(mark.names)
      // What stays is nobody's that we know.
      try Files.removeFile(markPath)
      return remainder
    }
    // Builds before the mark left none.
    if Files.exists(control), let plan = try? lab.plan() { return try sweep(LabSockets.names(plan)) }
    return Files.exists(lab.socketsNotePath) ? Remainder(folder: folder, names: []) : nil
  }

  /// Removes the sockets of the server that this process is.
  package func close(_ plan: LabPlan) throws(LabError) {
    _ = try sweep(Mark(at: markPath)?.names ?? LabSockets.names(plan))
  }

  /// Removes the sockets of these names, and the folder with its mark if nothing else is in it.
  private func sweep(_ names: [String]) throws(LabError) -> Remainder? {
    for name in names where Files.isSocket(folder + "/" + name) { try Files.removeFile(folder + "/" + name) }
    let others = Files.allNames(in: folder).filter { folder + "/" + $0 != markPath }
    if !others.isEmpty { return Remainder(folder: folder, names: others.sorted()) }
    try Files.removeFile(markPath)
    return try Files.removeEmpty(folder)
  }
}

extension LabFolders {
  /// Where the sockets of these labs are, and where those of the next ones will be.
  package var socketFolders: [String] { [runtime] + labs.filter(\.isRunning).map(\.sockets.folder) }
}

/// Asks whether somebody listens on a unix socket.
package enum SocketProbe {
  /// False only where the system says that nobody does.
  package static func isListening(_ path: String) -> Bool {
    #if canImport(Darwin)
      let type = SOCK_STREAM
    #else
      let type = Int32(SOCK_STREAM.rawValue)
    #endif
    var place = sockaddr_un()
    place.sun_family = sa_family_t(AF_UNIX)
    let bytes = Array(path.utf8)
    if bytes.count >= MemoryLayout.size(ofValue: place.sun_path) { return false }
    withUnsafeMutableBytes(of: &place.sun_path) { $0.copyBytes(from: bytes) }
    let file = socket(AF_UNIX, type, 0)
    if file < 0 { return true }
    defer { close(file) }
    // A server whose queue is full is one that listens: do not wait for it.
    _ = fcntl(file, F_SETFL, O_NONBLOCK)
    let result = withUnsafePointer(to: &place) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(file, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
      }
    }
    return result == 0 || ![ECONNREFUSED, ENOENT, ENOTDIR, ENOTSOCK].contains(errno)
  }
}
