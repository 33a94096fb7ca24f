import NIOCore
import OSSupport
import SimBase

/// All that a lab writes down while it runs: its history, which can be repeated, and its state, which need not be.
///
/// A change is in the state before its answer goes out, so a killed lab has it, and one whose laptop lost power. The history
/// is in the kernel's hands alone: where some of it is lost, the state is still whole.
///
/// A change may come with a hundred megabytes, an image's layer say. Other threads digest and write such pieces, and the answer
/// waits for them; who changes something meanwhile waits too, since changes are written down in order, and nobody else does.
package final class LabStore {
  /// What is to be written: a change of the state, or all of it.
  private struct Part {
    var isWhole: Bool
    var serverState: ServerState
    var pieces: [[UInt8]]
  }

  /// What the server adds to the state.
  package var serverState: ServerState

  private let world: ServedWorld
  let journal: Journal
  private let state: StateFile
  /// What the present epoch's beginning needs of the state's bodies.
  let startBodies: Set<[UInt8]>
  /// What the epoch had cost, and this thread had used, when the store was opened.
  private let workBefore: Int64
  private var threadBefore: Int64
  /// Whether the last attempt to write the state failed: what it held is then only in a whole new one.
  private var hasFailed = false
  /// What has been taken over from the world, and is yet to be written.
  private var parts: [Part] = []
  /// Whether other threads are writing large pieces of it.
  private(set) var isStoring = false
  /// Who waits until they have.
  private var waiting: [(synced: Bool, goOn: (LabError?) -> Void)] = []

  /// A store of this world.
  package init(
    world: ServedWorld, journal: Journal, state: StateFile, serverState: ServerState, startBodies: Set<[UInt8]> = []
  ) {
    self.world = world
    self.journal = journal
    self.state = state
    self.serverState = serverState
    self.startBodies = startBodies
    workBefore = serverState.work
    threadBefore = ProcessFacts.threadTime
  }

  /// The large bodies of the history.
  package var bodies: Bodies { journal.bodies }

  /// Whether the history would still record a body of this size.
  package func hasRoom(for size: Int) -> Bool { journal.hasRoom(for: size) }

  /// Frees the large pieces that the world has let go of.
  package func releaseMemory() {
    if isStoring { return }
    state.releaseRemoved()
    journal.bodies.releaseUnshared()
  }

  /// Writes an input into the history, at the world's present instant. A request is there when this returns, for it can still
  /// be refused; other inputs are once `noteGathered` was called.
  package func note(_ input: JournalInput) throws(LabError) {
    try journal.gather(JournalRecord(instant: world.now(), replayHash: world.replayHash(), input: input))
    if journal.isFull { noteGap() }
    if case .request = input { try journal.writeGathered() }
  }

  /// Writes down what was noted and only gathered.
  package func noteGathered() throws(LabError) { try journal.writeGathered() }

  /// Counts the history so far as free, so that the next start replays it however long that takes.
  func forgetWork() { threadBefore = ProcessFacts.threadTime }

  /// Takes note that the world has heard of something that could not be written: from here on the epoch cannot be repeated.
  package func noteGap() { serverState.hasGap = true }

  /// Brings the state on the laptop's disk up to date. With `synced` it also survives a power cut.
  package func keep(synced: Bool) throws(LabError) {
    takeOver()
    try write(synced: synced)
  }

  /// Does the same, and then goes on: at once, or when other threads have written what is large.
  package func keep(synced: Bool, on loop: any EventLoop, then goOn: @escaping (LabError?) -> Void) {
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

  /// An estimate of the memory that the world's lasting state takes.
  var stateSize: Int { state.size }

  /// Writes down a world that has been replaced, with its journal from an offset on. Where it throws, the folder is as it was.
  ///
  /// A kill at any point leaves the old lab or the new one: until the journal fits the new state, that says it has a gap.
  ///
  /// - Returns: Why the history could not be stored, if only the state was.
  func replaceHistory(from start: Int, by records: [UInt8]) throws(LabError) -> LabError? {
    var marked = serverState
    (marked.hasGap, marked.journalEnd) = (true, start)
    hasFailed = true
    try state.begin(marked, world.wholeState(), keeping: startBodies)
    hasFailed = false
    do { try journal.replace(from: start, by: records) } catch {
      noteGap()
      return error
    }
    do { try keep(synced: true) } catch { return error }
    return nil
  }

  private func trouble(synced: Bool) -> LabError? {
    do throws(LabError) { try write(synced: synced) } catch { return error }
    return nil
  }

  private func takeOver() {
    serverState.journalEnd = journal.length
    serverState.work = workBefore + ProcessFacts.threadTime - threadBefore
    let isWhole = parts.isEmpty && (hasFailed || state.wantsWhole)
    parts.append(
      Part(isWhole: isWhole, serverState: serverState, pieces: isWhole ? world.wholeState() : world.stateChanges()))
  }

  private func write(synced: Bool) throws(LabError) {
    // Somebody who could not wait has tried meanwhile, and what was there then is in a whole new state alone.
    if parts.isEmpty && hasFailed { takeOver() }
    let parts = parts
    self.parts = []
    do throws(LabError) {
      for part in parts {
        if part.isWhole {
          try state.begin(part.serverState, part.pieces, keeping: startBodies)
        } else {
          try state.add(part.serverState, part.pieces)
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
