import Engine
import EngineTypes
import SimBase
import SwarmNode
import Workloads

/// Handles `docker push`: pushes an image to its registry and streams the progress. Without a tag, all tags of the
/// repository are pushed in turn.
///
/// Source: moby/moby `distribution/push_v2.go` (`pushRepository`).
struct ImagePushOperation: PendingAPIOperation {
  private let wanted: ImageReference
  private let login: String
  /// The references still to push; the last is pushed next.
  private var remaining: [ImageReference] = []
  private var reference: ImageReference
  private var push: ImagePushID?
  private var image: Image?

  init(_ reference: ImageReference, login: String) {
    wanted = reference
    self.reference = reference
    self.login = login
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    context.beginStream(headers: [HTTPHeader("Content-Type", "application/json")])
    let repository = "\(wanted.domain)/\(wanted.path)"
    context.sendBody(ImageTransferProgressMessage(status: "The push refers to repository [\(repository)]").bytes)
    if wanted.digest != nil { return finishWithError("cannot push a digest reference", &context) }
    let known = node.engine.localTags(inRepository: wanted)
    if wanted.tag == nil {
      remaining = known.isEmpty ? [wanted.withDefaultTag] : known.reversed()
    } else if !known.isEmpty, !known.contains(wanted) {
      return finishWithError("tag does not exist: \(wanted.familiar)", &context)
    } else {
      remaining = [wanted]
    }
    pushNextTag(&context, on: &node)
  }

  private mutating func pushNextTag(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    guard let next = remaining.popLast() else { return context.finishStream() }
    reference = next
    let now = context.now
    let login = login
    let digest = (try? node.engine.findImage(next.familiar)).map {
      ImageArchiveWriter.manifestDigest(of: $0, on: node.engine)
    }
    do throws(EngineError) {
      let begun = try node.mutateEngineAndDeliverEvents(at: now) { engine, _ throws(EngineError) in
        try engine.beginPush(next, digest: digest ?? "", login: login, at: now)
      }
      push = begun
      image = node.engine.activePush(begun)?.image
    } catch {
      finishWithError(error.message, &context)
    }
  }

  private func finishWithError(_ message: String, _ context: inout APIResponseWriter) {
    context.sendBody(ImageTransferProgressMessage.encodeError(message))
    context.finishStream()
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard let push, let image, case .notice(.pushed(push, let error)) = operationEvent else { return }
    let known = node.engine.activePush(push)?.known ?? []
    node.mutateEngine(at: context.now) { engine, _ in engine.discardFinishedPush(push) }
    if let error { return finishWithError(error.message, &context) }
    for layer in layers { context.sendBody(ImageTransferProgressMessage(status: "Preparing", layer: layer.name).bytes) }
    for layer in layers {
      let status = known.contains(layer.digest) ? "Layer already exists" : "Pushed"
      context.sendBody(ImageTransferProgressMessage(status: status, layer: layer.name).bytes)
    }
    let tag = reference.tag ?? ""
    let size = DistributionInspectOperation.manifestSize(of: image)
    context.sendBody(ImageTransferProgressMessage(status: "\(tag): digest: \(image.digest) size: \(size)").bytes)
    context.sendBody(
      ImageTransferProgressMessage.encodeAuxMessage { writer in
        writer.field("Tag", tag)
        writer.field("Digest", image.digest)
        writer.field("Size", size)
      })
    pushNextTag(&context, on: &node)
  }

  /// The short name and digest of each layer, topmost first, which is the order that `docker push` shows.
  private var layers: [(name: String, digest: String)] {
    (image?.layers ?? []).reversed().map { (String($0.digest.prefix(12)), $0.digest) }
  }
}

extension Engine {
  /// Returns all local tags of a repository, sorted.
  fileprivate func localTags(inRepository repository: ImageReference) -> [ImageReference] {
    let known = images.flatMap { tagsAndDigests(of: $0.id).tags }.sorted()
    return known.compactMap { try? ImageReference($0) }.filter { $0.familiarName == repository.familiarName }
  }
}
