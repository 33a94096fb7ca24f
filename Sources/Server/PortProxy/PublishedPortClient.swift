import EngineTypes
import HTTP
import LabStore
import NIOCore

/// A client program on the user's machine that is connected to a container's published port. The lab's server sends the
/// container's data to the client through this protocol.
package protocol PublishedPortClient: AnyObject {
  /// Whether the container's data is being queued, because the client does not read it fast enough.
  var isReadingSlowly: Bool { get }
  /// Delivers bytes from the container to the client.
  func deliver(_ bytes: [UInt8])
  /// Tells the client that the container has finished sending.
  func deliverEnd()
  /// Tells the client that the connection was refused or reset.
  func deliverReset()
  /// Tells the client that its data has reached the container, so that it may send more.
  func resumeSending()
}

/// The interface through which published ports and the proxy use the lab's server. Call it on the server's loop.
package protocol PortForwardingDelegate: AnyObject {
  var loop: any EventLoop { get }
  var plan: LabConfiguration { get }
  var world: LabServerSimulation { get }
  var machines: [SimulatedLabMachine] { get }
  var ports: PublishedPortForwarder? { get }
  var limiter: ConnectionLimiter { get }
  var log: (String) -> Void { get }
  /// The maximum number of output bytes to buffer for a client that is not reading.
  var unreadLimit: Int { get }
  /// The number of clients whose output is queued because they read too slowly.
  var slowReaderCount: Int { get set }

  /// Serves a node's Engine API on a new connection, with the checks of that node's own port 2375.
  func serveEngineAPI(ofNode node: Int, on channel: any Channel) throws
  /// Connects a client to a port in the lab, and returns the connection's ID.
  func connect(_ client: any PublishedPortClient, to port: NodePortEndpoint) -> RequestID
  func sendBytes(_ bytes: [UInt8], for id: RequestID)
  /// Reports that the client has closed its side for writing.
  func closeWriting(_ id: RequestID)
  func hangUp(_ id: RequestID)
  /// Calls the client's `resumeSending` once all data from that client has reached the container. A paused clock or a
  /// network partition delays the call.
  func waitForDelivery(from client: any PublishedPortClient, connectionID id: RequestID)
}

/// The maximum number of bytes from one client that may be in transit on the simulated network.
let sendWindow: Int = 256 << 10
