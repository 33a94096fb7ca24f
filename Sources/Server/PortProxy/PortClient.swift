import EngineTypes
import HTTP
import LabStore
import NIOCore

/// Somebody on the laptop who talks to a container: his end of a connection, as the lab sees it.
package protocol PortClient: AnyObject {
  /// More has come for him.
  func hear(_ bytes: [UInt8])
  /// The container will say nothing more.
  func hearEnd()
  /// Nobody has answered, or whoever did is gone.
  func hearReset()
  /// What he has said has arrived: he may say more.
  func goOn()
}

/// What published ports and the proxy need of the lab's server. All calls are made on its event loop.
package protocol PortHost: AnyObject {
  var loop: any EventLoop { get }
  var plan: LabPlan { get }
  var world: ServedWorld { get }
  var machines: [LabMachine] { get }
  var ports: PublishedPorts? { get }
  var limiter: ConnectionLimiter { get }
  var log: (String) -> Void { get }
  /// How many bytes may wait for one client.
  var unreadLimit: Int { get }
  /// How many clients read more slowly than they are written to.
  var behindCount: Int { get set }

  /// Connects a client to a port in the lab, and returns the connection's number.
  func connect(_ caller: any PortClient, to port: LabPort) -> RequestID
  func say(_ bytes: [UInt8], for id: RequestID)
  /// The client has closed its side for writing.
  func finish(_ id: RequestID)
  func hangUp(_ id: RequestID)
  /// Calls `goOn` once all that the client has sent has arrived: not while the clock is paused or a cable is cut.
  func holdUp(_ caller: any PortClient, _ id: RequestID)
}

/// How many bytes a client may send before the first of them has arrived.
let sendWindow: Int = 256 << 10
