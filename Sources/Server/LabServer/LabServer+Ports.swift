import EngineTypes
import LabStore
import PortProxy

extension LabServer: PortForwardingHost {
  package func connect(_ caller: any PortClient, to port: LabPort) -> RequestID {
    let id = registerRequest(.caller(caller))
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

  package func waitForDelivery(_ caller: any PortClient, _ id: RequestID) { pausedClients[id] = caller }

  /// Resumes reading from the paused clients whose data has crossed the simulated network.
  func resumePausedClients() {
    for (id, caller) in pausedClients where !world.hasDataInFlight(from: id) {
      pausedClients[id] = nil
      caller.resume()
    }
  }
}
