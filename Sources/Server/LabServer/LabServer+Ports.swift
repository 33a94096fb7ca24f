import EngineTypes
import LabStore
import PortProxy

extension LabServer: PortHost {
  package func connect(_ caller: any PortClient, to port: LabPort) -> RequestID {
    let id = number(.caller(caller))
    gather(.connect(id, port))
    return id
  }

  package func say(_ bytes: [UInt8], for id: RequestID) { gather(.bytes(id, bytes)) }

  package func finish(_ id: RequestID) { gather(.closeWriting(id)) }

  package func hangUp(_ id: RequestID) {
    forget(id)
    heldUp[id] = nil
    gather(.hangUp(id))
  }

  package func holdUp(_ caller: any PortClient, _ id: RequestID) { heldUp[id] = caller }

  /// Resumes reading from the paused clients whose data has crossed the simulated network.
  func letCallersGoOn() {
    for (id, caller) in heldUp where !world.hasDataInFlight(from: id) {
      heldUp[id] = nil
      caller.goOn()
    }
  }
}
