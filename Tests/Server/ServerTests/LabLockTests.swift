import SimBase
import Testing

@testable import LabStore
@testable import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

@Suite struct LabLockTests {
  let root = "/tmp/slh\(CurrentProcess.pid)-\(UInt32.random(in: 0 ... .max))"

  /// Creates a lab on disk that has no server.
  func lab(_ name: String = "lab") throws -> LabFolder {
    let folder = LabFolderLocator(state: root + "/s", runtime: root + "/r").labFolder(named: name)
    try folder.create(LabPlanTests.plan(1))
    return folder
  }

  @Test("a lab is locked exactly as long as the lock is held, and reports the holder and its activity")
  func lockHolder() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    #expect(folder.holder == nil && folder.status == .stopped)
    var hold = try folder.acquireLock(holdingGlobalLock: folder.folders.acquireGlobalLock())
    #expect(folder.holder == LabLockOwner(pid: CurrentProcess.pid, status: .starting))
    #expect(folder.isLockHeld(byProcess: CurrentProcess.pid) && !folder.isLockHeld(byProcess: 1))
    #expect(try folder.acquireLock(holdingGlobalLock: folder.folders.acquireGlobalLock()) == nil)
    hold?.tryWriteStatus(.running)
    #expect(folder.isRunning)
    // Scripts read the process ID.
    #expect(String(decoding: try Files.read(folder.pidPath), as: UTF8.self) == "\(CurrentProcess.pid)\n")
    hold = nil
    #expect(folder.holder == nil)
  }

  @Test("a lock file with only a process ID means a running lab")
  func bareProcessID() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    let lock = try FileLock(waitingFor: folder.pidPath)
    #expect(lock.tryReplaceContents(with: "4711"))
    #expect(folder.holder == LabLockOwner(pid: 4_711, status: .running))
    #expect(!folder.isLockHeld(byProcess: 4_711))
    withExtendedLifetime(lock) {}
  }

  @Test("a plan takes its name from its folder, not from its file")
  func names() throws {
    defer { try? Files.remove(root) }
    #expect(LabPlanTests.plan(1).name == "a")
    #expect(try lab("b").readConfiguration().name == "b")
  }

  @Test("a plan that cannot be written leaves the old one")
  func unwritable() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    try Files.makeFolder(folder.planPath + ".new")
    #expect(throws: LabError.self) { try Files.write([1], to: folder.planPath) }
    #expect(try folder.readConfiguration().nodes.count == 1)
  }
}

@Suite struct LabSocketsTests {
  let root = "/tmp/sls\(CurrentProcess.pid)-\(UInt32.random(in: 0 ... .max))"

  func lab(_ name: String = "lab", home: String = "s") throws -> LabFolder {
    let folder = LabFolderLocator(state: root + "/" + home, runtime: root + "/r").labFolder(named: name)
    try folder.create(LabPlanTests.plan(2))
    return folder
  }

  /// Claims the lab's socket folder and leaves stale sockets in it, as a killed server does.
  func leaveStaleSockets(_ folder: LabFolder) throws -> LabSocketFolder {
    let (sockets, _) = try folder.createSocketFolder(for: folder.readConfiguration()) { _ in }
    for path in [sockets.control, sockets.nodeSocketPath(forNode: "n0"), sockets.nodeSocketPath(forNode: "n1")] {
      _ = try TestSocket(listeningAt: path)
    }
    return sockets
  }

  @Test("a killed server's sockets are removed for its own lab, even if renamed, but not for a copy of the lab")
  func killed() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    let sockets = try leaveStaleSockets(folder)
    let copy = try lab("copy")
    try Files.write(Files.read(folder.socketsPointerPath), to: copy.socketsPointerPath)
    #expect(try copy.sockets.removeStaleSockets(for: copy) == nil)
    #expect(Files.exists(sockets.control))
    let renamed = folder.folders.labFolder(named: "renamed")
    #expect(rename(folder.path, renamed.path) == 0)
    #expect(try renamed.sockets.removeStaleSockets(for: renamed) == nil)
    #expect(!Files.exists(sockets.folder))
  }

  @Test("a socket folder without a marker is reported, and left as it is")
  func unmarked() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    let sockets = try leaveStaleSockets(folder)
    try Files.remove(sockets.folder + "/.lab")
    #expect(
      try folder.sockets.removeStaleSockets(for: folder) == UndeletedFolder(folder: sockets.folder, names: []))
    #expect(Files.exists(sockets.control))
  }

  @Test("a lab skips a socket folder in which another lab's server listens, and uses the next")
  func folderInUse() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    let (first, listener) = try folder.createSocketFolder(for: folder.readConfiguration()) { sockets throws(LabError) in
      try TestSocket(listeningAt: sockets.control)
    }
    defer { withExtendedLifetime(listener) {} }
    let twin = try lab(home: "s2")
    let (second, _) = try twin.createSocketFolder(for: twin.readConfiguration()) { _ in }
    #expect(first.folder == root + "/r/lab" && second.folder == root + "/r/lab-2")
    #expect(Files.exists(first.control))
  }

  @Test("a killed server's socket folder is reserved for its lab until that lab is removed")
  func orphaned() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    let sockets = try leaveStaleSockets(folder)
    let twin = try lab(home: "s2")
    #expect(try twin.createSocketFolder(for: twin.readConfiguration()) { _ in }.0.folder == root + "/r/lab-2")
    #expect(Files.exists(sockets.control))
    try Files.remove(folder.path)
    #expect(try twin.createSocketFolder(for: twin.readConfiguration()) { _ in }.0.folder == sockets.folder)
    #expect(!Files.exists(sockets.control) && !Files.exists(root + "/r/lab-2"))
  }

  @Test("a regular file with a socket's name is kept, and the lab uses another folder")
  func fileWithName() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    try Files.makeFolder(root + "/r/lab")
    try Files.write([1], to: root + "/r/lab/n0.sock")
    let (sockets, _) = try folder.createSocketFolder(for: folder.readConfiguration()) { _ in }
    #expect(sockets.folder == root + "/r/lab-2")
    #expect(try Files.read(root + "/r/lab/n0.sock") == [1])
  }
}

/// A unix socket that listens while this object lives, and leaves a stale socket file behind.
private final class TestSocket {
  private let file: Int32

  init(listeningAt path: String) throws(LabError) {
    #if canImport(Darwin)
      file = socket(AF_UNIX, SOCK_STREAM, 0)
    #else
      file = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
    #endif
    var place = sockaddr_un()
    place.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &place.sun_path) { $0.copyBytes(from: Array(path.utf8)) }
    let bound = withUnsafePointer(to: &place) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(file, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
      }
    }
    if bound != 0 || listen(file, 1) != 0 { throw .system(doing: "listen on", path, errno) }
  }

  deinit { close(file) }
}
