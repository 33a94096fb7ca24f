import EngineTypes
import Shell
import SimBase
import SimSockets
import Workloads

/// Identifies a process on the real Docker engine. An exec or health probe uses its exec ID. A container's main process
/// gets a new random ID on every start.
public typealias RealProcessID = ExecID

/// A request from a simulated engine to the real Docker engine to do something once, such as start a container. Lasting
/// state, such as whether a container is paused or removed and what its limits are, is sent as
/// `RealContainerDesiredState` instead.
public enum RealDockerEngineRequest: Sendable {
  /// Pulls an image on the real Docker engine, which replies with `.fetched` or `.notFetched`.
  case fetch(call: Int, ImageReference, RequestedPlatform, login: String)
  /// Starts a container on the real Docker engine, which replies with `.started`, `.foundPortTaken` or `.failed`.
  case start(RealProcessID, ContainerID)
  /// Runs a command in a container.
  case exec(RealProcessID, ContainerID, ExecSpec)
  /// Sends a signal or stdin data to a process.
  case sendInput(RealProcessID, ProcessInput)
  /// Delivers an event from the lab's network to a container.
  case deliverNetworkEvent(RealProcessID, NetworkProgramEvent)
  /// Asks a container on the real Docker engine to accept or refuse an incoming connection.
  case offerConnection(RealProcessID, ConnectionToRealContainer)
  /// Passes the packets of a connection that a real container has opened on to another real container.
  case forwardPackets(RealProcessID, RealPacketFlow)
  /// Stops tracking a process that has ended in the simulation. If its container is still running on the real Docker
  /// engine, that container is killed.
  case end(RealProcessID)
  /// Does the real engine's part of an Engine API request. The engine replies with `.replied`.
  case call(RequestID, RealEngineCall)
  /// Ends a call whose client has disconnected.
  case cancelCall(RequestID)
  /// Takes a snapshot of the real files that a starting simulated container mounts. The engine replies with
  /// `.refreshedFiles`, or with `.foundPortTaken`.
  case refreshFiles(ContainerID)
  /// Says that a model or an upload has changed the files of a mount. The world turns this into `writeFiles`.
  case changedMount(Mount, old: FileTree, new: FileTree)
  /// Writes to files that the real engine owns.
  case writeFiles([RealFileWrite])
  /// Starts the node's real machine, which replies with `.machineChanged`.
  case startMachine
  /// Like `fetch`, but asks no registry. Without a copy on the real engine, the reply has this failure.
  case fetchCopy(call: Int, ImageReference, RequestedPlatform, failure: String)
  /// Gives all nodes an image under its new name, if the lab shares images. The world does this by itself.
  case shareImage(Image, name: String)
}

/// An incoming connection to a port of a real container.
public struct ConnectionToRealContainer: Sendable {
  /// The socket number that identifies the connection.
  public var socket: SocketID
  /// The destination port.
  public var port: ListeningPort
  /// The destination address, if a machine answers. A container's follows from the client's network.
  public var address: IPv4Address?
  /// The client's address.
  public var caller: SocketAddress

  public init(_ socket: SocketID, to port: ListeningPort, from caller: SocketAddress) {
    self.socket = socket
    self.port = port
    self.caller = caller
  }
}

/// Where a connection between two real containers leads. The simulation sees none of its packets.
public struct RealPacketFlow: Sendable {
  /// The caller's socket.
  public var socket: SocketID
  /// The main process of the container that answers.
  public var answerer: RealProcessID
  /// The answering container's port.
  public var port: UInt16
  /// The destination address, if a machine answers.
  public var address: IPv4Address?
  /// The caller's address as the answering container sees it.
  public var source: IPv4Address
  /// The index of the connection's route among the world's `packetPassages`.
  public var route: Int

  public init(_ socket: SocketID, to answerer: RealProcessID, port: UInt16, source: IPv4Address, route: Int) {
    self.socket = socket
    self.answerer = answerer
    self.port = port
    self.source = source
    self.route = route
  }
}

