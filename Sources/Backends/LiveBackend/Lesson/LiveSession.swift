import Control
import Engine
import EngineTransport
import EngineTypes
import LabStore
import OSSupport
import Scenario
import Shell
import SimBase

/// Somebody's work on a running lab: its prompts, and perhaps a lesson whose commands run there.
///
/// `lab goto`, `lab check`, `lab play` and each page have a session of their own. What one has done, the others find in
/// the lab's `StoredProgress`.
package final class LiveSession: ProgressStore {
  let backend: LiveBackend
  let prompts: Prompts
  private(set) var lesson: Lesson?
  /// Runs the lesson's commands and checks.
  package private(set) var runner: LabRunner?
  private var stored: StoredProgress = StoredProgress()
  private var stamp: FileStamp?
  private var openedAt: Instant = .zero
  /// Why the progress file lacks what this session has done; nil if it has all.
  private(set) var storeError: LabError?
  /// Tells the user that progress could not be stored.
  var warn: (String) -> Void = ProcessFacts.log

  package init(_ folder: LabFolder, lesson: Lesson?) throws(LabError) {
    backend = try LiveBackend(folder)
    prompts = Prompts(on: backend, labName: folder.name)
    if backend.plan.isConfined { prompts.fileSpace = StudentLimits.fileBytes }
    // By this file the server knows that not all containers are the user's own, so it is there before any command.
    if !Files.exists(folder.progressPath) { try stored.write(to: folder, at: backend.exactNow) }
    catchUp()
    try moveFilesToNodes()
    prompts.storedState = { [unowned self] in stored.prompts[$0] }
    if let lesson { open(lesson) }
  }

  func open(_ lesson: Lesson) {
    (self.lesson, runner) = (lesson, LabRunner(lesson.document, file: lesson.path, at: prompts, progress: self))
    openedAt = backend.now
    backend.firstNodeNames = lesson.document.nodes == .bare([]) ? [] : backend.plan.nodes.map(\.name)
  }

  /// Up to format 4 a node's prompt had files of its own. They become the node's, as soon as that is there.
  private func moveFilesToNodes() throws(LabError) {
    let before = stored
    for (place, state) in before.prompts where place != .laptop {
      guard let own = state.files, let present = backend.files(of: place.name) else { continue }
      var merged = present
      let first = PlaceFiles.first(at: place, own.entry("/etc/hostname")?.modified ?? .zero)
      merged.adopt(own, beyond: first, fresh: Engine.freshMachineFiles)
      try backend.apply(FileChanges(from: present, to: merged), to: place.name)
      stored.prompts[place]?.files = nil
    }
    if stored != before { try stored.write(to: backend.folder, at: backend.exactNow) }
  }

  var items: [LabItem] { lesson?.document.items ?? [] }
  /// How far this lesson has come.
  var progress: StoredProgress.Progress {
    stored.progress.lesson == lesson?.mark ? stored.progress : .init(lesson: lesson?.mark ?? "")
  }
  var done: Set<Int> { progress.done }

  /// Why the lab is not the one that the lesson is written for; nil where it is.
  var misfit: String? {
    let isOthers = done.isEmpty && !stored.progress.done.isEmpty
    return lesson?.misfit(with: backend.plan)
      ?? (isOthers ? "Another file's commands have run in lab \(backend.plan.name)." : nil)
  }

  /// What may keep a check from passing though the student has done well.
  var hindrance: String? {
    if backend.isPaused {
      return "The lab's clock is paused, so nothing starts or moves: `swarmlab clock resume` lets it go on."
    }
    return planMismatch
  }

  /// How the lab's nodes differ from those that the lesson is written for.
  package var planMismatch: String? { lesson?.misfit(with: backend.plan) }

  package func observeWaits(with observer: @escaping WaitObserver) { backend.waitObserver = observer }

  /// Asks an engine for facts; null where it has none within two seconds.
  func get(_ path: String, at place: LabPlace) -> JSON {
    guard let exchange = try? backend.open(EngineRequest("GET", path), at: place) else { return .null }
    defer { exchange.close() }
    var body: [UInt8] = []
    while backend.scheduler.wait(atMost: .seconds(2), for: { exchange.hasBytes || exchange.end != nil }),
      exchange.hasBytes
    {
      body += exchange.takeBytes()
    }
    return (try? JSON.parse(body)) ?? .null
  }

  // MARK: Stored progress

  package func note(_ item: LabItem, _ step: LabStep?) {
    guard case .command(let command) = item, let step else { return keep(item) }
    let binds = command.expected.contains { !Unifier.variables(in: $0).isEmpty }
    keep(command.ends(with: step.status) ? item : nil, printed: binds ? Array(step.actual.prefix(500)) : [])
  }

  /// Takes in what other sessions have done.
  func catchUp() {
    let present = FileStamp(backend.folder.progressPath)
    if present == stamp { return }
    let read = StoredProgress(of: backend.folder)
    for (place, state) in read.prompts where state != stored.prompts[place] { prompts.sessions[place]?.state = state }
    (stored, stamp) = (read, present)
  }

  /// Writes down what the prompts remember, and that an item is done.
  func keep(_ item: LabItem? = nil, printed: [String] = []) {
    catchUp()
    var progress = progress
    var doneAt: Instant?
    if let index = item.flatMap(items.firstIndex), !progress.done.contains(index) {
      let now = backend.exactNow
      if progress.done.isEmpty { progress.instants = [StoredProgress.Progress.beginning: min(openedAt, now)] }
      progress.done.insert(index)
      progress.instants[index] = now
      doneAt = now
    }
    if case .command(let command) = item, !printed.isEmpty, let index = lesson?.commands.firstIndex(of: command) {
      progress.printed[index] = printed
    }
    keep(progress, at: doneAt)
  }

  func keep(_ progress: StoredProgress.Progress, at instant: Instant? = nil) {
    var next = stored
    if progress != self.progress { next.progress = progress }
    for (place, session) in prompts.sessions { next.prompts[place] = session.state }
    if next == stored && storeError == nil { return }
    let instant = instant ?? backend.exactNow
    if backend.failure != nil { return }
    do {
      try next.write(to: backend.folder, at: instant)
      storeError = nil
    } catch {
      // The work goes on from memory, and the next call tries again.
      if error != storeError { warn("the lesson's progress and the prompts' files are not stored: \(error)") }
      storeError = error
    }
    stored = next
    stamp = FileStamp(backend.folder.progressPath)
  }
}
