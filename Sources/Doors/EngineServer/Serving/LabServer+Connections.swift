import BuildKit
import EngineAPI
import EngineTypes
import NIOCore
import SimBase
import SwarmNode

extension LabServer: HTTPService {
  var date: Timestamp { epoch.date(world.now()) }

  func received(_ request: EngineRequest, from connection: HTTPConnection) {
    guard let node = connection.door.node else {
      control(request, connection)
      return
    }
    askReal(about: request, from: connection, on: node) { [self] in hand(request, from: connection, to: node) }
  }

  private func hand(_ request: EngineRequest, from connection: HTTPConnection, to node: Int) {
    if takeForBuildKit(request, from: connection, on: node) { return }
    storing(request.body) { [self] trouble in
      guard connection.isWaiting else { return }  // It has hung up meanwhile.
      if let trouble { return connection.refuse(500, "nothing was changed, for it could not be kept: \(trouble)") }
      if machines[node].isLaptop, connection.door.pages == nil { showFiles(before: request, on: node) }
      let request = DateRewriting.rewrite(request, with: epoch)
      let id = number(.connection(connection), request)
      connection.request = id
      submit(.request(id, node: node, request))
    }
  }

  /// Shows containers on the laptop's Docker the laptop's files, as far as they have changed. Only for whoever comes by the
  /// socket, which is the user's alone.
  private func showFiles(before request: EngineRequest, on node: Int) {
    for showing in laptopFiles.requests(before: request, binds: world.mountedPaths) {
      submit(.request(number(.local(LocalAnswer()), showing), node: node, showing))
    }
  }

  /// Goes on once a large body is on the disk. Other threads see to that, so that nobody waits for somebody else's: a request
  /// has come in when its body is there, and those that were complete before it go first.
  func storing(_ body: [UInt8], then goOn: @escaping (DoorError?) -> Void) {
    guard let ledger, body.count >= StoredBody.leastSize, ledger.hasRoom(for: body.count) else { return goOn(nil) }
    StoredBody.store(body, in: ledger.bodies.folder, for: loop).assumeIsolated().whenComplete { result in
      switch result {
      case .success(let stored):
        ledger.bodies.adopt(stored)
        goOn(nil)
      case .failure(let error): goOn(error as? DoorError ?? .refused("\(error)"))
      }
    }
  }

  func received(_ bytes: [UInt8], from connection: HTTPConnection) {
    connection.link?.receive(bytes)
    connection.passage?.yield(bytes)
    if let id = connection.request { submit(.bytes(id, bytes)) }
  }

  func closedWriting(_ connection: HTTPConnection) {
    connection.link?.close()
    connection.passage?.finish()
    if let id = connection.request { submit(.closeWriting(id)) }
  }

  func hungUp(_ connection: HTTPConnection) {
    connection.link?.close()
    connection.passage.take()?.finish()
    waiting.removeAll { $0.connection === connection }
    if jump?.connection === connection { endJump() }  // ^C ends an `advance` where it has got to.
    guard let id = connection.request else { return }
    connection.request = nil
    forget(id)
    submit(.hangUp(id))
  }

  func fellBehind(_ connection: HTTPConnection, _ isBehind: Bool) { behindCount += isBehind ? 1 : -1 }
}

extension EngineOutput {
  /// Whether a client may take it as word that what it asked for is done: all but the pieces of a stream.
  var acknowledges: Bool { if case .bytes = self { false } else { true } }
}