/// An event reported by the real Docker engine.
public enum RealDockerEngineEvent: Sendable, Equatable {
  /// A request to this node has brought an image that other nodes can pull.
  case image(Image, name: String)
  /// A request to this node has made an image, which no registry has. The name is empty if the image has none.
  case built(Image, name: String)
  /// The requested image was found or pulled.
  case fetched(call: Int, Image)
  /// The requested image could not be fetched. The text is the reason.
  case notFetched(call: Int, String)
  /// A container started.
  case started(RealProcessID)
  /// A process failed to start or was lost. The text is the reason.
  case failed(RealProcessID, String)
  /// A container could not start, because the real engine does not answer.
  case foundNoEngine(RealProcessID, String)
  /// A process has written something.
  case wrote(RealProcessID, OutputStream, [UInt8])
  /// A process has ended.
  case exited(RealProcessID, code: Int32, isOutOfMemory: Bool)
  /// A container on the real Docker engine performed a network action. The container accepts an incoming connection by
  /// sending zero bytes, and refuses one by resetting it.
  case performedNetworkAction(RealProcessID, NetworkProgramAction)
  /// A part of the reply to an Engine API request's call.
  case replied(RequestID, RealEngineReply)
  /// The lab's copy of the files that a starting simulated container mounts is up to date.
  case refreshedFiles(ContainerID)
  /// From now on the real engine stores the files at this path, and the lab has only a copy.
  case tookOver(LabPath)
  /// The real engine no longer has a file system, so the lab's copy counts again.
  case lostFiles(LabFileSystem)
  /// A new snapshot of real files differs from the last one.
  case changedFiles(LabFileSystem, FileTreeChanges)
  /// A fault has dropped a packet between two real containers. `route` is that of its `RealPacketFlow`.
  case droppedPacket(route: Int, byteCount: Int)
  /// The node's real machine has started, or listens on other ports. With nil, it has ended or has failed to start.
  case machineChanged(RealMachineStatus?)
  /// A server of the node's real machine has a port of a starting container. `index` counts its `boundPorts`.
  case foundPortTaken(ContainerID, index: Int)

  /// Whether the event is for no node's engine, and so also applies while a machine is off or frozen.
  public var isForWholeLab: Bool {
    switch self {
    case .tookOver, .lostFiles, .changedFiles, .droppedPacket: true
    default: false
    }
  }
}

/// The desired state of a container that runs on the real Docker engine instead of being simulated.
public struct RealContainerDesiredState: Sendable {
  /// A network interface of a real container.
  public struct Interface: Sendable, Hashable {
    public var address: IPv4Address
    public var subnet: IPv4Subnet

    public init(address: IPv4Address, subnet: IPv4Subnet) {
      self.address = address
      self.subnet = subnet
    }
  }

  /// The container's record on its simulated node.
  public var container: Container
  /// The image's name or ID on the real engine.
  public var image: String
  /// The names under which a registry may have the image.
  public var imageNames: [String]
  public var mounts: [RealMount]
  /// The environment variables that the container's `--link` options define.
  public var linkVariables: [String]
  /// The container's secret and config files.
  public var files: [SecretOrConfigFile]
  /// The ID of the container whose network namespace this container uses. It is this container's own ID unless it has
  /// joined another container's namespace.
  public var namespace: ContainerID
  /// Whether the container has the network of its node's real machine.
  public var sharesMachineNetwork: Bool
  /// The network interfaces. The last one carries outbound traffic.
  public var interfaces: [Interface]
  /// Whether the container can reach addresses outside its own networks.
  public var hasExternalConnectivity: Bool
  /// The contents of the container's `/etc/hosts`.
  public var hosts: String
  /// The ID of the container's current main process; nil if the container should not be running.
  public var run: RealProcessID?
  /// Whether a `hang` fault has stopped the container's program.
  public var isHung: Bool
}
