import EngineTypes
import OSSupport
import SimBase
import Simulation
import World

/// Brings back earlier states of a running lab: from the nearest snapshot, by a replay of the journal behind it.
///
/// It reaches back to the instant at which the lab's server began. A rewind cuts the journal, so the lab's folder holds one
/// history as ever; what was cut off stays in memory, for `undo`.
package final class Rewinder {
  package enum Target {
    case instant(Instant)
    case beforeLastCommand
    /// Where the lab was before the last rewind.
    case undo
  }

  /// The future that a rewind has left.
  private struct Branch {
    var tip: Snapshot
    /// Where it parts from the present history.
    var instant: Instant
    var journalStart: Int
    /// Its part of the journal from there on.
    var journal: [UInt8]
    var log: CommandLog
    var progress: [UInt8]
  }

  let store: LabStore
  let folder: LabFolder
  private let box: WorldHandle.Box
  private let openRequests: () -> [RequestID]
  /// Nil once the journal lacks something.
  private var snapshots: Snapshots?
  private var log: CommandLog = CommandLog()
  private var left: Branch?

  /// More events than this are not replayed: the lab answers nobody meanwhile.
  private static let replayLimit: Double = 5_000_000

  /// Begins with the lab as it is.
  package init(
    _ store: LabStore, _ box: WorldHandle.Box, _ folder: LabFolder, openRequests: @escaping () -> [RequestID]
  ) {
    (self.store, self.box, self.folder, self.openRequests) = (store, box, folder, openRequests)
    snapshots = Snapshots(first: present)
  }

  /// The lab as it is. No input may be waiting.
  package var present: Snapshot {
    var simulation = box.simulation
    simulation.timeline = nil
    return Snapshot(
      simulation: simulation, journalEnd: store.journal.length, openRequests: openRequests(),
      size: store.stateSize + box.world.plan.nodes.count * (16 << 10))
  }

  // MARK: Following

  /// Takes a snapshot if one is due. No input may be waiting.
  package func follow() {
    if store.serverState.hasGap { (snapshots, left) = (nil, nil) }
    if snapshots?.isDue(in: box.world) == true { snapshots?.add(present) }
  }

  /// A client's request is about to come in; whether it may change something.
  package func note(_ request: EngineRequest) -> Bool { log.note(request, begin: command) }

  /// A change that is no request is about to be made. Those that follow it at once under the same words belong to it.
  package func note(change summary: String) {
    if let last = log.commands.last, last.summary == summary, box.world.now - last.instant < .milliseconds(100) {
      return
    }
    log.add(command(summary))
  }

  /// The last change was refused.
  package func noteRefusal() { log.noteRefusal() }

  private func command(_ summary: String) -> CommandLog.Command {
    .init(instant: box.world.now, journalEnd: store.journal.length, summary: summary, progress: progress)
  }

  private var progress: [UInt8] { (try? Files.read(folder.progressPath)) ?? [] }

  // MARK: Going back

  /// The lab as it was at an instant, with the inputs of that instant; with `journalEnd`, only those before that place.
  package func snapshot(at instant: Instant, journalEnd: Int = .max) throws(LabError) -> Snapshot {
    let snapshots = try usableSnapshots()
    if instant > box.world.now {
      throw .refused("\(instant) s has not come yet: the lab is at \(box.world.now) s.")
    }
    if instant < snapshots.all[0].now {
      throw .refused(
        "the lab's history reaches back to \(snapshots.all[0].now) s, when it was last started. That is "
          + "\((box.world.now - snapshots.all[0].now).seconds) s ago: go back less far.")
    }
    let index = snapshots.index(atOrBefore: instant, journalEnd: journalEnd)
    let (start, next) = (snapshots.all[index], snapshots.all.dropFirst(index + 1).first ?? present)
    let share = Double((instant - start.now).nanoseconds) / Double(max(1, (next.now - start.now).nanoseconds))
    if share * Double(next.events - start.events) > Self.replayLimit {
      throw .refused("so long ago the history is kept only in part: go to \(start.now) s or to \(next.now) s.")
    }
    let (records, end) = try store.journal.records(
      in: start.journalEnd..<min(journalEnd, next.journalEnd), upTo: instant)
    let copy = WorldHandle.Box(start.simulation, KeptWorld(nodes: 0))
    let outcome = try Replay(world: WorldHandle(copy), build: Build.identity, report: { _ in })
      .run(records, to: instant, open: start.openRequests)
    return Snapshot(simulation: copy.simulation, journalEnd: end, openRequests: outcome.open)
  }

  /// Makes an earlier state the present, on disk too. Returns it, and the first command that is undone.
  package func rewind(to target: Target) throws(LabError) -> (reached: Snapshot, undone: String?) {
    _ = try usableSnapshots()
    var next: Branch
    switch target {
    case .undo:
      guard let left else { throw .refused("there is no rewind to undo since the lab was last started.") }
      next = left
    case .instant(let instant): next = branch(endingAt: try snapshot(at: instant))
    case .beforeLastCommand:
      guard let last = log.commands.last else {
        throw .refused("no command has changed the lab since it was last started. Give a span: `clock rewind 30s`.")
      }
      next = branch(endingAt: try snapshot(at: last.instant, journalEnd: last.journalEnd))
    }
    let undone = next.log.removeAll(from: next.tip.journalEnd)
    let old = Branch(
      tip: present, instant: next.instant, journalStart: next.journalStart,
      journal: try store.journal.bytes(in: next.journalStart..<store.journal.length), log: log, progress: progress)
    box.simulation = next.tip.simulation
    do throws(LabError) { try store.replaceHistory(from: next.journalStart, by: next.journal) } catch {
      box.simulation = old.tip.simulation
      throw .refused("nothing was changed, for it could not be kept: \(error)")
    }
    snapshots?.removeAll(after: next.instant, journalEnd: next.journalStart)
    (left, log) = (old, next.log)
    let restored = undone?.progress ?? next.progress
    // The file stays even if it was not there then: it tells that a lab file has been at work (`LaptopFiles`).
    if restored != old.progress { try? Files.write(restored, to: folder.progressPath, synced: false) }
    return (next.tip, undone?.summary)
  }

  private func branch(endingAt tip: Snapshot) -> Branch {
    Branch(tip: tip, instant: tip.now, journalStart: tip.journalEnd, journal: [], log: log, progress: progress)
  }

  private func usableSnapshots() throws(LabError) -> Snapshots {
    if store.isStoring { throw .refused("a large change is being written down: try again in a moment.") }
    guard let snapshots, !store.serverState.hasGap else {
      throw .refused(
        "the lab's history has a gap, since its journal (\(InputLimits.historyBytes >> 20) MiB at most) or the disk was "
          + "full. `swarmlab stop` and `swarmlab up` begin a new one.")
    }
    return snapshots
  }
}
