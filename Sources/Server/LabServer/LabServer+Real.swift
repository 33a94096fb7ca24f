import Engine
import EngineAPI
import EngineTypes
import HTTP
import LabStore
import NIOConcurrencyHelpers
import NIOCore
import OSSupport
import PortProxy
import RealContainers
import SimBase
import SimKernel
import SimSockets
import World

/// Passes the simulation's actions for real containers to a `RealContainerRuntime`, and submits the
/// runtime's reports as inputs.
extension LabServer {
  /// Starts the runtime that runs the lab's containers on a real Docker engine.
  package func startRealContainerRuntime(_ engine: RealEngineClient, in folder: LabFolder) {
    let server = NIOLoopBound(self, eventLoop: loop)
    let labSockets = (try? LabFolderLocator.current())?.socketFolders ?? []
    real = RealContainerRuntime(
      engine, for: self, build: BuildVersion.identity, labSockets: labSockets,
      folder: folder, on: loop,
      log: { CurrentProcess.log($0) },
      openNodeSocket: { [loop] node in
        try await loop.submit { server.value.endpoints?.openContainerSocket(ofNode: node) }.get()?.get()
      },
      report: { [loop] node, report in
        loop.execute { server.value.enqueueInput(.real(node: node, report)) }
      })
  }

  /// Sends the nodes' pending container actions to the runtime for real containers. If the nodes have changed, their
  /// new state is sent first.
  func forwardActionsToRealEngine() {
    guard let real else { return }
    let actions = world.drainRealEngineActions()
    // Packets must stop at a fault before the containers of a failed node are killed.
    updatePacketPassages(of: real)
    let mark = world.realNodesVersion &* 2 &+ (pace.isStopped ? 1 : 0)
    if mark != realMark || actions.contains(where: \.order.needsCurrentNodes) {
      realMark = mark
      real.updateNodes(nodeSnapshotsWithMachines())
    }
    for (node, order) in sendFileWritesToRealEngine(among: actions, to: real) {
      if case .call(let id, .forward(let forwarded)) = order, case .connection(let connection)? = replies[id] {
        forward(forwarded, as: id, ofNode: node, to: connection)
      } else {
        real.enqueueAction(order, fromNode: node)
      }
    }
  }

  private func updatePacketPassages(of real: RealContainerRuntime) {
    let hasNewRoutes = world.world.packetRouteCount != packetPassages.count
    guard hasNewRoutes || world.world.mayHinderTraffic || !packetPassages.allSatisfy(\.isHealthy) else { return }
    let passages = world.world.packetPassages
    if passages == packetPassages { return }
    packetPassages = passages
    real.setPacketPassages(passages)
  }

  /// Calls `body` once the faults so far have reached the real containers, or with a sentence that says that they have
  /// not.
  func afterFaultsReachRealContainers(_ body: @escaping (_ delayNotice: String?) -> Void) {
    guard let real else { return body(nil) }
    forwardActionsToRealEngine()
    real.waitForFaults().assumeIsolated().whenComplete { result in
      guard case .failure(let error) = result else { return body(nil) }
      body("the change may not have reached every real container yet: \(error)")
    }
  }

  /// Where the real engine has not followed the simulation.
  var unappliedRealStates: [String] { real?.unappliedStates.withLockedValue(\.values) ?? [] }

  /// Where containers run another image than their nodes show.
  var replacedRealImages: [String] { real?.imageNotices.withLockedValue(\.values) ?? [] }

  /// Submits a request that the node will forward to the real engine. Returns false for any other request.
  ///
  /// The simulation gets it without its archive or password, so that neither reaches the journal.
  func trySubmitForRealEngine(_ request: EngineRequest, from connection: HTTPConnection, to node: Int) -> Bool {
    guard real != nil, node < machines.count,
      let forwarded = world.world.forwardedRequest(for: request, to: HostID(node)),
      // The node may come to answer this one by itself, and then needs the whole request.
      forwarded.requiredImages.isEmpty
    else { return false }
    var journaled = loginHider.hideLogins(of: request, for: currentWorld)
    if forwarded.hasClientsBody, forwarded.effect != .logsIn { journaled.body = [] }
    let id = registerRequest(replyingTo: .connection(connection), engineRequest: request)
    connection.request = id
    withheldRequests[id] = request
    submitInput(.request(id, node: node, journaled))
    return true
  }

  /// Streams the real engine's response straight to a client. Only its end passes through the simulation.
  private func forward(_ routed: ForwardedRequest, as id: RequestID, ofNode node: Int, to connection: HTTPConnection) {
    if connection.endpoint.isForRealContainers, routed.actsOutsideLab {
      connection.sendErrorAndClose(status: 403, message: RealEngineRouter.refusalToContainers)
      return hangUp(id)
    }
    var forwarded = routed
    if let original = withheldRequests.removeValue(forKey: id), forwarded.hasClientsBody {
      forwarded.request.headers = original.headers
      forwarded.request.body = original.body
    }
    let (input, passage) = AsyncStream<[UInt8]>.makeStream()
    connection.receiver = ({ passage.yield($0) }, { passage.finish() })
    let bound = NIOLoopBound((server: self, connection: connection), eventLoop: loop)
    real?.forward(forwarded, as: id, ofNode: node, input: input) { [loop] reply in
      loop.submit { bound.value.server.tryDeliver(reply, to: bound.value.connection, as: id, ofNode: node) }
    }
  }

  /// Returns false if the client has disconnected.
  private func tryDeliver(_ reply: RealEngineReply, to connection: HTTPConnection, as id: RequestID, ofNode node: Int)
    -> Bool
  {
    guard connection.request == id else { return false }
    switch reply {
    case .head(let head): connection.beginStreaming(head)
    case .bytes(let bytes): connection.sendChunk(bytes)
    case .failure where !connection.isWaiting: connection.closeImmediately()
    case .end, .failure: break
    }
    if reply.isLast {
      connection.receiver.take()?.close()
      enqueueInput(.real(node: node, .replied(id, reply)))
    }
    return true
  }

  /// Rejects a clock operation if the lab has real containers. Returns whether it rejected the request.
  func tryRejectForRealContainers(actionName request: String, replyingTo connection: HTTPConnection) -> Bool {
    if real == nil { return false }
    sendErrorResponse(
      to: connection, status: 409,
      message:
        "real containers live in real time, so this lab cannot \(request): use `swarmlab wait` or `swarmlab clock pause`, or a "
        + "lab without --real")
    return true
  }
}

extension LabServer: RealContainerLab {
  package var currentWorld: World { world.world }

  package func apply(_ event: RealDockerEngineEvent) {
    // An event about storage names its own machine.
    applyInputImmediately(.real(node: 0, event))
    processPendingWork()
  }

  package func hasUndeliveredData(on socket: SocketID, from run: RealProcessID, ofNode node: Int) -> Bool {
    processPendingWork()
    let (isInTransit, client) = world.world.progress(ofStream: socket, from: run, on: HostID(node))
    guard case .caller(let caller)? = client.flatMap({ replies[$0] }) else { return isInTransit }
    return isInTransit || caller.isReadingSlowly
  }

  package func persist() throws {
    if let failure = persistStateReturningError(synced: true) { throw failure }
  }
}

extension RealDockerEngineRequest {
  fileprivate var needsCurrentNodes: Bool {
    switch self {
    case .start, .startMachine, .refreshFiles, .call(_, .forward): true
    default: false
    }
  }
}

extension RealEngineReply {
  fileprivate var isLast: Bool {
    switch self {
    case .end, .failure: true
    case .head, .bytes: false
    }
  }
}
