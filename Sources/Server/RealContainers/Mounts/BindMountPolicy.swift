import LabStore
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Decides which host paths a real container may bind-mount. A path must be inside a shared folder, and must not expose
/// the real engine.
///
/// Access to the engine's socket gives root access to its host, and a lab's sockets also lead to that engine. Symbolic
/// links and mounts are resolved on this machine. For a remote engine, only the standard socket paths can be checked.
public struct BindMountPolicy: Sendable {
  /// The folders that the user has shared with the lab.
  var shared: [String]
  /// The paths that containers must not reach: the real engine's socket and the labs' socket folders.
  private var ownPaths: [String]
  /// Whether the engine sees the same files as this process.
  private var isEngineLocal: Bool

  /// Paths that are always protected. `/proc` is included because it exposes every process's root folder.
  private static let systemPaths: [String] =
    ["/proc"]
    + ["/run/", "/var/run/"].flatMap { run in ["docker.sock", "docker", "containerd", "podman"].map { run + $0 } }
  private static let socketNames: [Substring] = ["docker.sock", "containerd.sock", "podman.sock"]

  /// Creates the policy for a lab. `labSockets` are the socket folders of all labs.
  public init(_ settings: RealContainerSettings, labSockets: [String]) {
    shared = settings.shared
    let isUnix = settings.host.hasPrefix("unix://")
    isEngineLocal = isUnix
    ownPaths = labSockets + (isUnix ? [String(settings.host.dropFirst("unix://".count))] : [])
  }

  /// Also protects the sockets under the paths that they have outside swarmlab's own container.
  mutating func protectSockets(outside container: OwnContainer) {
    ownPaths += ownPaths.compactMap(container.pathOnEngine)
    isEngineLocal = false
  }

  /// Returns whether a bind mount's source means the user's machine. Any other source is a path of the node.
  func isShared(_ source: String) -> Bool {
    (shared + shared.map(\.resolvingLinks)).contains(where: source.isPathInside)
  }

  /// Returns why a shared path may not be bind-mounted, or nil if it may.
  func refusalReason(toBind source: String) -> String? {
    if source.split(separator: "/").contains("..") {
      return "a real container cannot bind \(source): write the path without `..`"
    }
    if pathExposesContainerEngine(source) {
      return "a real container cannot bind \(source), which would give it control of the real engine and its "
        + "machine: leave that mount out, or keep its image simulated"
    }
    let target = source.resolvingLinks
    if shared.map(\.resolvingLinks).contains(where: target.isPathInside) { return nil }
    return "a real container cannot bind \(source), which is a link out of the shared folders: share \(target) too"
  }

  /// Returns whether the user may mean a path of their own machine, and could share it. That is unknown for a remote
  /// engine, so there the answer is `whenRemote`.
  func isUsersOwnPath(_ path: String, whenRemote: Bool) -> Bool {
    if pathExposesContainerEngine(path) { return false }
    guard isEngineLocal else { return whenRemote }
    var facts = stat()
    return stat(path, &facts) == 0 && facts.st_uid == getuid()
  }

  /// Returns whether a container could reach a container engine if this host path were bind-mounted into it.
  public func pathExposesContainerEngine(_ path: String) -> Bool {
    let target = path.resolvingLinks
    let protected = protectedPaths.flatMap { [$0, $0.resolvingLinks] }
    for spelling in [path, target] {
      if Self.socketNames.contains(spelling.segments.last ?? "") { return true }
      if protected.contains(where: { $0.isPathInside(spelling) || spelling.isPathInside($0) }) { return true }
    }
    // A bind mount shows the same folder under another name, and a container's bind includes the mounts below it.
    let identities = protectedPaths.flatMap(\.resolvingLinks.ancestorsAndSelf).compactMap(FileIdentity.init(at:))
    let shown = [target] + Self.mountPoints.filter { $0.isPathInside(target) }
    if shown.compactMap(FileIdentity.init(at:)).contains(where: identities.contains) { return true }
    let linked = protectedPaths.filter(Self.isHardLinkedSocket).compactMap(FileIdentity.init(at:))
    return !linked.isEmpty && Self.directoryContainsSocket(at: target, anyOf: linked)
  }

  private var protectedPaths: [String] {
    let runtimeFolders = Files.visibleEntryNames(in: "/run/user").map { "/run/user/" + $0 }
    let runtime = CurrentProcess.environmentVariable(named: "XDG_RUNTIME_DIR").map { [$0] } ?? []
    let rootless = (runtimeFolders + runtime).flatMap { [$0 + "/docker.sock", $0 + "/podman/podman.sock"] }
    let home = CurrentProcess.environmentVariable(named: "HOME") ?? "/root"
    let desktop = [home + "/.docker/run/docker.sock", home + "/.docker/desktop/docker.sock"]
    return ownPaths + Self.systemPaths + (rootless + desktop).filter(Files.exists)
  }

  private static var mountPoints: [String] {
    let table = String(decoding: (try? Files.read("/proc/self/mounts")) ?? [], as: UTF8.self)
    return table.split(separator: "\n").compactMap { line in
      line.split(separator: " ").dropFirst().first.map { String($0).replacing("\\040", with: " ") }
    }
  }

  private static func isHardLinkedSocket(_ path: String) -> Bool {
    var facts = stat()
    return stat(path, &facts) == 0 && facts.st_mode & S_IFMT == S_IFSOCK && facts.st_nlink > 1
  }

  /// Returns whether a folder contains any of the given Unix sockets, at any depth. Symbolic links are not followed,
  /// because they resolve differently in a container.
  private static func directoryContainsSocket(at path: String, anyOf sockets: [FileIdentity]) -> Bool {
    var facts = stat()
    if lstat(path, &facts) != 0 { return false }
    if facts.st_mode & S_IFMT == S_IFSOCK { return FileIdentity(at: path).map(sockets.contains) == true }
    if facts.st_mode & S_IFMT != S_IFDIR { return false }
    return Files.allEntryNames(in: path).contains { directoryContainsSocket(at: path + "/" + $0, anyOf: sockets) }
  }
}

extension String {
  fileprivate var segments: [Substring] { split(separator: "/").filter { $0 != "." } }

  func isPathInside(_ folder: String) -> Bool { segments.starts(with: folder.segments) }

  /// The path's ancestors from the root down, followed by the path itself.
  fileprivate var ancestorsAndSelf: [String] {
    (0...segments.count).map { "/" + segments.prefix($0).joined(separator: "/") }
  }

  /// The path with symbolic links resolved in the part that exists.
  var resolvingLinks: String {
    for (count, start) in ancestorsAndSelf.enumerated().reversed() {
      guard let found = realpath(start, nil) else { continue }
      defer { free(found) }
      return "/" + (String(cString: found).segments + segments.dropFirst(count)).joined(separator: "/")
    }
    return self
  }
}
