import OSSupport
import SimBase

/// An epoch of a lab as its folder holds it: what it began with, and what was asked of it since.
package struct PastEpoch {
  /// The world as it began.
  package let world: ServedWorld
  /// Its number; 0 for the first, which began with new machines.
  package let number: UInt64
  /// What its part of the journal holds.
  package let journal: Journal.Past
  /// The large bodies of that.
  package let bodies: Bodies
  /// What its beginning needs of the state's bodies.
  let startBodies: Set<[UInt8]>

  package static let fullRemark: String =
    "The history ends where the journal reached its limit of \(InputLimits.historyBytes >> 20) MiB. `stop` and `up` begin a new one."

  /// The folder with the journal that a path means: itself, or the one that the file at the path is in.
  package static func folder(of path: String) throws(LabError) -> String {
    let around = path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
    if Files.exists(path + "/journal") { return path }
    if Files.exists(path) && Files.exists(around + "/journal") { return around }
    throw .refused(
      "there is no journal at \(path): give a lab's folder or the journal in it, or name a lab with --name.")
  }

  /// Reads the last epoch in a folder.
  package init(_ folder: String, _ plan: LabPlan) throws(LabError) {
    bodies = Bodies(folder + "/bodies")
    let path = folder + "/journal"
    guard Files.exists(folder + "/start") else {
      let isFormat1 = plan.format == 1 && !Files.exists(folder + "/disks")
      (world, number, startBodies) = (ServedWorld(plan, isFormat1: isFormat1), 0, [])
      journal = try Journal.read(path, bodies: bodies)
      if journal.header.epoch > 0 { throw .refused("\(Files.absolute(folder))/start is missing.") }
      return
    }
    let blobs = Bodies(folder + "/blobs")
    let start = try StateFile.read(folder + "/start", bodies: blobs)
    if let damage = start.damage { throw .refused(damage) }
    if let lost = start.lost.first { throw .refused("\(lost.path) is damaged or missing.") }
    let kept = try start.world(plan, folder + "/start")
    (world, number, startBodies) = (
      ServedWorld(plan, from: kept, epoch: start.serverState.epoch), start.serverState.epoch, blobs.used
    )
    journal = try Journal.read(path, bodies: bodies, from: start.serverState.journalStart)
    if start.serverState.journalStart == 0, journal.header.epoch != number {
      throw .refused("\(Files.absolute(path)) is of another start of the lab.")
    }
  }
}

/// What a journal's replay came to.
public struct History: Sendable {
  /// How many inputs the journal held.
  public var inputs: Int
  /// The instant of the last.
  public var end: Instant
  /// The hash of the history.
  public var traceHash: UInt64
  /// The seed that it began with.
  public var seed: UInt64
  /// Says that the journal lacks the latest inputs; nil if it has all.
  public var shortfall: String?

  /// Runs a journal again in a new world: the one in this folder of a lab, or this file in such a folder; of a lab that was
  /// stopped, what came after its last start. Throws where the history parts from what the journal says of it.
  public static func replay(_ path: String, report: @escaping (String) -> Void) throws(LabError) -> History {
    let folder = try PastEpoch.folder(of: path)
    let plan = try LabPlan.read(folder + "/lab.json")
    let past = try PastEpoch(folder, plan)
    if past.journal.isDamaged {
      throw .refused("\(folder)/journal is damaged at byte \(past.journal.end): what follows cannot be replayed.")
    }
    let world = past.world
    _ = try Replay(world: world, build: past.journal.header.build, report: report)
      .run(past.journal.records, to: .zero)
    return History(
      inputs: past.journal.records.count, end: world.now(), traceHash: world.traceHash(), seed: plan.seed,
      shortfall: past.journal.isFull ? PastEpoch.fullRemark : nil)
  }
}
