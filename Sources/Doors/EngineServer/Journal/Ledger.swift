import NIOCore
import SimBase

/// All that a lab writes down while it runs: its history, which can be repeated, and its state, which need not be.
///
/// A change is in the state before its answer goes out, so a killed lab has it, and one whose laptop lost power. The history
/// is in the kernel's hands alone: where some of it is lost, the state is still whole.
///
/// A change may come with a hundred megabytes, an image's layer say. Other threads digest and write such pieces, and the answer
/// waits for them; who changes something meanwhile waits too, since changes are written down in order, and nobody else does.
final class Ledger {
  /// What is to be written: a change of the state, or all of it.
  private struct Part {
    var isWhole: Bool
    var door: DoorState
    var pieces: [[UInt8]]
  }

  /// What the door adds to the state.
  var door: DoorState

  private let world: WorldHandle
  private let journal: Journal
  private let state: StateFile
  /// What the present epoch's beginning needs of the state's bodies.
  private let startBodies: Set<[UInt8]>
  /// What the epoch had cost, and this thread had used, when the ledger was opened.
  private let workBefore: Int64
  private let threadBefore: Int64
  /// Whether the last attempt to write the state failed: what it held is then only in a whole new one.
  private var hasFailed = false
  /// What has been taken over from the world, and is yet to be written.
  private var parts: [Part] = []
  /// Whether other threads are writing large pieces of it.
  private var isStoring = false
  /// Who waits until they have.
  private var waiting: [(synced: Bool, goOn: (DoorError?) -> Void)] = []

  /// A ledger of this world.
  init(world: WorldHandle, journal: Journal, state: StateFile, door: DoorState, startBodies: Set<[UInt8]> = []) {
    self.world = world
    self.journal = journal
    self.state = state
    self.door = door
    self.startBodies = startBodies
    workBefore = door.work
    threadBefore = ProcessFacts.threadTime
  }

  /// The large bodies of the history.
  var bodies: Bodies { journal.bodies }

  /// Whether the history would still record a body of this size.
  func hasRoom(for size: Int) -> Bool { journal.hasRoom(for: size) }

  /// Frees the large pieces that the world has let go of.
  func releaseMemory() {
    if isStoring { return }
    state.releaseRemoved()
    journal.bodies.releaseUnshared()
  }

  /// Writes an input into the history, at the world's present instant. A request is there when this returns, for it can still
  /// be refused; other inputs are once `noteGathered` was called.
  func note(_ input: DoorInput) throws(DoorError) {
    try journal.gather(JournalRecord(instant: world.now(), traceHash: world.traceHash(), input: input))
    if journal.isFull { noteGap() }
    if case .request = input { try journal.writeGathered() }
  }

  /// Writes down what was noted and only gathered.
  func noteGathered() throws(DoorError) { try journal.writeGathered() }

  /// Takes note that the world has heard of something that could not be written: from here on the epoch cannot be repeated.
  func noteGap() { door.hasGap = true }

  /// Brings the state on the laptop's disk up to date. With `synced` it also survives a power cut.
  func keep(synced: Bool) throws(DoorError) {
    takeOver()
    try write(synced: synced)
  }

  /// Does the same, and then goes on: at once, or when other threads have written what is large.
  func keep(synced: Bool, on loop: any EventLoop, then goOn: @escaping (DoorError?) -> Void) {
    if isStoring { return waiting.append((synced, goOn)) }
    takeOver()
    let large = parts.flatMap(\.pieces).filter { $0.count >= StoredBody.leastSize && !state.bodies.has($0) }
    if large.isEmpty { return goOn(trouble(synced: synced)) }
    isStoring = true
    let storing = large.map { StoredBody.store($0, in: state.bodies.folder, for: loop) }
    EventLoopFuture.whenAllComplete(storing, on: loop).assumeIsolated().whenSuccess { [self] results in
      // What could not be stored is tried again below, and then there are words for what is in the way.
      for case .success(let body) in results { state.bodies.adopt(body) }
      isStoring = false
      goOn(trouble(synced: synced))
      let others = waiting
      waiting = []
      if others.isEmpty { return }
      keep(synced: others.contains(where: \.synced), on: loop) { trouble in for other in others { other.goOn(trouble) }
      }
    }
  }

  private func trouble(synced: Bool) -> DoorError? {
    do throws(DoorError) { try write(synced: synced) } catch { return error }
    return nil
  }

  private func takeOver() {
    door.journalEnd = journal.length
    door.work = workBefore + ProcessFacts.threadTime - threadBefore
    let isWhole = parts.isEmpty && (hasFailed || state.wantsWhole)
    parts.append(Part(isWhole: isWhole, door: door, pieces: isWhole ? world.wholeState() : world.stateChanges()))
  }

  private func write(synced: Bool) throws(DoorError) {
    // Somebody who could not wait has tried meanwhile, and what was there then is in a whole new state alone.
    if parts.isEmpty && hasFailed { takeOver() }
    let parts = parts
    self.parts = []
    do throws(DoorError) {
      for part in parts {
        if part.isWhole {
          try state.begin(part.door, part.pieces, keeping: startBodies)
        } else {
          try state.add(part.door, part.pieces)
        }
      }
      if synced { try state.sync() }
      hasFailed = false
    } catch {
      hasFailed = true
      throw error
    }
  }
}
