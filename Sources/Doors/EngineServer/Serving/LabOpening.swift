import EngineTypes
import SimBase
import SwarmNode
import World

/// Opens a lab's folder: makes a new world, or brings back the one that it holds.
///
/// | What the folder holds | How the lab comes back |
/// |---|---|
/// | nothing, or a start that never came to its end | new |
/// | a lab that was stopped | all machines start from their disks, as after a laptop's reboot |
/// | one whose server was killed, and that has not done much since its last start | its history is repeated, and it goes on as if nothing had happened |
/// | one whose server was killed, and that has done more, has real containers, or whose history cannot be repeated | all machines start from their disks, as after a power cut |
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

  private let folder: LabFolder
  private let plan: LabPlan
  /// Told how a long start goes on.
  private let progress: (String) -> Void
  /// Told what a person should know of how the lab came back.
  private let remark: (String) -> Void
  private let bodies: Bodies
  private let blobs: Bodies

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
    if !Files.exists(folder.formedPath) { return try makeNew() }
    if !Files.exists(folder.disksPath) { return try openFormat1() }
    let state: StateFile.Content
    do throws(DoorError) {
      state = try StateFile.read(folder.disksPath, bodies: blobs)
    } catch {
      if case .laterFormat = error { throw error }
      return try repeatDespite(error.description)
    }
    if let damage = state.damage { return try repeatDespite(damage) }
    if plan.real == nil, !state.door.isStopped, !state.door.hasGap, state.door.work < LabOpening.repeatLimit {
      if let lab = try? repeatEpoch(state) { return lab }
    }
    return try startFromDisks(state)
  }

  private func makeNew() throws(DoorError) -> Lab {
    // What is left of a start that never came to its end.
    for path in folder.historyPaths { try Files.remove(path) }
    let world = WorldHandle(plan)
    let header = JournalHeader(build: Build.identity, seed: plan.seed)
    let journal = try Journal(creating: folder.journalPath, bodies: bodies, header)
    var door = DoorState()
    door.speed = plan.speed
    return Lab(world: world, ledger: ledger(world, journal, StateFile(folder.disksPath, bodies: blobs), door))
  }

  // MARK: From the history

  /// Repeats the present epoch, to the byte; throws where that cannot be.
  private func repeatEpoch(_ state: StateFile.Content?) throws(DoorError) -> Lab {
    let past = try PastEpoch(folder.path, plan)
    var door = state?.door ?? DoorState()
    let isWhole = !past.journal.isDamaged && past.journal.end >= door.journalEnd && past.number == door.epoch
    if state != nil && !isWhole { throw .refused("the journal lacks something") }
    let reached = try state?.world(plan, folder.disksPath).now ?? .zero
    let outcome = try Replay(world: past.world, build: past.journal.header.build, report: progress)
      .run(past.journal.records, to: reached)
    door.epoch = past.number
    let journal = try Journal(resuming: folder.journalPath, bodies: bodies, at: past.journal.end)
    return Lab(
      world: past.world,
      ledger: ledger(past.world, journal, StateFile(folder.disksPath, bodies: blobs), door, past.startBodies),
      lastRequest: outcome.lastRequest, orphans: outcome.open)
  }

  /// The state cannot be read: the history can still give it.
  private func repeatDespite(_ damage: String) throws(DoorError) -> Lab {
    do throws(DoorError) {
      let lab = try repeatEpoch(nil)
      remark("\(damage) The lab's history has been repeated instead, and nothing is lost.")
      return lab
    } catch {
      throw .refused(
        "\(damage) The lab's history could not take its place: \(error) Put the folder \(folder.path) back from a copy, "
          + "if there is one.")
    }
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
  private func startFromDisks(_ content: StateFile.Content) throws(DoorError) -> Lab {
    let kept = try content.world(plan, folder.disksPath)
    if !content.door.isStopped {
      remark("the lab's server was killed: its nodes have started again from their disks, as after a power cut.")
    }
    // The journal is not cut, whatever its end looks like: the epoch begins behind it.
    let journal = try Journal(resuming: folder.journalPath, bodies: bodies)
    var door = content.door
    door.epoch += 1
    (door.journalStart, door.journalEnd) = (journal.length, journal.length)
    (door.work, door.hasGap, door.isStopped) = (0, false, false)
    let state = try StateFile(resuming: folder.disksPath, bodies: blobs, content)
    try state.add(door, [])
    try state.sync()
    try Files.write(Files.read(folder.disksPath), to: folder.startPath)
    bodies.removeUnused()  // They were the last epoch's.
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
    for change in changes where !change.isEmpty && !kept.take(change) {
      throw .damaged(path, why: "a record makes no sense")
    }
    return kept
  }
}
