import EngineTypes
import SimBase
import SwarmNode
import World

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Opens a lab's folder: makes a new world, or brings back the one that it holds.
///
/// | What the folder holds | How the lab comes back |
/// |---|---|
/// | nothing, or a start that never came to its end | new |
/// | a lab that was stopped | all machines start from their disks, as after a laptop's reboot |
/// | one whose server was killed, and that has not done much since its last start | its history is repeated, and it goes on as if nothing had happened |
/// | one whose server was killed, and that has done more, has real containers, or whose history cannot be repeated | all machines start from their disks, as after a power cut |
/// | one whose server crashed, or whose files are damaged | see `LabOpening+Recovery` |
/// | a folder of format 1 | its history is repeated, to the byte or, where this build does otherwise, as requests |
struct LabOpening {
  /// A lab that is ready to be served.
  struct Lab {
    let world: WorldHandle
    let ledger: Ledger
    /// The highest request number that the epoch has used.
    var lastRequest: UInt64 = 0
    /// Requests whose clients are gone.
    var orphans: [RequestID] = []
    /// Whether all its machines have just started from their disks.
    var isWaking = false
  }

  let folder: LabFolder
  let plan: LabPlan
  /// Told how a long start goes on.
  private let progress: (String) -> Void
  /// Told what a person should know of how the lab came back.
  let remark: (String) -> Void
  private let bodies: Bodies
  let blobs: Bodies

  /// What a history may have cost, in nanoseconds of processor time, to be repeated rather than left behind.
  private static let repeatLimit: Int64 = 500_000_000

  init(
    _ folder: LabFolder, _ plan: LabPlan, progress: @escaping (String) -> Void, remark: @escaping (String) -> Void
  ) {
    self.folder = folder
    self.plan = plan
    self.progress = progress
    self.remark = remark
    bodies = Bodies(folder.bodiesPath)
    blobs = Bodies(folder.blobsPath, comeAgain: true)
  }

  /// Opens it.
  func open() throws(DoorError) -> Lab {
    let holdsData = (folder.historyPaths + [folder.formedPath]).contains(where: Files.exists)
    if Files.exists(folder.unfinishedPath) || !holdsData { return try makeNew() }
    try restoreSmallFiles()
    if plan.format == 1, !Files.exists(folder.disksPath) { return try openFormat1() }
    if let lab = try recoverFromCrashes() { return lab }
    let state = try readState(folder.disksPath)
    if state.damage != nil || !state.lost.isEmpty { return try recover(damaged: state) }
    let door = state.door
    if plan.real == nil, !door.isStopped, !door.hasGap, door.work < LabOpening.repeatLimit, folder.crashes.isEmpty {
      // A quick build may have to repeat what an optimised one did.
      CrashReporter.watchForHang(cpuSeconds: 10)
      defer { CrashReporter.watchForHang(cpuSeconds: 0) }
      if let lab = try? repeatEpoch(state) { return lab }
    }
    compareWithJournal(door)
    if !door.isStopped, folder.crashes.isEmpty {
      remark("the lab's server was killed: its nodes have started again from their disks, as after a power cut.")
    }
    // A start replaces these files or appends to them, so links preserve what they hold.
    try? preserveFiles(in: folder.beforeStartPath) { link($0, $1) }
    return try startFromDisks(state.world(plan, folder.disksPath), door)
  }

  private func makeNew() throws(DoorError) -> Lab {
    // What is left of a start that never came to its end.
    try Files.write([], to: folder.unfinishedPath, synced: false)
    for path in folder.historyPaths + [folder.formedPath] { try Files.remove(path) }
    let world = WorldHandle(plan)
    let header = JournalHeader(build: Build.identity, seed: plan.seed)
    let journal = try Journal(creating: folder.journalPath, bodies: bodies, header)
    var door = DoorState()
    door.speed = plan.speed
    return Lab(world: world, ledger: ledger(world, journal, StateFile(folder.disksPath, bodies: blobs), door))
  }

  // MARK: From the history

