import Engine
import EngineTypes
import HTTP
import LabStore
import NIOCore
import OSSupport
import RealContainers

/// Passes the simulation's actions for real containers to a `RealContainerRuntime`, and submits the
/// runtime's reports as inputs.
extension LabServer {
  /// Starts the runtime that runs the lab's containers on a real Docker engine.
  package func startRealContainerRuntime(_ engine: RealEngineClient) {
    let server = NIOLoopBound(self, eventLoop: loop)
    let labSockets = (try? LabFolderLocator.current())?.socketFolders ?? []
    real = RealContainerRuntime(
      engine, build: BuildVersion.identity, labSockets: labSockets, on: loop, log: { CurrentProcess.log($0) },
      openNodeSocket: { [loop] node in
        try await loop.submit { server.value.endpoints?.openContainerSocket(ofNode: node) }.get()?.get()
      },
      report: { [loop] node, report in
        loop.execute { server.value.enqueueInput(.real(node: node, report)) }
      })
    real?.reportNewImagesToNodes(epoch: epoch) {}
  }

  /// Sends the nodes' pending container actions to the runtime for real containers. If the nodes have changed, their
  /// new state is sent first.
  func forwardActionsToRealEngine() {
    guard let real else { return }
    let actions = world.drainRealEngineActions()
    let mark = world.realNodesVersion &* 2 &+ (pace.isPaused ? 1 : 0)
    if mark != realMark || actions.contains(where: { if case .start = $0.order { true } else { false } }) {
      realMark = mark
      real.updateNodes(world.realNodeSnapshots(isClockPaused: pace.isPaused))
    }
    for (node, order) in actions { real.enqueueAction(order, fromNode: node) }
  }

  /// Forwards a request to the real Docker engine if only that engine can handle it. Otherwise, does any necessary
  /// preparation on the real engine, and then calls `forwardToSimulation`.
  func routeToRealEngineOrSimulation(
    _ request: EngineRequest, from connection: HTTPConnection, on node: Int,
    forwardToSimulation resume: @escaping () -> Void
  ) {
    guard let real, world.realEngineRouting(for: request, toNode: node) != nil else { return resume() }
    let decide = NIOLoopBound(
      { [self] in
        processPendingWork()  // Accepts the images that were just reported.
        applyRequestRouting(
          world.realEngineRouting(for: request, toNode: node) ?? .simulate, using: real, for: connection, on: node,
          forwardToSimulation: resume)
      }, eventLoop: loop)
    real.reportNewImagesToNodes(epoch: epoch) { [loop] in loop.execute { decide.value() } }
  }

  private func applyRequestRouting(
    _ routing: RealEngineRequest.RoutingDecision, using runtime: RealContainerRuntime, for connection: HTTPConnection,
    on node: Int,
    forwardToSimulation resume: @escaping () -> Void
  ) {
    guard connection.isWaiting else { return }
    switch routing {
    case .refuse(let message): connection.sendErrorAndClose(status: 501, message: message)
    case .simulate: resume()
    case .hold(let image):
      let resume = NIOLoopBound(resume, eventLoop: loop)
      runtime.protectImageFromDeletion(image) { [loop] in loop.execute { resume.value() } }
    case .pass(let passed) where connection.endpoint.isForRealContainers && passed.actsOutsideLab:
      connection.sendErrorAndClose(
        status: 403,
        message: "a real container cannot build, load or import images, or log in to a registry, because that "
          + "happens on the real engine and outside the lab: run the command in your own shell")
    case .pass(let passed):
      let (input, passage) = AsyncStream<[UInt8]>.makeStream()
      connection.receiver = ({ passage.yield($0) }, { passage.finish() })
      let connection = NIOLoopBound(connection, eventLoop: loop)
      runtime.forwardRequest(passed, ofNode: node, input: input) { [loop] piece in
        loop.submit { connection.value.tryWriteResponsePart(piece) }
      }
    }
  }

  /// Rejects a clock operation if the lab has real containers. Returns whether it rejected the request.
  func tryRejectForRealContainers(actionName request: String, replyingTo connection: HTTPConnection) -> Bool {
    if real == nil { return false }
    sendErrorResponse(
      to: connection, status: 409,
      message:
        "real containers live in real time, so this lab cannot \(request): use `swarmlab wait` or `swarmlab clock pause`, or a "
        + "lab without --containers")
    return true
  }
}

extension HTTPConnection {
  /// Writes part of the real engine's response. Returns false if the client has disconnected.
  fileprivate func tryWriteResponsePart(_ part: RealEngineRequest.ResponsePart) -> Bool {
    if receiver == nil { return false }
    switch part {
    case .head(let head): beginStreaming(head)
    case .bytes(let bytes): sendChunk(bytes)
    case .end:
      receiver.take()?.close()
      endStream()
    case .failure(let why):
      receiver.take()?.close()
      if isWaiting { sendErrorAndClose(status: 500, message: why) } else { closeImmediately() }
    }
    return true
  }
}
