import EngineTypes
import LabStore
import PortProxy

extension LabServer: PortHost {
  package func connect(_ caller: any PortClient, to port: LabPort) -> RequestID {
    let id = registerRequest(.caller(caller))
    enqueue(.connect(id, port))
    return id
  }

  package func sendBytes(_ bytes: [UInt8], for id: RequestID) { enqueue(.bytes(id, bytes)) }

  package func closeWriting(_ id: RequestID) { enqueue(.closeWriting(id)) }

  package func hangUp(_ id: RequestID) {
    forget(id)
    pausedClients[id] = nil
    enqueue(.hangUp(id))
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
