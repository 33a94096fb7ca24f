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
struct ImagePullOperation: PendingAPIOperation {
  private let requestedReference: ImageReference
  private let login: String
  private let platform: RequestedPlatform
  /// The pending registry request that lists the repository's tags.
  private var call: RegistryRequestID?
  private var waiting: [ImageReference]
  private var pull: ImagePullID?
  private var reporter: PullProgressReporter
  private var hasBegun = false
  private var hasPulledNewImage = false

  init(_ reference: ImageReference, login: String, platform: RequestedPlatform) {
    self.platform = platform
    requestedReference = reference
    self.login = login
    waiting = [reference.withDefaultTag]
    reporter = PullProgressReporter(reference, previousImage: nil)
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    if requestedReference.tag != nil || requestedReference.digest != nil { return pullNextTag(&context, on: &node) }
    call = node.mutateEngineAndDeliverEvents(at: context.now) { [asked = requestedReference, login] engine, _ in
      engine.queueRegistryRequest(asked, login: login)
    }
  }

  private mutating func pullNextTag(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    if waiting.isEmpty {
      sendProgress(
        [PullProgressReporter.statusLine(for: requestedReference, didDownloadNewImage: hasPulledNewImage)], &context)
      return context.finishStream()
    }
    let now = context.now
    let reference = waiting.removeFirst()
    let login = login
    reporter = PullProgressReporter(reference, previousImage: (try? node.engine.findImage(reference.familiar))?.id)
    pull = node.mutateEngineAndDeliverEvents(at: now) { [platform] engine, _ in
      engine.beginPull(reference, login: login, platform: platform, at: now)
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    switch operationEvent {
    case .notice(.registryReplied(let id, let reply)) where id == call:
      // Any other reply, such as an error, is ignored here because the pull will receive it too.
      if case .tags(let tags) = reply {
        waiting = tags.compactMap { try? ImageReference(requestedReference.familiarName, tag: $0) }
      }
      pullNextTag(&context, on: &node)
    case .notice(.pullProgressed(let id)) where id == pull:
      guard let state = node.engine.activePull(id), state.image != nil else { return }
      sendProgress(reporter.takeNewProgressLines(state, at: context.now), &context)
    case .notice(.pulled(let id, let error)) where id == pull:
      pull = nil
      if let error {
        var message = node.engine.message(ofPullError: error, for: reporter.reference)
        if let notice = node.engine.noticeOfRefusal(ofImage: reporter.reference.familiar) { message += "\n" + notice }
        return finishWithError(APIError(APIError(error).cause, message), &context)
      }
      guard let image = try? node.engine.findImage(reporter.reference.familiar) else {
        return finishWithError(APIError(.noSuchImage(reporter.reference.familiar)), &context)
      }
      if reporter.isNewImage(image) { hasPulledNewImage = true }
      sendProgress(reporter.layerAndDigestLines(of: image), &context)
      pullNextTag(&context, on: &node)
    default: break
    }
  }

  mutating func releaseResources(at now: Instant, on node: inout SwarmNode) {
    guard let pull else { return }
    node.mutateEngine(at: now) { engine, _ in engine.cancelPull(pull) }
  }

  private mutating func sendProgress(_ lines: [DatePlaceholderBuffer], _ context: inout APIResponseWriter) {
    if !hasBegun { context.beginStream(headers: [HTTPHeader("Content-Type", "application/json")]) }
    hasBegun = true
    for line in lines { context.sendBody(line) }
  }

  private func finishWithError(_ error: APIError, _ context: inout APIResponseWriter) {
    if !hasBegun { return context.respond(.errorResponse(error)) }
    context.sendBody(ImageTransferProgressMessage.encodeError(error.message))
    context.finishStream()
  }
}
