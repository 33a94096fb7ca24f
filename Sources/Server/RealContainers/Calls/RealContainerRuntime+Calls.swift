import Engine
import EngineTypes
import LabStore
import NIOCore
import SimBase

/// Does the real engine's part of the nodes' API requests.
extension RealContainerRuntime {
  /// The most bytes of one response that a command inside the lab gets, since they pass through its memory and journal.
  private static let responseLimitInLab: Int = 256 << 20

  /// Performs a call, and replies through the simulation.
  func perform(_ call: RealEngineCall, for id: RequestID, ofNode node: Int) {
    switch call {
    case .refreshFiles(let container):
      prepare(for: id, ofNode: node) { await self.takeSnapshots(shownIn: container, onNode: node) }
    case .measure(let ids):
      prepare(for: id, ofNode: node) { [self] in
        report(node, .replied(id, .bytes(Array(await layerSizes(of: ids).text.utf8))))
      }
    case .fetchImages(let references):
      Task {
        do {
          try await pullBaseImages(references)
          report(node, .replied(id, .end))
        } catch { report(node, .replied(id, .failure("\(error)"))) }
      }
    case .forward(let request):
      let client: RequestRelay.Client = { [report, loop] reply in
        report(node, .replied(id, reply))
        return loop.submit { true }
      }
      let input = AsyncStream<[UInt8]> { $0.finish() }
      relay(
        RequestRelay(request, ofNode: node, in: self, input: input, client: client, limit: Self.responseLimitInLab),
        as: id)
    }
  }

  /// Makes sure that the real engine has the images from which a build starts, unless they need that build's login.
  package func pullBaseImages(_ references: [ImageReference]) async throws {
    for reference in references {
      do { try await puller.pullIfMissing(reference) } catch {
        if (error as? RealEngineError)?.isDenial == true { continue }
        throw RealEngineError("the real engine cannot pull \(reference.familiar): \(error)")
      }
    }
  }

  /// Forwards the request of a client outside the lab. Its response goes straight to `client`, past the journal.
  /// `input` carries the client's bytes after an upgrade.
  package nonisolated func forward(
    _ request: ForwardedRequest, as id: RequestID, ofNode node: Int, input: AsyncStream<[UInt8]>,
    to client: @escaping @Sendable (RealEngineReply) -> EventLoopFuture<Bool>
  ) {
    enqueueWork { [self] in
      relay(RequestRelay(request, ofNode: node, in: self, input: input, client: client, limit: .max), as: id)
    }
  }

  /// A container that has never started is not on the real engine, and is left out.
  private func layerSizes(of ids: [ContainerID]) async -> JSON {
    var sizes: [JSON.Field] = []
    for container in ids.compactMap({ containers[$0] }) {
      let shown = try? await engine.requestJSON(method: "GET", target: "/containers/\(container.name)/json?size=1")
      if let bytes = shown?["SizeRw"].int { sizes.append(JSON.Field(container.id.description, .int(bytes))) }
    }
    return .object(sizes)
  }

  private func prepare(for id: RequestID, ofNode node: Int, _ work: @escaping @RealContainerActor () async -> Void) {
    Task {
      await work()
      report(node, .replied(id, .end))
    }
  }

  private func relay(_ relay: RequestRelay, as id: RequestID) {
    relays[id] = relay
    Task {
      await relay.run()
      relays[id] = nil
    }
  }
}
