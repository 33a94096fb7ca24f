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
/// A replaced lab is stopped and renamed, which copies nothing, and leaves it whole in one of its two places. A user's
/// lab becomes the ordinary lab `NAME-kept`, and stays until the user deletes it. A student's lab moves to
/// `.replaced/NAME/ID`, where the last few stay, and those with uploads until the student agrees to delete one. The ID
/// is the time of the replacement in seconds since 1970.
package struct ReplacedLabs: Sendable {
  private let lab: LabFolder
  private let hiddenLabs: LabFolderLocator

  private static let hiddenFolder: String = "/.replaced/"
  private static let mostHiddenLabs: Int = 3
  /// The size of all hidden labs together, beyond which only the newest stays.
  private static let mostHiddenBytes: Int = StudentLimits.diskBytes / 2
  private static let mostLabsWithUploads: Int = 100
  private static let mostBytesWithUploads: Int = StudentLimits.diskBytes

  package init(of lab: LabFolder) {
    self.lab = lab
    hiddenLabs = LabFolderLocator(state: lab.folders.state + Self.hiddenFolder + lab.name, runtime: lab.folders.runtime)
  }

  /// The kept labs, newest first, each with its `id`, the file name of its `lesson`, and whether it `hasUploads`.
  package var json: JSON {
    let labs = all.map { id, folder -> JSON in
      let stored = (try? JSON.parse(Files.read(folder.lessonPath))) ?? .null
      let lesson = String(stored["path"].string?.split(separator: "/").last ?? "")
      return ["id": .int(id), "lesson": .string(lesson), "hasUploads": .bool(folder.hasUploads)]
    }
    return .array(labs)
  }

  /// The names under which `ls` shows the kept labs, newest first.
  package var visibleNames: [String] { visible.sorted { $0.id > $1.id }.map(\.folder.name) }

  package func folder(withID id: Int64) throws(LabError) -> LabFolder {
    guard let folder = all.first(where: { $0.id == id })?.folder else {
      throw .refused("That lab is no longer kept. Load the page again.")
    }
    if folder.holder != nil { throw .refused("That lab is running as \(folder.name). Stop it first.") }
    return folder
  }

  /// Sets the lab aside, which no process may hold, and brings back a kept one if `id` is given. Returns the lab's new
  /// name, if it has one that users see.
  ///
  /// An unfinished lab is removed instead.
  package func replaceLab(bringingBack id: Int64? = nil, isInClass: Bool, holdingGlobalLock lock: FileLock)
    throws(LabError) -> String?
  {
    let restored = try id.map(folder(withID:))
    var name: String?
    if lab.hasContent, !Files.exists(lab.unfinishedPath) {
      // The lab is about to lose its path, so its inode must show that it is no copy.
      if var plan = try? lab.readConfiguration(), case .owner? = plan.real?.identity.claim(of: lab) {
        plan.real?.identity.settle(in: lab)
        try lab.saveConfiguration(plan)
      }
      _ = try lab.sockets.removeStaleSockets(for: lab)
      // Its record of the socket folder would lead to the sockets of the lab that takes its place.
      try Files.removeFile(lab.socketsPointerPath)
      if isInClass { try hideLab() } else { name = try makeVisible(lab, id: nextID) }
    } else if lab.exists {
      _ = try lab.remove(holdingGlobalLock: lock)
    }
    if let restored {
      try Self.move(restored, to: lab)
      try Files.removeFile(lab.replacedPath)
    }
    if isInClass { try removeOldHiddenLabs(holdingGlobalLock: lock) }
    return name
  }

  /// Gives a kept lab its name back, if its successor was never finished. Returns whether it has.
  package func tryUndoReplacement(keptAs name: String) throws(LabError) -> Bool {
    let lock = try lab.folders.acquireGlobalLock()
    defer { withExtendedLifetime(lock) {} }
    if lab.hasContent, !Files.exists(lab.unfinishedPath) { return false }
    guard lab.holder == nil, let kept = visible.first(where: { $0.folder.name == name }) else { return false }
    _ = try replaceLab(bringingBack: kept.id, isInClass: false, holdingGlobalLock: lock)
    return true
  }

  /// Makes ordinary labs of those that builds up to 1.1.0 hid outside classes too.
  package static func revealHiddenLabs(among folders: LabFolderLocator) throws(LabError) {
    let names = Files.visibleEntryNames(in: folders.state + hiddenFolder)
    if names.isEmpty { return }
    let lock = try folders.acquireGlobalLock()
    defer { withExtendedLifetime(lock) {} }
    for replaced in names.map({ ReplacedLabs(of: folders.labFolder(named: $0)) }) {
      for (id, folder) in replaced.hidden.reversed() where (try? folder.readConfiguration())?.isConfined != true {
        _ = try replaced.makeVisible(folder, id: id)
      }
      replaced.removeEmptyFolders()
    }
  }

  /// Removes all labs that a student's lab has replaced.
  package func removeHiddenLabs() throws(LabError) {
    guard Files.isFolder(hiddenLabs.state) else { return }
    try removeHiddenLabs(keeping: [], holdingGlobalLock: lab.folders.acquireGlobalLock())
  }

  /// Whether a student must delete a kept lab with uploads before the present lab can be kept.
  package var lacksRoomForUploads: Bool {
    guard lab.hasUploads else { return false }
    let kept = hiddenWithUploads
    if kept.count >= Self.mostLabsWithUploads { return true }
    return kept.reduce(0) { $0 + Files.totalSize(of: $1.path) } > Self.mostBytesWithUploads
  }

  /// Removes one of the labs that a student's lab has replaced, if it is still kept.
  package func removeHiddenLab(withID id: Int64) throws(LabError) {
    let lock = try lab.folders.acquireGlobalLock()
    try removeHiddenLabs(keeping: hidden.filter { $0.id != id }.map(\.folder.name), holdingGlobalLock: lock)
  }

  // MARK: The two places

  private typealias KeptLab = (id: Int64, folder: LabFolder)

  private var all: [KeptLab] { (visible + hidden).sorted { $0.id > $1.id } }

  private var visible: [KeptLab] {
    let names = Files.visibleEntryNames(in: lab.folders.state).filter { $0.hasPrefix(keptName) }
    return names.map(lab.folders.labFolder(named:)).compactMap { folder in
      let record = Self.record(in: folder)
      guard record["name"].string == lab.name, let id = record["id"].int, folder.hasContent else { return nil }
      return (id, folder)
    }
  }

  /// Newest first.
  private var hidden: [KeptLab] {
    let whole = hiddenLabs.labs.filter { !Files.exists($0.unfinishedPath) }
    return whole.compactMap { folder in Int64(folder.name).map { ($0, folder) } }.sorted { $0.id > $1.id }
  }

  private var hiddenWithUploads: [LabFolder] { hidden.map(\.folder).filter(\.hasUploads) }

  private var keptName: String { lab.name.prefix(50) + "-kept" }

  private var nextID: Int64 {
    let now = SystemTimeSource.system.date().unixNanoseconds / 1_000_000_000
    let taken = visible.map(\.id) + Files.visibleEntryNames(in: hiddenLabs.state).compactMap { Int64($0) }
    return max(now, (taken.max() ?? 0).saturatingAdd(1))
  }

  /// The first of `NAME-kept`, `NAME-kept2` and so on that does not exist.
  private var freeFolder: LabFolder {
    var folder: LabFolder = lab.folders.labFolder(named: keptName)
    var number: Int = 1
    while Files.exists(folder.path) {
      number += 1
      folder = lab.folders.labFolder(named: "\(keptName)\(number)")
    }
    return folder
  }

  private static func record(in folder: LabFolder) -> JSON {
    (try? JSON.parse(Files.read(folder.replacedPath))) ?? .null
  }

  private func makeVisible(_ folder: LabFolder, id: Int64) throws(LabError) -> String {
    let target = freeFolder
    let record: JSON = ["name": .string(lab.name), "id": .int(id)]
    try Files.write(Array(record.text.utf8), to: folder.replacedPath)
    // The dashboard's address stays with the name.
    try Files.removeFile(folder.dashboardPath)
    try Self.move(folder, to: target)
    return target.name
  }

  private func hideLab() throws(LabError) {
    try Files.makeFolder(hiddenLabs.state)
    try Self.move(lab, to: hiddenLabs.labFolder(named: String(nextID)))
  }

  private func removeOldHiddenLabs(holdingGlobalLock lock: FileLock) throws(LabError) {
    var bytes = 0
    var kept: [String] = []
    for (_, folder) in hidden.filter({ !$0.folder.hasUploads }).prefix(Self.mostHiddenLabs) {
      bytes += Files.totalSize(of: folder.path)
      if kept.isEmpty || bytes <= Self.mostHiddenBytes { kept.append(folder.name) }
    }
    kept += hiddenWithUploads.map(\.name)
    try removeHiddenLabs(keeping: kept, holdingGlobalLock: lock)
  }

  private func removeHiddenLabs(keeping names: [String], holdingGlobalLock lock: FileLock) throws(LabError) {
    for folder in hiddenLabs.labs where !names.contains(folder.name) { _ = try folder.remove(holdingGlobalLock: lock) }
    removeEmptyFolders()
  }

  private func removeEmptyFolders() {
    rmdir(hiddenLabs.state)
    rmdir(Files.parentFolder(of: hiddenLabs.state))
  }

  static func move(_ source: LabFolder, to target: LabFolder) throws(LabError) {
    if rename(source.absolutePath, target.absolutePath) != 0 {
      throw .system(doing: "move", source.absolutePath, errno)
    }
  }
}

extension LabFolder {
  package var hasUploads: Bool { Files.exists(uploadMarkerPath) }
}
