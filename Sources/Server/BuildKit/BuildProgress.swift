import Builder
import Crypto
import SimBase

/// A build's news as BuildKit's clients draw them: steps are *vertexes*, with statuses and logs.
///
/// Source: moby/buildkit `api/services/control/control.proto` (`StatusResponse`).
final class BuildProgress {
  private let build: String
  private let engine: any BuildEngine
  private var watcher: GRPCCall?
  /// What was told before anybody watched.
  private var untold: [Proto] = []
  private var isOver = false
  private var step: (name: String, digest: Proto.Content, started: Proto.Content)?
  private var partsStarted: [String: Proto.Content] = [:]
  private var lastDate = Timestamp(unixNanoseconds: 0)

  init(of build: String, _ engine: any BuildEngine) { (self.build, self.engine) = (build, engine) }

  func watch(_ call: GRPCCall) {
    watcher = call
    for message in untold { call.send(message) }
    untold = []
    if isOver { call.finish() }
  }

  func end() {
    isOver = true
    watcher?.finish()
  }

  func tell(_ news: BuildNews) {
    // Clients put steps in order by their dates, and many of a lab's take no time.
    lastDate = max(engine.date, lastDate + .nanoseconds(1))
    let now = Proto.Content.date(lastDate)
    switch news {
    case .step(let name):
      step = (name, .text("sha256:" + SHA256.hex(build + name)), now)
      partsStarted = [:]
      tellStep()
    case .output(let text): send([3: .message([1: step?.digest, 2: now, 3: .number(1), 4: .text(text)])])
    case .progress(let name, let current, let total, let isDone):
      let started = partsStarted[name] ?? now
      partsStarted[name] = started
      let status: Proto = [
        1: .text(name), 2: step?.digest, 4: .number(current), 5: .number(total), 6: now, 7: started,
        8: isDone ? now : nil,
      ]
      send([2: .message(status)])
    case .done(let isCached): tellStep(completed: now, isCached: isCached)
    case .failed(let fault): tellStep(completed: now, error: fault.sentence)
    case .built, .needsWholeContext: break
    }
  }

  private func tellStep(completed: Proto.Content? = nil, isCached: Bool = false, error: String = "") {
    guard let (name, digest, started) = step else { return }
    send([1: .message([1: digest, 3: .text(name), 4: .flag(isCached), 5: started, 6: completed, 7: .text(error)])])
    if completed != nil { step = nil }
  }

  private func send(_ message: Proto) {
    if let watcher { watcher.send(message) } else { untold.append(message) }
  }
}
