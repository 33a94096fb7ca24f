import BuildKit
import Engine
import EngineAPI
import EngineTypes
import LabStore
import NIOCore
import RealContainers
import SimBase
import SimKernel
import SwarmNode
import World

/// Connects the laptop's BuildKit to that of the real engine. None of these bytes reach the journal.
struct LaptopRealBuildKit: RealBuildKit {
  private unowned let server: LabServer
  private let runtime: RealContainerRuntime
  private let node: Int

  /// Returns nil unless the node is the laptop of a lab whose builds are real.
  init?(server: LabServer, node: Int) {
    guard let runtime = server.real, node == server.plan.nodes.count, server.currentWorld.plan.engine.real == .all
    else {
      return nil
    }
    self.server = server
    self.runtime = runtime
    self.node = node
  }

  func prepare(baseImages: [ImageReference], completion: @escaping (String?) -> Void) {
    switch BuildBases(baseImages.map(\.familiar), on: server.currentWorld.withLaptop.node(HostID(node)).engine) {
    case .simulated(let reason):
      server.loop.assumeIsolated().execute { completion(reason) }
    case .real(let missing):
      let pulled = server.loop.makeFutureWithTask { [runtime] in try await runtime.pullBaseImages(missing) }
      pulled.assumeIsolated().whenComplete { result in
        guard case .failure(let error) = result else { return completion(nil) }
        completion("\(error)")
      }
    }
  }

  func notice(ofSimulatedBuild reason: String) -> String { BuildBases.notice(ofSimulatedBuild: reason) }

  func connect(_ request: EngineRequest, receive: @escaping ([UInt8]) -> Void, onClose: @escaping () -> Void)
    -> AsyncStream<[UInt8]>.Continuation
  {
    guard let forwarded = server.currentWorld.forwardedRequest(for: request, to: HostID(node)) else {
      preconditionFailure("a lab whose builds are real forwards \(request.target)")
    }
    let (input, output) = AsyncStream<[UInt8]>.makeStream()
    let callbacks = NIOLoopBound((receive: receive, onClose: onClose), eventLoop: server.loop)
    runtime.forward(forwarded, as: server.makeRequestID(), ofNode: node, input: input) { reply in
      callbacks.eventLoop.submit {
        switch reply {
        case .head: break
        case .bytes(let bytes): callbacks.value.receive(bytes)
        case .end, .failure: callbacks.value.onClose()
        }
        return true
      }
    }
    return output
  }
}
