import SimBase
import Testing

@testable import LabStore
@testable import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

@Suite struct LabHoldTests {
  let root = "/tmp/slh\(CurrentProcess.pid)-\(UInt32.random(in: 0 ... .max))"

  /// A lab on disk that nobody serves.
  func lab(_ name: String = "lab") throws -> LabFolder {
    let folder = LabFolders(state: root + "/s", runtime: root + "/r").lab(name)
    try folder.create(LabPlanTests.plan(1))
    return folder
  }

  @Test("a lab is somebody's exactly as long as the hold on it lasts, and says whose and what it is at")
  func holding() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    #expect(folder.holder == nil && folder.status == .stopped)
    var hold = try folder.acquireLock(under: folder.folders.lock())
    #expect(folder.holder == LabLockOwner(pid: CurrentProcess.pid, status: .starting))
    #expect(folder.isHeld(by: CurrentProcess.pid) && !folder.isHeld(by: 1))
    #expect(try folder.acquireLock(under: folder.folders.lock()) == nil)
    hold?.writeStatus(.running)
    #expect(folder.isRunning)
    // Scripts read the number.
    #expect(String(decoding: try Files.read(folder.pidPath), as: UTF8.self) == "\(CurrentProcess.pid)\n")
    hold = nil
    #expect(folder.holder == nil)
  }

  @Test("a number that an older build's server wrote is that of a running lab's process")
  func olderBuild() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    let lock = try FileLock(waitingFor: folder.pidPath)
    #expect(lock.replaceContents("4711"))
    #expect(folder.holder == LabLockOwner(pid: 4_711, status: .running))
    #expect(!folder.isHeld(by: 4_711))
    withExtendedLifetime(lock) {}
  }

  @Test("the plan has the name of the folder that it is in, whatever the file says")
  func names() throws {
    defer { try? Files.remove(root) }
    #expect(LabPlanTests.plan(1).name == "a")
    #expect(try lab("b").readPlan().name == "b")
  }

  @Test("a plan that cannot be written leaves the old one")
  func unwritable() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    try Files.makeFolder(folder.planPath + ".new")
    #expect(throws: LabError.self) { try Files.write([1], to: folder.planPath) }
    #expect(try folder.readPlan().nodes.count == 1)
  }
}

@Suite struct LabSocketsTests {
  let root = "/tmp/sls\(CurrentProcess.pid)-\(UInt32.random(in: 0 ... .max))"

  func lab(_ name: String = "lab", home: String = "s") throws -> LabFolder {
    let folder = LabFolders(state: root + "/" + home, runtime: root + "/r").lab(name)
    try folder.create(LabPlanTests.plan(2))
    return folder
  }

  /// Takes the folder of the lab's sockets and leaves sockets there, as a killed server does.
  func die(_ folder: LabFolder) throws -> LabSockets {
    let (sockets, _) = try folder.createSocketFolder(folder.readPlan()) { _ in }
    for path in [sockets.control, sockets.nodeSocketPath("n0"), sockets.nodeSocketPath("n1")] {
      _ = try TestSocket(listeningAt: path)
    }
    return sockets
  }

  @Test("what a killed server left is cleared for its own lab, under a new name too, and for no copy of it")
  func killed() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    let sockets = try die(folder)
    let copy = try lab("copy")
    try Files.write(Files.read(folder.socketsPointerPath), to: copy.socketsPointerPath)
    #expect(try copy.sockets.removeStaleSockets(for: copy) == nil)
    #expect(Files.exists(sockets.control))
    let renamed = folder.folders.lab("renamed")
    #expect(rename(folder.path, renamed.path) == 0)
    #expect(try renamed.sockets.removeStaleSockets(for: renamed) == nil)
    #expect(!Files.exists(sockets.folder))
  }

  @Test("a killed server of a build that left no mark is cleared away, too; anything else without a mark is not")
  func unmarked() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    let sockets = try die(folder)
    try Files.remove(sockets.folder + "/.lab")
    #expect(try folder.sockets.removeStaleSockets(for: folder) == nil)
    #expect(!Files.exists(sockets.folder))
    try Files.makeFolder(sockets.folder)
    #expect(try folder.sockets.removeStaleSockets(for: folder) == LeftoverFolder(folder: sockets.folder, names: []))
    #expect(Files.exists(sockets.folder))
  }

  @Test("a folder in which another lab's server listens is left to it, and the lab takes the next")
  func served() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    let (first, listener) = try folder.createSocketFolder(folder.readPlan()) { sockets throws(LabError) in
      try TestSocket(listeningAt: sockets.control)
    }
    defer { withExtendedLifetime(listener) {} }
    let twin = try lab(home: "s2")
    let (second, _) = try twin.createSocketFolder(twin.readPlan()) { _ in }
    #expect(first.folder == root + "/r/lab" && second.folder == root + "/r/lab-2")
    #expect(Files.exists(first.control))
  }

  @Test("what a killed server left is its lab's for as long as that lab is there, and then the next one's")
  func orphaned() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    let sockets = try die(folder)
    let twin = try lab(home: "s2")
    #expect(try twin.createSocketFolder(twin.readPlan()) { _ in }.0.folder == root + "/r/lab-2")
    #expect(Files.exists(sockets.control))
    try Files.remove(folder.path)
    #expect(try twin.createSocketFolder(twin.readPlan()) { _ in }.0.folder == sockets.folder)
    #expect(!Files.exists(sockets.control) && !Files.exists(root + "/r/lab-2"))
  }

  @Test("a file that has a socket's name is no socket: it stays, and the lab takes another folder")
  func fileWithName() throws {
    defer { try? Files.remove(root) }
    let folder = try lab()
    try Files.makeFolder(root + "/r/lab")
    try Files.write([1], to: root + "/r/lab/n0.sock")
    let (sockets, _) = try folder.createSocketFolder(folder.readPlan()) { _ in }
    #expect(sockets.folder == root + "/r/lab-2")
    #expect(try Files.read(root + "/r/lab/n0.sock") == [1])
  }
}

/// A unix socket that somebody listens on as long as this lives; then it lies there dead.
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
