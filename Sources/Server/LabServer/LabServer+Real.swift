import Engine
import EngineTypes
import HTTP
import LabStore
import NIOCore
import OSSupport
import RealContainers

/// The server's side of real containers: it passes the world's orders to a `RealRuntime`, and takes its reports as inputs.
extension LabServer {
  /// Begins to run containers on a real engine.
  package func open(_ engine: RealEngine) {
    let server = NIOLoopBound(self, eventLoop: loop)
    let labSockets = (try? LabFolders.current())?.socketFolders ?? []
    real = RealRuntime(engine, build: Build.identity, labSockets: labSockets, on: loop, log: { ProcessFacts.log($0) }) {
      [loop] node, report in
      loop.execute { server.value.gather(.real(node: node, report)) }
    }
    real?.showImages(dated: epoch) {}
  }

  /// Tells the runtime what nodes want, after a picture of them where they have changed.
  func passRealOrders() {
    guard let real else { return }
    let orders = world.drainRealOrders()
    let mark = world.realNodesVersion &* 2 &+ (pace.isPaused ? 1 : 0)
    if mark != realMark || orders.contains(where: { if case .start = $0.order { true } else { false } }) {
      realMark = mark
      real.see(world.realNodes(isPaused: pace.isPaused))
    }
    for (node, order) in orders { real.take(order, of: node) }
  }

  /// Lets the real engine have its part in a request; `goOn` hands it to the node.
  func askReal(
    about request: EngineRequest, from connection: HTTPConnection, on node: Int, or goOn: @escaping () -> Void
  ) {
    guard let real, world.realVerdict(on: request, to: node) != nil else { return goOn() }
    let decide = NIOLoopBound(
      { [self] in
        pump()  // Takes in the images that were just reported.
        follow(world.realVerdict(on: request, to: node) ?? .simulate, by: real, for: connection, on: node, or: goOn)
      }, eventLoop: loop)
    real.showImages(dated: epoch) { [loop] in loop.execute { decide.value() } }
  }

  private func follow(
    _ verdict: RealRequest.Verdict, by real: RealRuntime, for connection: HTTPConnection, on node: Int,
    or goOn: @escaping () -> Void
  ) {
    guard connection.isWaiting else { return }
    switch verdict {
    case .refuse(let sentence): connection.refuse(501, sentence)
    case .simulate: goOn()
    case .hold(let image):
      let goOn = NIOLoopBound(goOn, eventLoop: loop)
      real.hold(image) { [loop] in loop.execute { goOn.value() } }
    case .pass(let passed):
      let (input, passage) = AsyncStream<[UInt8]>.makeStream()
      connection.receiver = ({ passage.yield($0) }, { passage.finish() })
      let connection = NIOLoopBound(connection, eventLoop: loop)
      real.pass(passed, of: node, input: input) { [loop] piece in loop.submit { connection.value.say(piece) } }
    }
  }

  /// Refuses to let time pass at another pace than the wall's where containers are real; whether it has.
  func refuseForRealTime(_ wish: String, _ connection: HTTPConnection) -> Bool {
    if real == nil { return false }
    refuse(
      connection, 409,
      "real containers live in real time, so this lab cannot \(wish): use `swarmlab wait` or `swarmlab clock pause`, or a "
        + "lab without --containers")
    return true
  }
}

extension HTTPConnection {
  /// Writes a piece of the real engine's answer; false where the client is gone.
  fileprivate func say(_ piece: RealRequest.Piece) -> Bool {
    if receiver == nil { return false }
    switch piece {
    case .head(let head): begin(head)
    case .bytes(let bytes): send(bytes)
    case .end:
      receiver.take()?.close()
      end()
    case .failure(let why):
      receiver.take()?.close()
      if isWaiting { refuse(500, why) } else { drop() }
    }
    return true
  }
}
