import EngineTypes
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The labs that were replaced under one name, kept so that their work can be brought back.
///
/// Each is a stopped lab's folder, renamed to `.replaced/NAME/ID`. The ID is the time of the replacement in seconds
/// since 1970. A rename copies nothing, and leaves the lab whole in one of its two places.
package struct ReplacedLabs: Sendable {
  private let lab: LabFolder
  private let keptLabs: LabFolderLocator

  private static let maximumCount: Int = 3
  /// The size of all kept labs together, beyond which only the newest stays.
  private static let maximumBytes: Int = StudentLimits.diskBytes

  package init(of lab: LabFolder) {
    self.lab = lab
    keptLabs = LabFolderLocator(state: lab.folders.state + "/.replaced/" + lab.name, runtime: lab.folders.runtime)
  }

  /// The IDs of the kept labs, newest first.
  private var ids: [Int64] {
    keptLabs.labs.filter { !Files.exists($0.unfinishedPath) }.compactMap { Int64($0.name) }.sorted(by: >)
  }

  /// The kept labs, newest first, each with its `id` and the file name of its `lesson`.
  package var json: JSON {
    let labs = ids.map { id -> JSON in
      let stored = (try? JSON.parse(Files.read(keptLabs.labFolder(named: String(id)).lessonPath))) ?? .null
      return ["id": .int(id), "lesson": .string(String(stored["path"].string?.split(separator: "/").last ?? ""))]
    }
    return .array(labs)
  }

  package func folder(withID id: Int64) throws(LabError) -> LabFolder {
    guard ids.contains(id) else { throw .refused("That lab is no longer kept. Load the page again.") }
    return keptLabs.labFolder(named: String(id))
  }

  /// Moves the lab, which no process may hold, among the kept ones, and brings back one of those if `id` is given.
  ///
  /// An unfinished lab is removed instead. So is one with real containers, which do not outlive it.
  package func replaceLab(bringingBack id: Int64? = nil, holdingGlobalLock lock: FileLock) throws(LabError) {
    let restored = try id.map(folder(withID:))
    if lab.hasContent, !Files.exists(lab.unfinishedPath), (try? lab.readConfiguration())?.real == nil {
      try releaseSockets()
      try Files.makeFolder(keptLabs.state)
      let now = SystemTimeSource.system.date().unixNanoseconds / 1_000_000_000
      let latest = Files.visibleEntryNames(in: keptLabs.state).compactMap { Int64($0) }.max() ?? 0
      try Self.move(lab, to: keptLabs.labFolder(named: String(max(now, latest.saturatingAdd(1)))))
    } else if lab.exists {
      _ = try lab.remove(holdingGlobalLock: lock)
    }
    if let restored { try Self.move(restored, to: lab) }
    var bytes = 0
    var kept: [String] = []
    for name in ids.prefix(Self.maximumCount).map({ String($0) }) {
      bytes += Files.totalSize(of: keptLabs.labFolder(named: name).path)
      if kept.isEmpty || bytes <= Self.maximumBytes { kept.append(name) }
    }
    try remove(keeping: kept, holdingGlobalLock: lock)
  }

  /// Gives another name to the lab, which no process may hold, and to the labs that it has replaced.
  package func renameLab(to target: LabFolder, holdingGlobalLock lock: FileLock) throws(LabError) {
    try releaseSockets()
    try Self.move(lab, to: target)
    if Files.isFolder(keptLabs.state), rename(keptLabs.state, ReplacedLabs(of: target).keptLabs.state) != 0 {
      throw .system(doing: "move", keptLabs.state, errno)
    }
  }

  private func releaseSockets() throws(LabError) {
    _ = try lab.sockets.removeStaleSockets(for: lab)
    // Its record of the socket folder would lead to the sockets of the lab that takes its place.
    try Files.removeFile(lab.socketsPointerPath)
  }

  /// Removes all kept labs. Returns the unrelated files that were left in place.
  @discardableResult
  package func removeAll() throws(LabError) -> [UndeletedFolder] {
    guard Files.isFolder(keptLabs.state) else { return [] }
    return try remove(keeping: [], holdingGlobalLock: lab.folders.acquireGlobalLock())
  }

  @discardableResult
  private func remove(keeping names: [String], holdingGlobalLock lock: FileLock) throws(LabError) -> [UndeletedFolder] {
    var remainders: [UndeletedFolder] = []
    for folder in keptLabs.labs where !names.contains(folder.name) {
      remainders += try folder.remove(holdingGlobalLock: lock)
    }
    // These calls remove only empty folders.
    rmdir(keptLabs.state)
    rmdir(Files.parentFolder(of: keptLabs.state))
    return remainders
  }

  private static func move(_ source: LabFolder, to target: LabFolder) throws(LabError) {
    if rename(source.absolutePath, target.absolutePath) != 0 {
      throw .system(doing: "move", source.absolutePath, errno)
    }
  }
}
