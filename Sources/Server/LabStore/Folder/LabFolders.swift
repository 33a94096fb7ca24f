import EngineTypes
import HTTP
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Where labs live on the laptop: a folder of state each, and short folders of sockets.
///
/// State is in `$SWARMLAB_HOME`, else `$XDG_STATE_HOME/swarmlab`, else `~/.local/state/swarmlab`; sockets in
/// `$XDG_RUNTIME_DIR/swarmlab`, else `swarmlab-UID` in the temporary folder. All are for their owner alone (mode 0700).
public struct LabFolders: Sendable {
  /// The folder of labs.
  public let state: String
  /// The folder of sockets.
  public let runtime: String

  /// Folders at these places.
  public init(state: String, runtime: String) {
    self.state = state
    self.runtime = runtime
  }

  /// The folders that this environment asks for.
  public init(environment: (String) -> String?) throws(LabError) {
    func value(_ name: String) -> String? { environment(name).flatMap { $0.isEmpty ? nil : $0 } }
    if let home = value("SWARMLAB_HOME") {
      state = Files.absolute(home)
    } else if let shared = value("XDG_STATE_HOME") {
      state = Files.absolute(shared) + "/swarmlab"
    } else if let home = value("HOME") {
      state = Files.absolute(home) + "/.local/state/swarmlab"
    } else {
      throw .malformed("neither SWARMLAB_HOME nor HOME is set: there is no place to keep labs.")
    }
    if let shared = value("XDG_RUNTIME_DIR"), Files.exists(shared) {
      runtime = Files.absolute(shared) + "/swarmlab"
    } else {
      runtime = Files.absolute(value("TMPDIR") ?? "/tmp") + "/swarmlab-\(getuid())"
    }
  }

  /// The folders that this process's environment asks for.
  public static func current() throws(LabError) -> LabFolders {
    try LabFolders { name in getenv(name).map { String(cString: $0) } }
  }

  /// The lab of this name, there or not.
  public func lab(_ name: String) -> LabFolder { LabFolder(folders: self, name: name) }

  /// The labs that there are, by name.
  public var labs: [LabFolder] { Files.names(in: state).map(lab).filter(\.isThere) }

  /// The lab of this name, or an error that names the others.
  public func existing(_ name: String) throws(LabError) -> LabFolder {
    let folder = lab(name)
    if folder.isThere { return folder }
    try checkReadable()
    try Files.checkReadable(folder.path)
    throw .unknownLab(name, known: labs.map(\.name))
  }

  /// Makes sure that the folder of labs can be read, if it is there: else it would seem that there are none.
  public func checkReadable() throws(LabError) { try Files.checkReadable(state) }

  /// Makes both folders, and makes sure that the one of sockets, which may lie in a folder open to all, is ours.
  public func prepare() throws(LabError) {
    try Files.makeFolder(state)
    try Files.makeFolder(runtime)
    var facts = stat()
    if lstat(runtime, &facts) != 0 { throw .system(doing: "look at", runtime, errno) }
    if facts.st_mode & S_IFMT != S_IFDIR || facts.st_uid != getuid() || facts.st_mode & 0o077 != 0 {
      throw .refused(
        "\(runtime) is not a folder of yours alone, and sockets in it would be open to others. `chmod 700` it if it is "
          + "yours, or set XDG_RUNTIME_DIR to another folder.")
    }
  }

  /// The lock that taking, making and removing a lab need. It is held for moments only.
  ///
  /// Taking it removes what killed copies have left.
  public func lock() throws(LabError) -> FileLock {
    let lock = try FileLock(waitingFor: state + "/.lock")
    // A leftover that cannot be removed must not block other labs. Whoever wants its name gets the error.
    for name in Files.names(in: state) { try? lab(name).removeIfAbandonedCopy(under: lock) }
    return lock
  }

  /// The first block of loopback addresses, from 127.99.0.0/16 up, that no lab has and that answers to nobody, besides
  /// those that have been tried.
  public func freeBlock(besides tried: Set<Int> = []) throws(LabError) -> Int {
    let taken = tried.union(labs.compactMap { try? $0.plan().block })
    for block in 99..<255 where !taken.contains(block) && Loopback.isFree(block: block) {
      return block
    }
    throw .refused("no block of loopback addresses from 127.99.0.0/16 to 127.254.0.0/16 is free.")
  }
}

