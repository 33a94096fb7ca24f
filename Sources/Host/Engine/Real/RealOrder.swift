import EngineTypes
import SimBase
import SimSockets
import Workloads

/// Names a real process: a command or a probe by the ID of its exec, a run of a container by one that is drawn for it.
public typealias RealProcessID = ExecID

/// What an engine of the lab wants of the real one. What lasts (a pause, a limit, a removal) is no order: see `RealPlan`.
public enum RealOrder: Sendable {
  /// To find or pull an image; `.fetched` or `.notFetched` follows.
  case fetch(call: Int, ImageReference, login: String)
  /// To start a container; `.started` or `.failed` follows.
  case start(RealProcessID, ContainerID)
  /// To run a command in a container.
  case exec(RealProcessID, ContainerID, ExecSpec)
  /// To hand a process a signal or its input.
  case tell(RealProcessID, ProcessInput)
  /// To hand a container what the lab's network has for it.
  case carry(RealProcessID, NetEvent)
  /// To call a container.
  case offer(RealProcessID, RealOffer)
  /// To let go of a process, which is over for the lab; a container is killed if it still runs.
  case end(RealProcessID)
}

/// Somebody's call to a port of a real container.
public struct RealOffer: Sendable {
  /// What the connection is called from here on.
  public var socket: SocketNumber
  /// The port.
  public var port: ListeningPort
  /// Who calls.
  public var caller: SocketAddress

  /// A call.
  public init(_ socket: SocketNumber, to port: ListeningPort, from caller: SocketAddress) {
    (self.socket, self.port, self.caller) = (socket, port, caller)
  }
}

/// What has happened at the real engine.
public enum RealReport: Sendable, Equatable {
  /// It has an image of this name.
  case image(Image, name: String)
  /// The image that was asked for.
  case fetched(call: Int, Image)
  /// Why there is none.
  case notFetched(call: Int, String)
  /// A container runs.
  case started(RealProcessID)
  /// Why a process could not begin, or was lost.
  case failed(RealProcessID, String)
  /// A process has written something.
  case wrote(RealProcessID, OutputStream, [UInt8])
  /// A process has ended.
  case exited(RealProcessID, code: Int32, isOutOfMemory: Bool)
  /// A container wants something of the lab's network. It takes a connection by sending no bytes, and refuses it by a reset.
  case talked(RealProcessID, NetOrder)
}

/// What a real container is to be like at present.
public struct RealPlan: Sendable {
  /// One of its addresses.
  public struct Interface: Sendable, Hashable {
    /// The address.
    public var address: IPv4Address
    /// The block that it is in.
    public var subnet: IPv4Subnet
  }

  /// The container as its node has it.
  public var container: Container
  /// What the real engine calls its image.
  public var image: String
  /// Its secrets and configs.
  public var files: [HandedFile]
  /// The container whose network it has: itself, mostly.
  public var namespace: ContainerID
  /// Its addresses; the last one is its way out, if it has any.
  public var interfaces: [Interface]
  /// Whether it reaches more than its own networks.
  public var leadsOut: Bool
  /// Its `/etc/hosts`.
  public var hosts: String
  /// Its present run; nil if it is not to run.
  public var run: RealProcessID?
}
