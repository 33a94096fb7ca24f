import Engine
import EngineTypes
import SimBase
import SwarmNode
import Workloads

/// Handles `docker pull`: pulls an image, or all tags of a repository if no tag is given, and streams the progress.
///
/// A registry error before the first progress line is an ordinary error response. A client disconnect cancels the pull.
///
/// **Differs from Docker:** an external repository lists the tags that were pushed to it, or otherwise only `latest`.
///
/// Source: moby/moby `distribution/pull_v2.go`, `daemon/images/image_pull.go`.
struct PullOperation: EngineOperation {
  private let requestedReference: ImageReference
  private let login: String
  /// The registry request for the repository's tags.
  private var call: RegistryCallID?
  private var waiting: [ImageReference]
  private var pull: PullID?
  private var reporter: PullProgressReporter
  private var hasBegun = false
  private var hasPulledNewImage = false

  init(_ reference: ImageReference, login: String) {
    (requestedReference, self.login, waiting) = (reference, login, [reference.withDefaultTag])
    reporter = PullProgressReporter(reference, known: nil)
  }

  mutating func begin(_ turn: inout OperationTurn, on node: inout SwarmNode) {
    if requestedReference.tag != nil || requestedReference.digest != nil { return pullNext(&turn, on: &node) }
    call = node.changeEngine(at: turn.now) { [asked = requestedReference, login] engine, _ in engine.callRegistry(asked, login: login) }
  }

  private mutating func pullNext(_ turn: inout OperationTurn, on node: inout SwarmNode) {
    if waiting.isEmpty {
      sendProgress([PullProgressReporter.statusLine(for: requestedReference, isNew: hasPulledNewImage)], &turn)
      return turn.finish()
    }
    let (now, reference, login) = (turn.now, waiting.removeFirst(), login)
    reporter = PullProgressReporter(reference, known: (try? node.engine.image(reference.familiar))?.id)
    pull = node.changeEngine(at: now) { engine, _ in engine.beginPull(reference, login: login, at: now) }
  }

  mutating func handle(
    _ news: OperationNews, _ turn: inout OperationTurn, on node: inout SwarmNode
  ) {
    switch news {
    case .notice(.registryReplied(let id, let reply)) where id == call:
      // Any other reply, such as an error, is ignored here because the pull will receive it too.
      if case .tags(let tags) = reply { waiting = tags.compactMap { try? ImageReference(requestedReference.familiarName, tag: $0) } }
      pullNext(&turn, on: &node)
    case .notice(.pullProgressed(let id)) where id == pull:
      guard let state = node.engine.pull(id), state.image != nil else { return }
      sendProgress(reporter.progress(state, at: turn.now), &turn)
    case .notice(.pulled(let id, let error)) where id == pull:
      pull = nil
      if let error { return fail(APIError(error), &turn) }
      guard let image = try? node.engine.image(reporter.reference.familiar) else {
        return fail(APIError(.noSuchImage(reporter.reference.familiar)), &turn)
      }
      if reporter.isNew(image) { hasPulledNewImage = true }
      sendProgress(reporter.completionLines(of: image), &turn)
      pullNext(&turn, on: &node)
    default: break
    }
  }

  mutating func abandon(at now: Instant, on node: inout SwarmNode) {
    guard let pull else { return }
    node.updateEngine(at: now) { engine, _ in engine.cancelPull(pull) }
  }

  private mutating func sendProgress(_ lines: [DatedBytes], _ turn: inout OperationTurn) {
    if !hasBegun { turn.beginStream(headers: [HTTPHeader("Content-Type", "application/json")]) }
    hasBegun = true
    for line in lines { turn.send(line) }
  }

  private func fail(_ error: APIError, _ turn: inout OperationTurn) {
    if !hasBegun { return turn.respond(.refusal(error)) }
    turn.send(ProgressLine.failure(error.message))
    turn.finish()
  }
}