/// The folder of one lab.
public struct LabFolder: Sendable {
  /// Where labs live.
  public let folders: LabFolders
  /// The lab's name. Where the folder was copied or renamed, `lab.json` may still have another.
  public let name: String
  /// The folder itself, as this process reaches it.
  public private(set) var path: String

  init(folders: LabFolders, name: String) {
    self.folders = folders
    self.name = name
    path = folders.state + "/" + name
  }

  /// Where the folder is, or was when the lab's server started.
  public var address: String { folders.state + "/" + name }
  /// What the lab is made of.
  public var planPath: String { path + "/lab.json" }
  /// Locked by whoever has the lab: see `LabLock`.
  public var pidPath: String { path + "/pid" }
  /// What the serving process says.
  public var logPath: String { path + "/log" }
  /// The epoch's journal.
  public var journalPath: String { path + "/journal" }
  /// Bodies that are too large for the journal, by digest.
  var bodiesPath: String { path + "/bodies" }
  /// What shells that point into the lab find there: programs, and what their prompts say.
  public var shellPath: String { path + "/shell" }
  /// The lab file that is worked through in this lab.
  public var lessonPath: String { path + "/book" }
  /// How far that has come, and the files and variables of the page's terminals.
  public var progressPath: String { path + "/desk" }
  /// The folders of the laptop that the user himself has mounted.
  package var mountsPath: String { path + "/mounts" }
  /// Stands in for a damaged `lab.json`.
  var planCopyPath: String { planPath + ".copy" }
  /// There while the lab is being made or removed. Only then may `up` discard what the folder holds.
  package var unfinishedPath: String { path + "/unfinished" }
  /// A line for each crash of the server since the lab last opened.
  package var crashesPath: String { path + "/crashes" }
  /// The lab's files as they were before the last recovery from a crash or from damage.
  var recoveryPath: String { path + "/recovery" }
  /// The same from before the start that is under way, in case that crashes.
  package var beforeStartPath: String { recoveryPath + ".new" }
  /// There from the beginning of a copy until its first start.
  package var copiedPath: String { path + "/copied" }
  /// What an earlier build may have left of a `save` that was killed.
  private var draftPath: String { path + "/draft" }
  /// There once the lab has been made to its end.
  public var formedPath: String { path + "/formed" }
  /// The lab's state: the nodes' disks, the faults that last, how the clock goes.
  package var disksPath: String { path + "/disks" }
  /// Pieces that are too large for the state's file, by digest.
  var blobsPath: String { path + "/blobs" }
  /// The state that the present epoch began with; none for the first.
  var startPath: String { path + "/start" }
  /// How far virtual time had come in a lab of format 1.
  private var reachedPath: String { path + "/reached" }
  /// All that a lab that was never formed may have left.
  var historyPaths: [String] { [journalPath, bodiesPath, disksPath, blobsPath, startPath] }
  /// The same as an instant: it was noted each second over itself.
  var reachedInFormat1: Instant {
    guard let bytes = try? Files.read(reachedPath) else { return .zero }
    return Instant(nanoseconds: Int64(String(decoding: bytes, as: UTF8.self).trimmed()) ?? 0)
  }
  /// The port and the key of its dashboard.
  public var pagePath: String { path + "/page" }
  /// Names the folder of the lab's sockets, for sessions whose environment asks for another.
  var socketsNotePath: String { path + "/sockets" }

  /// All files that a lab's folder holds, besides the bodies: `down` removes these and nothing else. A removal that is
  /// cut short must leave a lab that was never made to its end, for `up` to make anew or `down` to clear away: so `formed`
  /// becomes `unfinished` first, and what shows that there is a lab goes last.
  private var files: [String] {
    [
      disksPath, disksPath + ".length", crashesPath, startPath, journalPath, reachedPath, logPath, pagePath, lessonPath,
      progressPath, mountsPath, socketsNotePath, unfinishedPath, planCopyPath, planPath, pidPath, copiedPath,
    ]
  }

  /// Whether there is a lab, or what is left of one whose making or removal was cut short.
  public var isThere: Bool { !isAbandonedCopy && (hasContent || Files.exists(pidPath)) }

  /// Whether the folder holds a lab, be it a damaged one.
  public var hasContent: Bool {
    if isAbandonedCopy { return false }
    return [planPath, planCopyPath].contains(where: Files.exists)
      || Files.size(of: disksPath) > 0 && !Files.isFolder(disksPath)
  }

