import EngineTypes
import HTTP
import LabStore
import NIOCore
import PortProxy
import RealContainers
import World

extension LabServer: PortForwardingDelegate {
  package func serveEngineAPI(ofNode node: Int, on channel: any Channel) throws {
    guard let policy = endpoints?.policies.tcpPortPolicy(forNode: node) else { return channel.close(promise: nil) }
    try HTTPConnection.addHandlers(to: channel, accessPolicy: policy, service: self)
  }

  package func connect(_ client: any PublishedPortClient, to port: NodePortEndpoint) -> RequestID {
    let id = registerRequest(replyingTo: .caller(client))
    enqueueInput(.connect(id, port))
    return id
  }

  package func sendBytes(_ bytes: [UInt8], for id: RequestID) { enqueueInput(.bytes(id, bytes)) }

  package func closeWriting(_ id: RequestID) { enqueueInput(.closeWriting(id)) }

  package func hangUp(_ id: RequestID) {
    unregisterRequest(id)
    pausedClients[id] = nil
    enqueueInput(.hangUp(id))
  }

  package func waitForDelivery(from client: any PublishedPortClient, connectionID id: RequestID) {
    pausedClients[id] = client
  }

  /// Resumes reading from the paused clients whose data has crossed the simulated network, unless a real container has
  /// fallen behind in reading it.
  package func resumeReadingFromPausedClients() {
    for (id, caller) in pausedClients where !world.hasDataInFlight(from: id) {
      if let real, world.world.answeringSocket(of: id).map(real.isStreamFull) == true { continue }
      pausedClients[id] = nil
      caller.resumeSending()
    }
  }
}
