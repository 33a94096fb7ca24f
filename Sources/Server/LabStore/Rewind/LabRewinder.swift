import EngineTypes
import HTTP
import OSSupport
import SimBase
import Simulation
import World

/// Restores earlier states of a running lab by replaying the journal from the nearest snapshot.
///
/// It can go back as far as the start of the server. A rewind truncates the journal, so the lab's folder always holds
/// a single history. The removed part stays in memory for `undo`.
package final class LabRewinder {
  package enum RewindDestination {
    case instant(Instant)
    case beforeLastCommand
    /// The state that the lab had before the last rewind.
    case undo
  }

  /// The result of a rewind.
  package struct CompletedRewind {
    package let reached: LabSnapshot
    /// A summary of the first command that the rewind undid, if any.
    package let undone: String?
    /// The error from saving the journal after the rewind, or nil if it was saved. The rewound state was saved in
    /// either case.
    package let historyError: LabError?
  }

  /// A sequence of inputs that can replace part of the lab's current history. An example is the inputs that the last
  /// rewind discarded.
  private struct AlternativeHistory {
    var tip: LabSnapshot
    /// The instant at which this alternative history diverges from the current history.
    var instant: Instant
    var journalStart: Int
    /// The encoded journal records of this alternative history, starting at the offset `journalStart`.
    var journal: [UInt8]
    var log: UndoableCommandLog
    var progress: LessonProgressFileHistory
  }

  let store: LabStore
  let folder: LabFolder
  private let served: LabServerSimulation
  private let openRequests: () -> [RequestID]
  /// The snapshots from which rewinds start. Nil once an input is missing from the journal, which makes rewinding
  /// impossible.
  private var snapshots: RewindSnapshotStore?
  private var log: UndoableCommandLog = UndoableCommandLog()
  private var progress: LessonProgressFileHistory
  private var left: AlternativeHistory?

  /// The maximum number of events to replay. The server is unresponsive during a replay.
  private static let replayLimit: Double = 5_000_000

  /// Takes the first snapshot from the lab's current state.
  package init(
    _ store: LabStore, _ served: LabServerSimulation, _ folder: LabFolder, openRequests: @escaping () -> [RequestID]
  ) {
    self.store = store
    self.served = served
    self.folder = folder
    self.openRequests = openRequests
    progress = LessonProgressFileHistory(of: folder)
    snapshots = RewindSnapshotStore(first: present, isInClass: (try? folder.readConfiguration())?.isConfined == true)
    recordLessonProgressIfChanged()
  }

  /// A snapshot of the lab's current state. Read this property only when no input is waiting to be applied.
  package var present: LabSnapshot {
    var simulation = served.simulation
    simulation.timeline = nil
    return LabSnapshot(
      simulation: simulation, journalEnd: store.journal.length, openRequests: openRequests(),
      size: store.stateSize + served.world.plan.nodes.count * (16 << 10), fieldBytes: store.stateFieldBytes)
  }

  // MARK: Recording

  /// Takes a snapshot if one is due. Call this method only when no input is waiting to be applied.
  package func takeRewindSnapshotIfDue() {
    if store.serverState.hasGap {
      snapshots = nil
      left = nil
    }
    if snapshots?.isSnapshotDue(in: served.world) == true { snapshots?.add(present) }
  }

  /// Records a new version of the lesson progress file if its content has changed.
  package func recordLessonProgressIfChanged() {
    // A file that cannot be read is tried again, and a rewind or a copy that needs it fails with the reason.
    try? progress.recordVersionIfChanged(at: position)
  }

  /// Records a client's request so that a rewind can undo it. Call this before the simulation accepts the request.
  /// Returns nil if the request is read-only.
  package func recordUndoableRequest(_ request: EngineRequest, from connection: HTTPConnection?) -> UndoableCommandLog
    .TentativeChange?
  {
    let change = log.recordIfModifyingRequest(request, from: connection, at: position)
    if change != nil { recordLessonProgressIfChanged() }
    return change
  }

  /// Records a fault as a command that can be undone. Call it just before applying a fault that will have an effect.
  package func recordUndoableFault(arguments: [String]) {
    log.addCommand("chaos " + arguments.joined(separator: " "), at: position)
  }

  /// Records an undoable change that is neither an API request nor a fault. Call it before making the change. Changes
  /// with the same summary within 100 ms are undone together.
  package func recordUndoableChange(summary: String) {
    if let last = log.commands.last, last.summary == summary, served.world.now - last.start.instant < .milliseconds(100)
    {
      return
    }
    log.addCommand(summary, at: position)
  }

  /// Removes a recorded request that turned out to have no effect.
  package func removeChangeWithoutEffect(_ change: UndoableCommandLog.TentativeChange) {
    log.removeChangeWithoutEffect(change)
  }

  private var position: UndoableCommandLog.HistoryPosition {
    UndoableCommandLog.HistoryPosition(instant: served.world.now, journalEnd: store.journal.length)
  }

  // MARK: Rewinding

  /// Reconstructs the lab's state at a past instant. An input at exactly that instant is included only if it was
  /// journaled before the offset `journalEnd`.
  package func reconstructSnapshot(at instant: Instant, journalEnd: Int = .max) throws(LabError) -> LabSnapshot {
    let snapshots = try usableSnapshots()
    if let challenge = ChallengeRecord(lessonPath: folder.lessonPath), challenge.isOpen,
      instant < challenge.began ?? .distantFuture
    {
      let end = challenge.began.map { ", which ended at \($0) s," } ?? ""
      throw .refused("the set-up\(end) \(ChallengeRecord.refusal)")
    }
    if instant > served.world.now {
      throw .refused("\(instant) s is in the future: the lab is at \(served.world.now) s.")
    }
    if instant < snapshots.all[0].now {
      throw .refused(
        "the lab's history reaches back to \(snapshots.all[0].now) s, when it was last started. That is "
          + "\((served.world.now - snapshots.all[0].now).seconds) s ago: choose a later time.")
    }
    let index = snapshots.lastSnapshotIndex(atOrBefore: instant, journalEnd: journalEnd)
    let start = snapshots.all[index]
    let next = snapshots.all.dropFirst(index + 1).first ?? present
    let share = Double((instant - start.now).nanoseconds) / Double(max(1, (next.now - start.now).nanoseconds))
    if share * Double(next.events - start.events) > Self.replayLimit {
      throw .refused("only part of the history is stored that far back: go to \(start.now) s or to \(next.now) s.")
    }
    let (records, end) = try store.journal.readRecords(
      in: start.journalEnd..<min(journalEnd, next.journalEnd), upTo: instant)
    let copy = LabServerSimulation(start.simulation)
    let outcome = try JournalReplayer(world: copy, build: BuildVersion.identity, report: { _ in })
      .replay(records, until: instant, openRequests: start.openRequests)
    return LabSnapshot(simulation: copy.simulation, journalEnd: end, openRequests: outcome.open)
  }

  /// Returns the content that the lesson progress file had at an instant.
  func progressFileContent(at instant: Instant) throws(LabError) -> [UInt8] {
    try progress.recordVersionIfChanged(at: position)
    return try progress.content(at: UndoableCommandLog.HistoryPosition(instant: instant, journalEnd: .max))
  }

  /// Replaces the current state with an earlier one, in memory and on disk.
  package func rewind(to target: RewindDestination) throws(LabError) -> CompletedRewind {
    _ = try usableSnapshots()
    try progress.recordVersionIfChanged(at: position)
    var next = try makeAlternativeHistory(forRewindTo: target)
    let undone = next.log.removeCommandsReturningEarliest(fromJournalOffset: next.tip.journalEnd)
    let old = AlternativeHistory(
      tip: present, instant: next.instant, journalStart: next.journalStart,
      journal: try store.journal.readBytes(in: next.journalStart..<store.journal.length), log: log, progress: progress)
    let historyError: LabError?
    served.simulation = next.tip.simulation
    do throws(LabError) {
      // Progress first: after a kill between the two, a lesson repeats steps rather than skips them.
      try next.progress.restoreFile()
      historyError = try store.replaceJournalRecords(from: next.journalStart, with: next.journal)
    } catch {
      served.simulation = old.tip.simulation
      do { try progress.restoreFile() } catch {
        throw .refused("only the lesson's progress was rewound, and it could not be put back: \(error)")
      }
      throw .refused("nothing was changed, because it could not be stored: \(error)")
    }
    snapshots?.removeAll(after: next.instant, journalEnd: next.journalStart)
    left = old
    log = next.log
    progress = next.progress
    return CompletedRewind(reached: next.tip, undone: undone?.summary, historyError: historyError)
  }

  private func makeAlternativeHistory(forRewindTo target: RewindDestination) throws(LabError) -> AlternativeHistory {
    let end: UndoableCommandLog.HistoryPosition
    switch target {
    case .undo:
      guard let left else { throw .refused("there is no rewind to undo since the lab was last started.") }
      return left
    case .instant(let instant): end = UndoableCommandLog.HistoryPosition(instant: instant, journalEnd: .max)
    case .beforeLastCommand:
      guard let last = log.commands.last else {
        throw .refused("no command has changed the lab since it was last started. Give a duration: `clock rewind 30s`.")
      }
      end = last.start
    }
    let tip = try reconstructSnapshot(at: end.instant, journalEnd: end.journalEnd)
    var progress = progress
    try progress.removeAll(after: end)
    return AlternativeHistory(
      tip: tip, instant: tip.now, journalStart: tip.journalEnd, journal: [], log: log, progress: progress)
  }

  private func usableSnapshots() throws(LabError) -> RewindSnapshotStore {
    if store.isStoring { throw .refused("a large change is being stored: try again in a moment.") }
    guard let snapshots, !store.serverState.hasGap else {
      throw .refused(
        "the lab's history has a gap, since its journal (\(InputLimits.historyBytes >> 20) MiB at most) or the disk was "
          + "full. `swarmlab stop` and `swarmlab up` begin a new one.")
    }
    return snapshots
  }
}