  /// Makes sure that the lab has a machine of this name, be it one that came later.
  public func checkMachine(_ name: String) throws(LabError) {
    if !Files.isSocket(sockets.node(name)) { _ = try plan().index(of: name) }
  }

  /// The laptop's own Docker in the lab, as `DOCKER_HOST` names it.
  public func laptopHost() throws(LabError) -> String {
    sockets.host(LabSockets.laptopName(besides: try plan().nodes.map(\.name)))
  }

  /// The lab's sockets: where its server put them, even if this process's environment asks for another place.
  public var sockets: LabSockets {
    if let kept = try? Files.read(socketsNotePath) { return LabSockets(folder: String(decoding: kept, as: UTF8.self)) }
    return LabSockets(folder: folders.runtime + "/" + name)
  }

  /// The plan that the lab was made with.
  public func plan() throws(LabError) -> LabPlan {
    var plan: LabPlan
    do { plan = try LabPlan.read(planPath) } catch {
      if case .laterFormat = error { throw error }
      guard let copy = try? LabPlan.read(planCopyPath) else { throw error }
      plan = copy
    }
    plan.name = name
    return plan
  }

  /// Takes the lab, there or not; nil while another process has it. Who wants it needs the folders' lock.
  public func take(under lock: FileLock) throws(LabError) -> LabLock? {
    try removeIfAbandonedCopy(under: lock)
    try Files.makeFolder(path)
    return try LabLock.take(self, under: lock)
  }

  /// Writes down what a new lab is made of. Refuses socket paths that clients would choke on, before anything is made.
  public func create(_ plan: LabPlan) throws(LabError) {
    try LabSockets(folder: folders.runtime + "/" + name).check(plan)
    try folders.prepare()
    try Files.makeFolder(path)
    try Files.write([], to: unfinishedPath, synced: false)
    try save(plan)
  }

  /// Brings `lab.json` and its copy up to date.
  package func save(_ plan: LabPlan) throws(LabError) {
    for path in [planPath, planCopyPath] where (try? Files.read(path)) != plan.json {
      try Files.write(plan.json, to: path)
    }
  }

  /// Makes the lab's folder this process's own place, and gives it as it is seen from there: its files are then found
  /// even after somebody has renamed it, or a folder above it, while the lab runs.
  public func entered() throws(LabError) -> LabFolder {
    if chdir(path) != 0 { throw .system(doing: "enter", path, errno) }
    var inside = self
    inside.path = "."
    return inside
  }

  /// Makes the sockets' folder where this process's environment asks for it; the server does that as it starts. `listen`
  /// opens the control socket, by which others see that the folder is in use.
  package func settleSockets<T>(
    _ plan: LabPlan, listen: (LabSockets) throws(LabError) -> T
  ) throws(LabError) -> (LabSockets, T) {
    try Files.makeFolder(folders.runtime)
    let lock = try FileLock(waitingFor: folders.runtime)
    defer { withExtendedLifetime(lock) {} }
    _ = try sockets.clear(for: self)
    for number in 1..<100 {
      let wanted = LabSockets(folder: folders.runtime + "/" + name + (number == 1 ? "" : "-\(number)"))
      try wanted.check(plan)
      if try !wanted.take(for: self, plan) { continue }
      try Files.write(Array(wanted.folder.utf8), to: socketsNotePath)
      return (wanted, try listen(wanted))
    }
    throw .refused("\(folders.runtime) has no place for the sockets of lab \(name): \(name) to \(name)-99 are taken.")
  }

  /// Removes all that the lab has on this machine, and says what stays because it is not the lab's. Nobody else may have
  /// the lab; with the folders' lock nobody can take it. Nothing is written for that: a full disk may be the reason.
  public func remove(under _: FileLock) throws(LabError) -> [Remainder] {
    let remainder = try sockets.clear(for: self)
    rename(formedPath, unfinishedPath)
    try Files.removeFile(formedPath)
    try Files.removeFile(formedPath + ".new")
    for folder in [bodiesPath, blobsPath, shellPath, recoveryPath, beforeStartPath, draftPath] {
      try Files.remove(folder)
    }
    for file in files {
      try Files.removeFile(file)
      try Files.removeFile(file + ".new")  // A draft that a kill left.
    }
    return [remainder, try Files.removeEmpty(path)].compactMap { $0 }
  }
}