  /// Repeats the present epoch, to the byte; throws where that cannot be.
  func repeatEpoch(_ state: StateFile.Content) throws(DoorError) -> Lab {
    let past = try PastEpoch(folder.path, plan)
    var door = state.door
    // A damaged state may end before this epoch began.
    let isCovered = past.number == door.epoch ? past.journal.end >= door.journalEnd : past.number > door.epoch
    if past.journal.isDamaged || past.journal.isFull || !isCovered { throw .refused("the journal lacks something.") }
    // Only the next record's hash shows whether another build has answered a change alike.
    if state.damage == nil, past.journal.header.build != Build.identity,
      past.journal.records.last?.input.isChange == true,
      past.journal.end == door.journalEnd
    {
      throw .refused("the journal is of another build.")
    }
    (door.isStopped, door.hasGap) = (false, false)
    let reached = (try? state.world(plan, folder.disksPath))?.now ?? .zero
    let outcome = try Replay(world: past.world, build: past.journal.header.build, report: progress)
      .run(past.journal.records, to: reached)
    door.epoch = past.number
    let journal = try Journal(resuming: folder.journalPath, bodies: past.bodies, at: past.journal.end)
    return Lab(
      world: past.world,
      ledger: ledger(past.world, journal, StateFile(folder.disksPath, bodies: blobs), door, past.startBodies),
      lastRequest: outcome.lastRequest, orphans: outcome.open)
  }

  /// A folder that has a history and no state. Where this build does otherwise than the one that wrote it, what was asked of
  /// the lab is asked again.
  private func openFormat1() throws(DoorError) -> Lab {
    let past = try PastEpoch(folder.path, plan)
    let (records, end) = (past.journal.records, past.journal.end)
    if past.journal.isDamaged {
      throw .refused(
        "\(folder.journalPath) is damaged at byte \(end), behind input \(records.count): nothing was changed. Put the file "
          + "back from a copy, if there is one.")
    }
    if past.journal.mended > 0 { remark("\(folder.journalPath) had a flipped bit, which could be put right.") }
    let outcome = try Replay(world: past.world, build: past.journal.header.build, report: progress)
      .run(records, to: folder.reachedInFormat1, parting: .accepted)
    if let parted = outcome.partedAt {
      remark(
        "the lab was made by an older swarmlab (\(past.journal.header.build)); from input \(parted + 1) of \(records.count) on "
          + "its history could not be repeated to the byte, and what was asked then has been asked again.")
    }
    let journal = try Journal(resuming: folder.journalPath, bodies: bodies, at: end)
    var door = DoorState()
    door.speed = plan.speed
    let ledger = ledger(past.world, journal, StateFile(folder.disksPath, bodies: blobs), door)
    if outcome.partedAt != nil { ledger.noteGap() }
    return Lab(world: past.world, ledger: ledger, lastRequest: outcome.lastRequest, orphans: outcome.open)
  }

  // MARK: From the disks

  /// Begins a new epoch with what the machines have on their disks.
  func startFromDisks(_ kept: KeptWorld, _ door: DoorState) throws(DoorError) -> Lab {
    // A damaged journal is not cut at once: the epoch begins behind it, and the next one replaces both.
    let start = Journal.hasDamage(folder.journalPath, from: door.journalStart) ? Files.size(of: folder.journalPath) : 0
    if start > 0 {
      remark("\(Files.absolute(folder.journalPath)) is damaged. It stays until the next start, and is not used.")
    }
    var door = door
    door.epoch += 1
    // Until the new journal is there, a kill must not lead to a replay of the old one.
    (door.journalStart, door.journalEnd, door.work, door.hasGap, door.isStopped) = (start, start, 0, true, false)
    let state = StateFile(folder.disksPath, bodies: blobs)
    let whole = kept.whole
    try state.begin(door, whole)
    try Files.write(Files.read(folder.disksPath), to: folder.startPath)
    let header = JournalHeader(build: Build.identity, seed: plan.seed, epoch: door.epoch)
    let journal =
      try start > 0
      ? Journal(resuming: folder.journalPath, bodies: bodies, at: start)
      : Journal(creating: folder.journalPath, bodies: bodies, header)
    door.hasGap = false
    for store in [bodies, blobs] { store.removeUnused() }
    CrashReporter.watchForHang(cpuSeconds: 60 + whole.reduce(0) { $0 + $1.count } / 50_000)
    let world = WorldHandle(plan, from: kept, epoch: door.epoch)
    return Lab(world: world, ledger: ledger(world, journal, state, door, blobs.used), isWaking: true)
  }

  private func ledger(
    _ world: WorldHandle, _ journal: Journal, _ state: StateFile, _ door: DoorState, _ startBodies: Set<[UInt8]> = []
  ) -> Ledger {
    Ledger(world: world, journal: journal, state: state, door: door, startBodies: startBodies)
  }
}

extension StateFile.Content {
  /// The world's part of it.
  func world(_ plan: LabPlan, _ path: String) throws(DoorError) -> KeptWorld {
    var kept = KeptWorld(nodes: plan.nodes.count)
    for change in changes where !change.isEmpty && (change.contains([]) || !kept.take(change)) {
      throw .damaged(path, why: "a record makes no sense")
    }
    return kept
  }
}
